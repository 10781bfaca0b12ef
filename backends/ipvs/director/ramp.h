/*
 * Carries out slow starts in the kernel, with the weights of agent/steering/slow_start.h.
 *
 * A scheduler that counts connections gives all clients to a server that has few, whatever its
 * weight. So wrr stands in for such a scheduler during a slow start. It stays until the servers'
 * connections are level, and for five more minutes at most. Nothing of this is stored on disk. An
 * agent that starts takes the stand-in over from its kernel, or from another member.
 */
#ifndef NORIA_IPVS_RAMP_H
#define NORIA_IPVS_RAMP_H

#include "agent/steering/who_serves.h"
#include "backends/ipvs/kernel/service.h"

struct ipvs_directors;

/** The virtual servers that are in a slow start, or whose stand-in is still needed. */
struct ipvs_ramps;

/** Return the state for directors->ramps, to be ended with ipvs_ramps_end(). Core thread. */
[[nodiscard]] struct ipvs_ramps *ipvs_ramps_begin(struct ipvs_directors *directors);

/** Free the state, once no other thread steers or reads a director. Core thread. */
void ipvs_ramps_end(struct ipvs_ramps *ramps);

/** Return whether a slow start works with a scheduler, such as "wlc". Any thread. */
[[nodiscard]] bool ipvs_ramp_works_with(const char *scheduler);

/**
 * Change a farm's weights and a desired service's scheduler for a slow start. Any thread, but only
 * a call on the core thread begins or prolongs a ramp.
 * @param held The kernel's state of the service, with sorted destinations, or nullptr.
 * @param farm The result of who_serves(). It begins with the service's destinations.
 */
void ipvs_ramp_apply(struct ipvs_ramps *ramps, struct ipvs_service *service,
                     const struct ipvs_service *held, struct farm *farm);

/**
 * Return a real server's weight on the scale of the configuration. Any thread.
 * @param real The real server's node. Its parent must be the virtual server.
 * @param weight The kernel's weight, which is returned outside of a ramp.
 */
[[nodiscard]] uint32_t ipvs_ramp_unscale(struct ipvs_ramps *ramps, const struct lyd_node *real,
                                         uint32_t weight);

#endif
