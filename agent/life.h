/*
 * The life cycle of the agent: start, main loop and shutdown.
 */
#ifndef NORIA_LIFE_H
#define NORIA_LIFE_H

#include "agent/core/agent.h"

/**
 * Start the privileged helper noria-root, which inherits this process's limits and privileges, and
 * then drop the privileges of this process. Call this function before creating any thread or event
 * loop. Otherwise libuv would keep using an io_uring that was created with privileges, and would
 * abort.
 * @param[out] end A descriptor that becomes readable when noria-root has exited; -1 if noria-root
 *     cannot start.
 */
enum outcome life_give_up_rights(int *end, struct error *err);

/**
 * Start the agent: load the modules and the stored configuration, then start the backends, then
 * NETCONF and SNMP.
 * @param root The descriptor from life_give_up_rights(), or -1 if this process keeps its
 *     privileges, as fuzzers do.
 */
enum outcome life_start(struct agent *agent, const struct agent_options *options, int root,
                        struct error *err);

/** Run the event loop until SIGTERM or SIGINT arrives. Core thread. */
void life_run(struct agent *agent);

/** Free everything, even after a failed start. The services in the kernel keep running. */
void life_end(struct agent *agent);

#endif
