/*
 * The only interface between the agent and the engines that it manages.
 *
 * A backend consists of a folder below backends/, a YANG module, and a name in
 * backends/registry.cmake. It lists its tables, notifications and the like as data in its struct
 * backend_ops. It knows nothing of NETCONF, SNMP or other backends.
 *
 * A transaction calls the backends on the core thread. It first calls prepare in every backend that
 * it touches, then apply in all of them. After a failure it calls revert in those that have
 * applied, in reverse order. Finally it always calls release in all that have prepared. Each of
 * prepare, apply and revert ends by calling step_done(), at once or later from the event loop: a
 * slow step must not block the thread.
 *
 * While one transaction waits for stable storage, between apply and release, later transactions are
 * prepared and applied on top of it. They are rolled back newest first, so revert always undoes the
 * change that was applied last.
 *
 * A failed undo is reported. An apply that cannot undo its own partial work ends FAILED with
 * TAG_ROLLBACK_FAILED, and a revert that fails ends FAILED. The client then gets the error
 * rollback-failed, and the core raises the alarm of that name.
 */
#ifndef NORIA_BACKEND_H
#define NORIA_BACKEND_H

#include <stdatomic.h>
#include <uv.h>

#include "agent/datastore/snapshot.h"

struct agent;
struct backend;
struct condition_table;
struct judgement;
struct log_area;
struct mail_topic;
struct metric_source;
struct preview_part;
struct sharing_rule;
struct snmp_foreign_notification;
struct snmp_notification;
struct snmp_table;
struct yang_module;
struct origin;
struct watch_part;

/**
 * The error-app-tag with which this node refuses to catch up on a commit of its device group,
 * because the change could destroy data. An operator must accept the change first.
 */
#define STEP_NEEDS_CONSENT "needs-consent"

/** One step (prepare, apply or revert) of one backend in one transaction. */
struct backend_step {
    struct backend *backend;
    /**
     * The transaction's changes, limited to the containers that the backend lists in `claims` or
     * `follows`.
     */
    const struct change_set *changes;
    void *plan;         /**< Private to the backend; kept from prepare to release. */
    struct error error; /**< Fill this in before step_done(REFUSED or FAILED). */
    /**
     * True if the transaction returns to an earlier configuration: an unconfirmed commit is rolled
     * back, or an operator has asked for an old revision. The backend then destroys no data, and
     * skips the checks that protect against operators' mistakes. If the engine cannot be put back,
     * the configuration is rolled back anyway: apply() fills in `error` but ends with DONE, and the
     * core reports rollback-failed.
     */
    bool rollback;
    bool ends_unconfirmed; /**< The transaction rolls back an unconfirmed commit. */
    /**
     * True if the backend must destroy no data. It is set for every rollback, even if the old
     * revision was edited before it was committed again.
     */
    bool keeps_data;
    bool unconfirmed; /**< This is a confirmed commit, so it may be rolled back later. */
    bool only_check;  /**< This is a dry run: the plan is released, and never applied. */
    /**
     * If the members of a device group share the engine's state (sharing.h), they apply a change
     * one after the other. `peer_before` is true if another member has already applied the change.
     * `peer_after` is true if another member will apply it later. Both are valid from apply()
     * onwards.
     */
    bool peer_before, peer_after;
    /**
     * In a rollback, apply() may store lines of text here that describe what was not rolled back.
     * The core frees the string.
     */
    char *notes;
    /** Private to the transaction. */
    void (*done)(struct backend_step *step, enum outcome outcome);
    void *transaction; /**< Private to the transaction. */
};

/**
 * Report that a step has ended. Do not touch the step afterwards. Core thread.
 * @param outcome Only prepare may pass REFUSED, which means that the engine cannot accept the
 *     change and the client is at fault.
 */
static inline void step_done(struct backend_step *step, enum outcome outcome)
{
    step->done(step, outcome);
}

/** A request for the operational state of some configuration entries. */
struct state_request {
    const struct snapshot *running;
    size_t count;
    /**
     * The requested entries, in order. All of them are in this backend's part of the configuration.
     */
    const struct entry *const *entries;
    /**
     * For each entry, a private copy of its node (the list instance or the container). The backend
     * adds the state to this copy, beside the configuration. The reader keeps ownership of the
     * nodes. The copy of a virtual server may lack what the reader does not want, such as its real
     * servers (entry_copy_chosen()).
     */
    struct lyd_node **nodes;
    /**
     * When the read began, by uv_hrtime(). A large read is many requests with the same time, and
     * what the engine has told since then is fresh enough for all of them.
     */
    uint64_t begun;
    /**
     * Which configuration entries the reader wants. The array has one element for each kind of
     * entry (struct unit), indexed by the unit's `rank`.
     */
    const struct entry_choice *choices;
};

