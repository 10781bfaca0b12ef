/*
 * The one interface between the agent and the engines that it manages.
 *
 * A backend is a folder below backends/, its YANG module and a name in backends/registry.cmake. Its
 * tables, notifications and the like are data that it names in its struct backend_ops. It knows
 * neither NETCONF nor SNMP nor any other backend.
 *
 * A transaction calls, on the core thread: prepare in every backend that it touches; then apply in
 * all; or, after a failure, revert in those that applied, in reverse order; and release, always, in
 * all that prepared. Each of prepare, apply and revert ends with step_done(), at once or later from
 * the event loop: a step that takes time must not block the thread.
 *
 * While one transaction waits between apply and release for stable storage, later ones are prepared
 * and applied on top of it. If they are taken back, it is the newest first: what is to be reverted
 * is always what was applied last.
 *
 * An undo that fails is told. An apply that cannot undo its own half-done work ends FAILED with
 * TAG_ROLLBACK_FAILED, and a revert that fails ends FAILED. The client then gets rollback-failed,
 * and the core raises the alarm of that name.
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
struct sharing_rule;
struct snmp_foreign_notification;
struct snmp_notification;
struct snmp_table;
struct yang_module;
struct origin;

/** The error-app-tag of a late change that waits for a person's word. */
#define STEP_NEEDS_CONSENT "needs-consent"

/** One step (prepare, apply or revert) of one backend in one transaction. */
struct backend_step {
    struct backend *backend;
    const struct change_set *changes; /**< Only those of the units that the backend claims. */
    void *plan;                       /**< The backend's own; kept from prepare to release. */
    struct error error;               /**< To be filled before step_done(REFUSED or FAILED). */
    /**
     * The transaction goes back to an earlier configuration: a confirmed commit is taken back, or
     * a person has asked for an old revision. The backend destroys no data, and refuses nothing by
     * guards that are meant for people. Where the engine cannot follow, the configuration goes back
     * all the same: apply fills the error and ends with DONE, which is told as rollback-failed.
     */
    bool rollback;
    bool ends_unconfirmed; /**< The rollback is that of a confirmed commit. */
    /** No data are destroyed: in a rollback, also in one that was edited before its commit. */
    bool keeps_data;
    bool unconfirmed; /**< A confirmed commit: it may be taken back later. */
    /**
     * Where nodes share the engine's state (sharing.h), members apply one after the other. These
     * say that another member has applied the change, and that another will. Set from apply on.
     */
    bool peer_before, peer_after;
    /** What a rollback has left as it is: lines that apply may put here. Freed by the core. */
    char *notes;
    void (*done)(struct backend_step *step, enum outcome outcome); /**< The transaction's. */
    void *transaction;                                             /**< The transaction's. */
};

/**
 * Say that a step has ended; the step must not be touched afterwards. Core thread.
 * @param outcome REFUSED only from prepare: what the engine will not take, the asker's fault.
 */
static inline void step_done(struct backend_step *step, enum outcome outcome)
{
    step->done(step, outcome);
}

/** What a reader wants to know the state of. */
struct state_request {
    const struct snapshot *running;
    size_t count;
    const struct entry *const *entries; /**< Entries of units that the backend claims, in order. */
    /**
     * For each entry a private copy of its node (the list instance, or the container), into which
     * the state is to be put beside the configuration. Nodes stay the reader's.
     */
    struct lyd_node **nodes;
    const struct entry_choice *choices; /**< What is asked for, by the units' rank. */
};

/**
 * One call of an operation (an rpc or an action of a YANG module) that a backend carries out.
 *
 * The input is valid, and has its defaults; input that refers to configuration is not looked up
 * (use leafrefs with require-instance false). The node of an action is in running, if it is
 * configuration; that of state is for the backend to look for (refuse with TAG_DATA_MISSING).
 * The asker may have gone before the call ends, which the backend need not know. Calls that have
 * not ended when the backend is stopped are ended by its stop(), with FAILED.
 */
