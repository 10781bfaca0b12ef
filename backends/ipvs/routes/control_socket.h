/*
 * Queries bird or frr for its sessions and exported routes, over the daemon's control socket. Only
 * "show" commands are sent. The call blocks, so it must not run on the core thread.
 */
#ifndef NORIA_IPVS_ROUTES_CONTROL_SOCKET_H
#define NORIA_IPVS_ROUTES_CONTROL_SOCKET_H

#include <stdatomic.h>
#include <sys/types.h>

#include "backends/ipvs/routes/exports.h"

/**
 * Query a routing daemon, with a timeout of five seconds.
 * @param name The name of the daemon's process.
 * @param stop Cancels the query when it becomes true.
 * @param exports Must be empty. The caller must clear its sessions' prefixes, even after an error.
 * @return 0 or an errno, which is ENOTSUP if the daemon or its routing protocol is not supported.
 */
int ipvs_ask_routing_daemon(pid_t process, const char *name, const atomic_bool *stop,
                            struct ipvs_exports *exports);

#endif
