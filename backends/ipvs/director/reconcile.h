/*
 * Computes the whole table that an engine should hold, and reconciles the kernel with it when the
 * engine comes up.
 */
#ifndef NORIA_IPVS_RECONCILE_H
#define NORIA_IPVS_RECONCILE_H

#include "backends/ipvs/director/engine.h"

/**
 * Compute the IPVS table that an engine should have according to a configuration. Anything that the
 * kernel does not support is left out. Any thread.
 * @param log Whether to log what is left out.
 * @param desired The table to add to. It borrows from the snapshot.
 */
void ipvs_engine_desire(const struct ipvs_engine *engine, const struct snapshot *running, bool log,
                        struct ipvs_table *desired);

/**
 * Delete the services of a virtual server from the kernel. The engine must have a socket. Core
 * thread.
 * @return Whether they are gone. If not, the cause is logged.
 */
bool ipvs_engine_withdraw(struct ipvs_engine *engine, const struct entry *entry);

/**
 * Make the kernel match the running configuration, and set engine->missing. A service that the
 * kernel rejects does not affect the others. The engine must have a socket. Core thread.
 * @param[out] listed Set if the comparison relied on the kernel's summary listing of the table.
 *     That listing omits some details, so a full comparison must follow soon.
 * @return 0, or the errno of a failed read. Also 0 if the engine has lost its socket while writing,
 *     and is therefore down.
 */
int ipvs_engine_reconcile(struct ipvs_engine *engine, bool *listed);

#endif
