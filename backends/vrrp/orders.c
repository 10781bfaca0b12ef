/*
 * Orders: fail-over, another priority, and their end.
 *
 * An order is a number in a file that keepalived watches: nothing is reloaded for it.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "agent/steering/connection_table.h"
#include "agent/steering/standing.h"
#include "agent/transaction/operations.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/moves.h"
#include "backends/vrrp/vrrp.h"
#include "base/clock.h"
#include "base/milliseconds.h"

#define SECOND INT64_C(1000000000)

/* What holds, in the files. */

static int configured_priority(const struct vrrp *vrrp, const char *name)
{
    const struct vrrp_item *item =
        vrrp_states_find((struct vrrp_states *)&vrrp->states, false, name, false);
    return item ? item->settings.priority : 0;
}

/* The limit that volumes set. Members of groups and owners have no other priority for a time. */
static int priority_limit(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    const char *name = item->name;
    const int limit = standing_get(vrrp->backend->agent, STANDING_PRIORITY_LIMIT, name, 0);
    return limit && !*item->member_of && configured_priority(vrrp, name) != VRRP_PRIORITY_OWNER
               ? limit
               : 0;
}

/* Return the number that lowers `priority` as far as a hold demands. */
static int held_number(const struct vrrp_hold *hold, int priority)
{
    if (hold->steps_down)
        return VRRP_ORDER_FAULT;
    return hold->outranks && priority >= 2 ? 2 - priority : VRRP_ORDER_HELD;
}

static int number_of(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    /* keepalived minds a missing source only if it has chosen that source itself. */
    if (item->order.kind == VRRP_ORDER_FAIL_OVER || item->lacks_source)
        return VRRP_ORDER_FAULT;
    if (item->hold.held && !*item->member_of &&
        configured_priority(vrrp, item->name) != VRRP_PRIORITY_OWNER)
        return held_number(&item->hold, configured_priority(vrrp, item->name));
    const int limit = priority_limit(vrrp, item);
    if (!limit && item->order.kind != VRRP_ORDER_PRIORITY)
        return 0;
    const int configured = configured_priority(vrrp, item->name);
    const int wanted = item->order.kind == VRRP_ORDER_PRIORITY ? item->order.value : configured;
    return (limit && limit < wanted ? limit : wanted) - configured;
}

/* One that was put there before is not put there again: there are hundreds. */
static void put(const struct vrrp *vrrp, struct vrrp_item *item, int number)
{
    const char *kind = item->group ? VRRP_GROUP_ORDER : VRRP_ORDER;
    if (item->filed && item->filed_as == number)
        return;
    item->filed = item->filed ? vrrp_file_write(vrrp->folder, kind, item->name, number)
                              : vrrp_file_set(vrrp->folder, kind, item->name, number);
    item->filed_as = number;
    if (!item->filed)
        log_error(AREA_VRRP, "cannot write %s/%s.%s: %s", vrrp->folder, kind, item->name,
                  strerror(errno));
}

/* A group is in its fault state, or held, while any of its members is to be. */
static int group_number(const struct vrrp *vrrp, const struct vrrp_item *group,
                        const struct lyd_node *node)
{
    struct vrrp_hold sum = {0};
    EACH_IN_SYNC_GROUP(group, item) {
        if (item->group)
            continue;
        if (item->order.kind == VRRP_ORDER_FAIL_OVER || item->lacks_source)
            return VRRP_ORDER_FAULT;
        sum.held |= item->hold.held;
        sum.steps_down |= item->hold.steps_down;
        sum.outranks |= item->hold.outranks;
    }
    if (!sum.held)
        return 0;
    const int priority = (int)vrrp_highest_priority(vrrp->backend->schema, vrrp->running, node);
    return priority == VRRP_PRIORITY_OWNER ? 0 : held_number(&sum, priority);
}

static void write_groups(struct vrrp *vrrp)
{
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_GROUP, entry) {
        const struct lyd_node *node = entry->node;
        struct vrrp_item *item =
            vrrp_states_find(&vrrp->states, true, leaf_value(node, "name"), false);
        if (item)
            put(vrrp, item, group_number(vrrp, item, node));
    }
}

void vrrp_orders_write(struct vrrp *vrrp)
{
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->group)
            continue;
        if (item->order.kind == VRRP_ORDER_FAIL_OVER && item->filed_as != VRRP_ORDER_FAULT)
            vrrp_leftovers_keep(vrrp, item);
        put(vrrp, item, number_of(vrrp, item));
    }
    write_groups(vrrp);
    guard_review(vrrp->guard);
}

