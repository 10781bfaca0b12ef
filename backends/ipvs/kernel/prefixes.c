#include "backends/ipvs/kernel/prefixes.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"

bool ipvs_prefix_parse(const char *text, struct ipvs_prefix *address)
{
    char bare[INET6_ADDRSTRLEN];
    const bool six = strchr(text, ':');
    snprintf(bare, sizeof bare, "%.*s", (int)strcspn(text, "%/"), text);
    *address = (struct ipvs_prefix){.length = six ? 128 : 32, .family = six ? AF_INET6 : AF_INET};
    return inet_pton(address->family, bare, address->address) == 1;
}

void ipvs_prefixes_add(struct ipvs_prefixes *prefixes, const struct ipvs_prefix *prefix)
{
    ARRAY_APPEND(prefixes->list, prefixes->count, prefixes->room, *prefix);
}

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct ipvs_prefix));
}

void ipvs_prefixes_sort(struct ipvs_prefixes *prefixes)
{
    if (prefixes->count)
        qsort(prefixes->list, prefixes->count, sizeof *prefixes->list, compare);
}

static bool covers(const struct ipvs_prefix *prefix, const struct ipvs_prefix *address)
{
    const size_t whole = prefix->length / 8, bits = prefix->length % 8;
    return prefix->family == address->family && !memcmp(prefix->address, address->address, whole) &&
           (!bits || !((prefix->address[whole] ^ address->address[whole]) >> (8 - bits)));
}

/*
 * Most prefixes are single addresses, which a binary search finds. The few shorter prefixes sort
 * first in the list, and are scanned one by one.
 */
bool ipvs_prefixes_have(const struct ipvs_prefixes *prefixes, const struct ipvs_prefix *address)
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

/* Return how many of the first `count` prefixes of a sorted list are less than `key`. */
static size_t count_before(const struct ipvs_prefix *list, size_t count,
                           const struct ipvs_prefix *key)
{
    size_t low = 0;
    while (low < count) {
        const size_t middle = low + (count - low) / 2;
        if (compare(&list[middle], key) < 0)
            low = middle + 1;
        else
            count = middle;
    }
    return low;
}

/*
 * The set is sorted by prefix length first. Do one binary search for each length, starting with the
 * longest.
 */
size_t ipvs_prefixes_match(const struct ipvs_prefixes *prefixes, const struct ipvs_prefix *address)
{
    const struct ipvs_prefix *list = prefixes->list;
    for (size_t end = prefixes->count; end;) {
        struct ipvs_prefix key = {.length = list[end - 1].length};
        const size_t shorter = count_before(list, end, &key), whole = key.length / 8;
        key.family = address->family;
        memcpy(key.address, address->address, whole);
        if (key.length % 8)
            key.address[whole] = address->address[whole] & (uint8_t)(0xff00 >> key.length % 8);
        const size_t at = count_before(list, end, &key);
        if (at < end && !compare(&list[at], &key))
            return at;
        end = shorter;
    }
    return prefixes->count;
}

void ipvs_prefixes_clear(struct ipvs_prefixes *prefixes)
{
    free(prefixes->list);
    *prefixes = (struct ipvs_prefixes){0};
}
