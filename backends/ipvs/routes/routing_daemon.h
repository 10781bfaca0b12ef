/*
 * Finds the routing daemon of a network namespace among the node's processes. Any thread.
 */
#ifndef NORIA_IPVS_ROUTES_ROUTING_DAEMON_H
#define NORIA_IPVS_ROUTES_ROUTING_DAEMON_H

#include "base/namespace.h"

/** The result of a search for the routing daemon. */
struct ipvs_routing_daemon {
    pid_t process; /**< 0 if no daemon was found. */
    char state;    /**< The process state, as in proc_pid_stat(5); 0 without a process. */
    /**
     * The process name: a static string, or the `wanted` argument of the search. NULL if `wanted`
     * was NULL and no daemon was found.
     */
    const char *name;
};

/** Return whether the daemon has a process that is neither stopped nor dead. */
bool ipvs_routing_daemon_runs(const struct ipvs_routing_daemon *daemon);

/**
 * Find the routing daemon of a namespace. A running process is preferred to a stopped one.
 * @param wanted The process name to search for, or NULL for any well-known routing daemon.
 * @param last The process found by the previous call, or 0. If it still runs, no other process is
 *     examined.
 */
struct ipvs_routing_daemon
ipvs_routing_daemon_find(const char *wanted, const struct namespace_id *namespace, pid_t last);

#endif
