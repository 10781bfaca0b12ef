#include "backends/ipvs/model/ports.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"

/*
 * The firewall marks for virtual servers with extra ports lie above the marks of health checks.
 * They avoid the bits 0x4000 and 0x8000, which Kubernetes acts on.
 */
#define FIRST_MARK 0x20000000U
#define HASHED_BITS 0x0fff3fffU

const struct lyd_node *ipvs_ports_next(const struct lyd_node *server, const struct lyd_node *leaf,
                                       struct ipvs_port_range *range)
{
    if (!leaf)
        leaf = child_node(server, "port");
    else if (leaf->schema->nodetype == LYS_LEAF)
        leaf = child_node(server, IPVS_EXTRA_PORT);
    else
        leaf = next_of_name(leaf);
    if (!leaf)
        return NULL;
    const char *text = lyd_get_value(leaf), *dash = strchr(text, '-');
    range->first = (uint16_t)strtoul(text, NULL, 10);
    range->last = dash ? (uint16_t)strtoul(dash + 1, NULL, 10) : range->first;
    return leaf;
}

uint16_t ipvs_ports_find(const struct lyd_node *server, struct ipvs_port_range range)
{
    struct ipvs_port_range own;
    for (const struct lyd_node *leaf = NULL; (leaf = ipvs_ports_next(server, leaf, &own));)
        if (own.first <= range.last && range.first <= own.last)
            return own.first > range.first ? own.first : range.first;
    return 0;
}

/*
 * The hash is FNV-1a, because the mark must be the same everywhere. hash_bytes() depends on the
 * byte order, and may change between versions.
 */
uint32_t ipvs_ports_mark(const struct ipvs_service_id *id)
{
    uint8_t key[3 + sizeof id->address] = {(uint8_t)id->protocol, (uint8_t)(id->port >> 8),
                                           (uint8_t)id->port};
    uint32_t hash = 2166136261U;
    memcpy(key + 3, id->address, sizeof id->address);
    for (size_t i = 0; i < sizeof key; i++)
        hash = (hash ^ key[i]) * 16777619U;
    return FIRST_MARK | (hash & HASHED_BITS);
}
