/*
 * The input "wait" of the operations that begin a planned move. A wait changes nothing in the move.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/internal.h"
#include "agent/readiness/life.h"
#include "base/milliseconds.h"
#include "base/string_match.h"

/* For how long, and how often, a request is repeated while a member is not ready yet. */
#define READY_MS 15000
#define AGAIN_MS 500

/* A call with the input "wait". */
struct move_waiter {
    struct backend_call call; /* First. A copy of `outer`, on which the operation runs. */
    struct backend_call *outer;
    void (*start)(void *call);
    enum { STARTING, REFUSED_FOR_NOW, WAITING } stage;
    bool cancelled; /* A take-back has come, so a refusal is final. */
    json_t *record; /* The move that the call has begun or joined, or NULL. One reference. */
    int64_t began, deadline, again;
    struct move_waiter *next;
};

static void answer(struct move_waiter *waiter, enum outcome outcome)
{
    struct move_waiter **link = &waiter->call.backend->agent->services->moves.waiters;
    while (*link != waiter)
        link = &(*link)->next;
    *link = waiter->next;
    error_move(&waiter->outer->error, &waiter->call.error);
    call_done(waiter->outer, outcome);
    json_decref(waiter->record);
    free(waiter);
}

static enum outcome refuse_unfinished(struct move_waiter *waiter, bool ending)
{
    const json_t *record = waiter->record, *remaining = json_object_get(record, "remaining");
    const char *reason = move_text(record, "reason");
    CLEANUP(text_free) struct text list = {0};
    for (size_t i = 0; i < json_array_size(remaining); i++)
        text_printf(&list, "%s%s",
                    i ? "; " : ". What remains: ", json_string_value(json_array_get(remaining, i)));
    if (*reason)
        refuse(&waiter->call.error, TAG_OPERATION_FAILED, NULL, "The %s is undone: %s%s.",
               move_text(record, "kind"), reason, text_string(&list));
    else
        refuse(&waiter->call.error, TAG_OPERATION_FAILED, NULL,
               "The %s is not done yet, and goes on%s%s.", move_text(record, "kind"),
               ending ? " when the agent has restarted" : "", text_string(&list));
    error_set_app_tag(&waiter->call.error, *reason ? "undone" : "still-moving");
    return REFUSED;
}

static enum outcome add_warnings(const struct move_waiter *waiter)
{
    move_show_warnings(waiter->call.reply, json_object_get(waiter->record, "warning"));
    move_show_warnings(waiter->call.reply, json_object_get(waiter->record, "remaining"));
    return DONE;
}

static enum outcome refuse_unserved(struct move_waiter *waiter)
{
    refuse(&waiter->call.error, TAG_OPERATION_FAILED, NULL,
           "The member is in service again, but clients are unserved: 'noria group' says why.");
    error_set_app_tag(&waiter->call.error, "unserved");
    return REFUSED;
}

static void await_outcome(struct services *services, struct move_waiter *waiter)
{
    const json_t *record = waiter->record;
    const bool is_late = milliseconds_now() >= waiter->deadline, ending = services->agent->ending;
    if (!is_late && !ending && (services->moves.storing || move_is(record, "state", "moving"))) {
        services_wake_at(services, waiter->deadline);
        return;
    }
    const bool goes_on = is_late && move_is_forced(&waiter->call) &&
                         json_is_true(json_object_get(record, "draining"));
    if (!goes_on && !move_is(record, "state", "done"))
        answer(waiter, refuse_unfinished(waiter, ending));
    else if (move_is(record, "kind", MOVE_TAKE_BACK) && *move_text(record, "unserved"))
        answer(waiter, refuse_unserved(waiter));
    else
        answer(waiter, add_warnings(waiter));
}

/* Return whether the request was repeated, which may have ended other calls. */
static bool serve(struct services *services, struct move_waiter *waiter)
{
    if (waiter->stage == STARTING)
        return false;
    if (waiter->stage == WAITING) {
        await_outcome(services, waiter);
    } else if (services->agent->ending || waiter->cancelled ||
               waiter->again > MIN(waiter->deadline, waiter->began + READY_MS)) {
        answer(waiter, REFUSED);
    } else if (milliseconds_now() < waiter->again) {
        services_wake_at(services, waiter->again);
    } else {
        error_clear(&waiter->call.error);
        waiter->stage = STARTING;
        waiter->start(&waiter->call);
        return true;
    }
    return false;
}

static void on_started(struct backend_call *call, enum outcome outcome)
{
    struct move_waiter *waiter = (struct move_waiter *)call;
    if (outcome == DONE ? !waiter->record : !same_string(call->error.app_tag, "not-ready-yet")) {
        answer(waiter, outcome);
        return;
    }
    waiter->stage = outcome == DONE ? WAITING : REFUSED_FOR_NOW;
    waiter->again = milliseconds_now() + AGAIN_MS;
    serve(call->backend->agent->services, waiter);
}

void move_run(struct backend_call *call, void (*start)(void *call))
{
    const int64_t now = milliseconds_now(), seconds = (int64_t)leaf_number(call->request, "wait");
    if (!seconds) {
        start(call);
        return;
    }
    struct services_moves *moves = &call->backend->agent->services->moves;
    struct move_waiter *waiter = xmalloc(sizeof(*waiter));
    *waiter = (struct move_waiter){
        *call, call, start, .began = now, .deadline = now + seconds * 1000, .next = moves->waiters};
    waiter->call.done = on_started;
    moves->waiters = waiter;
    start(&waiter->call);
}

void move_bind_waiter(struct services *services, const struct backend_call *call)
{
    for (struct move_waiter *waiter = services->moves.waiters; waiter; waiter = waiter->next)
        if (waiter->call.request == call->request && !waiter->record)
            waiter->record = json_incref(services->moves.record);
}

void move_cancel_retries(struct services *services)
{
    for (struct move_waiter *waiter = services->moves.waiters; waiter; waiter = waiter->next)
        waiter->cancelled = true;
}

void move_serve_waiters(struct services *services)
{
    for (struct move_waiter *next, *waiter = services->moves.waiters; waiter; waiter = next) {
        next = waiter->next;
        if (serve(services, waiter))
            next = services->moves.waiters;
    }
}

void readiness_end_waits(struct agent *agent)
{
    if (agent->services)
        move_serve_waiters(agent->services);
}
