/*
 * The record of this member's last planned move, and the functions that work on it. Core thread.
 *
 * The record is JSON, in memory and in the state file "move":
 *
 *     {"kind": "maintenance", "state": "moving", "owner": "root", "since": NANOSECONDS,
 *      "instance": "web", "reason": "...", "warning": ["..."], "remaining": ["..."],
 *      "unserved": "down", "draining": false, "forced": false, "confirming": false,
 *      "recall": {"web": true}, "recall-volumes": {}, "arrived": true, "were-down": true, "boot":
 * 7, "orders": {"": [SINCE, FORMER_ORDER]}, "services": {"vrrp-instance": {"web": [SERVED, GUARDED,
 * FILTER, ["mail"], UNNAMED]}}}
 *
 * The fields up to "draining" are the leaves of the container "move" in the YANG model.
 * "confirming" is true while the members repeat their checks before the move is done. "confirmed"
 * is then the result of services_list_moved(). The two recalls and "unheard" exist during an undo
 * (move_recall.c). "arrived" exists once only the drains have remained.
 * "were-down" is READINESS_WERE_DOWN of the maintenance that a take-back ends. "boot" is
 * orders_read_boot() at the request. "orders" has the orders that the move has changed: the duty
 * under "", and each fail-over under its instance. "services" has a struct moved_service for each
 * service. FILTER is -1 if all faults are excused. A record that 0.6.0 has stored has the
 * Bloom filter of the excused faults there, and ends with it.
 *
 * A take-back of an unfinished move has that move's record under "undoes". "starts" is the
 * answer of move_engine.starts at the request, and "restarts" has the services restarted since. The
 * readiness report carries none of these three, nor "orders" and "services".
 */
#ifndef NORIA_READINESS_MOVE_RECORD_H
#define NORIA_READINESS_MOVE_RECORD_H

#include <jansson.h>

#include "agent/readiness/move.h"
#include "agent/readiness/move_progress.h"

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
    /** The record's services. The array is owned, and the names are the record's. */
    struct moved_service *services;
    size_t count, room;
    struct pool pool; /**< Holds their excused faults. */
    uint64_t refusal; /**< A hash of the last refusal, so that its repetitions are not logged. */
    int64_t refused_at;
    int64_t awake_since; /**< The agent's start, or the end of its last stall during a move. */
    /** What move_watch.c remembers between two looks. A new request resets it. */
    struct move_clocks {
        int64_t looked, waited; /**< When the last look was, and when the present wait began. */
        json_int_t question;    /**< The question that is to confirm `doubted`, or 0. */
        enum decision_step doubted;
        int64_t undone; /**< When the undo began. */
        int64_t busy;   /**< When move_progress.is_under_way last held, or 0. */
        bool resumed;   /**< The move has begun before the agent's start. */
        bool rebooted;  /**< It has also begun before the node's boot. */
        bool stalled;   /**< The node has stalled during the move. */
    } clocks;
};

/** A request that has passed its checks. All pointers are borrowed. */
struct move_request {
    struct backend_call *call;
    const char *kind;
    json_t *instances; /**< Its keys are the targets of `order`. NULL is the member's duty. */
    struct order order;
    const json_t *stranded; /**< See readiness_follower.check_maintenance. May be NULL. */
};

/* Functions of move.c. */

/** Load the record. */
void move_open(struct services *services);

/** Return a text field of a record, or "". The record may be NULL. */
const char *move_text(const json_t *record, const char *field);

/** Whether a text field of a record has a value. The record may be NULL. */
bool move_is(const json_t *record, const char *field, const char *value);

/** Whether a flag of a record is true. The record may be NULL. */
bool move_has(const json_t *record, const char *flag);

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

/* Functions of move_services.c. */

/**
 * Add the services as they are now to the record, before the order takes effect.
 * @param changes The order changes something. Otherwise a failure has nothing to undo.
 */
void move_note_services(struct services *services, const struct move_request *request,
                        bool changes);

/** Fill services_moves.services from the record. Call it whenever the record's services change. */
void move_list_services(struct services *services);

/* Functions of move_engines.c. */

/** Return the VRRP instance with which a volume or a bound address moves, or NULL. Borrowed. */
const char *move_find_leader(const struct services *services, enum service_kind kind,
                             const char *name);

/** Return the answer of move_engine.watch, or ANSWER_WORKS without one. Its reason is in the pool.
 */
struct answer move_ask_way(const struct services *services, const struct moved_service *service,
                           bool returns, struct pool *pool);

/** Ask the engines about each service of the move. The result may live in the pool. */
struct move_facts move_gather_facts(struct services *services, int64_t now, struct pool *pool);

/** Return the answer of move_engine.starts, as a new reference. */
json_t *move_ask_starts(const struct services *services);

/* Functions of move_recall.c. */

/** Note in the record which instances an undo leaves to their election. Call it before the undo. */
void move_note_unheard(struct services *services);

/** Whether an undo wants a service back, as move_recall() has last noted in the record. */
bool move_wants_back(const json_t *record, enum service_kind kind, const char *name);

/**
 * Note in the record which services an undo wants back, and which of them remain.
 * @return Whether the undo, which is `age_ms` old, still waits for them.
 */
bool move_recall(struct services *services, int64_t age_ms);

/* Functions of move_watch.c. */

/** Look at the move that is under way, and finish or undo it. Call it at each change. */
void move_watch(struct services *services);

/* Functions of move_wait.c. */

/** Let a call that has the input "wait" wait for the present move. */
void move_bind_waiter(struct services *services, const struct backend_call *call);

/**
 * Let a call that changes no order wait for the last move, if that is of this kind. The move must
 * be under way, or have left clients unserved who still are.
 */
void move_join(struct services *services, const struct backend_call *call, const char *kind);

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
 * Check whether this member may take the duty of a request, and set request->call->error if not.
 * @param[out] stranded A JSON array; see readiness_follower.check_maintenance.
 */
enum outcome move_check_duty(const struct move_request *request, json_t *stranded);

#endif
