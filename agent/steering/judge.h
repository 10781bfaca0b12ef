/*
 * The judge of orders on virtual and real servers: each is a condition of the nature ordered. An
 * order for a host is one on each of its real servers. Pure; any thread.
 */
#ifndef NORIA_STEERING_JUDGE_H
#define NORIA_STEERING_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/orders/orders.h"
#include "agent/steering/steering.h"

/** All kinds. */
extern const struct condition_table steering_conditions;

/** Add the condition of a virtual server that stands by. */
void steering_judge_stand_by(const struct lyd_node *server, const struct order *order,
                             struct judgement *judgement);

/** Add the condition of an order on a real server. One that leaves the configuration has none. */
void steering_judge_real(const struct steering_key *key, const struct steering_order *order,
                         struct judgement *judgement);

#endif
