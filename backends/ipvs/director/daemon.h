/*
 * Reads and sets the kernel's IPVS synchronisation daemons and timeouts, over a socket from
 * netlink.h. The functions return 0 or an errno.
 */
#ifndef NORIA_IPVS_DAEMON_H
#define NORIA_IPVS_DAEMON_H

#include "backends/ipvs/kernel/netlink.h"
#include "backends/ipvs/model/settings.h"

/** Read the running daemons into `settings`, with a dump of IPVS_CMD_GET_DAEMON. */
int ipvs_read_daemons(struct ipvs_socket *sock, struct ipvs_settings *settings);

/** Start a daemon (IPVS_CMD_NEW_DAEMON). Returns ENODEV if its interface does not exist. */
int ipvs_start_daemon(struct ipvs_socket *sock, enum ipvs_role role,
                      const struct ipvs_daemon *daemon);

/** Stop a daemon (IPVS_CMD_DEL_DAEMON). It is not an error if the daemon is not running. */
int ipvs_stop_daemon(struct ipvs_socket *sock, enum ipvs_role role);

/** Read the timeouts into `settings` (IPVS_CMD_GET_CONFIG). */
int ipvs_read_timeouts(struct ipvs_socket *sock, struct ipvs_settings *settings);

/** Set the time-outs (IPVS_CMD_SET_CONFIG). */
int ipvs_set_timeouts(struct ipvs_socket *sock, const uint32_t timeouts[IPVS_TIMEOUTS]);

#endif