struct backend_call {
    struct backend *backend;
    const struct snapshot *running; /**< As it was when the call came; later commits may differ. */
    const struct origin *origin;
    const struct lyd_node *request; /**< The rpc's or action's node with its input, in its tree. */
    /** A node of the same operation, into which the output is put (lyd_new_*() for output). */
    struct lyd_node *reply;
    struct error error; /**< To be filled before call_done(REFUSED or FAILED). */
    void (*done)(struct backend_call *call, enum outcome outcome); /**< The caller's. */
};

/** Say that a call has ended; it must not be touched afterwards. The thread that it runs on. */
static inline void call_done(struct backend_call *call, enum outcome outcome)
{
    call->done(call, outcome);
}

/** An operation that a backend carries out. Access is checked before, also to an action's node. */
struct backend_operation {
    /** "/module:rpc", or "/module:container/list/action"; a prefix only where modules change. */
    const char *path;
    /** Ends with call_done(), at once or, on the core thread, later from the event loop. */
    void (*run)(struct backend *backend, struct backend_call *call);
    /** It reads much: runs on the asker's thread, as operational() does, and ends at once. */
    bool reads;
};

/** What a backend can do. A pointer may be NULL where "may be NULL" is said. */
struct backend_ops {
    const char *name;    /**< "ipvs". */
    const char *summary; /**< For --help and the log: what engine it manages. */
    /** Paths of top-level containers, ended by NULL; none if it follows others' alone. */
    const char *const *claims;
    /**
     * Paths of containers that others claim and whose changes and state concern this backend, too:
     * it takes part in their transactions and reads as if it claimed them. Ended by NULL; may be
     * NULL.
     */
    const char *const *follows;
    /** Operations that it carries out, ended by one without a path; may be NULL. */
    const struct backend_operation *operations;

    /*
     * What the backend brings for other parts of the agent, as data. They find it by
     * backend_known(). Each may be NULL.
     */
    const struct yang_module *modules;      /**< Its YANG modules, ended by one without a name. */
    struct log_area *log_area;              /**< Which -d turns on. */
    const struct snmp_table *const *tables; /**< Its tables in MIBs, ended by NULL. */
    /** Its notifications in NORIA-MIB, ended by one without a module. */
    const struct snmp_notification *notifications;
    /** Those that other MIBs have for its events, ended by one without a module. */
    const struct snmp_foreign_notification *foreign_notifications;
    const struct mail_topic *mail_topics;       /**< What e-mail tells, ended by one of no kind. */
    const struct metric_source *const *metrics; /**< Its figures, ended by NULL (metric.h). */
    /** Which of its units a device group shares (sharing.h), ended by one without a path. */
    const struct sharing_rule *sharing;
    const struct condition_table *conditions; /**< The kinds of its judge (judgement.h). */
    /**
     * Schema paths of the lists and presence containers whose instances its judge covers, outer
     * ones first, ended by NULL. Each instance is unknown until a judgement has seen it.
     */
    const char *const *objects;
    bool for_tests; /**< It is there only with --with-null-backend. */
    /** It calls backend_report_restored(); else its next commit, or a start, ends that alarm. */
    bool reports_restored;

    /**
     * Begin work and bring the engine to what the running configuration says. An engine that is
     * missing is no error: backend_report_down() says so and the agent goes on. Core thread.
     * @return FAILED ends the agent's start.
     */
    enum outcome (*start)(struct backend *backend, const struct snapshot *running,
                          struct error *err);

    /** Plan the change; may refuse or fail; changes nothing. Core thread. */
    void (*prepare)(struct backend *backend, struct backend_step *step);

    /** Carry the plan out. What was done half must be undone before it fails. Core thread. */
    void (*apply)(struct backend *backend, struct backend_step *step);

    /** Take back what apply did. Core thread. */
    void (*revert)(struct backend *backend, struct backend_step *step);

    /** Free a plan. Core thread. May be NULL if plans own nothing. */
    void (*release)(struct backend *backend, void *plan);

