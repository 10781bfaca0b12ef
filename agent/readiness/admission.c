/*
 * Admits the planned moves of a device group one at a time, in the ring's order.
 *
 * A member with a request puts a new number, its claim, into its readiness report. When the ring
 * delivers that report back, the member notes the claims that the others have then. Its turn comes
 * when all of those have ended. All members see the reports in one order, so two members never have
 * their turn together, and never wait for each other.
 */
#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/internal.h"
#include "base/milliseconds.h"

/* How long a request waits for its turn. One turn takes up to two calls of readiness_refresh(). */
#define WAIT_MS 15000

/* A request that waits for its turn, or has it. */
struct services_move {
    struct backend_call call; /* First. A copy of `outer`, whose end also ends the turn. */
    struct backend_call *outer;
    void (*decide)(void *call);
    int64_t deadline;
    json_t *instances; /* See services_list_moved(). Holds one reference. */
    struct services_move *next;
};

static int64_t claim_of(const struct report *report)
{
    return report ? report->claim : 0;
}

/* Make a new claim for the first request, or end the claim if there is no request. */
static void renew_claim(struct services *services)
{
    struct services_admission *admission = &services->admission;
    admission->stage = admission->moves ? CLAIM_SENT : CLAIM_NONE;
    services_tell(services, REPORT_AT(REPORT_CLAIM),
                  json_integer(admission->moves ? ++admission->claim : 0));
    services_tell(services, REPORT_AT(REPORT_CLAIMED),
                  admission->moves ? json_incref(admission->moves->instances) : NULL);
}

static void end_move(struct backend_call *call, enum outcome outcome)
{
    struct services_move *move = (struct services_move *)call;
    struct services *services = call->backend->agent->services;
    struct services_move **link = &services->admission.moves;
    while (*link != move)
        link = &(*link)->next;
    *link = move->next;
    if (link == &services->admission.moves)
        renew_claim(services);
    error_move(&move->outer->error, &call->error);
    call_done(move->outer, outcome);
    json_decref(move->instances);
    free(move);
}

void services_claim_delivered(struct services *services, const void *data, size_t size)
{
    if (services->admission.stage != CLAIM_SENT)
        return;
    struct report *report = report_new(json_loadb(data, size, 0, NULL));
    const int64_t claim = claim_of(report);
    report_free(report);
    if (claim != services->admission.claim)
        return;
    for (size_t i = 0; i < services->peer_count; i++)
        services->peers[i].earlier_claim = claim_of(services->peers[i].report);
    services->admission.stage = CLAIM_DELIVERED;
    services_wake_at(services, milliseconds_now());
}

static bool has_turn(const struct services *services)
{
    for (size_t i = 0; i < services->peer_count; i++) {
        const struct services_peer *peer = &services->peers[i];
        if (services->admission.stage != CLAIM_DELIVERED ||
            (peer->earlier_claim && peer->earlier_claim == claim_of(peer->report)))
            return false;
    }
    return true;
}

static struct services_move *first_waiting(const struct services_admission *admission)
{
    return admission->stage == CLAIM_GRANTED ? admission->moves->next : admission->moves;
}

static void refuse_overdue(struct services *services)
{
    const bool stopped = services->assessor.stopped;
    for (struct services_move *move; (move = first_waiting(&services->admission));) {
        if (!stopped && milliseconds_now() < move->deadline) {
            services_wake_at(services, move->deadline);
            return;
        }
        refuse(&move->call.error, TAG_IN_USE, NULL, "%s Nothing was moved: try again.",
               stopped ? "The agent is stopping."
                       : "The group still decides another move, or a member does not answer.");
        call_done(&move->call, REFUSED);
    }
}

void services_admit_moves(struct services *services)
{
    struct services_admission *admission = &services->admission;
    refuse_overdue(services);
    if (!admission->moves || admission->stage == CLAIM_GRANTED || !has_turn(services))
        return;
    admission->stage = CLAIM_GRANTED;
    readiness_refresh(services->agent, admission->moves->decide, &admission->moves->call);
}

void move_await_turn(struct backend_call *call, const json_t *instances, void (*decide)(void *call))
{
    struct services *services = call->backend->agent->services;
    if (move_is_forced(call) || leaf_flag(call->request, "dry-run")) {
        readiness_refresh(call->backend->agent, decide, call);
        return;
    }
    struct services_move **last = &services->admission.moves;
    while (*last)
        last = &(*last)->next;
    *last = xmalloc(sizeof(**last));
    **last = (struct services_move){
        *call, call, decide, milliseconds_now() + WAIT_MS, services_list_moved(services, instances),
        NULL};
    (*last)->call.done = end_move;
    if (services->admission.stage == CLAIM_NONE)
        renew_claim(services);
    services_admit_moves(services);
}
