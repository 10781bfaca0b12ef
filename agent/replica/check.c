/*
 * Checks that the member where a commit originates makes on behalf of all members, without querying
 * them.
 */
#include <string.h>

#include "agent/datastore/member_rows.h"
#include "agent/replica/internal.h"

/*
 * Check a configuration entry that only one member may use. Return the reason for that restriction
 * if the snapshot assigns the entry to several members. Otherwise return NULL.
 */
static const char *find_rivalry(const struct replica *replica, const struct snapshot *snapshot,
                                const struct entry *like)
{
    const struct effective_view *view = replica->view;
    const struct entry *entry = snapshot_find(snapshot, like->unit, like->key);
    bool claimed = false;
    for (size_t i = 0; entry && i < replica->member_count; i++) {
        struct entry *own = NULL;
        member_rows_apply(view->schema, snapshot, entry, replica->members[i].name, &own, NULL);
        const char *reason = own ? view->sharing->rules[own->unit->rank]->exclusive(own) : NULL;
        entry_unref(own);
        if (reason && claimed)
            return reason;
        claimed = claimed || reason;
    }
    return NULL;
}

static enum outcome check_exclusive(const struct replica *replica, const struct change_set *changes,
                                    const struct change *change, struct error *err)
{
    const struct effective_view *view = replica->view;
    const struct entry *entry = change->after ? change->after : change->before;
    if (member_row_unit(change->unit))
        entry = entry_at_path(view->schema, changes->after, leaf_value(entry->node, "path"));
    if (!entry || !view->sharing->rules[entry->unit->rank]->exclusive)
        return DONE;
    const char *reason = find_rivalry(replica, changes->after, entry);
    if (!reason || find_rivalry(replica, changes->before, entry))
        return DONE;
    AUTO_FREE char *path = entries_name(entry);
    return refuse(err, TAG_INVALID_VALUE, path, "%s", reason);
}

/*
 * Check that the changed configuration is valid on every other member, with that member's overrides
 * applied. This includes members that are absent.
 */
static enum outcome check_values(struct replica *replica, const struct transaction_request *request,
                                 const struct change_set *changes, struct error *err)
{
    const bool guarded = request->rollback < ROLLBACK_REVISION;
    enum outcome outcome = DONE;
    for (size_t i = 0; i < replica->member_count && outcome == DONE; i++) {
        struct effective_view view = *replica->view;
        view.member = replica->members[i].name;
        view.grouped = false;
        if (replica->members[i].id != replica->self)
            outcome = member_check_change(&replica->checks[i], &view, changes, err);
    }
    for (size_t i = 0; guarded && i < changes->count && outcome == DONE; i++)
        outcome = check_exclusive(replica, changes, &changes->changes[i], err);
    return outcome;
}

enum outcome replica_check_values(struct replica *replica,
                                  const struct transaction_request *request, struct error *err)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    change_set_make(request->base, request->target, &changes);
    return check_values(replica, request, &changes, err);
}

static bool is_placement(const struct entry *entry)
{
    return !strcmp(entry->unit->path, PLACEMENTS);
}

/*
 * Whether a configuration entry applies to at least one member. An ordinary entry applies to the
 * nodes that it lists. A placement, which restricts data to certain members, applies to the members
 * that it names.
 */
static bool is_for_a_member(const struct replica *replica, const struct snapshot *snapshot,
                            const struct entry *entry)
{
    const struct effective_view *view = replica->view;
    for (size_t i = 0; i < replica->member_count; i++) {
        const char *name = replica->members[i].name;
        if (is_placement(entry)
                ? !member_is_left_out(view->schema, snapshot, leaf_value(entry->node, "path"), name)
                : sharing_concerns(view->sharing, view->schema, snapshot, entry, name))
            return true;
    }
    return false;
}

/*
 * Refuse a configuration entry that applies to no member. Otherwise a mistyped node name would
 * silently leave the entry unused on all members.
 */
static enum outcome check_nodes(const struct replica *replica, const struct change_set *changes,
                                const struct change *change, struct error *err)
{
    const char *among = replica->view->sharing->rules[change->unit->rank]->among;
    const bool names_node = among && !strcmp(among, change->unit->path);
    const struct entry *entry = change->after || !names_node ? change->after : change->before;
    if (!entry || (!among && !is_placement(entry)) ||
        is_for_a_member(replica, changes->after, entry) ||
        (change->before && !is_for_a_member(replica, changes->before, change->before)))
        return DONE;
    const char *list = !among ? "member" : strrchr(among, '/') ? strrchr(among, '/') + 1 : among;
    CLEANUP(text_free) struct text members = {0};
    for (size_t i = 0; i < replica->member_count; i++)
        text_printf(&members, "%s%s", i ? ", " : "", replica->members[i].name);
    AUTO_FREE char *path = entries_name(entry);
    return refuse(
        err, TAG_INVALID_VALUE, path,
        "No '%s' is a member of the device group, so no node would get this. Name one of: %s.",
        list, text_string(&members));
}

/*
 * Refuse a new per-member override whose target is local (unreplicated) configuration. Overrides
 * are replicated, so this one would change the local configuration of another member.
 */
static enum outcome check_row(const struct replica *replica, const struct change_set *changes,
                              const struct change *change, struct error *err)
{
    const struct effective_view *view = replica->view;
    if (!member_row_unit(change->unit) || !change->after || change->before)
        return DONE;
    const char *path = leaf_value(change->after->node, "path");
    const struct entry *named = entry_at_path(view->schema, changes->after, path);
    if (!named || sharing_shared(view->sharing, named))
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, change->unit->path,
                  "%s is local: each member has its own. Set it on that member, with --member "
                  "before 'set'.",
                  path);
}

enum outcome replica_check_members(struct replica *replica,
                                   const struct transaction_request *request, struct error *err)
{
    CLEANUP(change_set_free) struct change_set changes = {0};
    const bool guarded = request->rollback == ROLLBACK_NONE;
    enum outcome outcome = DONE;
    change_set_make(request->base, request->target, &changes);
    for (size_t i = 0; guarded && i < changes.count && outcome == DONE; i++) {
        outcome = check_nodes(replica, &changes, &changes.changes[i], err);
        if (outcome == DONE)
            outcome = check_row(replica, &changes, &changes.changes[i], err);
    }
    if (outcome == DONE && guarded)
        outcome = group_check_own_settings(replica->agent->group, &changes, err);
    return outcome == DONE ? check_values(replica, request, &changes, err) : outcome;
}
