/*
 * Correct the addresses of keepalived's VRRP instances: their virtual MACs, and addresses that are
 * configured twice.
 */
#include <arpa/inet.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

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
    char *address = import_text("%.*s", (int)strcspn(line->words[0], "/"), line->words[0]);
    char text[INET6_ADDRSTRLEN];
    struct in6_addr bytes;
    if (inet_pton(AF_INET6, address, &bytes) != 1)
        return address;
    free(address);
    inet_ntop(AF_INET6, &bytes, text, sizeof(text));
    return import_text("%s %s", text,
                       IN6_IS_ADDR_LINKLOCAL(&bytes) ? device_of(line, interface) : "");
}

static int compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void claim(struct import *import, void **owned, struct statement *block,
                  const char *interface)
{
    for (struct statement **at = &block->child; *at;) {
        char *key = key_of(*at, interface);
        char *const *found = import_need(tsearch(key, owned, compare));
        if (*found == key) {
            at = &(*at)->next;
            continue;
        }
        import_left(import, (*at)->place,
                    "%s %s: an earlier line has this address, and Noria places an address once",
                    strcmp(block->words[0], "static_ipaddress") ? "virtual-address"
                                                                : "static-address",
                    (*at)->words[0]);
        statement_drop(at);
        free(key);
    }
}

/* Return whether the instance has a non-empty block with this keyword. */
static bool has_lines(const struct statement *instance, const char *keyword)
{
    for (const struct statement *block = instance->child; block; block = block->next)
        if (!strcmp(block->words[0], keyword) && block->child)
            return true;
    return false;
}

static void claim_all(struct import *import, void **owned, struct statement *instance,
                      const char *keyword)
{
    for (struct statement *block = instance->child; block; block = block->next)
        if (!strcmp(block->words[0], keyword))
            claim(import, owned, block, interface_of(instance));
}

/*
 * Add an instance's addresses to the set `owned`, and drop those that an earlier line already
 * assigns. If no address is left, drop the whole instance: it would lose its address family, and
 * its peers would not accept it.
 */
static void claim_instance(struct import *import, void **owned, struct statement *instance)
{
    const bool had = has_lines(instance, "virtual_ipaddress");
    claim_all(import, owned, instance, "virtual_ipaddress");
    instance->left = had && !has_lines(instance, "virtual_ipaddress");
    if (instance->left)
        import_left(import, instance->place,
                    "vrrp_instance %s: it is left out, as earlier lines have all its addresses; "
                    "give it an address of its own",
                    instance->words[1]);
    else
        claim_all(import, owned, instance, "virtual_ipaddress_excluded");
}

void correct_owners(struct import *import, struct statement *all)
{
    void *owned = NULL;
    for (struct statement *one = all; one; one = one->next)
        if (!strcmp(one->words[0], "static_ipaddress"))
            claim(import, &owned, one, "eth0");
        else if (!one->left && !strcmp(one->words[0], "vrrp_instance"))
            claim_instance(import, &owned, one);
    tdestroy(owned, free);
}
