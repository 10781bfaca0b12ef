/*
 * Correct the members of a keepalived virtual_server_group.
 */
#include <stdlib.h>
#include <string.h>

#include "base/ip_address.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/service.h"

/*
 * Check an address range such as "192.0.2.1-5", "192.0.2.1-192.0.2.5" or "192.0.2.0/24". Return
 * what is wrong with it, or NULL.
 */
static const char *fault_of_range(const char *text, const char *first)
{
    const char *more = text + strlen(first);
    bool ipv6 = strchr(first, ':');
    char *end;
    if (*more == '/') {
        unsigned long length = strtoul(more + 1, &end, 10);
        return *end || !length || length > (ipv6 ? 128 : 32) ? "there is no such length" : NULL;
    }
    if (*more != '-')
        return NULL;
    const char *begin = strrchr(first, ipv6 ? ':' : '.') + 1;
    bool whole = strchr(more, ipv6 ? ':' : '.');
    if (!whole)
        return strtoul(more + 1, NULL, ipv6 ? 16 : 10) <= strtoul(begin, NULL, ipv6 ? 16 : 10)
                   ? "the range ends before it begins"
                   : NULL;
    struct ip_address from, to;
    if (!ip_parse(first, &from) || !ip_parse(more + 1, &to) || from.family != to.family)
        return "the end of the range is no address of this family";
    return memcmp(from.octets, to.octets, sizeof(from.octets)) > 0
               ? "the range ends before it begins"
               : NULL;
}

static const char *fault_of_mark(const struct statement *line)
{
    struct service service;
    const char *family = line->count > 2 ? line->words[2] : "inet";
    if (line->count < 2 || !service_of_mark(&service, line->words[1], false) ||
        !strcmp(service.mark, "0"))
        return "a mark is a number above 0";
    return strcmp(family, "inet") && strcmp(family, "inet6") ? "the family must be inet or inet6"
                                                             : NULL;
}

static const char *fault_of(const struct statement *line)
{
    struct service service;
    if (!strcmp(line->words[0], "fwmark"))
        return fault_of_mark(line);
    AUTO_FREE char *first = xstrndup(line->words[0], strcspn(line->words[0], "-/"));
    const char *port = line->count > 1 ? line->words[1] : "0";
    return service_of_address(&service, "tcp", first, port)
               ? fault_of_range(line->words[0], first)
               : "it must be an IP address and the number of a port";
}

void correct_members(struct import *import, struct statement *group)
{
    for (struct statement **at = &group->child; *at;) {
        const char *fault = fault_of(*at);
        if (!fault) {
            at = &(*at)->next;
            continue;
        }
        import_same(import, (*at)->place, "%s%s%s: %s; keepalived ignores it", (*at)->words[0],
                    (*at)->count > 1 ? " " : "", (*at)->count > 1 ? (*at)->words[1] : "", fault);
        statement_drop(at);
    }
}

const char *correct_port_of_members(const struct statement *group)
{
    const char *port = NULL;
    for (const struct statement *one = group->child; one; one = one->next) {
        const char *own = one->count > 1 && strcmp(one->words[0], "fwmark") ? one->words[1] : "0";
        if (port && strcmp(port, own) != 0)
            return "0";
        port = own;
    }
    return port ? port : "0";
}
