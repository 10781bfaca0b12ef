#include "backends/ipvs/kernel/prefixes.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/array.h"

bool ipvs_prefix_parse(const char *text, struct ip_address *address)
{
    char bare[INET6_ADDRSTRLEN] = "";
    memcpy(bare, text, MIN(strcspn(text, "%/"), sizeof bare - 1));
    return ip_parse(bare, address);
}

void ipvs_prefixes_add(struct ipvs_prefixes *prefixes, const struct ip_address *prefix)
{
    ARRAY_APPEND(prefixes->list, prefixes->count, prefixes->room, *prefix);
}

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct ip_address));
}

void ipvs_prefixes_sort(struct ipvs_prefixes *prefixes)
{
    if (prefixes->count)
        qsort(prefixes->list, prefixes->count, sizeof *prefixes->list, compare);
}

static bool covers(const struct ip_address *prefix, const struct ip_address *address)
{
    const size_t whole = prefix->length / 8, bits = prefix->length % 8;
    return prefix->family == address->family && !memcmp(prefix->octets, address->octets, whole) &&
           (!bits || !((prefix->octets[whole] ^ address->octets[whole]) >> (8 - bits)));
}

/*
 * Most prefixes are single addresses, which a binary search finds. The few shorter prefixes sort
 * first in the list, and are scanned one by one.
 */
bool ipvs_prefixes_have(const struct ipvs_prefixes *prefixes, const struct ip_address *address)
{
    if (!prefixes->count)
        return false;
    if (bsearch(address, prefixes->list, prefixes->count, sizeof *address, compare))
        return true;
    for (size_t i = 0; i < prefixes->count && prefixes->list[i].length < address->length; i++)
        if (covers(&prefixes->list[i], address))
            return true;
    return false;
}

/*
 * The set is sorted by prefix length first. Do one binary search for each length, starting with the
 * longest.
 */
size_t ipvs_prefixes_match(const struct ipvs_prefixes *prefixes, const struct ip_address *address)
{
    const struct ip_address *list = prefixes->list;
    for (size_t end = prefixes->count; end;) {
        const struct ip_address first = {.length = list[end - 1].length};
        const struct ip_address key = ip_prefix(*address, first.length);
        const size_t at = array_lower_bound(&key, list, end, sizeof key, compare);
        if (at < end && !compare(&list[at], &key))
            return at;
        end = array_lower_bound(&first, list, end, sizeof first, compare);
    }
    return prefixes->count;
}

void ipvs_prefixes_clear(struct ipvs_prefixes *prefixes)
{
    free(prefixes->list);
    *prefixes = (struct ipvs_prefixes){0};
}
