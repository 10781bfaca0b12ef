#include "backends/ipvs/director/engine.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/connection_sync.h"
#include "agent/steering/serving.h"
#include "agent/steering/ways.h"
#include "backends/ipvs/director/announcer.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/placement.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/named.h"
#include "base/clock.h"
#include "base/string_match.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define RETRY_MS 5000
#define PATIENCE_MS 250 /* doubles, up to the most */
#define MOST_PATIENCE_MS 64000
#define FEW 64 /* services up to which they are asked for one by one */

struct ipvs_engine *ipvs_engine_new(struct ipvs_directors *directors, const char *name, char *path,
                                    uv_timer_cb again)
{
    struct ipvs_engine *engine = xcalloc(1, sizeof *engine);
    uv_mutex_init(&engine->lock);
    atomic_init(&engine->refs, 1);
    engine->backend = directors->backend;
    engine->directors = directors;
    engine->path = path;
    engine->name = xstrdup(name);
    engine->ledger = ipvs_ledger_new();
    engine->since = ipvs_start_times_new();
    engine->pool = ipvs_pool_new(path);
    engine->cache = ipvs_cache_new(engine->pool);
    engine->placement = ipvs_placement_new(engine);
    uv_timer_init(engine->backend->loop, &engine->retry);
    engine->retry.data = engine;
    engine->again = again;
    engine->patience_ms = PATIENCE_MS;
    return engine;
}

struct ipvs_engine *ipvs_engine_ref(struct ipvs_engine *engine)
{
    atomic_fetch_add(&engine->refs, 1);
    return engine;
}

void ipvs_engine_unref(struct ipvs_engine *engine)
{
    if (!engine || atomic_fetch_sub(&engine->refs, 1) != 1)
        return;
    ipvs_ledger_free(engine->ledger);
    ipvs_start_times_free(engine->since);
    ipvs_cache_free(engine->cache);
    ipvs_pool_free(engine->pool);
    ipvs_placement_free(engine->placement);
    ipvs_announcer_free(engine->announcer);
    free(engine->outages.list);
    free(engine->status.reason);
    free(engine->name);
    free(engine->path);
    uv_mutex_destroy(&engine->lock);
    free(engine);
}

static void on_closed(uv_handle_t *handle)
{
    ipvs_engine_unref(handle->data);
}

void ipvs_engine_drop(struct ipvs_engine *engine)
{
    ipvs_close(engine->sock);
    engine->sock = NULL;
    ipvs_pool_renew(engine->pool);
    ipvs_placement_drop(engine->placement);
    ipvs_announcer_drop(engine->announcer);
    ipvs_cache_expire(engine->cache);
    steering_lose_ways(engine->backend->agent, engine->path);
    engine->missing = 0;
    engine->preset = false;
    memset(engine->daemon_interfaces, 0, sizeof engine->daemon_interfaces);
}

void ipvs_engine_close(struct ipvs_engine *engine)
{
    if (!engine)
        return;
    ipvs_engine_drop(engine);
    ipvs_placement_end(engine->placement);
    uv_close((uv_handle_t *)&engine->retry, on_closed);
}

/* -- Status ----------------------------------------------------------------------------------- */

bool ipvs_engine_is_up(struct ipvs_engine *engine)
{
    uv_mutex_lock(&engine->lock);
    bool up = engine->status.up;
    uv_mutex_unlock(&engine->lock);
    return up;
}

bool ipvs_engine_serves(const struct ipvs_engine *engine, const struct lyd_node *server)
{
    return !strcmp(ipvs_desired_director(server), engine->name) &&
           steering_serves(engine->backend->agent, server);
}

enum outcome ipvs_engine_fail(struct ipvs_engine *engine, struct error *err)
{
    uv_mutex_lock(&engine->lock);
    const char *reason = engine->status.reason ? engine->status.reason : "it has not started";
    if (engine->path)
        fail(err, TAG_RESOURCE_DENIED, NULL, "The director %s is down: %s", engine->name, reason);
    else
        fail(err, TAG_RESOURCE_DENIED, NULL, "the ipvs backend is down: %s", reason);
    uv_mutex_unlock(&engine->lock);
    return FAILED;
}

/* Takes the reason. @return Whether this is new. */
static bool set_status(struct ipvs_engine *engine, bool up, char *reason)
{
    struct ipvs_status *status = &engine->status;
    uv_mutex_lock(&engine->lock);
    bool news = !status->last_change || status->up != up || !same_string(reason, status->reason);
    if (!status->last_change || status->up != up)
        status->last_change = clock_now();
    free(status->reason);
    status->reason = reason;
    status->up = up;
    if (engine->sock)
        status->info = engine->sock->info;
    uv_mutex_unlock(&engine->lock);
    return news;
}

