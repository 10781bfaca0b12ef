/*
 * Handles the operators' orders "serve" and "stand-by", which override whether this node serves a
 * virtual server. An order is first stored on disk, and is then pending. All pending orders come
 * into force together, and the client gets its reply once the backends have applied them.
 */
#include "agent/steering/serving.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/faults.h"
#include "agent/readiness/readiness.h"
#include "agent/replica/peers.h"
#include "agent/steering/internal.h"
#include "agent/steering/underway.h"
#include "base/array.h"
#include "base/hash_table.h"

#define UNIT "/noria-virtual-server:virtual-servers/virtual-server"

enum { RELEASE = ORDER_NONE, SERVE, STAND_BY };

static const struct order_kind kinds[] = {[RELEASE] = {.name = "none"},
                                          [SERVE] = {.name = "serve"},
                                          [STAND_BY] = {.name = "stand-by"},
                                          {0}};

/* A virtual server that an operator has ordered to serve or to stand by. */
struct target {
    struct hash_link link;
    unsigned in_force; /* Written with steering->lock held. */
    unsigned stored;
    char *name; /* Owned. */
};

/* An operator's call of serve, stand-by or release that is waiting for its reply. */
struct giving {
    struct serving *serving;
    struct backend_call *call;
    const struct lyd_node *names; /* The first leaf "name" in the request. */
    unsigned kind;
    size_t unstored;
    enum outcome outcome;
    struct giving *next;
};

/* A transaction that changes virtual servers. */
struct underway {
    const struct change_set *changes;
    struct underway *next;
    bool only_check;
};

struct serving {
    struct steering *steering;
    struct orders *orders;
    struct hash_table targets; /* Changed with steering->lock held. */
    bool due;                  /* A stored order to serve or stand by might not be in force yet. */
    /* The operators' calls that have been stored on disk, and wait for their replies. */
    struct giving *givings;
    struct underway *underway;
    struct serving_follower *followers;
};

static void target_free(struct target *target)
{
    free(target->name);
    free(target);
}

static bool serves_by(unsigned kind, const struct lyd_node *server)
{
    return kind == RELEASE ? !leaf_is(server, "enabled", "false") : kind == SERVE;
}

bool steering_serves(struct agent *agent, const struct lyd_node *server)
{
    struct steering *steering = agent ? agent->steering : NULL;
    unsigned kind = RELEASE;
    if (steering && steering->serving) {
        const struct hash_table *targets = &steering->serving->targets;
        uv_mutex_lock(&steering->lock);
        const struct target *target =
            targets->count ? hash_table_find_text(targets, leaf_value(server, "name")) : NULL;
        kind = target ? target->in_force : RELEASE;
        uv_mutex_unlock(&steering->lock);
    }
    return serves_by(kind, server);
}

static const struct entry *find(const struct serving *serving, const struct snapshot *snapshot,
                                const char *name)
{
    return lookup_entry(serving->steering->agent->schema, snapshot, UNIT, name);
}

/* Transactions. */

void serving_prepare(struct backend *backend, struct backend_step *step)
{
    struct serving *serving = backend->agent->steering->serving;
    struct underway *underway = xmalloc(sizeof(*underway));
    *underway = (struct underway){step->changes, serving->underway, step->only_check};
    serving->underway = step->plan = underway;
    step_done(step, DONE);
}

void serving_release(struct backend *backend, void *plan)
{
    struct steering *steering = backend->agent->steering;
    struct underway **at = &steering->serving->underway;
    while (*at && *at != plan)
        at = &(*at)->next;
    if (*at)
        *at = (*at)->next;
    if (plan && !((struct underway *)plan)->only_check)
        underway_expect_commit(backend->agent, NULL);
    free(plan);
    if (steering->serving->due)
        steering_soon(steering);
}

const struct change_set *serving_newest_commit(const struct steering *steering)
{
    const struct underway *one = steering->serving->underway;
    while (one && one->only_check)
        one = one->next;
    return one ? one->changes : NULL;
}

static bool is_changing(const struct serving *serving, const char *name)
{
    for (const struct underway *one = serving->underway; one; one = one->next)
        if (find(serving, one->changes->before, name) != find(serving, one->changes->after, name))
            return true;
    return false;
}

/* Applying operators' orders to serve or stand by. */

static bool hold(void *arg, const char *name, const struct order *order, enum order_cause cause)
{
    struct serving *serving = arg;
    struct target *target = hash_table_find_text(&serving->targets, name);
    if (!target) {
        target = xcalloc(1, sizeof(*target));
        target->name = xstrdup(name);
        target->in_force = cause == ORDER_STORED ? order->kind : RELEASE;
        uv_mutex_lock(&serving->steering->lock);
        hash_table_add_text(&serving->targets, &target->link, target->name);
        uv_mutex_unlock(&serving->steering->lock);
    }
    target->stored = order->kind;
    serving->due = true;
    steering_soon(serving->steering);
    return true;
}

