/*
 * Tells agent/steering about the servers that are in the kernel's table only for their clients:
 * which of the servers that a commit removes have any, and what a change of the table has kept or
 * cut. drains.h counts their connections from then on. Core thread.
 */
#ifndef NORIA_IPVS_LEAVING_H
#define NORIA_IPVS_LEAVING_H

#include "agent/steering/steering.h"
#include "backends/ipvs/kernel/plan.h"

struct ipvs_directors;
struct ipvs_engine;

/**
 * Implement steering_follower.judge_leavers. Without the setting graceful-removal, a server stays
 * only where it then gets no new client. If the table cannot be read, no server stays.
 */
void ipvs_leaving_judge(struct ipvs_directors *directors, const struct lyd_node *server,
                        struct steering_leaver *leavers, size_t count);

/**
 * Report the stays that ipvs_steer() has found, and the clients of the deleted destinations.
 * @param desired, operations What the agent has just written to the kernel.
 */
void ipvs_leaving_report(const struct ipvs_engine *engine, const struct ipvs_table *desired,
                         const struct ipvs_operations *operations);

#endif
