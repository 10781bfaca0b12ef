/*
 * The record of this member's last planned move, and the functions that work on it. Core thread.
 *
 * The record is JSON, in memory and in the state file "move":
 *
 *     {"kind": "maintenance", "state": "moving", "owner": "root", "since": NANOSECONDS,
 *      "instance": "web", "reason": "...", "warning": ["..."], "remaining": ["..."],
 *      "draining": false, "forced": false, "confirming": false, "recall": {"web": true},
 *      "arrived": true, "orders": {"": [SINCE, FORMER_ORDER]},
 *      "services": {"vrrp-instance": {"web": [SERVED, GUARDED, EXCUSED]}}}
 *
 * The fields up to "draining" are the leaves of the container "move" in the YANG model.
 * "arrived" exists once only the drains have remained.
 * "confirming" is true while the members repeat their checks before the outcome. "recall"
 * exists while an undone move waits for its VRRP instances. "orders" has the orders that the move
 * has changed: the duty under "", and each fail-over under its instance. "services" has a struct
 * moved_service for each service. The readiness report carries all but the last two fields.
 */
#ifndef NORIA_READINESS_MOVE_RECORD_H
#define NORIA_READINESS_MOVE_RECORD_H

#include <jansson.h>

#include "agent/readiness/move.h"

struct services;

/** The values of the field "kind". */
#define MOVE_MAINTENANCE "maintenance"
#define MOVE_HAND_OVER "hand-over"
#define MOVE_FAIL_OVER "fail-over"
#define MOVE_TAKE_BACK "take-back"

/** All that agent/readiness knows of planned moves. Times are by milliseconds_now(). */
struct services_moves {
    json_t *record; /**< NULL before the first move. Holds one reference. */
    struct state_file *file;
    unsigned storing; /**< Writes under way. No outcome is found or published meanwhile. */
    struct move_engine engines[SERVICE_KINDS];
    struct move_waiter *waiters; /**< The calls with the input "wait". Owned. */
    /** What move_watch.c remembers between two looks. A new request resets it. */
    struct move_clocks {
        int64_t since[MOVE_FAILED + 1]; /**< Since when some service has had each progress. */
        json_int_t question;            /**< The question that is to confirm the outcome, or 0. */
        int64_t asked, undone; /**< When that question was asked, and when the undo began. */
        bool resumed;          /**< The move has begun before the agent's start. */
    } clocks;
};

/** A request that has passed its checks. All pointers are borrowed. */
struct move_request {
    struct backend_call *call;
    const char *kind;
    const char *instance; /**< The target of `order`, or NULL for the member's duty. */
    struct order order;
    const json_t *stranded; /**< See readiness_follower.check_maintenance. May be NULL. */
};

/** The result of one look at all services of a move. */
struct move_survey {
    /** For each progress, the clause of the first service that has it, or NULL. Borrowed. */
    const char *first[MOVE_FAILED + 1];
    json_t *remaining; /**< An array of clauses. The caller owns one reference. */
};

/* Functions of move.c. */

/** Load the record. */
void move_open(struct services *services);

/** Return a text field of a record, or "". The record may be NULL. */
const char *move_text(const json_t *record, const char *field);

/** Whether a text field of a record has a value. The record may be NULL. */
bool move_is(const json_t *record, const char *field, const char *value);

/**
 * Begin a move, or add the request to the move that is under way in the same direction. The caller
 * then sets the order.
 */
void move_begin(struct services *services, const struct move_request *request);

/**
 * Call move_begin(), and give the order. `given` gets the call once the order is in force. A dry
 * run is only answered.
 */
void move_give(struct services *services, const struct move_request *request,
               void (*given)(void *call));

/** End a struct backend_call with DONE. */
void move_answer(void *call);

/** Whether any order of the move is still in force. */
bool move_has_orders(const struct services *services);

/** Put the orders from before the move back, and note the reason, which is a clause. */
void move_restore_orders(struct services *services, const char *reason);

/** Begin to store the record. */
void move_store_record(struct services *services);

/** Set the move's state, report it as an event, and store the record. */
void move_set_state(struct services *services, const char *state);

/** Copy the record into this node's readiness report, unless it is being stored. */
void move_publish(struct services *services);

/* Functions of move_progress.c. */

/**
 * Add the services as they are now to the record, before the order takes effect.
 * @param changes The order changes something. Otherwise a failure has nothing to undo.
 */
void move_note_services(struct services *services, const struct move_request *request,
                        bool changes);

/** Look how far the move has come. */
struct move_survey move_survey(const struct services *services);

/**
 * Put the VRRP instances of an undone move that this node can take again into "recall".
 * @return A new array of clauses, with the instances that have not come back.
 */
json_t *move_recall_instances(const struct services *services);

/* Functions of move_watch.c. */

/** Look at the move that is under way, and finish or undo it. Call it at each change. */
void move_watch(struct services *services);

/** Whether some member checks a request for a move, or asks whether its move is done. */
bool move_is_deciding(const struct reports *reports);

/* Functions of move_wait.c. */

/** Let a call that has the input "wait" wait for the present move. */
void move_bind_waiter(struct services *services, const struct backend_call *call);

/** Let no waiting call repeat its request. Otherwise a move could begin after its take-back. */
void move_cancel_retries(struct services *services);

/** Answer or repeat the calls whose time has come. */
void move_serve_waiters(struct services *services);

/* Functions of move_warnings.c. */

/** Add what clients lose by a request to the record, and log it. */
void move_note_warnings(json_t *record, const struct move_request *request);

/** Add a JSON array of texts, which may be NULL, as the leaf-list "warning". */
void move_show_warnings(struct lyd_node *parent, const json_t *warnings);

/** End the call of a request with the warnings that its move would have. */
void move_answer_dry_run(const struct move_request *request);

/* Functions of move_checks.c. */

/**
 * Whether the reports would show who takes a service over. A cluster resource may go to a node
 * that does not report it, such as a member of 0.4.0.
 */
bool move_sees_takers(const struct services *services, enum service_kind kind, const char *name);

/**
 * Check whether this member may take the duty of a request, and set request->call->error if not.
 * @param[out] stranded A JSON array; see readiness_follower.check_maintenance.
 */
enum outcome move_check_duty(const struct move_request *request, json_t *stranded);

#endif