/*
 * Put the stored order for a virtual server (serve, stand-by or release) into force. Return the
 * server's configuration entry if this node thereby starts or stops serving it, and otherwise NULL.
 */
static const struct entry *enforce(struct serving *serving, struct target *target)
{
    const struct entry *entry = find(serving, serving->steering->agent->running, target->name);
    bool turns =
        entry && serves_by(target->in_force, entry->node) != serves_by(target->stored, entry->node);
    uv_mutex_lock(&serving->steering->lock);
    target->in_force = target->stored;
    if (target->stored == RELEASE)
        hash_table_remove(&serving->targets, &target->link);
    uv_mutex_unlock(&serving->steering->lock);
    if (target->stored == RELEASE)
        target_free(target);
    return turns ? entry : NULL;
}

static bool waits(const struct giving *giving)
{
    for (const struct lyd_node *name = giving->names; name; name = next_of_name(name)) {
        const struct target *target =
            hash_table_find_text(&giving->serving->targets, lyd_get_value(name));
        if (target && target->in_force != target->stored)
            return true;
    }
    return false;
}

/*
 * Reply to the operators' calls (serve, stand-by or release) that have taken effect.
 * @param err The error of a backend that failed to apply them, or a zeroed error.
 */
static void answer(struct serving *serving, const struct error *err)
{
    for (struct giving **at = &serving->givings, *giving; (giving = *at);) {
        if (waits(giving) && !serving->steering->stopping) {
            at = &giving->next;
            continue;
        }
        *at = giving->next;
        if (giving->outcome == DONE && err->outcome != DONE)
            giving->outcome =
                fail(&giving->call->error, TAG_OPERATION_FAILED, err->path,
                     "The order holds, but is not carried out in full: %s", error_message(err));
        call_done(giving->call, giving->outcome);
        free(giving);
    }
}

static void tell_ordered(const struct serving *serving)
{
    uint64_t bits = 0;
    for (const struct target *one = NULL; (one = hash_table_next(&serving->targets, one));) {
        AUTO_FREE char *path = xformat(UNIT "[name='%s']", one->name);
        bits |= faults_hash(path);
    }
    readiness_set_ordered_entries(serving->steering->agent, bits);
}

void serving_enforce(struct steering *steering)
{
    struct serving *serving = steering->serving;
    if (!serving->due)
        return;
    AUTO_FREE const struct entry **entries =
        xcalloc(serving->targets.count, sizeof(const struct entry *));
    CLEANUP(error_clear) struct error err = {0};
    size_t count = 0;
    serving->due = false;
    for (struct target *one = hash_table_next(&serving->targets, NULL), *next; one; one = next) {
        next = hash_table_next(&serving->targets, one);
        if (one->in_force == one->stored && one->stored != RELEASE)
            continue;
        if (is_changing(serving, one->name))
            serving->due = true;
        else if ((entries[count] = enforce(serving, one)))
            count++;
    }
    for (struct serving_follower *one = serving->followers; one && count; one = one->next) {
        CLEANUP(error_clear) struct error own = {0};
        if (one->changed(one->arg, entries, count, &own) != DONE && err.outcome == DONE)
            error_move(&err, &own);
    }
    for (size_t i = 0; i < count; i++)
        /*
         * Starting or stopping the virtual server has also removed its real servers that were
         * draining before deletion, so drop their state.
         */
        steering_forget_of(steering, entries[i]);
    tell_ordered(serving);
    answer(serving, &err);
}

/* Handling the calls serve, stand-by and release. */

/*
 * In a device group, reject an operator's order to serve if this member is not ready and another
 * node might be serving. The leaf "force" in the request skips this check.
 */
static enum outcome ask_readiness(const struct giving *giving, const struct lyd_node *server,
                                  struct error *err)
{
    struct agent *agent = giving->serving->steering->agent;
    const enum service_kind kind = child_node(server, "announce") ? SERVICE_ROUTE : SERVICE_ADDRESS;
    if (!leaf_flag(giving->call->request, "force"))
        return readiness_check_taking(agent, kind, leaf_value(server, "name"), false, err);
    readiness_override(agent, kind, leaf_value(server, "name"));
    return DONE;
}

/*
 * Validate all virtual servers that an operator's call names, before any is changed. The call thus
 * applies either to all of them or to none.
 */
