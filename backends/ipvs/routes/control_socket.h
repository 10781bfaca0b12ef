/*
 * Asks bird or frr for sessions and exported routes, on the daemon's control socket. It sends only
 * "show" commands. It waits for the daemon, so it is not for the core thread.
 */
#ifndef NORIA_IPVS_ROUTES_CONTROL_SOCKET_H
#define NORIA_IPVS_ROUTES_CONTROL_SOCKET_H

#include <stdatomic.h>
#include <sys/types.h>

#include "backends/ipvs/routes/exports.h"

/**
 * Ask a daemon, for five seconds at most.
 * @param name Of its process.
 * @param stop Ends the wait when it becomes true.
 * @param exports Empty. Its prefixes are to be cleared, also after an error.
 * @return An errno. ENOTSUP: the daemon, or its protocol, is none that can be asked.
 */
int ipvs_ask_routing_daemon(pid_t process, const char *name, const atomic_bool *stop,
                            struct ipvs_exports *exports);

#endif
