/*
 * Planned moves, as the backends see them. A planned move is an operator's order that takes
 * services away from this node, or gives them back. The agent admits the move, watches the
 * services, and undoes the order if a service fails on its new node. Core thread.
 */
#ifndef NORIA_READINESS_MOVE_H
#define NORIA_READINESS_MOVE_H

#include "agent/orders/orders.h"
#include "agent/readiness/readiness.h"
#include "agent/readiness/service_evidence.h"
#include "base/text.h"

/** A node may hear nobody for so long after its link has come, as with spanning tree. */
#define SLOW_PORT_MS 75000

/** What a move asks an engine. */
struct move_query {
    const char *name;
    bool returns;        /**< The service comes back to this node. */
    int64_t awake_since; /**< This node was stalled, or had no agent, until this time. */
};

/** What an engine contributes to the moves of one kind of service. Each callback may be NULL. */
struct move_engine {
    /**
     * Answer for the way of a service to its new node, as this node sees it: an election, or the
     * release of a volume. Whether the service works there is in that node's report.
     * @param[out] what May get a clause that says what is missing.
     */
    struct answer (*watch)(void *arg, const struct move_query *query, struct text *what);
    /** Return how long what the new node starts on itself may take to pass its checks. */
    int64_t (*start_ms)(void *arg, const char *name);
    /** Return how long a member that has just recovered needs to get a service. */
    int64_t (*election_ms)(void *arg, const char *name);
    /** Whether clients' traffic for a service still comes here. If so, `what` gets a clause. */
    bool (*drains)(void *arg, const char *name, struct text *what);
    /**
     * Return a new JSON object of the services that run. One that is meant to migrate live has a
     * text that changes with each of its starts. The value is null for the others, and after a
     * migration.
     */
    json_t *(*starts)(void *arg);
    void *arg;
    /* Only VRRP has the following fields. */
    struct orders *orders; /**< The orders on the instances. Borrowed. */
    /** Send the connections to the other directors, and then call `done`. */
    void (*prepare)(struct agent *agent, void (*done)(void *arg), void *arg);
    /** Whether this node has the only current data of a volume that follows an instance. */
    bool (*holds_data)(void *arg, const char *name);
    /** Whether an instance has left the election, so that another node serves its volume. */
    bool (*gives_way)(void *arg, const char *name);
    /** Whether an instance tracks a script or a process. */
    bool (*tracks_program)(void *arg, const char *name);
    /** Whether an instance without its order would displace the present master. */
    bool (*preempts)(void *arg, const char *name);
    /** Whether an instance or another of its sync group is among the keys of `instances`. */
    bool (*moves_with)(void *arg, const char *name, const json_t *instances);
    /**
     * Whether a tracked object has failed here, so that an undo would not help. Under a fail-over,
     * the report may hide such a failure.
     * @param is_served Another member is master. Otherwise a lower priority does not count.
     */
    bool (*would_fail)(void *arg, const char *name, bool is_served);
};

/** Add a warning of what a service's move would cost to the JSON object `losses`. Any thread. */
void move_add_loss(json_t *losses, enum service_kind kind, const char *name, const char *text);

/**
 * Replace this node's warnings by those of move_add_loss(). It takes both references.
 * @param down Has the same form, with the name of each real server that this node finds down.
 */
void move_set_losses(struct agent *agent, json_t *losses, json_t *down);

/** Add the services to an object that were restarted between two answers of move_engine.starts. */
void move_add_restarts(json_t *restarts, const json_t *before, json_t *now);

/**
 * Make an error of the restarts that a move or a cluster's action has caused.
 * @param outcome Sentences that say how far the request has come.
 */
enum outcome move_refuse_restarts(struct error *err, const char *outcome, json_t *restarts);

/** Register the engine of a kind of service. The struct is copied. NULL removes the engine. */
void move_set_engine(struct agent *agent, enum service_kind kind, const struct move_engine *engine);

/**
 * Run an operation that has the input "wait". With that input, the reply waits for the outcome of
 * the move, and `start` is repeated for some seconds while a member is not ready yet.
 * @param start Gets the struct backend_call to use from then on, and must end that call.
 */
void move_run(struct backend_call *call, void (*start)(void *call));

/**
 * Like readiness_refresh(), for a call that may move services away from this node. The call first
 * waits until the group decides no other move, and keeps its turn until it ends. A forced call or a
 * dry run needs no turn.
 * @param instances Its keys are the VRRP instances to be moved, or NULL for any other move. It is
 *     borrowed during this function.
 * @param decide Gets the struct backend_call to use from then on, and must end that call. It is not
 *     called if no turn comes within some seconds: the call is refused then.
 */
void move_await_turn(struct backend_call *call, const json_t *instances,
                     void (*decide)(void *call));

/** Whether a call overrides the checks, by the input "force" or "confirm". */
bool move_is_forced(const struct backend_call *call);

/**
 * Check whether one service may leave this node. Call it from the `decide` of move_await_turn().
 * @return REFUSED if clients depend on this node, and the other members are unfit or away. A node
 *     outside the group may take a route, or an instance of the group's only member.
 */
enum outcome move_check_service(struct agent *agent, enum service_kind kind, const char *name,
                                struct error *err);

/**
 * Like move_check_service(), for the fail-over of a VRRP instance that no volume follows. A member
 * without an agent may take such an instance, unless it is known to be off or in maintenance.
 */
enum outcome move_check_fail_over(struct agent *agent, const char *instance, struct error *err);

/**
 * End the call of a move with REFUSED, and report its error as an event.
 * @param kind A value of the leaf "kind" of a move.
 * @param instance May be NULL.
 */
void move_refuse(struct backend_call *call, const char *kind, const char *instance);

/**
 * Give VRRP instances a fail-over, or end it by ORDER_NONE, as one planned move. End the call.
 * @param instances Its keys are the names. Borrowed during this function.
 */
void move_instances(struct backend_call *call, json_t *instances, const struct order *order);

/** Whether another member undoes its move, and wants a VRRP instance or a volume back. */
bool move_is_recalled(const struct agent *agent, enum service_kind kind, const char *name);

#endif