/* The addresses stay with the only current data. */
static bool is_recalled(const struct vrrp *vrrp, const char *name)
{
    return move_is_recalled(vrrp->backend->agent, SERVICE_INSTANCE, name) &&
           !standing_get(vrrp->backend->agent, STANDING_PEER_BEHIND, name, 0);
}

/* The member's duty, volumes and an undone move come before the order that is stored. */
static struct order overrule(const struct vrrp *vrrp, const char *name, struct order order)
{
    const struct order *duty = readiness_off_duty(vrrp->backend->agent);
    if (duty) {
        order = *duty;
        order.kind = VRRP_ORDER_FAIL_OVER;
    } else if (order.kind != VRRP_ORDER_FAIL_OVER &&
               standing_get(vrrp->backend->agent, STANDING_GIVES_WAY, name, 0)) {
        order = (struct order){.kind = VRRP_ORDER_FAIL_OVER,
                               .since = clock_now(),
                               .owner = "noriad",
                               .reason = "another node is to serve its volume"};
    } else if (order.kind != VRRP_ORDER_FAIL_OVER && is_recalled(vrrp, name)) {
        order = (struct order){.kind = VRRP_ORDER_FAIL_OVER,
                               .since = clock_now(),
                               .owner = "noriad",
                               .reason = "another member undoes its move"};
    }
    return order;
}

struct order vrrp_order_in_force(const struct vrrp *vrrp, const char *name)
{
    struct order order;
    orders_read(vrrp->orders, name, &order);
    return overrule(vrrp, name, order);
}

static void note_order(struct vrrp *vrrp, struct vrrp_item *item, struct order order)
{
    const bool failed_over = item->order.kind == VRRP_ORDER_FAIL_OVER;
    uv_mutex_lock(&vrrp->states.lock);
    if (order.kind == ORDER_NONE)
        item->order_ended = clock_now();
    if (order.kind != item->order.kind) {
        *item->successor = '\0';
        item->changed_at = milliseconds_now();
    }
    item->order = order;
    uv_mutex_unlock(&vrrp->states.lock);
    /* The fault of a fail-over lasts for a moment after its end, and another may have begun. */
    EACH_IN_SYNC_GROUP(item, other) {
        other->due = true;
        other->fail_over_ended |= failed_over;
    }
}

void vrrp_orders_follow_duty(struct vrrp *vrrp)
{
    const struct order *duty = readiness_off_duty(vrrp->backend->agent);
    const bool changed = vrrp->off_duty_since != (duty ? duty->since : 0);
    vrrp->off_duty_since = duty ? duty->since : 0;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->group)
            continue;
        const bool recalled = is_recalled(vrrp, item->name);
        if (changed || item->recalled != recalled)
            note_order(vrrp, item, vrrp_order_in_force(vrrp, item->name));
        item->recalled = recalled;
    }
}

static bool hold(void *arg, const char *name, const struct order *order, enum order_cause cause)
{
    struct vrrp *vrrp = arg;
    struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    if (item)
        note_order(vrrp, item, overrule(vrrp, name, *order));
    if (cause == ORDER_STORED) /* all are written when keepalived is told what it is to do */
        return item;
    vrrp_holds_review(vrrp); /* One pass writes the orders of a whole move. */
    readiness_review(vrrp->backend->agent);
    return item;
}

void vrrp_orders_follow_volumes(struct vrrp *vrrp, const char *name)
{
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    const struct order order = vrrp_order_in_force(vrrp, name);
    if (item && item->order.kind != order.kind)
        hold(vrrp, name, &order, ORDER_GIVEN);
}

static const struct order_kind kinds[] = {[VRRP_ORDER_NONE] = {.name = "none"},
                                          [VRRP_ORDER_FAIL_OVER] = {.name = "fail-over"},
                                          [VRRP_ORDER_PRIORITY] = {.name = "priority"},
                                          {0}};

static const struct orders_type type = {
    .file = "vrrp-orders",
    .object = "vrrp-instance",
    .area = AREA_VRRP,
    .kinds = kinds,
    .unit = VRRP_INSTANCE,
    .hold = hold,
    .clustered = true,
    .text = true,
};

static bool holds_data(void *arg, const char *name)
{
    const struct vrrp *vrrp = arg;
    return standing_get(vrrp->backend->agent, STANDING_PEER_BEHIND, name, 0);
}

