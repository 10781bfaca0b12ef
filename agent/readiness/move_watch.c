/*
 * Looks at a planned move again and again, and finishes or undoes it as move_progress.c decides.
 */
#include "agent/readiness/internal.h"
#include "base/milliseconds.h"

/* The pause between two looks while no report changes. */
#define LOOK_MS 250

/* A longer pause between two looks means that the node has stalled, as for a snapshot. */
#define STALL_MS 2000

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

static void note_progress(struct services_moves *moves, const struct move_progress *progress)
{
    static const char *const outages[] = {
        [MOVE_UNSERVED_FOR_NOW] = "starting", [MOVE_UNSERVED] = "down"};
    json_t *remaining = json_array();
    for (size_t i = 0; i < progress->remaining_count; i++)
        json_array_append_new(remaining, json_string(progress->remaining[i]));
    json_object_set_new(moves->record, "remaining", remaining);
    json_object_del(moves->record, "unserved");
    if (progress->outage != MOVE_SERVED)
        json_object_set_new(moves->record, "unserved", json_string(outages[progress->outage]));
    moves->clocks.waited = progress->waited;
    if (progress->is_under_way)
        moves->clocks.busy = milliseconds_now();
}

static void watch_services(struct services *services, int64_t now)
{
    struct services_moves *moves = &services->moves;
    json_t *record = moves->record;
    CLEANUP(pool_clear) struct pool pool = {0};
    if (json_object_get(record, "undoes"))
        move_recall(services, 0);
    const struct move_facts facts = move_gather_facts(services, now, &pool);
    CLEANUP(move_progress_clear) struct move_progress progress = move_progress_step(&facts);
    const bool drains = progress.step == DECISION_DONE && progress.drains;
    note_progress(moves, &progress);
    if (progress.rechecks)
        services_ask(services);
    if (progress.step == DECISION_WAIT || (drains && facts.arrived)) {
        moves->clocks.question = 0;
    } else if (progress.step == DECISION_GO_BACK) {
        /* No check can tell more of a service that runs nowhere. */
        if (progress.is_vacant || is_confirmed(services, progress.step)) {
            move_note_unheard(services);
            move_restore_orders(services, progress.reason);
        }
    } else if (is_confirmed(services, progress.step)) {
        if (!drains) {
            move_set_state(services, "done");
            return;
        }
        json_object_set_new(record, "arrived", json_true());
        move_store_record(services);
    }
    json_object_set_new(record, "draining", json_boolean(drains && move_has(record, "arrived")));
}

static void watch_undoing(struct services *services)
{
    struct services_moves *moves = &services->moves;
    if (!moves->clocks.undone) {
        /* The last run of the agent may have stored the reason, but not the orders. */
        if (moves->clocks.resumed)
            move_restore_orders(services, move_text(moves->record, "reason"));
        moves->clocks.undone = milliseconds_now();
    }
    json_object_del(moves->record, "remaining");
    if (move_is(moves->record, "kind", MOVE_TAKE_BACK) ||
        !move_recall(services, milliseconds_now() - moves->clocks.undone))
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
    json_auto_t *starts = move_ask_starts(services);
    move_add_restarts(json_object_get(record, "restarts"), json_object_get(record, "starts"),
                      starts);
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
    const bool confirming =
        clocks->question && clocks->doubted == DECISION_DONE && move_is(record, "state", "moving");
    const json_t *orders = json_object_get(record, "orders");
    const bool of_member = json_object_get(orders, "") || json_object_get(record, "undoes");
    json_object_set_new(record, "confirming", json_boolean(confirming));
    json_object_set_new(record, "confirmed",
                        services_list_moved(services, confirming && !of_member ? orders : NULL));
    move_publish(services);
}
