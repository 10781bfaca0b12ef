#include "agent/core/sharing.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/core/backend.h"

static void take_rule(struct sharing *sharing, const struct schema *schema, const struct unit *unit,
                      const struct sharing_rule *rule)
{
    sharing->rules[unit->rank] = rule;
    for (size_t i = 0; i < schema->unit_count && !unit->list; i++)
        if (schema->units[i].top == unit->top && !sharing->rules[i])
            sharing->rules[i] = rule;
}

enum outcome sharing_init(struct sharing *sharing, const struct schema *schema, struct error *err)
{
    static const struct sharing_rule shared = {0};
    const struct backend_ops *ops;
    sharing->rules = xcalloc(schema->unit_count, sizeof(const struct sharing_rule *));
    for (size_t i = 0; (ops = backend_known(i)); i++) {
        /* A backend that exists only for tests may not have its module loaded. */
        if (!ops->sharing || !schema_unit_find(schema, ops->claims[0]))
            continue;
        for (const struct sharing_rule *rule = ops->sharing; rule->path; rule++) {
            const struct unit *unit = schema_unit_find(schema, rule->path);
            if (!unit)
                return fail(err, TAG_OPERATION_FAILED, rule->path,
                            "The backend %s has a rule for %s, which is no unit.", ops->name,
                            rule->path);
            take_rule(sharing, schema, unit, rule);
        }
    }
    for (size_t i = 0; i < schema->unit_count; i++)
        if (!sharing->rules[i])
            sharing->rules[i] = &shared;
    return DONE;
}

void sharing_clear(struct sharing *sharing)
{
    free((void *)sharing->rules);
    sharing->rules = NULL;
}

const struct entry *sharing_shared(const struct sharing *sharing, const struct entry *entry)
{
    const struct sharing_rule *rule = entry ? sharing->rules[entry->unit->rank] : NULL;
    return rule && entry->unit->config && !rule->local &&
                   (!rule->is_shared || rule->is_shared(entry))
               ? entry
               : NULL;
}

bool sharing_same_node(const char *one, const char *other)
{
    const size_t a = strlen(one), b = strlen(other);
    return !strncasecmp(one, other, a < b ? a : b) &&
           (a == b || (a < b ? other[a] : one[b]) == '.');
}

static bool names_node(const struct lyd_node *instance, const char *node)
{
    return sharing_same_node(lyd_get_value(lyd_child(instance)), node);
}

bool sharing_concerns(const struct sharing *sharing, const struct schema *schema,
                      const struct snapshot *snapshot, const struct entry *entry, const char *node)
{
    const struct sharing_rule *rule = sharing->rules[entry->unit->rank];
    const char *among = rule->among;
    size_t count = 0;
    if (!among || !sharing_shared(sharing, entry))
        return true;
    if (*among == '/') {
        const size_t first = snapshot_range(snapshot, schema_unit_find(schema, among), &count);
        for (size_t i = first; i < first + count; i++)
            if (names_node(snapshot->entries[i]->node, node))
                return true;
        return !count;
    }
    if (strcmp(rule->path, entry->unit->path) != 0) /* the rule is inherited from the container */
        entry = snapshot_find(snapshot, schema_unit_find(schema, rule->path), "");
    CHILDREN(entry ? entry->node : NULL, among, instance) {
        if (names_node(instance, node))
            return true;
        count++;
    }
    return !count;
}
