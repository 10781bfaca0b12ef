#include "backends/ipvs/backend.h"
#include "backends/ipvs/announce/drain.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/mib/tables.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/adopt.h"
#include "backends/ipvs/commit.h"
#include "backends/ipvs/director/backup.h"
#include "backends/ipvs/director/director.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/drift.h"
#include "backends/ipvs/director/ramp.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/director/unsettled.h"
#include "backends/ipvs/drains.h"
#include "backends/ipvs/effects.h"
#include "backends/ipvs/filter/filter.h"
#include "backends/ipvs/judge.h"
#include "backends/ipvs/losses.h"
#include "backends/ipvs/metrics.h"
#include "backends/ipvs/model/group.h"
#include "backends/ipvs/observe.h"
#include "backends/ipvs/orders.h"
#include "backends/ipvs/serving.h"
#include "backends/ipvs/state.h"
#include "backends/ipvs/sync/exchange.h"
#include "backends/ipvs/watch.h"
#include "backends/ipvs/watched.h"

#define DIRECTORS "/noria-director:directors/director"
#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"
#define MOUNTS "/proc/self/mountinfo"

/* -- The end ---------------------------------------------------------------------------------- */

static void free_directors(struct ipvs_directors *directors)
{
    snapshot_unref(directors->running);
    free(directors->engines);
    uv_mutex_destroy(&directors->lock);
    free(directors);
}

static void on_closed(uv_handle_t *handle)
{
    struct ipvs_directors *directors = handle->data;
    close(directors->mounts_file);
    free_directors(directors);
}

/* End work, and free what there is while the loop runs out. */
static void close_directors(struct ipvs_directors *directors)
{
    ipvs_losses_end(directors->losses);
    sync_exchange_end(directors->exchange);
    serving_unfollow(directors->backend->agent, &directors->serving);
    ipvs_filter_end(directors);
    ipvs_family_unwatch(directors->family);
    ipvs_drains_end(directors->drains);
    ipvs_director_drains_end(directors); /* the loop must not turn again: announcers read orders */
    ipvs_steered_end(directors->steered);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_drift_wait(directors->engines[i]->drift);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_director_close(directors->engines[i]);
    directors->count = 0;
    ipvs_ramps_end(directors->ramps);
    ipvs_backup_end(directors->backup);
    ipvs_watch_end(directors->watch);
    if (directors->mounts_file >= 0)
        uv_close((uv_handle_t *)&directors->mounts, on_closed);
    else
        free_directors(directors);
}

/* -- The start -------------------------------------------------------------------------------- */

static void add_engines(struct ipvs_directors *directors)
{
    ipvs_directors_exchange(directors, NULL, ipvs_director_new(directors, IPVS_MAIN, NULL));
    EACH_ENTRY(directors->backend->schema, directors->running, DIRECTORS, entry) {
        const char *name = leaf_value(entry->node, "name");
        if (strcmp(name, IPVS_MAIN) != 0)
            ipvs_directors_exchange(
                directors, NULL,
                ipvs_director_new(directors, name, ipvs_director_path(entry->node)));
    }
}

/* The directors that a configuration names; they do nothing yet. */
static struct ipvs_directors *new_directors(struct backend *backend, const struct snapshot *running)
{
    struct ipvs_directors *directors = xcalloc(1, sizeof *directors);
    uv_mutex_init(&directors->lock);
    directors->backend = backend;
    directors->running = snapshot_ref(running);
    directors->mounts_file = -1;
    directors->observed = ipvs_watch_publish;
    const struct entry_list servers = lookup_list(backend->schema, running, SERVERS);
    directors->groups = ipvs_groups_in((const struct entry *const *)servers.entries, servers.count);
    directors->steered = ipvs_steered_begin(directors);
    directors->ramps = ipvs_ramps_begin(directors);
    directors->backup = ipvs_backup_begin(directors, ipvs_steered_pass);
    directors->drains = ipvs_drains_begin(directors);
    directors->watch = ipvs_watch_begin(directors);
    add_engines(directors);
    directors->exchange = sync_exchange_begin(directors);
    directors->losses = ipvs_losses_begin(directors);
    ipvs_director_drains_begin(directors);
    return directors;
}

/*
 * Namespaces come and go with their mounts, and the kernel tells when those change. (To watch the
 * folder would tell too early: 'ip netns add' makes the file first and mounts the namespace later.)
 */
