/*
 * Tracks whether this member is in service, has handed its services over, or is in maintenance.
 * This state, called its duty, is stored as an operator's order (agent/orders) whose only target is
 * the member itself.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/sampler.h"
#include "agent/readiness/internal.h"

#define TARGET "member"

static const struct order_kind kinds[] = {[DUTY_IN_SERVICE] = {.name = "in service"},
                                          [DUTY_HANDED_OVER] = {.name = "handed over"},
                                          [DUTY_MAINTENANCE] = {.name = "in maintenance"},
                                          {0}};

static bool hold(void *arg, const char *target, const struct order *order, enum order_cause cause)
{
    struct services *services = arg;
    if (order->kind != services->duty.kind)
        log_notice(AREA_GROUP, "this member is %s%s%s%s%s", kinds[order->kind].name,
                   *order->owner ? ", by " : "", order->owner, *order->reason ? ": " : "",
                   order->reason);
    services->duty = *order;
    atomic_store(&services->maintenance, order->kind == DUTY_MAINTENANCE);
    /* Forget earlier forced takeovers and automatic handovers. */
    if (order->kind != DUTY_IN_SERVICE)
        services_drop_gates(services, true);
    uv_mutex_lock(&services->lock);
    json_object_set_new(services->own, "duty", json_integer(order->kind));
    json_object_set_new(services->own, "owner", json_string(order->owner));
    json_object_set_new(services->own, "reason", json_string(order->reason));
    json_object_set_new(services->own, "since", json_integer(order->since));
    uv_mutex_unlock(&services->lock);
    services_changed(services);
    sampler_hurry(services->agent->sampler);
    return true;
}

static const struct orders_type type = {
    .file = "maintenance", .area = AREA_GROUP, .kinds = kinds, .hold = hold};

void services_duty_open(struct services *services)
{
    services->orders = orders_open(&type, services->agent, services);
}

bool readiness_in_maintenance(const struct agent *agent)
{
    return agent->services && atomic_load(&agent->services->maintenance);
}

const struct order *readiness_off_duty(const struct agent *agent)
{
    return agent->services && agent->services->duty.kind ? &agent->services->duty : NULL;
}

static enum group_duty find_duty(const struct agent *agent, const char *member)
{
    const struct services *services = agent->services;
    if (services && !strcmp(services->reports.members->name, member))
        return readiness_in_maintenance(agent) ? GROUP_IN_MAINTENANCE : GROUP_IN_SERVICE;
    return group_duty_of(agent->group, member);
}

bool readiness_member_in_maintenance(struct agent *agent, const char *member)
{
    return find_duty(agent, member) == GROUP_IN_MAINTENANCE;
}

bool readiness_member_has_told(struct agent *agent, const char *member)
{
    return find_duty(agent, member) != GROUP_DUTY_UNKNOWN;
}

void readiness_end_hand_over(struct agent *agent)
{
    struct services *services = agent->services;
    if (services && services->duty.kind == DUTY_HANDED_OVER)
        orders_set(services->orders, TARGET, &(struct order){0}, NULL, NULL);
}

/* The rpcs. */

/* The state of one rpc call while the services that it would move are checked. */
struct move {
    struct backend_call *call;
    struct agent *agent;
    enum outcome outcome;
};

static void answer(void *arg)
{
    call_done(arg, DONE);
}

/*
 * Called when the new maintenance state has been written to disk. The reply to the rpc waits until
 * the engines and the other members have seen that state.
 */
static void on_stored(void *arg, enum outcome outcome, struct error *err)
{
    struct backend_call *call = arg;
    if (outcome == DONE) {
        readiness_refresh(call->backend->agent, answer, call);
        return;
    }
    error_move(&call->error, err);
    call_done(call, outcome);
}

static void finish(struct move *move, enum duty duty)
{
    struct order order;
    if (move->outcome == DONE)
        move->outcome = order_of_call(move->call, duty, &order);
    order.marks = duty == DUTY_MAINTENANCE ? READINESS_DRAINS : 0;
    if (move->outcome != DONE || leaf_flag(move->call->request, "dry-run"))
        call_done(move->call, move->outcome);
    else
        orders_give(move->agent->services->orders, TARGET, &order, on_stored, move->call);
}