static bool gives_way(void *arg, const char *name)
{
    const struct vrrp *vrrp = arg;
    return standing_get(vrrp->backend->agent, STANDING_GIVES_WAY, name, 0) == GIVES_WAY_FOR_NOW;
}

/* Whether an instance would take the addresses from a master that it hears. */
static bool would_preempt(struct vrrp *vrrp, const char *name, int priority)
{
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    const struct lyd_node *node = item ? item->node : NULL;
    return item && item->heard_priority && item->heard_priority < priority &&
           leaf_flag(node, "preempt/enabled") &&
           uv_now(vrrp->backend->loop) - item->heard_at < VRRP_SETTLED_MS + vrrp_interval_ms(node);
}

static bool preempts(void *arg, const char *name)
{
    return would_preempt(arg, name, configured_priority(arg, name));
}

static bool moves_with(void *arg, const char *name, const json_t *instances)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *instance = vrrp_states_find(&vrrp->states, false, name, false);
    EACH_IN_SYNC_GROUP(instance, item)
        if (!item->group && json_object_get(instances, item->name))
            return true;
    return false;
}

void vrrp_orders_open(struct vrrp *vrrp)
{
    vrrp->orders = orders_open(&type, vrrp->backend->agent, vrrp);
    move_set_engine(vrrp->backend->agent, SERVICE_INSTANCE,
                    &(struct move_engine){.watch = vrrp_watch_move,
                                          .start_ms = vrrp_start_ms,
                                          .election_ms = vrrp_election_ms,
                                          .arg = vrrp,
                                          .orders = vrrp->orders,
                                          .prepare = connection_table_send,
                                          .holds_data = holds_data,
                                          .gives_way = gives_way,
                                          .preempts = preempts,
                                          .moves_with = moves_with,
                                          .tracks_program = vrrp_tracks_program,
                                          .would_fail = vrrp_would_fail});
}

void vrrp_order_add(const struct order *order, struct lyd_node *node)
{
    order_add_state(order, kinds[order->kind].name, node);
    if (order->kind == VRRP_ORDER_PRIORITY)
        state_add_number(node, "order/priority", (uint64_t)order->value);
}

/* The actions. */

/* Return a new object whose keys are the instances that an action names. */
static json_t *list_instances(const struct backend_call *call)
{
    json_t *names =
        allocated(json_pack("{sb}", leaf_value(lyd_parent(call->request), "name"), true));
    CHILDREN(call->request, "further-instance", further)
        json_object_set_new(names, lyd_get_value(further), json_true());
    return names;
}

/* Call `check` for each instance that an action names, until one is refused. */
static enum outcome check_each(struct backend_call *call,
                               enum outcome (*check)(struct backend_call *call, const char *name))
{
    enum outcome outcome = check(call, leaf_value(lyd_parent(call->request), "name"));
    CHILDREN(call->request, "further-instance", further)
        outcome = outcome == DONE ? check(call, lyd_get_value(further)) : outcome;
    return outcome;
}

/* The agent has checked the user's right only for the instance that has the action. */
static enum outcome check_further(struct backend_call *call)
{
    CLEANUP(access_end) struct access access = {0};
    const char *action = LYD_NAME(call->request);
    if (access_begin_for(call->backend->agent, call->origin, &access, &call->error) != DONE)
        return FAILED;
    CHILDREN(call->request, "further-instance", further) {
        const char *name = lyd_get_value(further);
        const struct lyd_node *node =
            lookup_node(call->backend->schema, call->running, VRRP_INSTANCE, name);
        if (!node || !access_permits_action(&access, node, call->request->schema->module, action))
            return refuse(&call->error, access.all ? TAG_DATA_MISSING : TAG_ACCESS_DENIED, NULL,
                          "There is no VRRP instance %s on which the user %s may execute %s. "
                          "Nothing was moved.",
                          name, call->origin->user, action);
    }
    return DONE;
}

static void run_move(struct backend_call *call, void (*start)(void *call))
{
    if (check_further(call) == DONE)
        move_run(call, start);
    else
        call_done(call, call->error.outcome);
}

static void give(struct backend_call *call, const struct order *order, bool is_move)
{
    const struct vrrp *vrrp = call->backend->data;
    json_auto_t *names = list_instances(call);
    if (is_move)
        move_instances(call, names, order);
    else
        orders_give_all(vrrp->orders, names, order, orders_answer, call);
}

