/*
 * Tracks whether this member is in service, has handed its services over, or is in maintenance.
 * This state, called its duty, is stored as an operator's order (agent/orders) whose only target is
 * the member itself.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/builder.h"
#include "agent/metrics/sampler.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/judge.h"

static const struct order_kind kinds[] = {[DUTY_IN_SERVICE] = {.name = "in service"},
                                          [DUTY_HANDED_OVER] = {.name = "handed over"},
                                          [DUTY_MAINTENANCE] = {.name = "in maintenance"},
                                          {0}};

static void notify(const struct services *services, const struct order *order)
{
    static const char *const names[] = {"none", MOVE_HAND_OVER, MOVE_MAINTENANCE};
    char path[sizeof(READINESS_TOP) + GROUP_NAME_SIZE + 32] = READINESS_TOP;
    if (services->self)
        snprintf(path, sizeof(path), READINESS_TOP "/status/member[name='%s']",
                 services->reports.members->name);
    struct lyd_node *notice = notice_new(services->agent, "noria-operations", "resource-order");
    notice_add(notice, "resource", path);
    notice_add(notice, "kind", names[order->kind]);
    notice_add_nonempty(notice, "owner", order->owner);
    notice_add_nonempty(notice, "reason", order->reason);
    event_emit(services->agent, notice);
}

static bool hold(void *arg, const char *target, const struct order *order, enum order_cause cause)
{
    struct services *services = arg;
    if (order->kind != services->duty.kind)
        log_notice(AREA_GROUP, "this member is %s%s%s%s%s", kinds[order->kind].name,
                   *order->owner ? ", by " : "", order->owner, *order->reason ? ": " : "",
                   order->reason);
    if (order->kind != services->duty.kind && cause != ORDER_STORED)
        notify(services, order);
    services->duty = *order;
    atomic_store(&services->maintenance, order->kind == DUTY_MAINTENANCE);
    /* Forget earlier forced takeovers and automatic handovers. */
    if (order->kind != DUTY_IN_SERVICE)
        services_drop_gates(services, true);
    json_auto_t *duty =
        json_pack("{si so? so? sI}", "duty", (int)order->kind, "owner", json_string(order->owner),
                  "reason", json_string(order->reason), "since", (json_int_t)order->since);
    uv_mutex_lock(&services->lock);
    report_put_all(services->own, duty);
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

void readiness_end_hand_over(struct backend_call *call)
{
    struct services *services = call->backend->agent->services;
    struct move_request request = {.call = call, .kind = MOVE_TAKE_BACK};
    if (!services)
        return;
    move_join(services, call, MOVE_TAKE_BACK);
    if (services->duty.kind != DUTY_HANDED_OVER)
        return;
    order_of_call(call, DUTY_IN_SERVICE, &request.order);
    move_begin(services, &request);
    orders_set(services->orders, DUTY_TARGET, &request.order, NULL, NULL);
}

/* The rpcs. */

/* The reply waits until the engines and the other members have seen the new duty. */
static void answer_when_seen(void *arg)
{
    struct backend_call *call = arg;
    readiness_refresh(call->backend->agent, move_answer, call);
}

/* A repeated maintenance keeps what the first one has found. */
static uint32_t find_marks(const struct services *services)
{
    const bool were_down = services->duty.kind == DUTY_MAINTENANCE
                               ? services->duty.marks & READINESS_WERE_DOWN
                               : services_are_own_servers_down(services);
    return READINESS_DRAINS | (were_down ? READINESS_WERE_DOWN : 0);
}

static void change_duty(struct backend_call *call, enum duty duty, const char *kind)
{
    json_auto_t *stranded = json_array();
    struct move_request request = {.call = call, .kind = kind, .stranded = stranded};
    enum outcome outcome = order_of_call(call, duty, &request.order);
    request.order.marks = duty == DUTY_MAINTENANCE ? find_marks(call->backend->agent->services) : 0;
    if (outcome == DONE)
        outcome = move_check_duty(&request, stranded);
    if (outcome == REFUSED && !leaf_flag(call->request, "dry-run"))
        move_refuse(call, kind, NULL);
    else if (outcome != DONE)
        call_done(call, outcome);
    else
        move_give(call->backend->agent->services, &request, answer_when_seen);
}

/* End a call that changes no duty. It may still wait for a move of this kind that is under way. */
static void join_move(struct backend_call *call, const char *kind)
{
    move_join(call->backend->agent->services, call, kind);
    call_done(call, DONE);
}

static void decide_beginning(void *arg)
{
    struct backend_call *call = arg;
    if (!leaf_flag(call->request, "hand-over"))
        change_duty(call, DUTY_MAINTENANCE, MOVE_MAINTENANCE);
    else if (!readiness_in_maintenance(call->backend->agent))
        change_duty(call, DUTY_HANDED_OVER, MOVE_HAND_OVER);
    else
        join_move(call, MOVE_MAINTENANCE);
}

static void await_turn(void *call)
{
    move_await_turn(call, NULL, decide_beginning);
}

/* Sending a large connection table takes seconds, so the members are assessed afterwards. */
static void send_connections(void *arg)
{
    struct backend_call *call = arg;
    const struct move_engine *vrrp =
        &call->backend->agent->services->moves.engines[SERVICE_INSTANCE];
    if (!vrrp->prepare || leaf_flag(call->request, "dry-run"))
        await_turn(call);
    else
        vrrp->prepare(call->backend->agent, await_turn, call);
}

void services_begin_maintenance(struct backend *backend, struct backend_call *call)
{
    if (backend->agent->services->self)
        move_run(call, send_connections);
    else
        call_done(call, refuse(&call->error, TAG_OPERATION_FAILED, NULL,
                               "This node is in no device group."));
}

static void override(void *agent, enum service_kind kind, const char *name)
{
    readiness_override(agent, kind, name);
}

static void decide_end(void *arg)
{
    struct backend_call *call = arg;
    struct agent *agent = call->backend->agent;
    for (enum service_kind kind = 0; kind < SERVICE_KINDS; kind++)
        if (kind != SERVICE_VOLUME && move_is_forced(call) && !leaf_flag(call->request, "dry-run"))
            reports_each_service(&agent->services->reports, kind, override, agent);
    const json_t *record = agent->services->moves.record;
    const bool is_undoing = move_is(record, "state", "moving") && *move_text(record, "reason");
    if (readiness_off_duty(agent) || is_undoing ||
        orders_coming_kind(agent->services->orders, DUTY_TARGET))
        change_duty(call, DUTY_IN_SERVICE, MOVE_TAKE_BACK);
    else
        join_move(call, MOVE_TAKE_BACK);
}

static void assess_for_end(void *arg)
{
    struct backend_call *call = arg;
    readiness_refresh(call->backend->agent, decide_end, call);
}

void services_end_maintenance(struct backend *backend, struct backend_call *call)
{
    if (!leaf_flag(call->request, "dry-run"))
        move_cancel_retries(backend->agent->services);
    move_run(call, assess_for_end);
}
