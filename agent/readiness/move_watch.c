/*
 * Decides when a planned move is done, and when it is undone. All time limits of a move are here.
 */
#include "agent/readiness/internal.h"
#include "base/milliseconds.h"

/* The pause between two looks while no report changes. */
#define LOOK_MS 250

/* How long a service may be MOVE_SETTLING or MOVE_AWAITED. */
#define TAKE_OVER_MS 30000

/* How long a service may be MOVE_STUCK. That leaves time for two more tries of an unmount. */
#define STUCK_MS 4000

/* The longest wait for fresh results. Checks with the default times find a silent server sooner. */
#define CONFIRM_MS 15000

/* How long a take-back waits for the member. A later fault has nothing to do with the move. */
#define RETURN_MS 600000

/* How long an undone move waits for its VRRP instances to come back. */
#define RECALL_MS 15000

/* The time in which the engines of a restarted agent report what they still hold. */
#define RESUME_MS 3000

static bool has_lasted(const struct services *services, enum move_progress progress, int64_t limit)
{
    const int64_t since = services->moves.clocks.since[progress];
    return since && milliseconds_now() - since >= limit;
}

static void run_clocks(struct move_clocks *clocks, const struct move_survey *survey)
{
    for (enum move_progress progress = 0; progress <= MOVE_FAILED; progress++) {
        if (!survey->first[progress] == !clocks->since[progress])
            continue;
        clocks->since[progress] = survey->first[progress] ? milliseconds_now() : 0;
        clocks->question = 0;
    }
    /* One service may wait for another that still stops or starts. */
    if (survey->first[MOVE_BUSY] && survey->first[MOVE_AWAITED])
        clocks->since[MOVE_AWAITED] = milliseconds_now();
}

/*
 * Whether all members have assessed themselves since the last change. A member that has just taken
 * a service over still reports the readiness that it had as a standby.
 */
static bool is_confirmed(struct services *services)
{
    struct move_clocks *clocks = &services->moves.clocks;
    if (!clocks->question) {
        clocks->question = services_ask(services);
        clocks->asked = milliseconds_now();
    }
    return services_have_answered(services, clocks->question) ||
           milliseconds_now() - clocks->asked >= CONFIRM_MS;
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

/* Return the clause that says why the move must be undone, or NULL. */
static const char *find_failure(const struct services *services, const struct move_survey *survey)
{
    if (survey->first[MOVE_FAILED])
        return survey->first[MOVE_FAILED];
    if (has_lasted(services, MOVE_STUCK, STUCK_MS))
        return survey->first[MOVE_STUCK];
    return has_lasted(services, MOVE_AWAITED, TAKE_OVER_MS) ? survey->first[MOVE_AWAITED] : NULL;
}

/* Whether all services have arrived, apart from the traffic that still drains. */
static bool has_arrived(const struct services *services, const struct move_survey *survey)
{
    if (move_is(services->moves.record, "kind", MOVE_TAKE_BACK) &&
        has_lasted(services, MOVE_BUSY, RETURN_MS))
        return true;
    for (enum move_progress progress = MOVE_BUSY; progress <= MOVE_FAILED; progress++)
        if (survey->first[progress])
            return false;
    return !survey->first[MOVE_SETTLING] || has_lasted(services, MOVE_SETTLING, TAKE_OVER_MS);
}

static void watch_services(struct services *services)
{
    json_t *record = services->moves.record;
    const struct move_survey survey = move_survey(services);
    run_clocks(&services->moves.clocks, &survey);
    const char *failure = find_failure(services, &survey);
    const bool arrived = has_arrived(services, &survey), drains = survey.first[MOVE_DRAINING];
    json_object_set_new(record, "remaining", survey.remaining);
    json_object_set_new(record, "draining", json_boolean(arrived && drains));
    if (arrived && drains && !json_object_get(record, "arrived")) {
        json_object_set_new(record, "arrived", json_true());
        move_store_record(services);
    }
    /* A take-back ends drains, so this node may report an old fault a little longer than others. */
    if (failure && (!move_is(record, "kind", MOVE_TAKE_BACK) || is_confirmed(services)))
        move_restore_orders(services, failure);
    else if (arrived && !drains && is_confirmed(services))
        move_set_state(services, "done");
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
    json_t *remaining = move_recall_instances(services);
    json_object_set_new(moves->record, "remaining", remaining);
    if (!json_array_size(remaining) || milliseconds_now() - moves->clocks.undone >= RECALL_MS)
        move_set_state(services, "undone");
}

/* Whether the agent has restarted during the move, and does not know enough to go on yet. */
static bool is_resuming(const struct services *services)
{
    const int64_t age = milliseconds_now() - services->started;
    const struct reports *reports = &services->reports;
    const int64_t meeting =
        json_object_get(services->moves.record, "arrived") ? SLOW_PORT_MS : MEETING_MS;
    bool lacks_report = reports->away;
    for (size_t i = 1; i < reports->count; i++)
        lacks_report |= !reports->members[i].report;
    return services->moves.clocks.resumed &&
           (!services->assessor.ended || age < (lacks_report ? meeting : RESUME_MS));
}

void move_watch(struct services *services)
{
    json_t *record = services->moves.record;
    if (!move_is(record, "state", "moving") || services->agent->ending)
        return;
    services_wake_at(services, milliseconds_now() + LOOK_MS);
    if (services->moves.storing || is_resuming(services))
        return;
    if (*move_text(record, "reason")) {
        watch_undoing(services);
    } else if (move_has_orders(services)) {
        watch_services(services);
    } else {
        json_object_set_new(record, "reason", json_string("its order has ended"));
        json_object_del(record, "remaining");
        move_set_state(services, "undone");
    }
    json_object_set_new(
        record, "confirming",
        json_boolean(services->moves.clocks.question && move_is(record, "state", "moving")));
    move_publish(services);
}
