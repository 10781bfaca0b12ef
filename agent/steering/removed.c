#include "agent/steering/removed.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/internal.h"
#include "agent/steering/removed_rows.h"
#include "agent/steering/serving.h"
#include "agent/transaction/added_rows.h"
#include "base/text.h"
#include "base/timer.h"

constexpr uint64_t LOOK_MS = 1000;
constexpr uint64_t SHOWN_NS = 2'000'000'000; /* How long the row of an empty server stays. */
constexpr size_t NAMED_MAX = 100;            /* The servers that one commit's notes name. */

static const char *const lists[] = {"real-server", "sorry-server"};

/* Both objects map a virtual server's name to an object, which maps a target to a row's text. */
struct removed {
    struct steering *steering;
    struct row_source source;
    json_t *stored; /* What the file has. It also has the rows of a commit that is under way. */
    json_t *wanted; /* Rows from the file or from other members, until the next refresh. */
    struct state_file *file;
    struct transactions_follower follower;
    uv_timer_t *look;
    bool is_refreshing;
    bool is_outdated;  /* `stored` may have rows that have ended. */
    struct text notes; /* On the commit that is being set up. */
    size_t noted;
};

static json_t *object_in(json_t *parent, const char *name)
{
    if (!json_object_get(parent, name))
        json_object_set_new(parent, name, json_object());
    return json_object_get(parent, name);
}

static void put_text(json_t *rows, const struct steering_key *key, json_t *text)
{
    char target[ORDER_TARGET_SIZE];
    steering_target_of_key(key, target);
    json_object_set_new(object_in(rows, key->virtual_server), target, text);
}

/* Which rows there are. */

static bool has_ended(struct steering *steering, const struct steering_record *record)
{
    const struct steering_order *order = record ? record->order : nullptr;
    if (!order || !order->leaves || steering_keeps_connections(order))
        return false;
    const struct steering_key key = steering_record_key(record);
    return uv_hrtime() - record->told >= SHOWN_NS && !progress_count_elsewhere(steering, &key);
}

static void note(struct removed *removed, const struct steering_leaver *leaver, const char *name)
{
    const struct steering_key key = steering_key_of(leaver->node, name);
    const uint64_t count = leaver->connections + leaver->flows;
    if ((!count && !leaver->is_on_standby && !(leaver->stays && leaver->has_closing)) ||
        removed->noted++ >= NAMED_MAX)
        return;
    text_printf(&removed->notes, "Virtual server %s: %s port %u ", name, key.address,
                (unsigned)key.port);
    if (!leaver->stays)
        text_printf(&removed->notes,
                    "has left at once. Connections cut: %" PRIu64 ". Flows moved: %" PRIu64 ".\n",
                    leaver->connections, leaver->flows);
    else if (!count && leaver->is_on_standby)
        text_add_string(&removed->notes, "stays while the serving member has clients for it.\n");
    else if (!count)
        text_add_string(&removed->notes, "stays while any of its connections is half-closed.\n");
    else
        text_printf(&removed->notes, "stays for its %" PRIu64 " %s%s.\n", count,
                    leaver->connections ? "connection" : "flow", count == 1 ? "" : "s");
}

/* Ask the forwarding engine which of the servers that a commit removes have clients. */
static void add_leavers(struct removed *removed, const struct entry *former,
                        const struct entry *own, struct removed_rows *rows)
{
    AUTO_FREE struct steering_leaver *leavers = nullptr;
    size_t count = 0, room = 0;
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(former->node, lists[i], node)
            if (!leaf_is(node, "enabled", "false") && !steering_is_removed(node) &&
                removed_from(own->node, node) && (!i || steering_is_backup(former->node, node)))
                ARRAY_APPEND(leavers, count, room, {.node = node});
    for (const struct steering_follower *one = removed->steering->followers; one && count;
         one = one->next)
        if (one->judge_leavers)
            one->judge_leavers(one->arg, own->node, leavers, count);
    for (size_t i = 0; i < count; i++) {
        note(removed, &leavers[i], leaf_value(own->node, "name"));
        if (leavers[i].stays)
            ARRAY_APPEND(rows->nodes, rows->count, rows->room, leavers[i].node);
    }
}

