/*
 * Finds the routing daemon of a network namespace among the node's processes. Any thread.
 */
#ifndef NORIA_IPVS_ROUTES_ROUTING_DAEMON_H
#define NORIA_IPVS_ROUTES_ROUTING_DAEMON_H

#include "base/namespace.h"

/** What was found. */
struct ipvs_routing_daemon {
    pid_t process;    /**< 0: none. */
    char state;       /**< As in proc_pid_stat(5); 0 without a process. */
    const char *name; /**< Static, or the wanted one; NULL without either. */
};

/** Whether it has a process that is neither stopped nor dead. */
bool ipvs_routing_daemon_runs(const struct ipvs_routing_daemon *daemon);

/**
 * Find a routing daemon; one that runs is preferred to one that is stopped.
 * @param wanted Name of its process; NULL: that of any well-known daemon.
 * @param last The process that was found last, or 0. While it runs, no other is looked at.
 */
struct ipvs_routing_daemon
ipvs_routing_daemon_find(const char *wanted, const struct namespace_id *namespace, pid_t last);

#endif
