/*
 * The record of this member's last planned move, and the functions that work on it. Core thread.
 *
 * The record is JSON, in memory and in the state file "move":
 *
 *     {"kind": "maintenance", "state": "moving", "owner": "root", "since": NANOSECONDS,
 *      "instance": "web", "reason": "...", "warning": ["..."], "remaining": ["..."],
 *      "draining": false, "forced": false, "confirming": false, "recall": {"web": true},
 *      "arrived": true, "boot": 7, "orders": {"": [SINCE, FORMER_ORDER]},
 *      "services": {"vrrp-instance": {"web": [SERVED, GUARDED, EXCUSED]}}}
 *
 * The fields up to "draining" are the leaves of the container "move" in the YANG model.
 * "arrived" exists once only the drains have remained. "boot" is orders_read_boot() at the request.
 * "confirming" is true while the members repeat all checks before the move is done. "recall"
 * exists while an undone move waits for its VRRP instances. "orders" has the orders that the move
 * has changed: the duty under "", and each fail-over under its instance. "services" has a struct
 * moved_service for each service; EXCUSED is -1 for all faults. The readiness report carries all
 * but the last two fields.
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

/** One service of a move. The pointers are borrowed. */
struct moved_service {
    const struct services *services;
    enum service_kind kind;
    const char *name;
    bool served;      /**< This node served before the move. */
    bool guarded;     /**< A failure of the service may undo the move. */
    uint64_t excused; /**< The faults from before the move, as in answer.faults. */
    /** What the service is awaited for at this look and at the last one, and since when. */
    enum moved_phase {
        PHASE_NONE,
        PHASE_CHECKED,
        PHASE_STOPPED,
        PHASE_NO_TAKER,
        PHASE_UNKNOWN
    } phase,
        last_phase;
    int64_t since;
};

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
    int64_t awake_since; /**< The agent's start, or the end of its last stall during a move. */
    /** What move_watch.c remembers between two looks. A new request resets it. */
    struct move_clocks {
        int64_t looked, waited; /**< When the last look was, and when the present wait began. */
        json_int_t question;    /**< The question that is to confirm `doubted`, or 0. */
        enum decision_step doubted;
        int64_t undone; /**< When the undo began. */
        bool resumed;   /**< The move has begun before the agent's start. */
        bool rebooted;  /**< It has also begun before the node's boot. */
        bool stalled;   /**< The node has stalled during the move. */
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

/** The result of one look at all services of a move. End it by move_survey_free(). */
struct move_survey {
    struct service_evidence *evidence; /**< One for each of services_moves.services. */
    bool busy;         /**< An engine still works on the move, within time limits of its own. */
    bool drains;       /**< Clients' traffic is left. */
    json_t *remaining; /**< An array of clauses for the user. */
    json_t *clauses;   /**< Holds the reasons in `evidence`. */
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

/* Functions of move_services.c. */

/**
 * Add the services as they are now to the record, before the order takes effect.
 * @param changes The order changes something. Otherwise a failure has nothing to undo.
 */
void move_note_services(struct services *services, const struct move_request *request,
                        bool changes);

/** Fill services_moves.services from the record. Call it whenever the record's services change. */
void move_list_services(struct services *services);

/** Return the VRRP instance with which a volume or a bound address moves, or NULL. Borrowed. */
const char *moved_find_leader(const struct moved_service *service);

/** Whether an order keeps a service, or its leader, off this node. */
bool moved_is_ordered_away(const struct moved_service *service);

/** Return the answer of move_engine.watch, or ANSWER_WORKS if the engine has no such callback. */
struct answer moved_ask_engine(const struct moved_service *service, bool returns,
                               struct text *what);

/* Functions of move_progress.c. */

/** Look how far the move has come. */
struct move_survey move_survey(struct services *services, int64_t now);

/**
 * Put the VRRP instances of an undone move that this node can take again into "recall".
 * @return A survey without evidence, which is busy until the instances have come back.
 */
struct move_survey move_recall_instances(const struct services *services);

/** Free what a survey owns. */
void move_survey_free(struct move_survey *survey);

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
