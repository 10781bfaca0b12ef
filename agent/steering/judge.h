/*
 * Turns operators' orders on virtual and real servers (temporary overrides, such as drains) into
 * status conditions, each with the nature CONDITION_ORDERED. An order for a host counts as an order
 * on each of its real servers. The functions are pure. Any thread.
 */
#ifndef NORIA_STEERING_JUDGE_H
#define NORIA_STEERING_JUDGE_H

#include "agent/event/judgement.h"
#include "agent/orders/orders.h"
#include "agent/steering/steering.h"

/** All kinds of status condition that operators' orders, such as drains, can cause. */
extern const struct condition_table steering_conditions;

/**
 * Add to `judgement` the status condition for a virtual server that an operator has put on standby.
 */
void steering_judge_stand_by(const struct lyd_node *server, const struct order *order,
                             struct judgement *judgement);

/**
 * Add to `judgement` the status condition for an operator's order on a real server, such as a
 * drain. No condition is added for a real server that drains because it is being removed from the
 * configuration.
 */
void steering_judge_real(const struct steering_key *key, const struct steering_order *order,
                         struct judgement *judgement);

/** Add to `judgement` the status condition for a host's drain that no real server shows. */
void steering_judge_host(const char *address, const struct steering_order *order,
                         struct judgement *judgement);

/** Add to `judgement` the status condition for one order of a tag. */
void steering_judge_tag(const char *tag, const struct steering_order *order,
                        struct judgement *judgement);

/** Add the note on a backup that stays for its clients although the real servers have returned. */
void steering_judge_backup(const struct steering_key *key, struct judgement *judgement);

#endif