    /**
     * Add the state of entries to their nodes. Any thread, several at a time, also while a
     * transaction runs: it must not touch what the core thread changes. May be NULL.
     */
    enum outcome (*operational)(struct backend *backend, const struct state_request *request,
                                struct error *err);

    /**
     * Observe and judge for one status, where that costs too much to do all the time. Such
     * conditions have no delay and no alarm, and none of them is published, too (conditions.h).
     * Any thread, as operational(). May be NULL.
     * @param judgement Has the backend's table. Its objects are nodes of running, and each covers
     *        all objects in it.
     */
    void (*judge)(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement);

    /**
     * Turn what the engine holds into configuration, without an agent at work (noriad --adopt).
     * Reads only. May be NULL.
     * @param[out] tree Siblings; NULL if it holds nothing. To be freed.
     */
    enum outcome (*adopt)(const struct schema *schema, struct lyd_node **tree, struct error *err);

    /**
     * End work; services that the engine gives go on. Called once, on the core thread, after the
     * last transaction. Handles that it closes are freed while the loop runs out. May be NULL.
     */
    void (*stop)(struct backend *backend);
};

/** A backend at work. */
struct backend {
    const struct backend_ops *ops;
    void *data;      /**< The backend's own. */
    uv_loop_t *loop; /**< The core thread's. */
    const struct schema *schema;
    struct agent *agent; /**< For steering, alarms and events; else the agent's own alone. */
    bool started;        /**< start() succeeded. */
    /** Its start, or the end of its last commit, by milliseconds_now(); INT64_MAX in a commit. */
    _Atomic int64_t changed;
    uv_mutex_t lock; /**< Guards what follows. */
    bool up;
    char *reason;        /**< Why it is down, or NULL. Owned. */
    int64_t last_change; /**< Of up, in nanoseconds since 1970 UTC. */
};

/** Report that the engine works; logs if that is new. Core thread. */
void backend_report_up(struct backend *backend);

/** Raise rollback-failed for what is found later, unless it is active. Core thread. */
void backend_report_not_restored(struct backend *backend, const char *text);

/** Report that the engine holds the configuration again: clears rollback-failed. Core thread. */
void backend_report_restored(struct backend *backend);

/** The start() of a backend without an engine: it is up. */
enum outcome backend_start_at_once(struct backend *backend, const struct snapshot *running,
                                   struct error *err);

/** The prepare(), apply() and revert() of a backend that a change has nothing to do for. */
void backend_step_nothing(struct backend *backend, struct backend_step *step);

/** Report that the engine is missing or does not obey; logs if that is new. Core thread. */
void backend_report_down(struct backend *backend, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/** Parts of the agent that take part in transactions as engines do, ended by NULL (agent/parts.c).
 */
extern const struct backend_ops *const agent_parts[];

/** The engines of this build, ended by NULL (backends/registry.cmake). */
extern const struct backend_ops *const backend_registry[];

/** The parts and then the engines of this build, by number; NULL behind the last. Any thread. */
const struct backend_ops *backend_known(size_t number);

/**
 * Null backends that take the place of those with the same claims where the agent is told so
 * (--with-null-backend=all, for tests without a kernel), ended by NULL (backends/null).
 */
extern const struct backend_ops *const backend_stand_ins[];

/**
 * Add a state leaf below a node: name is the leaf's, or a path of existing or new containers
 * ("statistics/connections"). Leaves of the node's own module only. Any thread, own nodes only.
 * A value that does not fit the leaf is left out, and logged.
 * @return FAILED for want of memory alone.
 */
enum outcome state_add(struct lyd_node *node, const char *name, const char *value,
                       struct error *err);

/** state_add() for a number; the leaf is of an integer type. */
enum outcome state_add_number(struct lyd_node *node, const char *name, uint64_t value,
                              struct error *err);

/** state_add() for a time, in nanoseconds since 1970 UTC. */
enum outcome state_add_time(struct lyd_node *node, const char *name, int64_t nanoseconds,
                            struct error *err);

#endif
