#include "backends/ipvs/director/ways.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/steering/ways.h"
#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/explain.h"
#include "backends/ipvs/model/group.h"
#include "base/array.h"
#include "base/string_match.h"

#define TRIES 16 /* The most attempts to find firewall marks that no other service uses. */

/*
 * Return whether a service belongs to a "way": a firewall mark that routes health checks through
 * the virtual address to one real server.
 */

bool ipvs_is_way(const struct ipvs_service *service)
{
    return service->id.mark && !(service->flags & IP_VS_SVC_F_PERSISTENT) &&
           service->timeout == IPVS_WAY_TIMEOUT;
}

void ipvs_way_service(const struct ipvs_service *model, const struct ipvs_destination *to,
                      uint32_t mark, struct ipvs_service *service,
                      struct ipvs_destination *destination)
{
    *service = (struct ipvs_service){
        .id = {.family = model->id.family, .mark = mark},
        .timeout = IPVS_WAY_TIMEOUT,
        .netmask = model->id.family == AF_INET6 ? 128 : UINT32_MAX,
        .node = model->node,
    };
    /*
     * Copy the virtual server's scheduler, since its kernel module is already loaded. With one
     * destination, all schedulers act alike.
     */
    strcpy(service->scheduler, model->scheduler);
    *destination = *to;
    destination->id.port = 0; /* keep each packet's own port */
    destination->weight = 1;
    destination->upper_threshold = destination->lower_threshold = 0;
}

size_t ipvs_ways_leave_out(struct ipvs_table *held)
{
    size_t kept = 0, all = held->count;
    for (size_t i = 0; i < held->count; i++)
        if (ipvs_is_way(&held->services[i]))
            free(held->services[i].destinations);
        else
            held->services[kept++] = held->services[i];
    held->count = kept;
    return all - kept;
}

/* Updating the firewall-mark services that carry health checks ("ways") in one director. */

/* The working state of one update of the services that carry a director's health checks. */
struct pass {
    struct ipvs_engine *engine;
    struct ipvs_table models; /* The services of the virtual servers. */
    struct ipvs_table desired, held;
    struct ipvs_ids ids;
    struct ipvs_operations operations;
};

/* Add the ids of the IPv4 and the IPv6 service with a mark. A mark of 0 adds nothing. */
static void add_ids(struct ipvs_ids *ids, uint32_t mark)
{
    static const uint16_t families[] = {AF_INET, AF_INET6};
    for (size_t i = 0; mark && i < COUNT(families); i++)
        ARRAY_APPEND(ids->list, ids->count, ids->room, {.family = families[i], .mark = mark});
}

/*
 * Find the real or sorry server that `way` sends health checks to among the destinations of the
 * virtual server's service `model`. Return NULL if it is not there.
 */
static const struct ipvs_destination *destination_of(const struct ipvs_service *model,
                                                     const struct way *way)
{
    for (size_t i = 0; i < model->count + model->sorry_count; i++) {
        const struct ipvs_destination *to =
            i < model->count ? &model->destinations[i] : &model->sorry[i - model->count];
        if (!strcmp(leaf_value(to->node, "address"), way->address) &&
            leaf_number(to->node, "port") == way->port)
            return to;
    }
    return NULL;
}

static void desire_way(struct pass *pass, const struct ipvs_service *model, const struct way *way)
{
    const struct ipvs_destination *to = destination_of(model, way);
    if (!to || !way->wanted || !way->mark)
        return;
    struct ipvs_service *service = ipvs_table_add(&pass->desired);
    struct ipvs_destination destination;
    ipvs_way_service(model, to, way->mark, service, &destination);
    *ipvs_service_add(service) = destination;
}

/*
 * Collect the firewall-mark services that a virtual server's health checks need, and the service
 * ids to read from the kernel.
 */
static void collect_check_services(struct pass *pass, const char *name)
{
    size_t count, first = pass->models.count;
    struct way *const *ways = ways_of(steering_ways(pass->engine->backend->agent), name, &count);
    const struct entry *entry = ipvs_steered_entry(pass->engine->directors, name);
    if (entry && ipvs_engine_serves(pass->engine, entry->node))
        ipvs_desired_services(entry, &pass->models, NULL);
    /* If the virtual server is a group of several services, checks go to its first address. */
    for (size_t i = 0; i < count; i++) {
        if (pass->models.count != first)
            desire_way(pass, &pass->models.services[first], ways[i]);
        add_ids(&pass->ids, ways[i]->mark);
        add_ids(&pass->ids, ways[i]->left);
    }
}

/*
 * Drop the services that do not carry health checks from `pass->held`, so that they are left alone.
 * If one of them uses a check's firewall mark, give the check another mark. Return whether any mark
 * has changed.
 */
static bool leave_others(struct pass *pass)
{
    struct ways *ways = steering_ways(pass->engine->backend->agent);
    bool found = false;
    char text[IPVS_TEXT_SIZE];
    size_t kept = 0;
    for (size_t i = 0; i < pass->held.count; i++) {
        struct ipvs_service *service = &pass->held.services[i];
        if (ipvs_is_way(service)) {
            pass->held.services[kept++] = *service;
            continue;
        }
        free(service->destinations);
        struct way *way = ways_marked(ways, service->id.mark);
        if (!way)
            continue;
        log_notice(AREA_IPVS,
                   "%s is not the agent's own: the check of %s port %u takes another mark",
                   ipvs_service_text(&service->id, text), way->address, way->port);
        ways_move(ways, way);
        found = true;
    }
    pass->held.count = kept;
    return found;
}

