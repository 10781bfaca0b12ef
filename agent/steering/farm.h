/*
 * Reads the input of who_serves() from the configuration, the check results and the orders.
 * No function here fails.
 */
#ifndef NORIA_STEERING_FARM_H
#define NORIA_STEERING_FARM_H

#include "agent/steering/who_serves.h"

struct snapshot;

/**
 * Fill a farm from the node of a virtual server. The servers keep the order of the configuration.
 * Any thread.
 * @param agent If NULL, the farm has no check results and no orders.
 * @param name The name under which steering knows the servers. The farm borrows it, and the node.
 * @param farm Is all zero, or was filled before. End it with farm_clear().
 */
void farm_read(struct agent *agent, const struct lyd_node *server, const char *name,
               struct farm *farm);

/** Free what a farm owns, and leave it all zero. */
void farm_clear(struct farm *farm);

/**
 * Return whether only the serving member runs the checks of a virtual server. That is so with
 * ha-suspend, and under a cluster manager's order. Any thread.
 */
bool farm_is_checked_by_one(const struct lyd_node *server);

/**
 * For such a virtual server, tell the other members' guards whether a server is down. A key without
 * an address tells whether this member runs the checks. Core thread.
 */
void farm_tell_members(struct agent *agent, const struct steering_key *key, bool is_so);

/**
 * Return who_serves() for a guard, and adapt the farm to that. A guard relies on no new server,
 * counts the orders that are under way, and takes the results from the member that runs the checks.
 * It also sees whether a VRRP instance of `snapshot` needs the quorum. Core thread.
 */
struct farm_state farm_foresee(const struct agent *agent, const struct snapshot *snapshot,
                               const struct lyd_node *server, struct farm *farm);

#endif
