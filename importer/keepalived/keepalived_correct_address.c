/*
 * Correct the addresses of keepalived's VRRP instances: their virtual MACs, and addresses that are
 * configured twice.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/ip_address.h"
#include "importer/keepalived/keepalived_correct.h"

static bool has_addresses(const struct statement *block)
{
    return !strcmp(block->words[0], "virtual_ipaddress") ||
           !strcmp(block->words[0], "virtual_ipaddress_excluded");
}

static const char *interface_of(const struct statement *instance)
{
    const char *name = statement_argument(statement_find(instance->child, "interface", NULL));
    return name ? name : "";
}

static const char *device_of(const struct statement *line, const char *otherwise)
{
    const char *device = statement_value(line, "dev");
    return device ? device : otherwise;
}

static void name_device(struct statement *line, const char *device)
{
    if (statement_value(line, "dev"))
        return;
    statement_set(line, line->count, "dev");
    statement_set(line, line->count, device);
}

/*
 * Correct the use_vmac option of one address. Noria supports use_vmac_addr only if the instance
 * also has use_vmac. If the instance lacks use_vmac, add that option to each address that
 * use_vmac_addr affects.
 */
static void correct_own_mac(struct import *import, const struct statement *instance,
                            struct statement *line, bool ipv6)
{
    const char *own = interface_of(instance);
    const bool vmac = statement_find(instance->child, "use_vmac", NULL);
    const bool all = statement_find(instance->child, "use_vmac_addr", NULL);
    const bool apart =
        strcmp(device_of(line, own), own) != 0 || !strchr(line->words[0], ':') == ipv6;
    if (vmac && (all || !apart)) {
        if (statement_remove(line, "use_vmac", 0) && all && !apart)
            import_left(import, line->place,
                        "use_vmac: keepalived makes a second interface with the instance's MAC "
                        "address, which cannot come up; Noria uses the first one");
    } else if (statement_remove(line, "use_vmac", 0) || (all && apart)) {
        name_device(line, own);
        statement_set(line, line->count, "use_vmac");
    }
    /*
     * With use_ipvlan, keepalived puts an address without 'dev' on the parent interface, but Noria
     * would put it on the ipvlan. Add an explicit 'dev' to keep keepalived's behaviour.
     */
    if (!vmac && statement_find(instance->child, "use_ipvlan", NULL))
        name_device(line, own);
}

void correct_own_macs(struct import *import, struct statement *instance, bool ipv6)
{
    for (struct statement *block = instance->child; block; block = block->next)
        for (struct statement *line = block->child; line && has_addresses(block); line = line->next)
            correct_own_mac(import, instance, line, ipv6);
    if (!statement_find(instance->child, "use_vmac", NULL))
        statement_drop_all(&instance->child, "use_vmac_addr");
}

/*
 * Return the key by which the agent detects duplicate addresses: the address, plus the interface if
 * the address is link-local. The caller frees it.
 */
static char *key_of(const struct statement *line, const char *interface)
{
    char *address = xstrndup(line->words[0], strcspn(line->words[0], "/"));
    char text[INET6_ADDRSTRLEN];
    union socket_address parsed;
    if (!socket_address_parse(address, 0, &parsed) || parsed.any.sa_family != AF_INET6)
        return address;
    free(address);
    return xformat("%s %s", ip_text(ip_of_socket(&parsed.any), text),
                   IN6_IS_ADDR_LINKLOCAL(&parsed.v6.sin6_addr) ? device_of(line, interface) : "");
}

/* An address, and the first line that has it. */
struct claim {
    char *key; /* owned */
    struct statement *line;
};

static int compare(const void *a, const void *b)
{
    return strcmp(((const struct claim *)a)->key, ((const struct claim *)b)->key);
}

static void free_claim(void *claim)
{
    free(((struct claim *)claim)->key);
    free(claim);
}

static void claim(void **owned, struct statement *block, const char *interface)
{
    for (struct statement *line = block->child; line; line = line->next) {
        struct claim *own = xmalloc(sizeof(*own));
        *own = (struct claim){key_of(line, interface), line};
        const struct claim *first = *(struct claim **)allocated(tsearch(own, owned, compare));
        if (first == own)
            continue;
        statement_set(first->line, first->line->count, "shared");
        statement_set(line, line->count, "shared");
        free_claim(own);
    }
}

void correct_owners(struct statement *all)
{
    void *owned = NULL;
    for (struct statement *one = all; one; one = one->next) {
        const bool instance = !one->left && !strcmp(one->words[0], "vrrp_instance");
        if (!strcmp(one->words[0], "static_ipaddress"))
            claim(&owned, one, "eth0");
        for (struct statement *block = one->child; instance && block; block = block->next)
            if (has_addresses(block))
                claim(&owned, block, interface_of(one));
    }
    tdestroy(owned, free_claim);
}
