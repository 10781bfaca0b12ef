#include "backends/health/engine.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "agent/core/agent.h"
#include "backends/health/announcements.h"
#include "backends/health/child.h"
#include "backends/health/drops.h"
#include "backends/health/fifo.h"
#include "backends/health/io/area.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/silence.h"
#include "backends/health/probe.h"
#include "backends/health/source.h"
#include "backends/health/watch.h"

/* Descriptors that are left to the rest of the agent, and runs at once at most and at least. */
#define DESCRIPTORS_KEPT 256
#define RUNNING_MAX 32768
#define RUNNING_MIN 16

/* How long nothing must have lacked for the alarm to be over. */
#define LACKED_FOR (10 * HEALTH_SECOND)
#define RELIEF_LOOK HEALTH_SECOND

static unsigned most_running(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) || limit.rlim_cur < DESCRIPTORS_KEPT + RUNNING_MIN)
        return RUNNING_MIN;
    return limit.rlim_cur > DESCRIPTORS_KEPT + RUNNING_MAX
               ? RUNNING_MAX
               : (unsigned)limit.rlim_cur - DESCRIPTORS_KEPT;
}

static void take_in(void *poller)
{
    health_poller_drain(poller);
}

/* Whoever lacked something may be gone, or run seldom: so this waits for no run. */
static void on_relief(struct health_timer *timer)
{
    struct health_engine *engine =
        (struct health_engine *)((char *)timer - offsetof(struct health_engine, relief));
    uint64_t now = uv_hrtime();
    if (engine->unable || now - engine->lacked < LACKED_FOR) {
        health_timer_set(engine->timers, timer, now + RELIEF_LOOK);
        return;
    }
    engine->lacked = 0;
    engine->running_max = most_running();
    log_notice(AREA_HEALTH, "checks can be run again");
    publish_engine_conditions(engine, NULL);
}

struct health_engine *health_engine_new(struct backend *backend)
{
    struct health_poller *poller = health_poller_new(backend->loop);
    if (!poller)
        return NULL;
    struct health_engine *engine = xcalloc(1, sizeof(*engine));
    uv_mutex_init(&engine->lock);
    engine->backend = backend;
    engine->running_max = most_running();
    engine->spread = uv_hrtime();
    engine->poller = poller;
    engine->timers = health_timers_new(backend->loop, take_in, poller);
    engine->relief.run = on_relief;
    STAILQ_INIT(&engine->queue.waiting);
    engine->silences = silences_new();
    engine->child = health_child_new(backend);
    engine->hooks = hooks_new(backend->agent, backend->loop);
    engine->announcements = announcements_new(backend->loop);
    return engine;
}

void health_engine_free(struct health_engine *engine)
{
    blocking_end_threads();
    health_shares_end(&engine->shares);
    address_watch_free(engine->addresses);
    announcements_free(engine->announcements);
    snapshot_unref(engine->running);
    notify_fifos_free(engine->fifos);
    health_poller_free(engine->poller);
    health_timers_free(engine->timers);
    silences_free(engine->silences);
    health_drops_free(engine->drops);
    health_sources_free(engine->sources);
    health_child_free(engine->child);
    hooks_free(engine->hooks);
    probe_free_ended_runs(engine);
    hash_table_clear(&engine->probes);
    hash_table_clear(&engine->probe_settings);
    hash_table_clear(&engine->services);
    uv_mutex_destroy(&engine->lock);
    free(engine);
}

void health_engine_crowded(struct health_engine *engine)
{
    unsigned most = engine->figures.running > RUNNING_MIN ? engine->figures.running - 1 : 0;
    engine->running_max = most > RUNNING_MIN ? most : RUNNING_MIN;
}

void health_engine_lacks(struct health_engine *engine, const char *error)
{
    uint64_t now = uv_hrtime();
    if (!engine->lacked) {
        log_warning(AREA_HEALTH, "checks cannot be run: %s; their results stay as they are", error);
        publish_engine_conditions(engine, error);
        health_timer_set(engine->timers, &engine->relief, now + LACKED_FOR);
    }
    engine->lacked = now;
}