static void on_mounts(uv_poll_t *mounts, int status, int events)
{
    struct ipvs_directors *directors = mounts->data;
    ipvs_filter_follow_namespaces(directors);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_director_follow(directors->engines[i]);
}

static void watch_mounts(struct ipvs_directors *directors)
{
    directors->mounts_file = open(MOUNTS, O_RDONLY | O_CLOEXEC);
    int error =
        directors->mounts_file < 0
            ? -errno
            : uv_poll_init(directors->backend->loop, &directors->mounts, directors->mounts_file);
    if (!error) {
        directors->mounts.data = directors;
        error = uv_poll_start(&directors->mounts, UV_PRIORITIZED, on_mounts);
    } else if (directors->mounts_file >= 0) {
        close(directors->mounts_file);
        directors->mounts_file = -1;
    }
    if (error)
        log_warning(AREA_IPVS,
                    "%s cannot be watched (%s): network namespaces that go are not noticed", MOUNTS,
                    uv_strerror(error));
}

/*
 * With the module the tables of all namespaces have gone, and with it they come, empty. An engine
 * that has loaded the module itself is at work already.
 */
static void on_family(void *arg, enum ipvs_family_event event)
{
    struct ipvs_directors *directors = arg;
    if (event != IPVS_FAMILY_GONE)
        ipvs_filter_follow_module(directors);
    for (size_t i = 0; i < directors->count; i++) {
        struct ipvs_engine *engine = directors->engines[i];
        if (event == IPVS_FAMILY_GONE && engine->sock)
            ipvs_engine_lost(engine, ENOENT);
        else if (event == IPVS_FAMILY_MISSED || (event == IPVS_FAMILY_CAME && !engine->sock))
            ipvs_director_connect(engine);
    }
}

/* Begin work: connect every engine, and watch for namespaces. */
static void start_directors(struct ipvs_directors *directors)
{
    watch_mounts(directors);
    directors->family = ipvs_family_watch(directors->backend->loop, on_family, directors);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_director_connect(directors->engines[i]);
    ipvs_unsettled_remove(directors);
}

/* -- The backend ------------------------------------------------------------------------------ */

static enum outcome ipvs_start(struct backend *backend, const struct snapshot *running,
                               struct error *err)
{
    struct ipvs_directors *directors = new_directors(backend, running);
    ipvs_filter_begin(directors);
    backend->data = directors;
    ipvs_serving_follow(directors);
    start_directors(directors);
    return DONE;
}

static void ipvs_stop(struct backend *backend)
{
    if (backend->data)
        close_directors(backend->data);
    backend->data = NULL;
}

static const char *const claims[] = {"/noria-virtual-server:virtual-servers",
                                     "/noria-director:directors", NULL};

/* For the setting keep-connections. */
static const char *const follows[] = {"/noria-vrrp:vrrp", NULL};

static const char *const objects[] = {DIRECTORS,
                                      SERVERS,
                                      SERVERS "/member",
                                      SERVERS "/bind-address",
                                      SERVERS "/real-server",
                                      SERVERS "/sorry-server",
                                      SERVERS "/noria-announce:announce",
                                      NULL};

struct log_area ipvs_area = {.name = "ipvs"};

static const struct yang_module modules[] = {{.name = "noria-announce"},
                                             {.name = "noria-director"},
                                             {.name = "noria-ipvs"},
                                             {.name = "noria-virtual-server"},
                                             {.name = NULL}};

const struct backend_ops ipvs_backend = {
    .name = "ipvs",
    .summary = "virtual servers in the kernel (IPVS), by generic netlink",
    .claims = claims,
    .follows = follows,
    .operations = ipvs_operations,
    .adopt = ipvs_adopt_own,
    .preview = &ipvs_effects,
    .watch = ipvs_watched,
    .modules = modules,
    .log_area = AREA_IPVS,
    .metrics = ipvs_metrics,
    .tables = ipvs_tables,
    .conditions = &ipvs_conditions,
    .objects = objects,
    .start = ipvs_start,
    .prepare = ipvs_prepare,
    .apply = ipvs_apply,
    .revert = ipvs_revert,
    .release = ipvs_release,
    .operational = ipvs_operational,
    .judge = ipvs_observe,
    .stop = ipvs_stop,
};