/* A master with another configuration may lack virtual servers that clients use. */
static enum outcome check_configurations(const struct services *services, const char *instance,
                                         struct error *err)
{
    for (size_t i = 0; i < services->peer_count; i++) {
        const struct services_peer *peer = &services->peers[i];
        const struct service_state state = report_state(peer->report, SERVICE_INSTANCE, instance);
        if (state.readiness != READINESS_UNKNOWN && !state.ordered &&
            group_member_differs(services->agent->group, peer->member.id))
            return refuse(err, TAG_OPERATION_FAILED, NULL,
                          "%s could become master of %s, but has another configuration: 'noria "
                          "group' says why. Nothing was moved; --force overrides this.",
                          peer->member.name, instance);
    }
    return DONE;
}

static void check_giving(void *arg, enum service_kind kind, const char *name)
{
    struct move *move = arg;
    if (move->outcome != DONE || !reports_rely_on_node(&move->agent->services->reports, kind, name))
        return;
    const struct service_peers peers = readiness_peers(move->agent, kind, name);
    move->outcome = peers.ready || peers.unready || peers.unknown
                        ? readiness_check_giving(move->agent, kind, name, &move->call->error)
                        : refuse(&move->call->error, TAG_OPERATION_FAILED, NULL,
                                 "No other member that is present has %s %s. Nothing was moved; "
                                 "--force overrides this.",
                                 service_nouns[kind], name);
    if (move->outcome == DONE && kind == SERVICE_INSTANCE)
        move->outcome = check_configurations(move->agent->services, name, &move->call->error);
}

static void ask_followers(struct move *move)
{
    for (const struct readiness_follower *at = move->agent->services->followers; at; at = at->next)
        if (move->outcome == DONE && at->check_maintenance)
            move->outcome = at->check_maintenance(at->arg, &move->call->error);
}

static void begin_when_assessed(void *arg)
{
    struct backend_call *call = arg;
    struct move move = {call, call->backend->agent, DONE};
    const enum duty duty =
        leaf_flag(call->request, "hand-over") ? DUTY_HANDED_OVER : DUTY_MAINTENANCE;
    if (duty == DUTY_HANDED_OVER && readiness_in_maintenance(move.agent)) {
        call_done(call, DONE);
        return;
    }
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (duty_withholds(duty, kind) && !leaf_flag(call->request, "force"))
            reports_each_service(&move.agent->services->reports, kind, check_giving, &move);
    if (duty == DUTY_MAINTENANCE && !leaf_flag(call->request, "force"))
        ask_followers(&move);
    finish(&move, duty);
}

static void assess_for_beginning(void *call)
{
    services_await_turn(call, begin_when_assessed);
}

/* Sending a large connection table takes seconds, so the members are assessed afterwards. */
static void prepare_move(struct agent *agent, struct backend_call *call)
{
    const struct readiness_follower *follower = agent->services->followers;
    while (follower && !follower->prepare_move)
        follower = follower->next;
    if (follower && !leaf_flag(call->request, "dry-run"))
        follower->prepare_move(agent, assess_for_beginning, call);
    else
        assess_for_beginning(call);
}

void services_begin_maintenance(struct backend *backend, struct backend_call *call)
{
    if (backend->agent->services->self)
        prepare_move(backend->agent, call);
    else
        call_done(call, refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                               "This node is in no device group."));
}

static void check_taking(void *arg, enum service_kind kind, const char *name)
{
    struct move *move = arg;
    const struct lyd_node *request = move->call->request;
    if (leaf_flag(request, "force") && !leaf_flag(request, "dry-run"))
        readiness_override(move->agent, kind, name);
    if (!leaf_flag(request, "force") && move->outcome == DONE &&
        report_state(move->agent->services->own, kind, name).ordered)
        move->outcome = readiness_check_taking(move->agent, kind, name, false, &move->call->error);
}

/*
 * Finish the rpc end-maintenance. Volumes are not checked, because ending maintenance does not make
 * this member the primary of any volume.
 */
static void end_when_assessed(void *arg)
{
    struct backend_call *call = arg;
    struct move move = {call, call->backend->agent, DONE};
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (kind != SERVICE_VOLUME)
            reports_each_service(&move.agent->services->reports, kind, check_taking, &move);
    finish(&move, DUTY_IN_SERVICE);
}

void services_end_maintenance(struct backend *backend, struct backend_call *call)
{
    readiness_refresh(backend->agent, end_when_assessed, call);
}
