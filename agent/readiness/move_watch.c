/*
 * Looks at a planned move again and again, and finishes or undoes it as service_evidence.c decides.
 */
#include "agent/readiness/internal.h"
#include "base/milliseconds.h"

/* The pause between two looks while no report changes. */
#define LOOK_MS 250

/* A longer pause between two looks means that the node has stalled, as for a snapshot. */
#define STALL_MS 2000

/* How long a take-back waits for the member. A later fault has nothing to do with the move. */
#define RETURN_MS 600000

/* How long an undone move waits for its VRRP instances to come back. */
#define RECALL_MS 15000

/* The time in which the engines report what they hold, after a restart or a stall. */
#define RESUME_MS 3000

/*
 * Whether all members have observed anew since the move came to this step. A member that has just
 * taken a service over still reports what it knew as a standby. And one member notices a shared
 * fault before the other does.
 */
static bool is_confirmed(struct services *services, enum decision_step step)
{
    struct move_clocks *clocks = &services->moves.clocks;
    if (!clocks->question || clocks->doubted != step)
        clocks->question = services_ask(services);
    clocks->doubted = step;
    return services_have_answered(services, clocks->question);
}

bool move_is_deciding(const struct reports *reports)
{
    for (size_t i = 0; i < reports->count; i++) {
        const json_t *report = reports->members[i].report;
        if (json_integer_value(json_object_get(report, REPORT_CLAIM)) ||
            json_is_true(json_object_get(json_object_get(report, REPORT_MOVE), "confirming")))
            return true;
    }
    return false;
}

static struct decision decide(struct services_moves *moves, const struct move_survey *survey,
                              int64_t now)
{
    struct decision decision = service_evidence_decide(survey->evidence, moves->count, now);
    if (decision.step == DECISION_DONE && survey->busy)
        decision.step = DECISION_WAIT;
    if (decision.step != DECISION_WAIT || !moves->clocks.waited)
        moves->clocks.waited = decision.step == DECISION_WAIT ? now : 0;
    else if (move_is(moves->record, "kind", MOVE_TAKE_BACK) &&
             now - moves->clocks.waited >= RETURN_MS)
        decision.step = DECISION_DONE;
    return decision;
}

static void watch_services(struct services *services, int64_t now)
{
    struct services_moves *moves = &services->moves;
    json_t *record = moves->record;
    CLEANUP(move_survey_free) struct move_survey survey = move_survey(services, now);
    const struct decision decision = decide(moves, &survey, now);
    const bool drains = decision.step == DECISION_DONE && survey.drains;
    json_object_set(record, "remaining", survey.remaining);
    if (decision.step == DECISION_WAIT || (drains && json_object_get(record, "arrived"))) {
        moves->clocks.question = 0;
    } else if (decision.step == DECISION_GO_BACK) {
        /* No check can tell more of a service that runs nowhere. */
        if (decision.cause->faults == FAULTS_VACANT || is_confirmed(services, decision.step))
            move_restore_orders(services, decision.cause->reason);
    } else if (is_confirmed(services, decision.step)) {
        if (!drains) {
            move_set_state(services, "done");
            return;
        }
        json_object_set_new(record, "arrived", json_true());
        move_store_record(services);
    }
    json_object_set_new(record, "draining",
                        json_boolean(drains && json_object_get(record, "arrived")));
}

/* Without preemption, the new master gives an instance back only if it is told to. */
static void watch_undoing(struct services *services)
{
    struct services_moves *moves = &services->moves;
    if (!moves->clocks.undone) {
        /* The last run of the agent may have stored the reason, but not the orders. */
        if (moves->clocks.resumed)
            move_restore_orders(services, move_text(moves->record, "reason"));
        moves->clocks.undone = milliseconds_now();
        json_object_set_new(moves->record, "recall", json_object());
    }
    CLEANUP(move_survey_free) struct move_survey survey = move_recall_instances(services);
    json_object_set(moves->record, "remaining", survey.remaining);
    if (!survey.busy || milliseconds_now() - moves->clocks.undone >= RECALL_MS)
        move_set_state(services, "undone");
}

/* Whether the agent has restarted or stalled during the move, and does not know enough yet. */
static bool is_resuming(struct services *services, int64_t now)
{
    struct services_moves *moves = &services->moves;
    const struct reports *reports = &services->reports;
    if (moves->clocks.looked && now - moves->clocks.looked > STALL_MS) {
        moves->awake_since = now;
        moves->clocks.stalled = true;
    }
    moves->clocks.looked = now;
    bool lacks_report = reports->away;
    for (size_t i = 1; i < reports->count; i++)
        lacks_report |= !reports->members[i].report;
    /* After a move has arrived, a restart is a sign that somebody works on this node. */
    const bool may_be_deaf = moves->clocks.rebooted ||
                             (moves->clocks.resumed && json_object_get(moves->record, "arrived"));
    const int64_t meeting = may_be_deaf ? SLOW_PORT_MS : MEETING_MS;
    return (moves->clocks.resumed || moves->clocks.stalled) &&
           (!services->assessor.ended ||
            now - moves->awake_since < (lacks_report ? meeting : RESUME_MS));
}

void move_watch(struct services *services)
{
    json_t *record = services->moves.record;
    const int64_t now = milliseconds_now();
    if (!move_is(record, "state", "moving") || services->agent->ending)
        return;
    services_wake_at(services, now + LOOK_MS);
    /* The boot has ended the connections that were left, and somebody works on this node. */
    const bool is_over = services->moves.clocks.rebooted && json_object_get(record, "arrived") &&
                         !*move_text(record, "reason");
    if ((is_resuming(services, now) && !is_over) || services->moves.storing)
        return;
    if (*move_text(record, "reason")) {
        watch_undoing(services);
    } else if (!move_has_orders(services)) {
        json_object_set_new(record, "reason", json_string("its order has ended"));
        json_object_del(record, "remaining");
        move_set_state(services, "undone");
    } else if (is_over) {
        json_object_del(record, "remaining");
        move_set_state(services, "done");
    } else {
        watch_services(services, now);
    }
    /* Before an undo, the members repeat only the checks of virtual servers that are down. */
    const struct move_clocks *clocks = &services->moves.clocks;
    json_object_set_new(record, "confirming",
                        json_boolean(clocks->question && clocks->doubted == DECISION_DONE &&
                                     move_is(record, "state", "moving")));
    move_publish(services);
}
