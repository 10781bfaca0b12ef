/*
 * Emits the notifications of the YANG module noria-operations, and log lines, about operators'
 * orders such as drains.
 *
 * Any thread. If the agent has no event service, as in unit tests, no notification is emitted.
 */
#ifndef NORIA_STEERING_NOTICES_H
#define NORIA_STEERING_NOTICES_H

#include <jansson.h>

#include "agent/steering/target.h"

/**
 * Emit the notification order-change, which reports that an operator's order on a real server, such
 * as a drain, has changed.
 * @param key A key without an address stands for all real servers of the virtual server.
 * @param order The order that is now in force.
 * @param owner The user who made the change, or NULL if the order has expired.
 */
void notice_order(struct agent *agent, const struct steering_key *key,
                  const struct steering_order *order, const char *owner);

/**
 * Like notice_order(), but once for all servers of a tag or an address.
 * @param reached Its keys are the virtual servers in which the order covers a server.
 */
void notice_selection(struct agent *agent, const struct steering_target *target, json_t *reached,
                      const struct steering_order *order, const char *owner);

/**
 * Emit the notification drain-progress.
 * @param event The name of the event in the YANG module.
 * @param connections The number of remaining connections, or -1 if it is unknown.
 */
void notice_drain(struct agent *agent, const struct steering_key *key,
                  const struct steering_order *order, const char *event, int64_t connections);

#endif
