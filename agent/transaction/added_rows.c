#include "agent/transaction/added_rows.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/transaction/internal.h"
#include "base/array.h"

/* The entries that are put into the effective configuration. Each holds a reference. */
struct puts {
    struct entry **all;
    size_t count, room;
};

static void puts_clear(struct puts *puts)
{
    for (size_t i = 0; i < puts->count; i++)
        entry_unref(puts->all[i]);
    free((void *)puts->all);
}

/* @param former nullptr for an entry that gets no rows. */
static void put(const struct row_source *source, const struct entry *former,
                const struct entry *own, struct puts *puts)
{
    struct entry *extended = former && source && own->unit == source->unit
                                 ? source->extend(source->arg, former, own)
                                 : nullptr;
    ARRAY_APPEND(puts->all, puts->count, puts->room, extended ? extended : entry_ref(own));
}

static bool is_any(const struct change *change, void *arg)
{
    return true;
}

/* Without any added row, the result is `intended` itself, which spares later commits some work. */
static struct snapshot *put_together(const struct snapshot *base, const struct snapshot *intended,
                                     const struct puts *puts, const struct entry *const *dels,
                                     size_t del_count)
{
    AUTO_SNAPSHOT struct snapshot *next =
        snapshot_with(base, puts->all, puts->count, dels, del_count);
    next->revision = intended->revision;
    next->committed = intended->committed;
    return snapshot_ref(change_find(intended, next, is_any, nullptr) ? next : intended);
}

struct snapshot *added_rows_follow(const struct transactions *queue,
                                   const struct change_set *changes, bool only_check)
{
    const struct snapshot *base = queue->newest_effective;
    CLEANUP(change_set_free) struct change_set joined;
    CLEANUP(puts_clear) struct puts puts = {};
    AUTO_FREE const struct entry **dels = xcalloc(changes->count, sizeof(const struct entry *));
    size_t del_count = 0;
    bool differs = base != changes->before;
    renames_join(changes, &joined);
    for (const struct change *at = joined.changes; at != joined.changes + joined.count; at++) {
        const struct entry *former =
            at->before ? snapshot_find(base, at->unit, at->before->key) : nullptr;
        if (former && (!at->after || change_is_rename(at)))
            dels[del_count++] = former;
        if (!at->after)
            continue;
        put(queue->row_source, only_check ? nullptr : former, at->after, &puts);
        differs |= puts.all[puts.count - 1] != at->after;
    }
    return differs ? put_together(base, changes->after, &puts, dels, del_count)
                   : snapshot_ref(changes->after);
}

struct snapshot *added_rows_renew(const struct transactions *queue, json_t *names)
{
    const struct schema *schema = queue->agent->schema;
    const struct row_source *source = queue->row_source;
    CLEANUP(puts_clear) struct puts puts = {};
    const json_t *unused;
    const char *name;
    json_object_foreach(names, name, unused)
    {
        const struct entry *own =
            lookup_entry(schema, queue->newest_intended, source->unit->path, name);
        if (own)
            put(source, snapshot_find(queue->newest_effective, own->unit, own->key), own, &puts);
    }
    return put_together(queue->newest_effective, queue->newest_intended, &puts, nullptr, 0);
}

void added_rows_publish(struct transactions *queue, struct snapshot *effective)
{
    struct agent *agent = queue->agent;
    transactions_set_newest(queue, queue->newest, queue->newest_intended, effective);
    uv_mutex_lock(&agent->running_lock);
    AUTO_SNAPSHOT struct snapshot *before = agent->running;
    agent->running = snapshot_ref(effective);
    uv_mutex_unlock(&agent->running_lock);
    atomic_fetch_add(&agent->change_count, 1);
}

void added_rows_begin(struct transactions *queue, const struct row_source *source, json_t *names)
{
    queue->row_source = source;
    if (!json_object_size(names))
        return;
    AUTO_SNAPSHOT struct snapshot *effective = added_rows_renew(queue, names);
    added_rows_publish(queue, effective);
}

static void on_refreshed(struct transaction_request *request, enum outcome outcome, bool stale,
                         struct error *err)
{
    const struct transactions *queue = request->arg;
    json_decref(request->refreshes);
    free(request);
    queue->row_source->refreshed(queue->row_source->arg);
}

void added_rows_refresh(struct transactions *queue, json_t *names)
{
    struct transaction_request *request = xmalloc(sizeof(*request));
    *request = (struct transaction_request){.refreshes = json_incref(names),
                                            .user = "the agent",
                                            .finished = on_refreshed,
                                            .arg = queue};
    transactions_enqueue(queue, request);
}
