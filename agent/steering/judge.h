/*
 * Turns the orders on virtual and real servers into conditions, each with the nature
 * CONDITION_ORDERED. An order for a host counts as an order on each of its real servers. The
 * functions are pure. Any thread.
 */
#ifndef NORIA_STEERING_JUDGE_H
#define NORIA_STEERING_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/orders/orders.h"
#include "agent/steering/steering.h"

/** All kinds of condition that orders can cause. */
extern const struct condition_table steering_conditions;

/** Add the condition of a virtual server that stands by. */
void steering_judge_stand_by(const struct lyd_node *server, const struct order *order,
                             struct judgement *judgement);

/**
 * Add the condition for an order on a real server. A real server that is being removed from the
 * configuration gets none.
 */
void steering_judge_real(const struct steering_key *key, const struct steering_order *order,
                         struct judgement *judgement);

#endif
