/*
 * Finds out what a drain would do to the clients, and refuses one that ends their service.
 *
 * In a group, each member judges an order when the ring delivers it (questions.h), and counts the
 * changes that have come before (underway.h). A standby's own checks count only if no member that
 * serves answers. Core thread.
 */
#ifndef NORIA_STEERING_DRAIN_GUARD_H
#define NORIA_STEERING_DRAIN_GUARD_H

#include <jansson.h>

#include "agent/steering/target.h"
#include "agent/steering/who_serves.h"

struct answers;
struct backend_call;
struct steering;

/** The servers that an order takes out. One of the two is set, and is borrowed. */
struct drain_scope {
    const json_t *hosts; /**< Its keys are the addresses of whole hosts. */
    const struct steering_target *target;
};

/** A virtual server before and after an order. */
struct drain_outlook {
    struct farm_state before, after;
};

/** Ask who_serves() about an order. Orders that are under way count as given. */
[[nodiscard]] struct drain_outlook drain_foresee(struct agent *agent, const struct lyd_node *server,
                                                 struct drain_scope scope);

/**
 * Ask the members about the drain, force-down or weight 0 that `call` orders. The order counts as
 * under way until drain_guard_release().
 * @param serial Identifies the order on this node.
 * @param done As for questions_ask(). Pass its answers to drain_guard_decide().
 */
void drain_guard_ask(struct backend_call *call, const struct steering_target *target,
                     json_int_t serial, void (*done)(void *arg, const struct answers *answers),
                     void *arg);

/** Return this node's new answer to such a question. */
[[nodiscard]] json_t *drain_guard_answer(struct steering *steering, uint32_t asker,
                                         const json_t *question);

/**
 * Judge the order by the answers.
 * @return REFUSED with call->error set, or DONE. The reply may then have a warning.
 */
[[nodiscard]] enum outcome drain_guard_decide(struct backend_call *call,
                                              const struct answers *answers);

/** Tell all members that the order is no longer under way. */
void drain_guard_release(struct steering *steering, json_int_t serial);

#endif
