/*
 * Writes changes of check results and quorums to FIFOs, one line each, in keepalived's format.
 *
 * A missing FIFO is created, and is not removed at the end. Writing never blocks, so a reader that
 * does not keep up loses lines. Core thread.
 */
#ifndef NORIA_HEALTH_FIFO_H
#define NORIA_HEALTH_FIFO_H

#include "agent/datastore/snapshot.h"
#include "backends/health/service.h"

struct health_fifos;

/**
 * Create and open the FIFOs that a snapshot configures.
 * @param starting The agent is starting, so a FIFO whose file system hangs is opened later.
 * @param[out] fifos To be freed with health_fifos_free().
 * @return REFUSED, with the path in `err`, if a FIFO cannot be created or opened.
 */
enum outcome health_fifos_new(const struct schema *schema, const struct snapshot *snapshot,
                              bool starting, struct health_fifos **fifos, struct error *err);

/** Close the FIFOs. `fifos` may be NULL. */
void health_fifos_free(struct health_fifos *fifos);

/** Write a line like "RS [10.0.0.1]:tcp:80 [192.0.2.1]:tcp:80 DOWN" to the engine's FIFOs. */
void fifo_server(const struct health_server *server, const struct health_occasion *occasion);

/** Write a line like "VS [192.0.2.1]:tcp:80 DOWN" to the engine's FIFOs. */
void fifo_quorum(const struct health_service *service, const struct health_quorum *quorum);

#endif
