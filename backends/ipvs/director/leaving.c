#include "backends/ipvs/director/leaving.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "backends/ipvs/director/part.h"
#include "backends/ipvs/director/steered.h"
#include "backends/ipvs/model/desired.h"
#include "backends/ipvs/model/hashing.h"
#include "base/array.h"
#include "base/clock.h"
#include "base/hash_table.h"

#define SECOND ((int64_t)1000000000)

void ipvs_leavers_clear(struct ipvs_leavers *leavers)
{
    for (size_t i = 0; i < leavers->count; i++) {
        free(leavers->list[i].virtual_server);
        free(leavers->list[i].address);
    }
    free(leavers->list);
    *leavers = (struct ipvs_leavers){0};
}

static struct steering_key key_of(const struct ipvs_leaver *leaver)
{
    return (struct steering_key){
        .virtual_server = leaver->virtual_server, .address = leaver->address, .port = leaver->port};
}

static int order_leavers(const void *a, const void *b)
{
    const struct ipvs_leaver *one = a, *other = b;
    int order = strcmp(one->virtual_server, other->virtual_server);
    if (!order)
        order = strcmp(one->address, other->address);
    return order ? order : one->port - other->port;
}

/* Of a group, a real server may be busy in many services. */
static void drop_duplicates(struct ipvs_leavers *leavers)
{
    size_t kept = 0;
    if (leavers->count)
        qsort(leavers->list, leavers->count, sizeof *leavers->list, order_leavers);
    for (size_t i = 0; i < leavers->count; i++) {
        if (!kept || order_leavers(&leavers->list[kept - 1], &leavers->list[i])) {
            leavers->list[kept++] = leavers->list[i];
            continue;
        }
        free(leavers->list[i].virtual_server);
        free(leavers->list[i].address);
    }
    leavers->count = kept;
}

static void add_leaver(struct ipvs_leavers *leavers, const char *name, const struct lyd_node *real,
                       const struct lyd_node *removal)
{
    ARRAY_APPEND(leavers->list, leavers->count, leavers->room,
                 {.virtual_server = xstrdup(name),
                  .address = xstrdup(leaf_value(real, "address")),
                  .port = (uint16_t)leaf_number(real, "port"),
                  .timeout = (int64_t)leaf_number_or(removal, "timeout", STEERING_LEAVE_SECONDS),
                  .is_graceful = removal,
                  .ties = steering_waits_for_ties(removal)});
}

bool *ipvs_leaving_mark_desired(const struct ipvs_service *service, const struct ipvs_service *held)
{
    bool *desired = xcalloc(held->count, sizeof *desired);
    for (size_t i = 0; i < service->count; i++) {
        const struct ipvs_destination *found =
            ipvs_service_find(held, &service->destinations[i].id);
        if (found)
            desired[found - held->destinations] = true;
    }
    return desired;
}

bool ipvs_is_removed(const struct lyd_node *node, const struct lyd_node *after)
{
    const struct lyd_node *found = edit_twin(node, after);
    if ((found && ipvs_desired_enabled(found)) || !ipvs_desired_enabled(node))
        return false;
    struct steering_key key = steering_key_of(node, NULL);
    key.sorry = false;
    found = steering_configured_in(after, &key);
    return !found || !ipvs_desired_enabled(found);
}

/*
 * One server as it was before: keep it if it is gone, held and busy.
 * @param desired The result of ipvs_leaving_mark_desired(), which is made on first use.
 */
static void keep(struct ipvs_part *part, const struct lyd_node *real, struct ipvs_service *service,
                 const struct ipvs_service *held, bool **desired)
{
    struct ipvs_destination_id id;
    if (!ipvs_is_removed(real, service->node) ||
        !ipvs_desired_destination_id(real, &service->id, &id))
        return;
    const struct lyd_node *removal = child_node(service->node, "graceful-removal");
    const struct ipvs_destination *was = ipvs_service_find(held, &id);
    if (!was ||
        !(was->active + was->inactive + (steering_waits_for_ties(removal) ? was->persistent : 0)))
        return;
    if (!*desired)
        *desired = ipvs_leaving_mark_desired(service, held);
    bool *stays = &(*desired)[was - held->destinations];
    if (!*stays || !removal) /* A drain may be what keeps the server. */
        add_leaver(&part->leavers, leaf_value(service->node, "name"), real, removal);
    if (*stays)
        return;
    struct ipvs_destination quiet = *was;
    quiet.weight = 0;
    quiet.node = service->node;
    *ipvs_service_add(service) = quiet;
    *stays = true;
}

/* A virtual server as it was before, by its name. */
struct former {
    struct hash_link link;
    const struct lyd_node *node;
};

static void plan_service(struct ipvs_part *part, struct ipvs_service *service,
                         const struct ipvs_service *held, const struct hash_table *formers)
{
    /* By default, a server leaves at once if it would still get clients. It may be switched off. */
    if (!held || (!child_node(service->node, "graceful-removal") &&
                  !ipvs_weight_0_suffices(part->engine, service)))
        return;
    const struct former *before = hash_table_find_text(formers, leaf_value(service->node, "name"));
    /* Without a former one of its name, it is the service's former owner under a new name. */
    const struct lyd_node *was = before ? before->node : held->node;
    AUTO_FREE bool *desired = NULL;
    CHILDREN(was, "real-server", real)
        keep(part, real, service, held, &desired);
    CHILDREN(was, "sorry-server", sorry)
        if (steering_is_backup(was, sorry))
            keep(part, sorry, service, held, &desired);
    if (desired)
        ipvs_hashing_adapt(service);
}

void ipvs_leaving_plan(struct ipvs_part *part)
{
    CLEANUP(ipvs_index_clear) struct ipvs_index held = {0};
    struct hash_table by_name = {0};
    AUTO_FREE struct former *formers = xcalloc(part->before_count, sizeof *formers);
    ipvs_index_make(&part->held, &held);
    for (size_t i = 0; i < part->before_count; i++) {
        formers[i].node = part->before[i]->node;
        hash_table_add_text(&by_name, &formers[i].link, leaf_value(formers[i].node, "name"));
    }
    ipvs_leavers_clear(&part->leavers);
    for (size_t i = 0; i < part->desired.count; i++) {
        struct ipvs_service *service = &part->desired.services[i];
        plan_service(part, service, ipvs_index_find(&held, &service->id), &by_name);
    }
    drop_duplicates(&part->leavers);
    hash_table_clear(&by_name);
}

void ipvs_leaving_order(struct agent *agent, const struct ipvs_leavers *leavers,
                        void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    for (size_t i = 0; i < leavers->count; i++) {
        struct ipvs_leaver *leaver = &leavers->list[i];
        struct steering_key key = key_of(leaver);
        struct steering_order order = {.kind = STEERING_ORDER_LEAVE,
                                       .source = STEERING_OF_REMOVAL,
                                       .since = clock_now(),
                                       .ties = leaver->ties,
                                       .is_graceful = leaver->is_graceful};
        if (leaver->timeout)
            order.until = order.since + leaver->timeout * SECOND;
        leaver->before = steering_get_order(agent, &key, STEERING_OF_REMOVAL);
        leaver->ordered = true;
        steering_set_order(agent, &key, &order, done, arg);
    }
}

void ipvs_leaving_take_back(struct agent *agent, struct ipvs_leavers *leavers)
{
    for (size_t i = 0; i < leavers->count; i++) {
        struct steering_key key = key_of(&leavers->list[i]);
        if (!leavers->list[i].ordered)
            continue;
        leavers->list[i].ordered = false;
        steering_set_order(agent, &key, &leavers->list[i].before, NULL, NULL);
    }
}
