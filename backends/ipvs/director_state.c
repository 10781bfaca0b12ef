#include "backends/ipvs/director_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/announce/state.h"
#include "backends/ipvs/director/tuning.h"

#define UNIT "/noria-director:directors/director"

/* Copy the status; its reason is to be freed. */
static struct ipvs_status status_of(struct ipvs_engine *engine)
{
    uv_mutex_lock(&engine->lock);
    struct ipvs_status status = engine->status;
    status.reason = xstrdup(status.reason);
    uv_mutex_unlock(&engine->lock);
    return status;
}

uint32_t ipvs_connection_table_size(struct ipvs_engine *engine)
{
    struct ipvs_lease lease;
    if (ipvs_pool_take(engine->pool, &lease))
        return 0;
    int error = ipvs_read_info(lease.sock);
    uint32_t size = error ? 0 : lease.sock->info.connection_table_size;
    ipvs_pool_give(engine->pool, &lease, error);
    return size;
}

static void add_info(struct ipvs_engine *engine, const struct ipvs_info *info,
                     struct lyd_node *node)
{
    char version[16];
    snprintf(version, sizeof version, "%u.%u.%u", info->version >> 16 & 0xff,
             info->version >> 8 & 0xff, info->version & 0xff);
    state_add(node, "kernel-version", version);
    state_add_number(node, "connection-table-size", ipvs_connection_table_size(engine));
}

/* A kernel that cannot be read now shows less; the core thread finds out why. */
static void add_settings(struct ipvs_engine *engine, const struct snapshot *running,
                         struct lyd_node *node)
{
    struct ipvs_lease lease;
    if (ipvs_pool_take(engine->pool, &lease))
        return;
    const int error = ipvs_tuning_state(engine, lease.sock, running, node);
    ipvs_pool_give(engine->pool, &lease, error);
}

static void add_drift(struct ipvs_engine *engine, struct lyd_node *node)
{
    uv_mutex_lock(&engine->lock);
    struct ipvs_drift_counts counts = engine->drift_counts;
    uv_mutex_unlock(&engine->lock);
    state_add_time(node, "reconciliation/last-comparison", counts.last);
    state_add_number(node, "reconciliation/comparisons", counts.comparisons);
    state_add_number(node, "reconciliation/differences", counts.differences);
    state_add_number(node, "reconciliation/drifts", counts.drifts);
    state_add_number(node, "reconciliation/repairs", counts.repairs);
}

static enum outcome fill(struct ipvs_engine *engine, const struct snapshot *running,
                         struct lyd_node *node, struct error *err)
{
    struct ipvs_status status = status_of(engine);
    state_add(node, "oper-status", status.up ? "up" : "down");
    state_add(node, "reason", status.reason);
    state_add_time(node, "last-change", status.last_change);
    add_drift(engine, node);
    if (status.up) {
        add_info(engine, &status.info, node);
        add_settings(engine, running, node);
    }
    free(status.reason);
    return ipvs_announce_director_state(engine, node, err);
}

/* Whether main has an entry; else it is there all the same. */
static bool has_main(const struct backend *backend, const struct snapshot *running)
{
    return lookup_entry(backend->schema, running, UNIT, IPVS_MAIN);
}

static enum outcome add_main(struct ipvs_engine *engine, const struct snapshot *running,
                             struct lyd_node *container, struct error *err)
{
    struct lyd_node *node = state_add_row(container, "director", IPVS_MAIN, NULL);
    return node ? fill(engine, running, node, err) : DONE;
}

enum outcome ipvs_directors_state(struct ipvs_engine *const *engines, size_t count,
                                  const struct state_request *request, struct error *err)
{
    enum outcome outcome = DONE;
    for (size_t i = 0; i < request->count && outcome == DONE; i++) {
        const struct entry *entry = request->entries[i];
        if (strcmp(entry->unit->top->name, "directors") != 0)
            continue;
        const char *name = entry->unit->list ? leaf_value(entry->node, "name") : NULL;
        for (size_t e = 0; name && e < count && outcome == DONE; e++)
            if (strcmp(engines[e]->name, name) == 0)
                outcome = fill(engines[e], request->running, request->nodes[i], err);
        if (!name && count && !has_main(engines[0]->backend, request->running))
            outcome = add_main(engines[0], request->running, request->nodes[i], err);
    }
    return outcome;
}