static struct entry *extend(void *arg, const struct entry *former, const struct entry *own)
{
    struct removed *removed = arg;
    struct steering *steering = removed->steering;
    struct removed_rows rows = {
        .texts = json_object_get(removed->wanted, leaf_value(own->node, "name"))};
    if (!steering_serves(steering->agent, own->node))
        return nullptr;
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(former->node, lists[i], node) {
            if (!steering_is_removed(node))
                continue;
            const struct steering_key key = steering_order_key(node);
            if (!has_ended(steering, steering_table_find(&steering->table, &key)))
                ARRAY_APPEND(rows.nodes, rows.count, rows.room, node);
        }
    add_leavers(removed, former, own, &rows);
    struct entry *extended = removed_rows_add(own, former, &rows);
    free((void *)rows.nodes);
    return extended;
}

/* Storing them. */

static void list_rows(const struct entry *entry, json_t *stored)
{
    for (size_t i = 0; entry && i < COUNT(lists); i++)
        CHILDREN(entry->node, lists[i], node)
            if (steering_is_removed(node)) {
                const struct steering_key key = steering_order_key(node);
                put_text(stored, &key, removed_row_text(node, entry_row_number(entry, node)));
            }
}

static void forget_ended(struct removed *removed)
{
    const struct agent *agent = removed->steering->agent;
    json_auto_t *former = removed->stored;
    const json_t *unused;
    const char *name;
    removed->stored = json_object();
    removed->is_outdated = false;
    json_object_foreach(former, name, unused) list_rows(
        lookup_entry(agent->schema, agent->running, STEERING_SERVERS, name), removed->stored);
    if (!json_equal(former, removed->stored))
        state_file_changed(removed->file);
}

static bool write_rows(FILE *stream, const void *arg)
{
    const struct removed *removed = arg;
    return !json_dumpf(removed->stored, stream, JSON_COMPACT);
}

static enum outcome read_rows(void *arg, char *data, size_t size, struct error *err)
{
    const struct removed *removed = arg;
    json_auto_t *rows = json_loadb(data, size, 0, nullptr);
    return json_object_update(removed->wanted, rows)
               ? fail(err, TAG_OPERATION_FAILED, nullptr, "Its content is not understood.")
               : DONE;
}

static const struct state_file_type file_type = {
    .name = "removed-servers",
    .what = "removed servers",
    .advice = "Their connections are cut.",
    .area = AREA_STEERING,
    .limit = (size_t)1 << 28,
    .delay_ms = 1000,
    .write = write_rows,
    .read = read_rows,
};

/* Ending and adopting them. */

static void on_look(uv_timer_t *timer)
{
    struct removed *removed = timer->data;
    struct steering *steering = removed->steering;
    struct agent *agent = steering->agent;
    json_auto_t *names = json_copy(removed->wanted);
    if (removed->is_refreshing || agent->ending)
        return;
    if (removed->is_outdated && !transactions_unsettled(agent->transactions))
        forget_ended(removed);
    EACH_ORDERED(&steering->table, record) {
        const char *name = record->service->name;
        const struct lyd_node *server = record->order->leaves && !json_object_get(names, name)
                                            ? steering_find_virtual(agent, name)
                                            : nullptr;
        if (server && (has_ended(steering, record) || !steering_serves(agent, server)))
            json_object_set(names, name, json_true());
    }
    removed->is_refreshing = json_object_size(names);
    if (removed->is_refreshing)
        added_rows_refresh(agent->transactions, names);
    else if (!json_object_size(removed->stored))
        uv_timer_stop(timer);
}

static void keep_looking(struct removed *removed)
{
    if (!uv_is_active((uv_handle_t *)removed->look))
        uv_timer_start(removed->look, on_look, LOOK_MS, LOOK_MS);
}

/* A member that still has clients offers its row again. */
static void on_refreshed(void *arg)
{
    struct removed *removed = arg;
    removed->is_refreshing = false;
    json_object_clear(removed->wanted);
}

void removed_adopt(struct steering *steering, const struct steering_key *key, json_t *text)
{
    struct removed *removed = steering->removed;
    put_text(removed->wanted, key, json_incref(text));
    uv_timer_start(removed->look, on_look, 0, LOOK_MS);
}