/* Outside a group, the agent watches a fail-over only for a client that waits for the outcome. */
static bool is_watched(const struct backend_call *call)
{
    return !readiness_off_duty(call->backend->agent) &&
           (replica_in_group(call->backend->agent) || leaf_value(call->request, "wait"));
}

static enum outcome check_giving(struct backend_call *call)
{
    if (move_is_forced(call))
        return DONE;
    return readiness_check_giving(call->backend->agent, SERVICE_INSTANCE,
                                  leaf_value(lyd_parent(call->request), "name"), &call->error);
}

/* The members of a sync group are held together. */
static void end_hold(struct vrrp *vrrp, const char *name)
{
    struct vrrp_item *instance = vrrp_states_find(&vrrp->states, false, name, false);
    EACH_IN_SYNC_GROUP(instance, item) {
        if (item->group)
            continue;
        readiness_override(vrrp->backend->agent, SERVICE_INSTANCE, item->name);
        item->hold = (struct vrrp_hold){0};
    }
}

/* @param priority That of the instance after the action. */
static enum outcome check_taking(struct backend_call *call, const char *name, int priority)
{
    if (leaf_flag(call->request, "force"))
        end_hold(call->backend->data, name);
    else if (would_preempt(call->backend->data, name, priority))
        return readiness_check_taking(call->backend->agent, SERVICE_INSTANCE, name, true,
                                      &call->error);
    return DONE;
}

/* The addresses do not leave the only current data, also those of another member of the group. */
static enum outcome check_volumes(struct backend_call *call, const char *name)
{
    struct backend *backend = call->backend;
    struct vrrp *vrrp = backend->data;
    const struct vrrp_item *instance = vrrp_states_find(&vrrp->states, false, name, false);
    if (leaf_value(call->request, "confirm"))
        return DONE;
    EACH_IN_SYNC_GROUP(instance, item) {
        if (!item->group && standing_get(backend->agent, STANDING_PEER_BEHIND, item->name, 0))
            return refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                          "A volume follows the instance %s, and its peer is behind: no connected "
                          "node has its current data ('noria volumes' shows it). Wait until the "
                          "peer is connected and UpToDate. With confirm peer-is-behind the address "
                          "moves anyway, and the other node serves old data or none.",
                          item->name);
    }
    return DONE;
}

/* A second master that does not give way has other settings, so it may lack addresses. */
static enum outcome check_rivals(struct backend_call *call, const struct vrrp_item *instance)
{
    const uint64_t now = uv_now(call->backend->loop);
    EACH_IN_SYNC_GROUP(instance, item)
        if (item->state == VRRP_MASTER && *item->rival && now <= item->rival_expires &&
            item->rival_since && item->rival_heard >= item->rival_since + VRRP_SETTLED_MS)
            return refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                          "The instance %s has a second master: %s Nothing was moved; --force "
                          "overrides this.",
                          item->name, item->rival);
    return DONE;
}

/* keepalived takes an address without its agent, but only the agent promotes a volume. */
static enum outcome check_successor(struct backend_call *call, const char *name)
{
    struct agent *agent = call->backend->agent;
    struct vrrp *vrrp = call->backend->data;
    const struct vrrp_item *instance = vrrp_states_find(&vrrp->states, false, name, false);
    if (replica_in_group(agent) && check_rivals(call, instance) != DONE)
        return REFUSED;
    if (vrrp_leads_volume(vrrp, instance))
        return move_check_service(agent, SERVICE_INSTANCE, name, &call->error);
    return move_check_fail_over(agent, name, &call->error);
}

static void fail_over(void *arg)
{
    struct backend_call *call = arg;
    const char *name = leaf_value(lyd_parent(call->request), "name");
    struct order order;
    if (check_each(call, check_volumes) != DONE ||
        (!move_is_forced(call) && check_each(call, check_successor) != DONE) ||
        order_of_call(call, VRRP_ORDER_FAIL_OVER, &order) != DONE) {
        if (is_watched(call))
            move_refuse(call, "fail-over",
                        child_node(call->request, "further-instance") ? NULL : name);
        else
            call_done(call, REFUSED);
        return;
    }
    if (leaf_flag(call->request, "dry-run") && !is_watched(call)) {
        call_done(call, DONE);
        return;
    }
    if (!child_node(call->request, "until-resume"))
        order.until =
            order.since + strtoll(leaf_value(call->request, "hold-time"), NULL, 10) * SECOND;
    give(call, &order, is_watched(call));
}

