#include "agent/datastore/loose_references.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"

/* Return a new reference to a member's version of an entry. Each of the three may be NULL. */
static struct entry *version_of(const struct schema *schema, const struct snapshot *snapshot,
                                const struct entry *entry, const char *member)
{
    struct entry *own = NULL;
    if (entry && member)
        member_rows_apply(schema, snapshot, entry, member, &own, NULL);
    else if (entry)
        own = entry_ref(entry);
    return own;
}

static void find_in(const struct schema *schema, const struct snapshot *snapshot,
                    const struct entry *entry, const struct reference_rule *rule,
                    void (*found)(void *arg, const struct dangling_reference *reference), void *arg)
{
    const struct lyd_node *node;
    LYD_TREE_DFS_BEGIN(entry->node, node)
    {
        if (node->schema == rule->leaf &&
            !lookup_node(schema, snapshot, rule->target->path, lyd_get_value(node)))
            found(arg, &(struct dangling_reference){entry, node, rule->target});
        LYD_TREE_DFS_END(entry->node, node);
    }
}

static void find_for(const struct schema *schema, const struct snapshot *snapshot,
                     const char *member,
                     void (*found)(void *arg, const struct dangling_reference *reference),
                     void *arg)
{
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit_rules *rules = &schema->rules[schema->units[i].rank];
        if (!rules->loose_count)
            continue;
        EACH_ENTRY(schema, snapshot, schema->units[i].path, entry) {
            AUTO_ENTRY struct entry *own = version_of(schema, snapshot, entry, member);
            for (size_t r = 0; own && r < rules->loose_count; r++)
                find_in(schema, snapshot, own, &rules->loose[r], found, arg);
        }
    }
}

void loose_references_find(const struct schema *schema, const struct snapshot *snapshot,
                           void (*found)(void *arg, const struct dangling_reference *reference),
                           void *arg)
{
    find_for(schema, snapshot, NULL, found, arg);
}

struct check {
    const struct schema *schema;
    const struct snapshot *before;
    const char *member; /* NULL while the shared values are checked. */
    struct error refusal;
};

static void refuse_if_new(void *arg, const struct dangling_reference *reference)
{
    struct check *check = arg;
    const char *name = lyd_get_value(reference->leaf);
    const char *list = reference->target->list->name;
    const struct entry *stored =
        snapshot_find(check->before, reference->entry->unit, reference->entry->key);
    AUTO_ENTRY struct entry *old = version_of(check->schema, check->before, stored, check->member);
    const bool deleted = lookup_node(check->schema, check->before, reference->target->path, name);
    AUTO_FREE char *path = allocated(lyd_path(reference->leaf, LYD_PATH_STD, NULL, 0));
    struct lyd_node *leaf = NULL;
    const bool named_before =
        old && !lyd_find_path(old->node, path, 0, &leaf) && !strcmp(lyd_get_value(leaf), name);
    if (check->refusal.outcome != DONE || (named_before && !deleted))
        return;
    if (deleted)
        refuse(
            &check->refusal, TAG_DATA_MISSING, path,
            "The %s %s is named here and cannot be deleted: change or delete what names it, too.",
            list, name);
    else
        refuse(&check->refusal, TAG_DATA_MISSING, path,
               "There is no %s '%s': add it, or name one that exists.", list, name);
    error_set_app_tag(&check->refusal, "instance-required");
}

enum outcome loose_references_check(const struct schema *schema, const struct snapshot *before,
                                    const struct snapshot *after, const char *member,
                                    struct error *err)
{
    struct check check = {.schema = schema, .before = before};
    find_for(schema, after, NULL, refuse_if_new, &check);
    check.member = member;
    find_for(schema, after, member, refuse_if_new, &check);
    const enum outcome outcome = check.refusal.outcome;
    if (outcome != DONE && err)
        error_move(err, &check.refusal);
    error_clear(&check.refusal);
    return outcome;
}
