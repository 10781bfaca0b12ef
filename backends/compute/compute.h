/*
 * The inside of the compute backend, for its files.
 *
 *     scontrol ◄── slurm/console ◄── watch.c ──state──► state.c, metrics.c (readers)
 *                                       │        ├────► notices.c; observe.c, drift.c ──► judge.c
 *                                       │        └────► health.c, followers.c ◄──► agent/steering
 *     scontrol ◄── slurm/console ◄── orders.c
 *     slurmctld ◄── reload.c ◄── change.c ◄── commit.c
 *                                       └── plan.c, model/
 *
 * Core thread, but for what the lock guards.
 */
#ifndef NORIA_COMPUTE_COMPUTE_H
#define NORIA_COMPUTE_COMPUTE_H

#include <stdatomic.h>

#include "agent/core/backend.h"
#include "agent/program/program.h"
#include "agent/readiness/readiness.h"
#include "agent/steering/steering.h"
#include "backends/compute/model/area.h"
#include "backends/compute/model/host_list.h"
#include "backends/compute/model/wanted_conf.h"
#include "backends/compute/slurm/console.h"
#include "backends/compute/slurm/reason.h"
#include "base/text.h"

/** Room for why something does not work. */
#define COMPUTE_REASON_SIZE 256

/** How many controllers a pool can have here. */
#define COMPUTE_CONTROLLERS 8

/** A machine with slurmctld. */
struct compute_controller {
    char name[256], role[16];
    bool answers;
};

/** The statistics of slurmctld. */
struct compute_figures {
    bool known;
    uint32_t last_cycle, longest_cycle; /**< Microseconds. */
    uint32_t pending, running;
    uint64_t completed, failed;
};

/** The known state of the pool. Plain values, but for the state. */
struct compute_view {
    struct compute_state *state; /**< NULL: unknown. One reference. */
    char reason[COMPUTE_REASON_SIZE];
    struct compute_controller controllers[COMPUTE_CONTROLLERS];
    size_t controller_count;
    struct compute_figures figures;
};

/** A reading in progress. */
struct compute_reading {
    bool busy, again;   /**< Something has changed meanwhile: read once more. */
    unsigned unchanged; /**< Of nodes and partitions, how many have not changed. */
    char fault[COMPUTE_REASON_SIZE];
    char *nodes, *partitions; /**< The answers about them, or NULL. Owned. */
    uint64_t begun;           /**< When it began (uv_hrtime()). */
    uint64_t not_before;      /**< When a large pool may be read again. */
    unsigned turn;            /**< Counts the looks. */
    uint64_t looked;          /**< Start of the last successful poll. */
    uint64_t tried;           /**< Start of the last poll that has ended, also by a failure. */
    int64_t answered;         /**< End of the last successful poll (milliseconds_now()). */
    int64_t ahead;            /**< What the clock was before uv_hrtime() at the last look. */
};

/** The file as it was read last. */
struct compute_drift {
    struct conf_pool pool;   /**< Empty if it cannot be read. */
    struct conf_pool loaded; /**< As it was after the last change, before edits of others. */
    uint64_t stamp;          /**< Of its files then. */
    char *block;             /**< The settings that the agent has written; or NULL. Owned. */
    bool edited;             /**< Somebody else has changed them. */
    bool unreadable;         /**< It is read again at each look. */
    bool postponed;          /**< The last state came during a change, and was not compared. */
};

struct asking;
struct compute_change;
struct reloading;

/** The backend's data. */
struct compute {
    struct backend *backend;
    struct console *reader, *writer; /**< An order never waits for a reading. */
    char *file;                      /**< slurm.conf; NULL: there is no pool. Owned. */
    char *munge_key;                 /**< Owned. */
    uv_timer_t tick;                 /**< One poll each second. */
    struct compute_reading reading;
    struct compute_state *last;    /**< The last one that was known, or NULL. */
    struct compute_change *change; /**< The running change, then the waiting ones; or NULL. */
    uint64_t changed;              /**< When the last one ended (uv_hrtime()). */
    struct snapshot *reconciling;  /**< The configuration being reconciled; or NULL. */
    bool reload_failed; /**< So did a reconciliation, rollback or revert; none worked since. */
    bool waits;         /**< The file keeps something for jobs. */
    struct host_names leaving; /**< Nodes that are in the file for their jobs alone, in order. */
    struct compute_drift drift;
    unsigned plans;             /**< Of transactions that have not ended. */
    struct program *statistics; /**< sdiag. */
    struct asking *asking;      /**< Calls about jobs that are under way. */
    struct compute_controller asked[COMPUTE_CONTROLLERS]; /**< Those of the ping at work. */
    size_t asked_count;
    unsigned ping_turn;      /**< The look at which the next ping is due; UINT_MAX during a ping. */
    struct host_names nodes; /**< The configured nodes, sorted. */
    bool ending;
    struct host_names checks, followers; /**< Virtual servers that decide, and that follow. */
    struct steering_workplace workplace; /**< Orders for machines are for their jobs, too. */
    struct readiness_follower follower;
    uv_timer_t jobs_due; /**< Of compute_report_jobs(). */
    unsigned automatic;  /**< Orders that the agent itself gives, on their way. */
    uint64_t decided;    /**< When the last one ended (uv_hrtime()): the state has to be newer. */
    atomic_bool wanted;  /**< Somebody reads figures. */
    uv_mutex_t lock;     /**< Guards what follows. */
    struct compute_view view;
};

