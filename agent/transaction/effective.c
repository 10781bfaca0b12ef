#include "agent/transaction/effective.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/member_rows.h"
#include "agent/transaction/transaction.h"
#include "base/array.h"

/*
 * The entries of the running configuration that must be recomputed for this node, with its
 * per-member overrides.
 */
struct touched {
    const struct entry **entries;
    size_t count, room;
};

static void touch(struct touched *touched, const struct entry *entry)
{
    if (entry)
        ARRAY_APPEND(touched->entries, touched->count, touched->room, entry);
}

/*
 * Return whether a change affects the list that says which cluster nodes a top-level container
 * applies to. Such a change can add or remove the whole container on this node.
 */
static bool names_nodes(const struct effective_view *view, const struct change *change)
{
    const char *among = view->sharing->rules[change->unit->rank]->among;
    if (!view->grouped || !among)
        return false;
    return *among == '/' ? !strcmp(among, change->unit->path) && (!change->before || !change->after)
                         : !change->unit->list;
}

static void find_touched(const struct effective_view *view, const struct change_set *changes,
                         bool all, struct touched *touched)
{
    const struct snapshot *after = changes->after;
    const struct lysc_node *whole = NULL;
    for (size_t i = 0; all && i < after->count; i++)
        touch(touched, after->entries[i]);
    for (size_t i = 0; i < changes->count && !all; i++) {
        const struct change *change = &changes->changes[i];
        const struct entry *any = change->after ? change->after : change->before;
        touch(touched, change->after);
        if (member_row_unit(change->unit))
            touch(touched, entry_at_path(view->schema, after, leaf_value(any->node, "path")));
        if (change->unit->top == whole || !names_nodes(view, change))
            continue;
        whole = change->unit->top;
        for (size_t e = 0; e < after->count; e++)
            touch(touched, after->entries[e]->unit->top == whole ? after->entries[e] : NULL);
    }
    if (touched->count)
        qsort((void *)touched->entries, touched->count, sizeof(const struct entry *),
              entry_compare_pointed);
}

/*
 * Create an empty copy of a top-level container that does not apply to this node. Unlike a list
 * instance, a container cannot be left out of the configuration.
 */
static enum outcome empty_like(const struct entry *entry, struct entry **empty, struct error *err)
{
    struct lyd_node *tree = NULL;
    if (lyd_new_inner(NULL, entry->unit->top->module, entry->unit->top->name, 0, &tree))
        return fail_memory(err);
    return entry_new(entry->unit, tree, entry, empty, err);
}

/* The entries to add to and delete from this node's effective configuration. */
struct overlay {
    struct entry **puts; /* Each holds a reference. */
    const struct entry **dels;
    size_t put_count, del_count;
    bool differs; /* At least one entry differs on this node from the running configuration. */
};

static enum outcome lay_over(const struct effective_view *view, const struct change_set *changes,
                             bool all, struct overlay *overlay, struct error *err)
{
    struct touched touched = {0};
    find_touched(view, changes, all, &touched);
    overlay->puts = xcalloc(touched.count, sizeof(struct entry *));
    overlay->dels = xcalloc(touched.count + changes->count, sizeof(struct entry *));
    enum outcome outcome = DONE;
    const bool rows = member_rows_exist(view->schema, changes->after);
    for (size_t i = 0; i < touched.count && outcome == DONE; i++) {
        const struct entry *entry = touched.entries[i];
        struct entry *own = NULL;
        if (i && entry == touched.entries[i - 1])
            continue;
        if (view->grouped &&
            !sharing_concerns(view->sharing, view->schema, changes->after, entry, view->member))
            outcome = entry->unit->list ? DONE : empty_like(entry, &own, err);
        else if (rows)
            outcome =
                member_rows_apply(view->schema, changes->after, entry, view->member, &own, err);
        else
            own = entry_ref(entry);
        overlay->differs = overlay->differs || own != entry;
        if (own)
            overlay->puts[overlay->put_count++] = own;
        else
            overlay->dels[overlay->del_count++] = entry;
    }
    for (size_t i = 0; i < changes->count; i++)
        if (!changes->changes[i].after)
            overlay->dels[overlay->del_count++] = changes->changes[i].before;
    free((void *)touched.entries);
    return outcome;
}

static enum outcome make_valid(const struct effective_view *view, const struct snapshot *base,
                               const struct overlay *overlay, struct snapshot **valid,
                               struct error *err)
{
    AUTO_SNAPSHOT struct snapshot *target =
        snapshot_with(base, overlay->puts, overlay->put_count, overlay->dels, overlay->del_count);
    return transaction_validate(view->schema, base, target, valid, err);
}

static void overlay_clear(struct overlay *overlay)
{
    for (size_t i = 0; i < overlay->put_count; i++)
        entry_unref(overlay->puts[i]);
    free((void *)overlay->puts);
    free((void *)overlay->dels);
}

enum outcome effective_follow(const struct effective_view *view, const struct change_set *changes,
                              const struct snapshot *effective, bool all, struct snapshot **result,
                              struct error *err)
{
    struct overlay overlay = {0};
    const bool same = effective == changes->before;
    *result = NULL;
    enum outcome outcome = DONE;
    if (!same || view->grouped || member_rows_exist(view->schema, changes->after))
        outcome = lay_over(view, changes, all, &overlay, err);
    if (outcome == DONE && same && !overlay.differs)
        *result = snapshot_ref(changes->after);
    else if (outcome == DONE)
        outcome = make_valid(view, effective, &overlay, result, err);
    if (*result && *result != changes->after) {
        (*result)->revision = changes->after->revision;
        (*result)->committed = changes->after->committed;
    }
    overlay_clear(&overlay);
    return outcome;
}