/**
 * One call of an operation (a YANG rpc or action) that a backend carries out.
 *
 * The input is valid and has its defaults filled in. References from the input to the configuration
 * are not resolved, so use leafrefs with require-instance false. If an action belongs to a
 * configuration node, that node exists in running. If it belongs to a state node, the backend must
 * look for the node, and refuse with TAG_DATA_MISSING if there is none.
 *
 * The client may disconnect before the call ends; the backend need not handle that. The backend's
 * stop() must end all pending calls with FAILED.
 */
struct backend_call {
    struct backend *backend;
    /** The running configuration when the call arrived; later commits do not show here. */
    const struct snapshot *running;
    const struct origin *origin;
    /** The rpc or action node with its input, linked to its ancestors. */
    const struct lyd_node *request;
    /**
     * The rpc or action node of the reply. The backend adds the output to it, using lyd_new_*()
     * with the output flag.
     */
    struct lyd_node *reply;
    /** If not NULL, a preview is of a change from `running` to this, and not of the candidate. */
    const struct snapshot *previewed;
    bool is_guard;            /**< The agent itself asks for that preview, to refuse a loss. */
    atomic_bool is_abandoned; /**< The client's session has ended, so nobody gets the reply. */
    struct error error;       /**< Fill this in before call_done(REFUSED or FAILED). */
    void (*done)(struct backend_call *call, enum outcome outcome); /**< Private to the caller. */
};

/**
 * Report that a call has ended, on the thread that runs the call. Do not touch the call afterwards.
 */
static inline void call_done(struct backend_call *call, enum outcome outcome)
{
    call->done(call, outcome);
}

/**
 * An rpc or action that a backend carries out. The agent checks access rights before the call,
 * including those on an action's node.
 */
struct backend_operation {
    /**
     * The schema path, "/module:rpc" or "/module:container/list/action". A path component has a
     * prefix only where the module changes.
     */
    const char *path;
    /**
     * Run the operation, and end it with call_done(). An operation that runs on the core thread may
     * also return first, and call call_done() later from the event loop.
     */
    void (*run)(struct backend *backend, struct backend_call *call);
    /**
     * True if the operation changes nothing and reads a lot of data. It then runs on the client's
     * thread, as operational() does, and must call call_done() before run() returns.
     */
    bool reads;
};

/**
 * The callbacks and static data of a backend. A pointer may be NULL only if its comment says so.
 */
struct backend_ops {
    const char *name;    /**< For example "ipvs". */
    const char *summary; /**< Says which engine the backend manages, for --help and the log. */
    /**
     * Paths of the top-level containers that the backend owns, ended by NULL. The list is empty if
     * the backend only watches other backends' containers (see `follows`).
     */
    const char *const *claims;
    /**
     * Paths of containers that other backends own, but whose changes and state also concern this
     * backend. This backend takes part in transactions and state reads on them as if it owned them.
     * The list is ended by NULL. The pointer may be NULL.
     */
    const char *const *follows;
    /**
     * The path of a list whose entries stay as they are when the configuration returns to an
     * earlier revision or to startup. May be NULL.
     */
    const char *outlives_rollback;
    /** The backend's rpcs and actions, ended by an element without a path. May be NULL. */
    const struct backend_operation *operations;

    /*
     * The following fields are static data for other parts of the agent, which find them through
     * backend_known(). Each may be NULL.
     */
    /** The backend's YANG modules, ended by an element without a name. */
    const struct yang_module *modules;
    struct log_area *log_area;              /**< The log area that the option -d turns on. */
    const struct snmp_table *const *tables; /**< The backend's MIB tables, ended by NULL. */
    /** The backend's notifications in NORIA-MIB, ended by an element without a module. */
    const struct snmp_notification *notifications;
    /**
     * The notifications that other MIBs define for the backend's events, ended by an element
     * without a module.
     */
    const struct snmp_foreign_notification *foreign_notifications;
    /** The backend's e-mail topics, ended by an element without a kind. */
    const struct mail_topic *mail_topics;
    /** The backend's metric sources (metric.h), ended by NULL. */
    const struct metric_source *const *metrics;
    /**
     * Rules that say which of the backend's configuration is replicated across a device group
     * (sharing.h). The array is ended by an element without a path.
     */
    const struct sharing_rule *sharing;
    /** What the backend adds to the preview of a commit (agent/preview/preview.h). */
    const struct preview_part *preview;
    /** The backend's settings that a watched commit covers (agent/watch/part.h). */
    const struct watch_part *watch;
    /** The kinds of faults and other abnormal states that the backend can report (judgement.h). */
    const struct condition_table *conditions;
    /**
     * Schema paths of the lists and presence containers whose instances the backend monitors. Outer
     * paths come first, and NULL ends the list. An instance has the status "unknown" until the
     * backend has reported on it (judgement.h).
     */
    const char *const *objects;
    bool for_tests; /**< The backend is available only with --with-null-backend. */
    /**
     * True if the backend clears its rollback-failed alarm itself, with backend_report_restored().
     * Otherwise the alarm is cleared by the backend's next commit, or by the agent's next start.
     */
    bool reports_restored;

