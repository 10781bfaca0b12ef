/*
 * Writes changes of check results and quorums to FIFOs, one line each, in keepalived's format.
 * Core thread.
 */
#ifndef NORIA_HEALTH_FIFO_H
#define NORIA_HEALTH_FIFO_H

#include "agent/program/notify_fifo.h"
#include "backends/health/service.h"

/** The list that configures the FIFOs. */
extern const struct notify_fifo_list health_fifo_list;

/** Write a line like "RS [10.0.0.1]:tcp:80 [192.0.2.1]:tcp:80 DOWN" to the engine's FIFOs. */
void fifo_server(const struct health_server *server, const struct health_occasion *occasion);

/** Write a line like "VS [192.0.2.1]:tcp:80 DOWN" to the engine's FIFOs. */
void fifo_quorum(const struct health_service *service, const struct health_quorum *quorum);

#endif
