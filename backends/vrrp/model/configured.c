/*
 * What is configured.
 */
#include "backends/vrrp/model/configured.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"

static bool has_member(const struct lyd_node *group, const char *instance)
{
    return child_with_keys(child_node(group, "member"), (const char *[]){instance, NULL});
}

const struct lyd_node *vrrp_group_of(const struct schema *schema, const struct snapshot *snapshot,
                                     const char *instance)
{
    EACH_ENTRY(schema, snapshot, VRRP_GROUP, entry)
        if (has_member(entry->node, instance))
            return entry->node;
    return NULL;
}

uint64_t vrrp_interval_ms(const struct lyd_node *instance)
{
    return 10 * leaf_number(instance, "advertise-interval");
}

unsigned vrrp_highest_priority(const struct schema *schema, const struct snapshot *snapshot,
                               const struct lyd_node *node)
{
    unsigned highest = leaf_number(node, "priority");
    CHILDREN(node, "member", member) {
        const unsigned priority = leaf_number(
            lookup_node(schema, snapshot, VRRP_INSTANCE, lyd_get_value(member)), "priority");
        highest = priority > highest ? priority : highest;
    }
    return highest;
}