static void assess_for_fail_over(void *call)
{
    json_auto_t *names = list_instances(call);
    if (is_watched(call))
        move_await_turn(call, names, fail_over);
    else
        fail_over(call);
}

/* A large table takes seconds to send, so the members are assessed afterwards. */
static void send_connections(void *arg)
{
    struct backend_call *call = arg;
    struct backend *backend = call->backend;
    struct vrrp *vrrp = backend->data;
    json_auto_t *names = list_instances(call);
    bool serves = false;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        serves |= !item->group && item->state == VRRP_MASTER && json_object_get(names, item->name);
    }
    if (serves && !leaf_flag(call->request, "dry-run"))
        connection_table_send(backend->agent, assess_for_fail_over, call);
    else
        assess_for_fail_over(call);
}

void vrrp_fail_over(struct backend *backend, struct backend_call *call)
{
    run_move(call, send_connections);
}

/* Whether an instance can have another priority for a time. */
static enum outcome check_priority(struct backend *backend, struct backend_call *call)
{
    struct vrrp *vrrp = backend->data;
    const char *name = leaf_value(lyd_parent(call->request), "name");
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    if (item && *item->member_of)
        return refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                      "The instance is in the group %s, whose members have no priorities of their "
                      "own for a time: use fail-over, or change the configuration.",
                      item->member_of);
    if (configured_priority(vrrp, name) == VRRP_PRIORITY_OWNER)
        return refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                      "This node owns the addresses (priority 255), which it cannot do with "
                      "another priority: use fail-over.");
    return DONE;
}

static void override_priority(void *arg)
{
    struct backend_call *call = arg;
    struct backend *backend = call->backend;
    struct order order;
    const int priority = (int)strtol(leaf_value(call->request, "priority"), NULL, 10);
    const char *name = leaf_value(lyd_parent(call->request), "name");
    const bool lowers = priority < configured_priority(backend->data, name);
    if (vrrp_check_working(backend->data, &call->error) != DONE) {
        call_done(call, FAILED);
        return;
    }
    if (check_priority(backend, call) != DONE || (lowers && check_volumes(call, name) != DONE) ||
        order_of_call(call, VRRP_ORDER_PRIORITY, &order) != DONE ||
        (lowers ? check_giving(call) : check_taking(call, name, priority)) != DONE) {
        call_done(call, REFUSED);
        return;
    }
    order.value = priority;
    give(call, &order, false);
}

void vrrp_override_priority(struct backend *backend, struct backend_call *call)
{
    readiness_refresh(backend->agent, override_priority, call);
}

static enum outcome check_resuming(struct backend_call *call, const char *name)
{
    const struct vrrp *vrrp = call->backend->data;
    return vrrp_order_in_force(vrrp, name).kind || leaf_flag(call->request, "force")
               ? check_taking(call, name, configured_priority(vrrp, name))
               : DONE;
}

static bool ends_fail_over(const struct backend_call *call)
{
    const struct vrrp *vrrp = call->backend->data;
    struct order stored;
    orders_read(vrrp->orders, leaf_value(lyd_parent(call->request), "name"), &stored);
    CHILDREN(call->request, "further-instance", further)
        if (stored.kind != VRRP_ORDER_FAIL_OVER)
            orders_read(vrrp->orders, lyd_get_value(further), &stored);
    return stored.kind == VRRP_ORDER_FAIL_OVER;
}

static void resume(void *arg)
{
    struct backend_call *call = arg;
    struct backend *backend = call->backend;
    struct order order;
    enum outcome outcome = order_of_call(call, ORDER_NONE, &order);
    if (outcome == DONE && readiness_in_maintenance(backend->agent))
        outcome = refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                         "The member is in maintenance: 'noria group take-back' ends that.");
    if (outcome == DONE)
        outcome = check_each(call, check_resuming);
    if (outcome != DONE) {
        call_done(call, outcome);
        return;
    }
    readiness_end_hand_over(call);
    give(call, &order, ends_fail_over(call) && is_watched(call));
}

static void assess_for_resume(void *arg)
{
    struct backend_call *call = arg;
    readiness_refresh(call->backend->agent, resume, call);
}

void vrrp_resume(struct backend *backend, struct backend_call *call)
{
    run_move(call, assess_for_resume);
}
