/*
 * What is configured.
 */
#include "backends/vrrp/model/configured.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "base/array.h"

static int compare_name(const void *name, const void *member)
{
    return strcmp(name, lyd_get_value(*(const struct lyd_node *const *)member));
}

static int compare_members(const void *a, const void *b)
{
    const struct lyd_node *const *first = a, *const *second = b;
    const int order = compare_name(lyd_get_value(*first), second);
    return order ? order
                 : strcmp(leaf_value(lyd_parent(*first), "name"),
                          leaf_value(lyd_parent(*second), "name"));
}

void vrrp_members_list(const struct schema *schema, const struct snapshot *snapshot,
                       struct vrrp_members *members)
{
    *members = (struct vrrp_members){0};
    EACH_ENTRY(schema, snapshot, VRRP_GROUP, entry)
        CHILDREN(entry->node, "member", member)
            ARRAY_APPEND(members->nodes, members->count, members->room, member);
    if (members->count)
        qsort(members->nodes, members->count, sizeof(*members->nodes), compare_members);
}

const struct lyd_node *vrrp_group_of(const struct vrrp_members *members, const char *instance)
{
    if (!members->count)
        return NULL;
    const struct lyd_node **found =
        bsearch(instance, members->nodes, members->count, sizeof(*found), compare_name);
    while (found && found > members->nodes && !compare_name(instance, found - 1))
        found--;
    return found ? lyd_parent(*found) : NULL;
}

bool vrrp_has_volume(const struct schema *schema, const struct snapshot *snapshot,
                     const char *instance)
{
    EACH_ENTRY(schema, snapshot, "/noria-volume:volumes/resource", entry)
        if (leaf_is(entry->node, "vrrp-instance", instance))
            return true;
    return false;
}

uint64_t vrrp_interval_ms(const struct lyd_node *instance)
{
    return 10 * leaf_number(instance, "advertise-interval");
}

const char *vrrp_process_arguments(const char *command)
{
    const char *quote = *command == '"' ? strchr(command + 1, '"') : NULL;
    return quote ? quote + 1 : command + strcspn(command, " \"");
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

uint64_t vrrp_microseconds(const struct lyd_node *node, const char *leaf)
{
    char name[64];
    snprintf(name, sizeof(name), "%s-fraction", leaf);
    const double fraction = strtod(leaf_value_or(node, name, "0"), NULL);
    return leaf_number(node, leaf) * 1000000 + (uint64_t)(fraction * 1e6 + 0.5);
}

bool vrrp_has_statics(const struct schema *schema, const struct snapshot *snapshot)
{
    return lookup_list(schema, snapshot, VRRP_STATIC).count ||
           lookup_list(schema, snapshot, VRRP_TOP "/static-route").count ||
           lookup_list(schema, snapshot, VRRP_TOP "/static-rule").count;
}

bool vrrp_runs_without_instances(const struct schema *schema, const struct snapshot *snapshot)
{
    const struct lyd_node *top = lookup_container(schema, snapshot, VRRP_TOP);
    return top && leaf_flag(top, "run-without-instances") &&
           (vrrp_has_statics(schema, snapshot) || leaf_value(top, "startup-script") ||
            leaf_value(top, "shutdown-script"));
}

char *vrrp_command_account(const struct lyd_node *top, const struct lyd_node *node)
{
    const char *own = leaf_value(node, "user");
    const char *user = own ? own : leaf_value_or(top, "script-user", "root");
    const char *group = own ? leaf_value(node, "group") : leaf_value(top, "script-group");
    return xformat("%s%s%s", user, group ? ":" : "", group ? group : "");
}