/* Only the core thread changes the status. */
void ipvs_engine_tell(struct ipvs_engine *engine)
{
    const struct ipvs_observation observation = {
        .topic = IPVS_TOPIC_STATUS,
        .director = engine->name,
        .status = {.down = engine->path ? engine->status.reason : NULL,
                   .missing = engine->missing}};
    if (engine->member)
        ipvs_directors_report(engine->directors, &observation);
}

bool ipvs_engine_is_used(const struct ipvs_engine *engine, const struct snapshot *running)
{
    const struct schema *schema = engine->backend->schema;
    EACH_ENTRY(schema, running, SERVERS, entry)
        if (!strcmp(ipvs_desired_director(entry->node), engine->name))
            return true;
    const struct director_setup setup = connection_sync_setup(schema, running, engine->name);
    return setup.director || setup.keeper;
}

void ipvs_engine_tell_backend(struct ipvs_engine *engine)
{
    if (engine->path)
        return;
    if (engine->status.reason && ipvs_engine_is_used(engine, engine->directors->running))
        backend_report_down(engine->backend, "%s", engine->status.reason);
    else
        backend_report_up(engine->backend);
}

void ipvs_engine_down(struct ipvs_engine *engine, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *reason = xvformat(format, args);
    va_end(args);
    ipvs_engine_drop(engine);
    engine->patience_ms = PATIENCE_MS;
    engine->lacking = false;
    if (set_status(engine, false, reason) && engine->path)
        log_warning(AREA_IPVS, "director %s is down: %s", engine->name, reason);
    ipvs_engine_tell(engine);
    ipvs_engine_tell_backend(engine);
    if (!uv_is_active((uv_handle_t *)&engine->retry))
        uv_timer_start(&engine->retry, engine->again, RETRY_MS, RETRY_MS);
}

void ipvs_engine_lost(struct ipvs_engine *engine, int error)
{
    ipvs_engine_down(engine, "%s", ipvs_explain_down(error));
    ipvs_announcer_lose(engine->announcer);
}

void ipvs_engine_ready(struct ipvs_engine *engine)
{
    uv_timer_stop(&engine->retry);
    /*
     * What the kernel does not take now it may take soon: without a loopback that is up, a new
     * namespace knows no unicast address, and so takes no real server.
     */
    if (!engine->missing)
        engine->patience_ms = PATIENCE_MS;
    else if (uv_timer_start(&engine->retry, engine->again, engine->patience_ms, 0) == 0 &&
             engine->patience_ms < MOST_PATIENCE_MS)
        engine->patience_ms *= 2;
    if (set_status(engine, true, NULL) && engine->path)
        log_notice(AREA_IPVS, "director %s is up in %s", engine->name, engine->path);
    ipvs_engine_tell(engine);
    ipvs_engine_tell_backend(engine);
}

/* -- Sockets that fail ------------------------------------------------------------------------- */

void ipvs_engine_doubt(struct ipvs_engine *engine)
{
    uv_timer_start(&engine->retry, engine->again, 0, 0);
}

/*
 * What a socket that has failed holds may be anything, as may be what it has lost: take another. If
 * the family is another by now, its module was loaded again, and the table was empty.
 * @return Why there is none.
 */
static int renew_socket(struct ipvs_engine *engine, int error)
{
    struct ipvs_socket *fresh = NULL;
    int failed = ipvs_open(engine->path, &fresh, NULL);
    if (failed)
        return failed;
    log_warning(AREA_IPVS,
                "director %s: a netlink socket failed (%s) and is replaced by another one",
                engine->name, strerrordesc_np(error));
    if (fresh->family != engine->sock->family)
        ipvs_engine_doubt(engine);
    ipvs_close(engine->sock);
    engine->sock = fresh;
    return 0;
}

/* -- Reading ---------------------------------------------------------------------------------- */

static int order_ids(const void *a, const void *b)
{
    return ipvs_service_compare(a, b);
}

/* Move the services that are asked for from one table to another. They have no destinations yet. */
static void pick(struct ipvs_table *all, const struct ipvs_service_id *ids, size_t count,
                 struct ipvs_table *held)
{
    for (size_t i = 0; i < all->count; i++)
        if (bsearch(&all->services[i].id, ids, count, sizeof *ids, order_ids))
            *ipvs_table_add(held) = all->services[i];
}