static enum outcome check_named_servers(const struct giving *giving, unsigned kind,
                                        struct error *err)
{
    const struct serving *serving = giving->serving;
    struct agent *agent = serving->steering->agent;
    AUTO_FREE const struct entry **entries = NULL;
    size_t count = 0, room = 0;
    enum outcome outcome = DONE;
    for (const struct lyd_node *name = giving->names; name && outcome == DONE;
         name = next_of_name(name)) {
        const struct entry *entry = find(serving, agent->running, lyd_get_value(name));
        if (!entry)
            outcome = refuse(err, TAG_DATA_MISSING, NULL, "There is no virtual server %s.",
                             lyd_get_value(name));
        else if (serves_by(kind, entry->node) && !steering_serves(agent, entry->node))
            ARRAY_APPEND(entries, count, room, entry);
    }
    for (const struct serving_follower *one = serving->followers; one && count && outcome == DONE;
         one = one->next)
        outcome = one->check(one->arg, entries, count, err);
    for (size_t i = 0; i < count && outcome == DONE && kind == SERVE; i++)
        outcome = ask_readiness(giving, entries[i]->node, err);
    return outcome;
}

static void on_stored(void *arg, enum outcome outcome, struct error *err)
{
    struct giving *giving = arg;
    struct serving *serving = giving->serving;
    if (outcome != DONE && giving->outcome == DONE) {
        giving->outcome = outcome;
        error_move(&giving->call->error, err);
    }
    if (--giving->unstored)
        return;
    giving->next = serving->givings;
    serving->givings = giving;
    serving->due = true;
    steering_soon(serving->steering);
}

static void give(void *arg)
{
    struct giving *giving = arg;
    struct backend_call *call = giving->call;
    struct order order;
    enum outcome outcome = order_of_call(call, giving->kind, &order);
    if (outcome == DONE)
        outcome = check_named_servers(giving, giving->kind, &call->error);
    if (outcome != DONE) {
        free(giving);
        call_done(call, outcome);
        return;
    }
    for (const struct lyd_node *name = giving->names; name; name = next_of_name(name)) {
        giving->unstored++;
        orders_give(giving->serving->orders, lyd_get_value(name), &order, on_stored, giving);
    }
    on_stored(giving, DONE, NULL);
}

void serving_order(struct backend *backend, struct backend_call *call)
{
    const struct lyd_node *server = lyd_parent(call->request);
    const char *verb = server ? LYD_NAME(call->request) : leaf_value(call->request, "kind");
    unsigned kind = !strcmp(verb, "serve") ? SERVE : !strcmp(verb, "stand-by") ? STAND_BY : RELEASE;
    struct giving *giving = xmalloc(sizeof(*giving));
    *giving = (struct giving){.serving = backend->agent->steering->serving,
                              .call = call,
                              .names = child_node(server ? server : call->request, "name"),
                              .kind = kind,
                              .unstored = 1};
    if (kind == SERVE && replica_in_group(backend->agent))
        readiness_refresh(backend->agent, give, giving);
    else
        give(giving);
}

bool serving_has_orders(struct steering *steering)
{
    uv_mutex_lock(&steering->lock);
    const bool any = steering->serving && steering->serving->targets.count;
    uv_mutex_unlock(&steering->lock);
    return any;
}

bool serving_stands_by(struct steering *steering, const char *name, struct order *order)
{
    orders_read(steering->serving->orders, name, order);
    return order->kind == STAND_BY;
}

void serving_add_state(struct steering *steering, struct lyd_node *server)
{
    struct order order;
    orders_read(steering->serving->orders, leaf_value(server, "name"), &order);
    order_add_state(&order, kinds[order.kind].name, server);
}

/* Registering the backends' callbacks. */

void serving_follow(struct agent *agent, struct serving_follower *follower)
{
    struct serving_follower **at = &agent->steering->serving->followers;
    while (*at)
        at = &(*at)->next;
    follower->next = NULL;
    *at = follower;
}

void serving_unfollow(struct agent *agent, struct serving_follower *follower)
{
    struct serving_follower **at = &agent->steering->serving->followers;
    while (*at && *at != follower)
        at = &(*at)->next;
    if (*at)
        *at = follower->next;
}

/* Starting and stopping. */

void serving_open(struct steering *steering)
{
    static const struct orders_type type = {.file = "serving-orders",
                                            .object = "virtual-server",
                                            .area = AREA_STEERING,
                                            .kinds = kinds,
                                            .unit = UNIT,
                                            .hold = hold,
                                            .clustered = true,
                                            .stopped_kind = STAND_BY};
    struct serving *serving = steering->serving = xcalloc(1, sizeof(*serving));
    serving->steering = steering;
    serving->orders = orders_open(&type, steering->agent, serving);
}

void serving_close(struct steering *steering)
{
    struct serving *serving = steering->serving;
    CLEANUP(error_clear) struct error err = {0};
    struct target *target;
    orders_close(serving->orders);
    fail(&err, TAG_OPERATION_FAILED, NULL, "The agent is stopping.");
    answer(serving, &err);
    while ((target = hash_table_next(&serving->targets, NULL))) {
        hash_table_remove(&serving->targets, &target->link);
        target_free(target);
    }
    hash_table_clear(&serving->targets);
    free(serving);
    steering->serving = NULL;
}
