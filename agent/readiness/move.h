/*
 * Planned moves, as the backends see them. A planned move is an operator's order that takes
 * services away from this node, or gives them back. The agent admits the move, watches the
 * services, and undoes the order if a service fails on its new node. Core thread.
 */
#ifndef NORIA_READINESS_MOVE_H
#define NORIA_READINESS_MOVE_H

#include "agent/orders/orders.h"
#include "agent/readiness/readiness.h"
#include "base/text.h"

/** How far one service has come in a move. A higher value is worse. */
enum move_progress {
    MOVE_ARRIVED,
    MOVE_DRAINING, /**< Only clients' traffic is left. The wait has no effect on the outcome. */
    MOVE_SETTLING, /**< The service works as far as is known. It counts as arrived after a time. */
    MOVE_BUSY,     /**< An engine works on the move, within time limits of its own. */
    MOVE_AWAITED,  /**< The new node does not serve yet. The move is undone if that lasts. */
    MOVE_STUCK,    /**< The move is undone unless the fault passes within some seconds. */
    MOVE_FAILED,
};

/** What an engine contributes to the moves of one kind of service. */
struct move_engine {
    /**
     * Return what the engine itself sees of a service's move, or MOVE_ARRIVED if it sees no
     * obstacle. VRRP returns MOVE_ARRIVED for an instance that leaves only if it hears a master.
     * @param returns The service comes back to this node.
     * @param[out] what Gets a clause that says what is missing.
     */
    enum move_progress (*watch)(void *arg, const char *name, bool returns, struct text *what);
    void *arg;
    /* Only VRRP has the following fields. */
    struct orders *orders; /**< The orders on the instances. Borrowed. */
    /** Send the connections to the other directors, and then call `done`. */
    void (*prepare)(struct agent *agent, void (*done)(void *arg), void *arg);
    /** Whether this node has the only current data of a volume that follows an instance. */
    bool (*holds_data)(void *arg, const char *name);
    /** Whether an instance without its order would displace the present master. */
    bool (*preempts)(void *arg, const char *name);
    /** Whether an instance is `other`, or is in its sync group. */
    bool (*moves_with)(void *arg, const char *name, const char *other);
};

/** Add a warning of what a service's move would cost to the JSON object `losses`. Any thread. */
void move_add_loss(json_t *losses, enum service_kind kind, const char *name, const char *text);

/** Replace this node's warnings by those of move_add_loss(). It takes the reference. */
void move_set_losses(struct agent *agent, json_t *losses);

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
 * @param decide Gets the struct backend_call to use from then on, and must end that call. It is not
 *     called if no turn comes within some seconds: the call is refused then.
 */
void move_await_turn(struct backend_call *call, void (*decide)(void *call));

/** Whether a call overrides the checks, by the input "force" or "confirm". */
bool move_is_forced(const struct backend_call *call);

/**
 * Check whether one service may leave this node. Call it from the `decide` of move_await_turn().
 * @return REFUSED if clients depend on this node, and the other members are unfit or away. A node
 *     outside the group may take a route, or an instance of the group's only member.
 */
enum outcome move_check_service(struct agent *agent, enum service_kind kind, const char *name,
                                struct error *err);

/** Give a VRRP instance a fail-over, or end it by ORDER_NONE, as a planned move. End the call. */
void move_instance(struct backend_call *call, const char *instance, const struct order *order);

/** Whether another member undoes its move, and waits to become master of an instance again. */
bool move_is_recalled(const struct agent *agent, const char *instance);

/**
 * Whether an order on an instance or a director only repeats this member's maintenance or
 * hand-over. The command of 0.4.0 gives such orders. The engine forgets them, so that the end of
 * the maintenance leaves nothing behind.
 */
bool move_repeats_duty(const struct agent *agent, const struct order *order);

#endif
