#include "backends/ipvs/director_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

static enum outcome add_info(struct ipvs_engine *engine, const struct ipvs_info *info,
                             struct lyd_node *node, struct error *err)
{
    char version[16];
    snprintf(version, sizeof version, "%u.%u.%u", info->version >> 16 & 0xff,
             info->version >> 8 & 0xff, info->version & 0xff);
    enum outcome outcome = state_add(node, "kernel-version", version, err);
    if (outcome == DONE)
        outcome = state_add_number(node, "connection-table-size",
                                   ipvs_connection_table_size(engine), err);
    return outcome;
}

/* A kernel that cannot be read now shows less; the core thread finds out why. */
static enum outcome add_settings(struct ipvs_engine *engine, const struct snapshot *running,
                                 struct lyd_node *node, struct error *err)
{
    struct ipvs_lease lease;
    int error = ipvs_pool_take(engine->pool, &lease);
    if (error)
        return DONE;
    enum outcome outcome = ipvs_tuning_state(engine, lease.sock, running, node, &error, err);
    ipvs_pool_give(engine->pool, &lease, error);
    return outcome;
}

static enum outcome add_drift(struct ipvs_engine *engine, struct lyd_node *node, struct error *err)
{
    uv_mutex_lock(&engine->lock);
    struct ipvs_drift_counts counts = engine->drift_counts;
    uv_mutex_unlock(&engine->lock);
    const struct {
        const char *leaf;
        uint64_t count;
    } leaves[] = {
        {"reconciliation/comparisons", counts.comparisons},
        {"reconciliation/differences", counts.differences},
        {"reconciliation/drifts", counts.drifts},
        {"reconciliation/repairs", counts.repairs},
    };
    enum outcome outcome = DONE;
    if (counts.last)
        outcome = state_add_time(node, "reconciliation/last-comparison", counts.last, err);
    for (size_t i = 0; i < COUNT(leaves) && outcome == DONE; i++)
        outcome = state_add_number(node, leaves[i].leaf, leaves[i].count, err);
    return outcome;
}

static enum outcome fill(struct ipvs_engine *engine, const struct snapshot *running,
                         struct lyd_node *node, struct error *err)
{
    struct ipvs_status status = status_of(engine);
    enum outcome outcome = state_add(node, "oper-status", status.up ? "up" : "down", err);
    if (outcome == DONE && status.reason)
        outcome = state_add(node, "reason", status.reason, err);
    if (outcome == DONE && status.last_change)
        outcome = state_add_time(node, "last-change", status.last_change, err);
    if (outcome == DONE)
        outcome = add_drift(engine, node, err);
    if (outcome == DONE && status.up)
        outcome = add_info(engine, &status.info, node, err);
    if (outcome == DONE && status.up)
        outcome = add_settings(engine, running, node, err);
    if (outcome == DONE)
        outcome = ipvs_announce_director_state(engine, node, err);
    free(status.reason);
    return outcome;
}

/* Whether main has an entry; else it is there all the same. */
static bool has_main(const struct backend *backend, const struct snapshot *running)
{
    return lookup_entry(backend->schema, running, UNIT, IPVS_MAIN);
}

static enum outcome add_main(struct ipvs_engine *engine, const struct snapshot *running,
                             struct lyd_node *container, struct error *err)
{
    struct lyd_node *node;
    if (lyd_new_list(container, NULL, "director", 0, &node, IPVS_MAIN))
        return fail_memory(err);
    return fill(engine, running, node, err);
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
