/*
 * Makes the scheduler mh independent of how a destination came to its weight 0.
 *
 * mh shares its slots out by each destination's last weight other than 0 (last_weight in
 * ip_vs_mh.c), which the kernel does not show. So a destination that was set to 0 keeps its slots,
 * and one that was added with 0 has none. Two directors would then choose differently. Here, each
 * destination with weight 0 gets the slots of its configured weight, or else of the weight 1.
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_SLOTS_H
#define NORIA_IPVS_SLOTS_H

#include "backends/ipvs/director/engine.h"

/**
 * Write the configured weight, and then 0 again, for each destination that has other slots. A new
 * client can get to the destination between these two writes. A failure is logged.
 * @param desired Services that the agent has just written to the kernel.
 */
void ipvs_slots_align(struct ipvs_engine *engine, const struct ipvs_table *desired);

#endif
