#include "backends/ipvs/director/directors.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/drift.h"
#include "base/array.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

struct ipvs_engine *ipvs_directors_find(const struct ipvs_directors *directors, const char *name)
{
    for (size_t i = 0; i < directors->count; i++)
        if (strcmp(directors->engines[i]->name, name) == 0)
            return directors->engines[i];
    return NULL;
}

const char *ipvs_directors_in(const struct ipvs_directors *directors,
                              const struct ipvs_engine *engine)
{
    for (size_t i = 0; i < directors->count; i++) {
        const struct ipvs_engine *other = directors->engines[i];
        if (strcmp(other->name, engine->name) != 0 && other->sock && !other->leaving &&
            namespace_same(&other->id, &engine->id))
            return other->name;
    }
    return NULL;
}

void ipvs_directors_exchange(struct ipvs_directors *directors, struct ipvs_engine *out,
                             struct ipvs_engine *in)
{
    size_t at = 0;
    uv_mutex_lock(&directors->lock);
    while (at < directors->count && directors->engines[at] != out)
        at++;
    if (at < directors->count && in)
        directors->engines[at] = in;
    else if (at < directors->count)
        memmove(directors->engines + at, directors->engines + at + 1,
                (--directors->count - at) * sizeof(*directors->engines));
    else if (in)
        ARRAY_APPEND(directors->engines, directors->count, directors->room, in);
    if (out)
        out->member = false;
    if (in)
        in->member = true;
    uv_mutex_unlock(&directors->lock);
}

struct ipvs_engine **ipvs_directors_take(struct ipvs_directors *directors, size_t *count)
{
    uv_mutex_lock(&directors->lock);
    struct ipvs_engine **engines = xcalloc(directors->count, sizeof(struct ipvs_engine *));
    *count = directors->count;
    for (size_t i = 0; i < *count; i++)
        engines[i] = ipvs_engine_ref(directors->engines[i]);
    uv_mutex_unlock(&directors->lock);
    return engines;
}

void ipvs_directors_give(struct ipvs_engine **engines, size_t count)
{
    for (size_t i = 0; i < count; i++)
        ipvs_engine_unref(engines[i]);
    free(engines);
}

void ipvs_directors_set_running(struct ipvs_directors *directors, const struct snapshot *running)
{
    if (!running)
        return;
    struct snapshot *old = directors->running;
    uv_mutex_lock(&directors->lock);
    directors->running = snapshot_ref(running);
    uv_mutex_unlock(&directors->lock);
    snapshot_unref(old);
    for (size_t i = 0; i < directors->count; i++)
        ipvs_drift_schedule(directors->engines[i]->drift);
}

bool ipvs_directors_are_changing(struct ipvs_directors *directors, const struct entry *server)
{
    if (directors->applying)
        return true;
    uv_mutex_lock(&directors->lock);
    const bool differs = server != lookup_entry(directors->backend->schema, directors->running,
                                                SERVERS, leaf_value(server->node, "name"));
    uv_mutex_unlock(&directors->lock);
    return differs;
}

void ipvs_directors_report(const struct ipvs_directors *directors,
                           const struct ipvs_observation *observation)
{
    directors->observed(directors->backend->agent, observation);
}
