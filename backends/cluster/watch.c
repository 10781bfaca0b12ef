/*
 * Monitors all supported cluster engines (pacemaker and Heartbeat), since a node may run either.
 * The backend uses the engine that is found running.
 */
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/readiness/notes.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/heartbeat/engine.h"
#include "backends/cluster/pacemaker/engine.h"
#include "backends/cluster/pacemaker/nodes.h"

/*
 * If both engines are running, the backend keeps using the one that it already uses. If both appear
 * at once, it uses the first in this list.
 */
static const struct cluster_engine *const engines[CLUSTER_ENGINES] = {&pacemaker_engine,
                                                                      &heartbeat_engine};

static bool runs(const struct cluster_seat *seat)
{
    return seat->state && seat->state->engine;
}

/*
 * Whether an engine runs more than corosync's sample, which each member of a device group has.
 * Until pacemaker has answered, only corosync's file tells the sample.
 */
static bool runs_cluster(const struct cluster_seat *seat)
{
    return runs(seat) && !seat->state->sample &&
           (seat->engine != &pacemaker_engine || seat->state->manager == CLUSTER_SERVICE_RUNNING ||
            !nodes_file_is_sample());
}

static bool is_preferred(const struct cluster_seat *seat, const struct cluster_seat *other)
{
    if (runs_cluster(seat) != runs_cluster(other))
        return runs_cluster(seat);
    return seat->engine == seat->cluster->engine;
}

/*
 * Choose the cluster engine that the backend uses, which is normally the one that is running.
 * @return NULL if no engine is known to be running, and at least one has not reported its state
 *     yet.
 */
static struct cluster_seat *choose(struct cluster *cluster)
{
    struct cluster_seat *chosen = NULL;
    bool silent = false;
    for (size_t i = 0; i < CLUSTER_ENGINES; i++) {
        struct cluster_seat *seat = &cluster->seats[i];
        silent = silent || !seat->state;
        if (runs(seat) && (!chosen || is_preferred(seat, chosen)))
            chosen = seat;
    }
    return chosen || silent ? chosen : &cluster->seats[0];
}

static const char *find_rival(const struct cluster *cluster, const struct cluster_seat *chosen)
{
    for (size_t i = 0; i < CLUSTER_ENGINES; i++)
        if (&cluster->seats[i] != chosen && runs_cluster(&cluster->seats[i]))
            return cluster->seats[i].engine->name;
    return NULL;
}

static void on_changed(struct cluster_host *host, struct cluster_state *state)
{
    struct cluster_seat *seat = host->arg;
    struct cluster *cluster = seat->cluster;
    if (!seat->watcher) {
        cluster_state_unref(state);
        return;
    }
    cluster_state_unref(seat->state);
    seat->state = state;
    struct cluster_seat *chosen = choose(cluster);
    const char *rival = find_rival(cluster, chosen);
    if (!chosen || (chosen != seat && chosen->engine == cluster->engine &&
                    rival == cluster->rival && cluster->state))
        return;
    cluster->engine = chosen->engine;
    cluster->watcher = chosen->watcher;
    cluster->rival = rival;
    cluster_set_state(cluster, cluster_state_ref(chosen->state));
}

static void on_tell(struct cluster_host *host, json_t *notes)
{
    struct cluster *cluster = ((struct cluster_seat *)host->arg)->cluster;
    json_auto_t *former = cluster->notes;
    cluster->notes = notes;
    if (!json_equal(former, notes))
        cluster_observe(cluster);
}

static unsigned find_told(const struct cluster_host *host, const char *node, const char *resource)
{
    const struct cluster_seat *seat = host->arg;
    return readiness_member_note(seat->cluster->backend->agent, node, SERVICE_RESOURCE, resource);
}

static void on_closed(struct cluster_host *host)
{
    struct cluster_seat *seat = host->arg;
    seat->cluster->closing--;
    cluster_free(seat->cluster);
}

void cluster_engines_init(struct cluster *cluster)
{
    struct backend *backend = cluster->backend;
    for (size_t i = 0; i < CLUSTER_ENGINES; i++) {
        struct cluster_seat *seat = &cluster->seats[i];
        *seat = (struct cluster_seat){.cluster = cluster, .engine = engines[i]};
        seat->host = (struct cluster_host){.loop = backend->loop,
                                           .folder = backend->agent->options.run_dir,
                                           .schema = backend->schema,
                                           .changed = on_changed,
                                           .tell = on_tell,
                                           .told = find_told,
                                           .closed = on_closed,
                                           .arg = seat};
    }
    cluster->engine = engines[0];
}

bool cluster_engines_open(struct cluster *cluster)
{
    bool opened = true;
    for (size_t i = 0; i < CLUSTER_ENGINES && opened; i++) {
        struct cluster_seat *seat = &cluster->seats[i];
        seat->watcher = seat->engine->open(&seat->host);
        opened = seat->watcher;
    }
    if (!opened)
        cluster_engines_close(cluster);
    cluster->engine = engines[0];
    cluster->watcher = cluster->seats[0].watcher;
    return opened;
}

void cluster_engines_close(struct cluster *cluster)
{
    for (size_t i = 0; i < CLUSTER_ENGINES; i++) {
        struct cluster_seat *seat = &cluster->seats[i];
        void *watcher = seat->watcher;
        seat->watcher = NULL;
        if (watcher) {
            cluster->closing++;
            seat->engine->close(watcher);
        }
        cluster_state_unref(seat->state);
        seat->state = NULL;
    }
    json_decref(TAKE(cluster->notes));
    cluster->watcher = NULL;
    cluster->rival = NULL;
}

enum outcome cluster_adopt(const struct schema *schema, struct lyd_node **tree, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < CLUSTER_ENGINES && outcome == DONE && !*tree; i++)
        if (engines[i]->adopt)
            outcome = engines[i]->adopt(schema, tree, err);
    return outcome;
}

const struct cluster_seat *cluster_engine_of(const struct cluster *cluster,
                                             const struct snapshot *snapshot)
{
    const struct lyd_node *top = lookup_container(cluster->backend->schema, snapshot, CLUSTER_TOP);
    const char *name = leaf_value(top, "engine");
    for (size_t i = 0; i < CLUSTER_ENGINES; i++)
        if (name && !strcmp(cluster->seats[i].engine->name, name))
            return &cluster->seats[i];
    return &cluster->seats[0];
}
