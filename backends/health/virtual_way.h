/*
 * The extra state of a health check whose packets are addressed to a virtual IP address and routed
 * through one particular real server (a "way", see agent/steering/ways.h). It supplies the firewall
 * mark for the packets, and a diagnosis of failures.
 *
 * While the check gets no reply, a second probe runs it against the real server's own address. A
 * real server that replies there is healthy, and only lacks the virtual address. Core thread.
 */
#ifndef NORIA_HEALTH_VIRTUAL_WAY_H
#define NORIA_HEALTH_VIRTUAL_WAY_H

#include "backends/health/probe.h"

struct virtual_way;

/**
 * Create the state for a probe that goes through a virtual address.
 * @param wish The probe's specification. Its target's `toward` is the real server's own address.
 * @param[out] way To be freed with virtual_way_free().
 */
enum outcome virtual_way_new(struct health_engine *engine, const struct probe_wish *wish,
                             struct virtual_way **way, struct error *err);

/** Free `way`, which may be NULL. */
void virtual_way_free(struct virtual_way *way);

/**
 * Set a target's firewall mark and director for a run that is about to start.
 * @return false if IPVS is not yet ready to forward the mark.
 */
bool virtual_way_take(struct virtual_way *way, struct check_target *target);

/** Return whether a run should keep waiting for IPVS to be ready for its firewall mark. */
bool virtual_way_waits(struct virtual_way *way, uint64_t now);

/** Return a static string that says why virtual_way_take() has failed. */
const char *virtual_way_lack(const struct virtual_way *way);

/**
 * Examine the result of a run. Explain a missing reply, and start or stop probing the real server's
 * own address.
 * @param result Is changed to CHECK_UNABLE if this node's settings are at fault.
 * @param error A buffer of CHECK_ERROR_SIZE bytes for the result's new error message.
 */
void virtual_way_judge(struct virtual_way *way, const struct check_target *target,
                       struct probe_result *result, char *error);

/** Stop probing the real server's own address. */
void virtual_way_rest(struct virtual_way *way);

#endif