    /**
     * Start the backend, and bring the engine in line with the running configuration. A missing
     * engine is not an error: report it with backend_report_down(), and the agent carries on. Core
     * thread.
     * @return FAILED aborts the agent's start.
     */
    enum outcome (*start)(struct backend *backend, const struct snapshot *running,
                          struct error *err);

    /** Plan the change, without changing anything. This step may refuse or fail. Core thread. */
    void (*prepare)(struct backend *backend, struct backend_step *step);

    /**
     * Carry out the plan. On failure, undo any partial work before ending the step. Core thread.
     */
    void (*apply)(struct backend *backend, struct backend_step *step);

    /** Roll back what apply did. Core thread. */
    void (*revert)(struct backend *backend, struct backend_step *step);

    /** Free a plan. Core thread. May be NULL if plans own nothing. */
    void (*release)(struct backend *backend, void *plan);

    /**
     * Add the operational state of the requested entries to their nodes. Any thread. Several calls
     * can run at once, even during a transaction, so do not touch data that the core thread
     * changes. May be NULL.
     */
    enum outcome (*operational)(struct backend *backend, const struct state_request *request,
                                struct error *err);

    /**
     * Query the engine and assess its health on demand, each time the node's status is read. Use
     * this where continuous monitoring costs too much. The conditions (such as faults) that it
     * finds take effect without delay and raise no alarm. The backend must not also publish them
     * through conditions.h. Any thread, as for operational(). May be NULL.
     * @param judgement Receives the results. Its table of condition kinds is already set. The
     *     objects that the callback adds are nodes of `running`, and each of them also stands for
     *     all objects inside it.
     */
    void (*judge)(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement);

    /**
     * Convert the engine's current state into configuration, without a running agent (noriad
     * --adopt). This changes nothing in the engine. May be NULL.
     * @param[out] tree Gets a list of sibling nodes, or NULL if the engine holds nothing. The
     *     caller frees it.
     */
    enum outcome (*adopt)(const struct schema *schema, struct lyd_node **tree, struct error *err);

    /**
     * Stop the backend; the engine's services keep running. Called once, on the core thread, after
     * the last transaction. Handles that the backend closes are freed during the last passes of the
     * event loop. May be NULL.
     */
    void (*stop)(struct backend *backend);
};

/** The run-time state of a backend. */
struct backend {
    const struct backend_ops *ops;
    void *data;      /**< Private to the backend. */
    uv_loop_t *loop; /**< The core thread's event loop. */
    const struct schema *schema;
    /**
     * A backend may use this pointer only for alarms, events and the exchange of check results and
     * overrides (agent/steering). The agent's built-in backends, such as access control, may use
     * the whole struct.
     */
    struct agent *agent;
    bool started; /**< start() succeeded. */
    /**
     * When the backend started or finished its last commit, as given by milliseconds_now(). It is
     * INT64_MAX during a commit.
     */
    _Atomic int64_t changed;
    uv_mutex_t lock; /**< Protects the fields below. */
    bool up;
    char *reason;        /**< Why the engine is down, or NULL. Owned. */
    int64_t last_change; /**< When 'up' last changed, in nanoseconds since 1970 UTC. */
};

/**
 * Report that the engine works. The report is logged only if the state has changed. Core thread.
 */
void backend_report_up(struct backend *backend);

/**
 * Raise the alarm rollback-failed, unless it is already active. Use this for a failed undo that is
 * found after its transaction has ended. Core thread.
 */
void backend_report_not_restored(struct backend *backend, const char *text);

/**
 * Report that the engine matches the configuration again, which clears the alarm rollback-failed.
 * Core thread.
 */
void backend_report_restored(struct backend *backend);

/** A ready-made start() for a backend without an engine. It only reports the backend as up. */
enum outcome backend_start_at_once(struct backend *backend, const struct snapshot *running,
                                   struct error *err);

/**
 * A ready-made prepare(), apply() or revert() for a backend that has nothing to do in that step.
 */
void backend_step_nothing(struct backend *backend, struct backend_step *step);

/**
 * Report that the engine is missing or does not carry out commands. The report is logged only if
 * the state has changed. Core thread.
 */
void backend_report_down(struct backend *backend, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/**
 * The agent's built-in backends, such as access control, which take part in transactions but manage
 * no engine. The list is ended by NULL (agent/parts.c).
 */
extern const struct backend_ops *const agent_parts[];

/** The engines of this build, ended by NULL (backends/registry.cmake). */
extern const struct backend_ops *const backend_registry[];

/**
 * Return the backend with the given index, counting first the built-in backends (`agent_parts`) and
 * then those of the engines (`backend_registry`). Return NULL past the last one. Any thread.
 */
const struct backend_ops *backend_known(size_t number);

/**
 * Null backends for tests without a kernel, ended by NULL (backends/null). With
 * --with-null-backend=all, each replaces the real backend that claims the same containers.
 */
extern const struct backend_ops *const backend_stand_ins[];

#endif