static size_t sort_unique(struct ipvs_service_id *ids, size_t count)
{
    size_t kept = 0;
    if (count > 1)
        qsort(ids, count, sizeof *ids, order_ids);
    for (size_t i = 0; i < count; i++) {
        if (kept == 0 || ipvs_service_compare(&ids[kept - 1], &ids[i]) != 0)
            ids[kept++] = ids[i];
    }
    return kept;
}

static int read_once(struct ipvs_engine *engine, const struct ipvs_service_id *ids, size_t count,
                     struct ipvs_table *held)
{
    int error;
    *held = (struct ipvs_table){0};
    if (count <= FEW) {
        error = ipvs_read_some(engine->sock, ids, count, held);
    } else {
        struct ipvs_table all = {0};
        error = ipvs_read_services(engine->sock, &all);
        if (!error)
            pick(&all, ids, count, held);
        ipvs_table_clear(&all);
    }
    for (size_t i = 0; i < held->count && !error; i++)
        error = ipvs_read_destinations(engine->sock, &held->services[i]);
    return error;
}

int ipvs_engine_read(struct ipvs_engine *engine, struct ipvs_service_id *ids, size_t count,
                     struct ipvs_table *held)
{
    count = sort_unique(ids, count);
    int error = read_once(engine, ids, count, held);
    if (!error || error == ENOMEM)
        return error;
    error = renew_socket(engine, error);
    if (!error) {
        ipvs_table_clear(held);
        error = read_once(engine, ids, count, held);
    }
    return error;
}

int ipvs_engine_read_desired(struct ipvs_engine *engine, const struct ipvs_table *desired,
                             struct ipvs_table *held)
{
    AUTO_FREE struct ipvs_service_id *ids = xcalloc(desired->count, sizeof *ids);
    for (size_t i = 0; i < desired->count; i++)
        ids[i] = desired->services[i].id;
    return ipvs_engine_read(engine, ids, desired->count, held);
}

/* -- Writing ---------------------------------------------------------------------------------- */

/* Note what a done operation means for the counters. */
static void note_since(struct ipvs_start_times *since, const struct ipvs_operation *operation)
{
    const struct ipvs_service *old = operation->old_service;
    const struct ipvs_destination_id *destination =
        ipvs_on_destination(operation) ? ipvs_destination_of(operation) : NULL;

    if (operation->verb == IPVS_ADD && !destination)
        ipvs_start_times_set_all(since, operation->service);
    else if (operation->verb == IPVS_ADD && old)
        ipvs_start_times_set(since, operation->id, destination);
    if (operation->verb != IPVS_DELETE)
        return;
    ipvs_start_times_drop(since, operation->id, destination);
    for (size_t i = 0; !destination && i < old->count; i++)
        ipvs_start_times_drop(since, operation->id, &old->destinations[i].id);
}

/* The socket failed under way: nobody knows what was done. */
static void survive_cut(struct ipvs_engine *engine, int error)
{
    int gone = renew_socket(engine, error);
    if (gone)
        ipvs_engine_lost(engine, gone);
    else
        ipvs_engine_doubt(engine);
}

int ipvs_engine_run(struct ipvs_engine *engine, struct ipvs_operations *operations, bool go_on)
{
    if (!engine->sock)
        return ENOTCONN; /* every operation is IPVS_NOT_RUN, as it was made */
    for (size_t i = 0; i < operations->count; i++)
        operations->list[i].undoes = ipvs_ledger_undoes(engine->ledger, &operations->list[i]);
    int error = ipvs_run(engine->sock, operations->list, operations->count, go_on);
    if (operations->count)
        ipvs_cache_expire(engine->cache);
    if (error && ipvs_operations_cut(operations, go_on))
        survive_cut(engine, error);
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        char text[3 * IPVS_TEXT_SIZE];
        if (operation->result == IPVS_NOT_RUN)
            continue;
        ipvs_ledger_note(engine->ledger, operation);
        if (operation->result == 0)
            note_since(engine->since, operation);
        log_debug(AREA_IPVS, "%s: %s", ipvs_operation_text(operation, text),
                  operation->result == 0           ? "done"
                  : operation->result == IPVS_LOST ? "no answer"
                                                   : strerrorname_np(operation->result));
    }
    if (engine->operated)
        engine->operated(engine->operated_arg, operations);
    return error;
}