static void clear(struct pass *pass)
{
    ipvs_operations_clear(&pass->operations);
    ipvs_table_clear(&pass->desired);
    ipvs_table_clear(&pass->held);
    ipvs_table_clear(&pass->models);
    ipvs_ids_clear(&pass->ids);
}

static int plan(struct pass *pass, const char *const *names, size_t count)
{
    bool again = true;
    for (int tries = 0; again && tries < TRIES; tries++) {
        clear(pass);
        for (size_t i = 0; i < count; i++)
            collect_check_services(pass, names[i]);
        int error = ipvs_engine_read(pass->engine, pass->ids.list, pass->ids.count, &pass->held);
        if (error)
            return error;
        again = leave_others(pass);
    }
    if (again)
        return EEXIST;
    ipvs_plan(&pass->desired, &pass->held, &pass->operations);
    return 0;
}

static void log_failure(const struct ipvs_operation *operation)
{
    struct error err = {0};
    ipvs_explain(operation, operation->result > 0 ? operation->result : ETIMEDOUT, "", &err);
    log_error(AREA_IPVS, "a check by way of a virtual address cannot be run: %s",
              error_message(&err));
    error_clear(&err);
}

/* Record which firewall-mark services are ready for health checks. */
static void note_ready(const struct pass *pass)
{
    struct ways *ways = steering_ways(pass->engine->backend->agent);
    for (size_t i = 0; i < pass->desired.count; i++) {
        struct way *way = ways_marked(ways, pass->desired.services[i].id.mark);
        free(way->director);
        way->director = xstrdup(pass->engine->path);
        way->settled = way->ready = true;
        way->left = 0;
    }
    for (size_t i = 0; i < pass->operations.count; i++) {
        const struct ipvs_operation *operation = &pass->operations.list[i];
        struct way *way = ways_marked(ways, operation->id->mark);
        if (!operation->result)
            continue;
        log_failure(operation);
        if (way)
            way->settled = way->ready = false;
    }
}

/*
 * Update one director's health-check services for the virtual servers in `names`. Return whether
 * the director then has exactly the wanted services.
 */
static bool pass_in(struct ipvs_engine *engine, const char *const *names, size_t count)
{
    struct pass pass = {.engine = engine};
    if (!engine->sock)
        return engine->absent;
    int error = plan(&pass, names, count);
    if (!error) {
        error = ipvs_engine_run(engine, &pass.operations, true);
        note_ready(&pass);
    } else if (error != ENOMEM && error != EEXIST) {
        ipvs_engine_lost(engine, error);
    }
    clear(&pass);
    return !error;
}

static bool is_unsettled(const struct ways *ways, const char *name)
{
    size_t count, i = 0;
    struct way *const *list = ways_of(ways, name, &count);
    while (i < count && list[i]->settled)
        i++;
    return i < count;
}

/*
 * Forget the health-check marks (ways) that a virtual server does not need any more. Their IPVS
 * services have already been removed.
 */
static void forget(struct ways *ways, const char *name)
{
    size_t count;
    struct way *const *list = ways_of(ways, name, &count);
    while (count-- > 0)
        if (!list[count]->wanted)
            ways_remove(ways, list[count]);
}

void ipvs_ways_pass(struct ipvs_directors *directors, const char *const *names, size_t count)
{
    struct ways *ways = steering_ways(directors->backend->agent);
    size_t ways_count, unsettled = 0;
    ways_of(ways, NULL, &ways_count);
    const char **list = ways_count ? xcalloc(count, sizeof(*list)) : NULL;
    for (size_t i = 0; list && i < count; i++)
        if (is_unsettled(ways, names[i]))
            list[unsettled++] = names[i];
    bool done = unsettled;
    for (size_t i = 0; unsettled && i < directors->count; i++)
        done = pass_in(directors->engines[i], list, unsettled) && done;
    for (size_t i = 0; done && i < unsettled; i++)
        forget(ways, list[i]);
    free(list);
}

/* Keeping the health-check services intact when the IPVS table changes for other reasons. */

void ipvs_ways_make_room(const struct ipvs_engine *engine, const struct ipvs_table *desired)
{
    struct agent *agent = engine->backend->agent;
    struct ways *ways = steering_ways(agent);
    bool moved = false;
    for (size_t i = 0; i < desired->count; i++) {
        struct way *way = ways_marked(ways, desired->services[i].id.mark);
        if (!way)
            continue;
        log_notice(AREA_IPVS,
                   "firewall mark %u is a virtual server's: the check of %s port %u "
                   "takes another one",
                   way->mark, way->address, way->port);
        ways_move(ways, way);
        moved = true;
    }
    if (moved)
        steering_notify_ways(agent);
}

void ipvs_ways_doubt(const struct ipvs_engine *engine)
{
    struct agent *agent = engine->backend->agent;
    size_t count;
    struct way *const *ways = ways_of(steering_ways(agent), NULL, &count);
    for (size_t i = 0; i < count; i++)
        ways[i]->settled = false;
    steering_notify_ways(agent);
}

size_t ipvs_ways_ready(const struct ipvs_engine *engine)
{
    size_t count, ready = 0;
    struct way *const *ways = ways_of(steering_ways(engine->backend->agent), NULL, &count);
    for (size_t i = 0; i < count; i++)
        ready += ways[i]->ready && same_string(ways[i]->director, engine->path);
    return ready;
}

void ipvs_ways_compare(const struct ipvs_engine *engine, size_t held, size_t ready)
{
    size_t now = ipvs_ways_ready(engine);
    size_t expected = now < ready ? now : ready;
    if (held >= expected)
        return;
    log_warning(AREA_IPVS, "director %s: %zu services of checks are gone, and are made anew",
                engine->name, expected - held);
    ipvs_ways_doubt(engine);
}