json_t *removed_describe(const struct steering *steering, const struct steering_key *key)
{
    const struct lyd_node *node =
        steering_find_removed(steering_find_server(steering->agent, steering->agent->running, key));
    return node ? removed_row_text(node, 0) : nullptr;
}

/* Transactions. */

struct storing {
    struct state_file_waiter waiter; /* Must be the first field. */
    struct backend_step *step;
};

/* A failed write is logged. The servers then stay only until a restart. */
static void on_stored(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    struct backend_step *step = ((struct storing *)waiter)->step;
    free(waiter);
    step_done(step, DONE);
}

void removed_apply(struct backend *backend, struct backend_step *step)
{
    struct removed *removed = backend->agent->steering->removed;
    json_auto_t *rows = json_object();
    bool is_news = false;
    const char *name, *target;
    json_t *texts, *text;
    if (removed->noted > NAMED_MAX)
        text_printf(&removed->notes, "Further removed servers with clients: %zu.\n",
                    removed->noted - NAMED_MAX);
    step->notes = removed->noted ? text_take(&removed->notes) : nullptr;
    removed->noted = 0;
    for (size_t i = 0; i < step->changes->count; i++)
        list_rows(step->changes->changes[i].after, rows);
    json_object_foreach(rows, name, texts) json_object_foreach(texts, target, text)
    {
        is_news |= !json_equal(text, json_object_get(object_in(removed->stored, name), target));
        json_object_set(object_in(removed->stored, name), target, text);
    }
    if (!is_news) {
        step_done(step, DONE);
        return;
    }
    struct storing *storing = xmalloc(sizeof(*storing));
    *storing = (struct storing){{.stored = on_stored}, step};
    keep_looking(removed);
    state_file_store(removed->file, &storing->waiter);
}

static void on_transaction(void *arg, const struct change_set *changes)
{
    struct removed *removed = arg;
    removed->is_outdated = true;
    /* Only a transaction that has failed before its step `apply` leaves notes. */
    if (!changes) {
        text_free(&removed->notes);
        removed->noted = 0;
    }
}

/* Starting and stopping. */

/* Release 0.8.0 has stored only the order of a removed server: a removal, or an earlier drain. */
static void recall_orders(struct removed *removed)
{
    const struct steering *steering = removed->steering;
    const struct agent *agent = steering->agent;
    EACH_ORDERED(&steering->table, record) {
        const struct steering_key key = steering_record_key(record);
        const struct lyd_node *node = steering_find_server(agent, agent->running, &key);
        if (!record->is_of_release || !steering_drains(record->order))
            continue;
        if (node && leaf_is(node, "enabled", "false"))
            put_text(removed->wanted, &key, removed_row_text(node, 0));
        else if (!node && !steering_find_server(agent, steering_typed(agent), &key))
            put_text(removed->wanted, &key, removed_row_bare_text(key.address, key.port));
    }
}

void removed_open(struct steering *steering)
{
    struct agent *agent = steering->agent;
    struct removed *removed = steering->removed = xmalloc(sizeof(*removed));
    *removed = (struct removed){.steering = steering,
                                .source = {schema_unit_find(agent->schema, STEERING_SERVERS),
                                           extend, on_refreshed, removed},
                                .wanted = json_object(),
                                .follower = {.ended = on_transaction, .arg = removed},
                                .look = timer_new(&agent->loop, removed)};
    recall_orders(removed);
    const bool has_recalled = json_object_size(removed->wanted);
    removed->file = state_file_open(&file_type, &agent->loop, agent->options.state_dir, removed);
    added_rows_begin(agent->transactions, &removed->source, removed->wanted);
    removed->stored = removed->wanted;
    removed->wanted = json_object();
    forget_ended(removed);
    if (has_recalled)
        state_file_changed(removed->file);
    transactions_follow(agent->transactions, &removed->follower);
    keep_looking(removed);
}

void removed_close(struct steering *steering)
{
    struct removed *removed = steering->removed;
    forget_ended(removed);
    state_file_close(removed->file);
    added_rows_begin(steering->agent->transactions, nullptr, nullptr);
    transactions_unfollow(steering->agent->transactions, &removed->follower);
    timer_free(removed->look);
    text_free(&removed->notes);
    json_decref(removed->stored);
    json_decref(removed->wanted);
    free(TAKE(steering->removed));
}
