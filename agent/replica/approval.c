/*
 * Decides whether a join only adds to a node, so that no person has to approve the differences.
 */
#include <string.h>

#include "agent/datastore/member_rows.h"
#include "agent/datastore/merge.h"
#include "agent/replica/internal.h"
#include "base/string_match.h"

/*
 * The top-level containers that a node may receive without approval. The other containers admit
 * users, write to disks, or take over a cluster's programs. These containers may name hooks and
 * scripts, because the members of a group trust each other fully.
 */
static const char *const harmless[] = {
    "virtual-servers", "directors",       "health-engine", "vrrp",       "mail",
    "metrics",         "metrics-history", "device-group",  "group-sync",
};

/* Return whether an entry is absent or has no settings. */
static bool is_empty(const struct entry *entry)
{
    const char *text = entry ? entry_text(entry) : "";
    return text && !*text;
}

static bool is_harmless(const struct entry *entry)
{
    /* An exclusive director removes the services that other programs have made on the node. */
    if (leaf_is(child_node(entry->node, "reconciliation"), "exclusive", "true"))
        return false;
    return string_index(entry->unit->top->name, harmless, COUNT(harmless)) >= 0;
}

/* Return whether a per-member override is about a harmless entry that the node does not have. */
static bool is_harmless_row(const struct schema *schema, const struct change_set *changes,
                            const struct entry *row)
{
    const char *path = leaf_value(row->node, "path");
    const struct entry *entry = entry_at_path(schema, changes->after, path);
    return is_empty(entry_at_path(schema, changes->before, path)) && entry && is_harmless(entry) &&
           !strstr(path, "/reconciliation/exclusive");
}

static bool is_addition(const struct schema *schema, const struct change_set *changes,
                        const struct change *change)
{
    if (!is_empty(change->before))
        return change->after && !merge_node_differs(change->before, change->after, NULL);
    if (is_empty(change->after))
        return true;
    return member_row_unit(change->unit) ? is_harmless_row(schema, changes, change->after)
                                         : is_harmless(change->after);
}

bool replica_only_adds(const struct schema *schema, const struct snapshot *own,
                       const struct snapshot *other)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    change_set_make(own, other, &changes);
    for (size_t i = 0; i < changes.count; i++)
        if (!is_addition(schema, &changes, &changes.changes[i]))
            return false;
    return true;
}

bool replica_has_no_orders(const struct replica *replica)
{
    if (!replica->orders)
        return true;
    AUTO_FREE char *orders = replica->orders->list(replica->agent);
    return same_string(orders, ORDERS_NONE);
}