/* watch.c */

/** Begin to watch, or go on by another configuration. */
void compute_watch(struct compute *compute, const struct snapshot *running);

/** Poll soon, as an order has been given. */
void compute_look(struct compute *compute);

/** What is known. Any thread. @param[out] view To be ended with compute_view_end(). */
void compute_view_take(struct compute *compute, struct compute_view *view);
void compute_view_end(struct compute_view *view);

/** Of the timer. */
void compute_tick(uv_timer_t *timer);

/** The TEXT of an error line of scontrol, "X error: TEXT"; NULL for other lines. */
const char *compute_error_text(const char *line);

/* controllers.c: reachability and statistics. */
void compute_ask_controllers(struct compute *compute);
void compute_ask_figures(struct compute *compute);

/* notices.c */
void compute_notify(struct compute *compute, const struct compute_state *before,
                    const struct compute_state *now);

/** Judge the view, and publish the conditions. observe.c */
void compute_observe(struct compute *compute);

/* health.c: what health checks and orders for machines mean for nodes. */
void compute_follow_checks(struct compute *compute);
void compute_workplace_open(struct compute *compute);

/** @return REFUSED, with what has to end first, if the agent would drain a node again at once. */
enum outcome compute_may_resume(struct compute *compute, const struct compute_node *node,
                                struct error *err);

/** Report the jobs of a member in maintenance, each second. @param arg The data. maintenance.c */
void compute_report_jobs(void *arg);

/* followers.c: virtual servers that follow the nodes. */
void compute_lead_servers(struct compute *compute);

/** Take back what was ordered for those that follow no longer. @param top The new container. */
void compute_release_servers(struct compute *compute, const struct lyd_node *top);

/* commit.c: the steps of a transaction. */
void compute_prepare(struct backend *backend, struct backend_step *step);
void compute_apply(struct backend *backend, struct backend_step *step);
void compute_revert(struct backend *backend, struct backend_step *step);
void compute_release(struct backend *backend, void *plan);

/** At the start, write the file if it differs from the configuration, and reload slurmctld. */
void compute_reconcile(struct compute *compute, const struct snapshot *running);

/** Reconcile again, unless a transaction is in progress. */
void compute_reconcile_again(struct compute *compute);

/** The rpc preview-pool. */
void compute_preview(struct backend *backend, struct backend_call *call);

/* drift.c */

/**
 * Report what the file keeps beside the configuration.
 * @param text "": nothing. @param nodes Those that are kept.
 */
void compute_keep(struct compute *compute, const char *text, const struct host_names *nodes,
                  const struct conf_pool *wanted);

/** The file is as the agent wants it. @param name Its path; NULL: there is no pool. */
void compute_drift_accept(struct compute *compute, const char *name);

/** Report drift if somebody has changed the agent's part of the file. */
void compute_drift_check_file(struct compute *compute);

/** Compare a new state of the controller with the file, and report the result. */
void compute_drift_check_state(struct compute *compute, const struct compute_state *state);

/** Free what it owns, and empty it. */
void compute_drift_end(struct compute_drift *known);

/* cloud_nodes.c */

/** What is known of a cloud node that Slurm does not show. It has no name. */
extern const struct compute_node compute_hidden_node;

/** Whether the file has a node as a cloud node. */
bool compute_is_cloud(const struct compute *compute, const char *name);

/** Add the hidden nodes to an answer to "show node". @param answer Taken. @return To be freed. */
char *compute_add_hidden(const struct compute *compute, char *answer);

/* reload.c */

/** The action that slurmctld needs. A stopped slurmctld is started, except by COMPUTE_END. */
enum compute_demand {
    COMPUTE_READ,
    COMPUTE_RESTART, /**< As it needs for other nodes. */
    COMPUTE_BEGIN,   /**< The same, where no node has a former file. */
    COMPUTE_END,
};

/** The controller of a pool that has the name of this machine, or NULL. Borrowed. */
const struct conf_controller *compute_own_controller(const struct conf_pool *pool);

/** Whether slurmctld runs on this machine. */
bool compute_has_controller(const char *file);

/**
 * Make slurmctld load its file.
 * @param done Called once.
 * @param fault Why the reload failed, or NULL.
 * @return Valid until done() is called; NULL if that has happened.
 */
struct reloading *compute_reload(struct compute *compute, const char *file,
                                 enum compute_demand demand,
                                 void (*done)(void *arg, const char *fault), void *arg);

/** Abandon a reload, as the agent ends. done() is called. NULL is legal. */
void compute_reload_cancel(struct reloading *reloading);

/* state.c */
enum outcome compute_operational(struct backend *backend, const struct state_request *request,
                                 struct error *err);

/* jobs.c */
void compute_show_jobs(struct backend *backend, struct backend_call *call);
void compute_cancel_job(struct backend *backend, struct backend_call *call);

/** End the calls that are under way: the agent ends. */
void compute_jobs_end(struct compute *compute);

/** All operations, ended by one without a path. orders.c */
extern const struct backend_operation compute_operations[];

#endif
