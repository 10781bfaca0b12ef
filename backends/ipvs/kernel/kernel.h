/*
 * Reads and changes the kernel's IPVS table over a socket from netlink.h. The commands and
 * attributes are defined in linux/ip_vs.h, and handled by net/netfilter/ipvs/ip_vs_ctl.c. The
 * functions return 0 or an errno.
 */
#ifndef NORIA_IPVS_KERNEL_H
#define NORIA_IPVS_KERNEL_H

#include "backends/ipvs/kernel/plan.h"
#include "backends/ipvs/kernel/service.h"

struct ipvs_socket;

/**
 * Read all services without their destinations, with a dump of IPVS_CMD_GET_SERVICE.
 * @param table The table to add them to.
 * @return 0 or an errno. After ENOENT the kernel has lost IPVS, and a new socket must be opened.
 */
int ipvs_read_services(struct ipvs_socket *sock, struct ipvs_table *table);

/**
 * Read the given services without their destinations, many per system call (IPVS_CMD_GET_SERVICE).
 * @param table Receives the services that exist.
 * @return 0, or an errno as for ipvs_read_services().
 */
int ipvs_read_some(struct ipvs_socket *sock, const struct ipvs_service_id *ids, size_t count,
                   struct ipvs_table *table);

/**
 * Read a service's destinations, with a dump of IPVS_CMD_GET_DEST. A missing service has none.
 * @param service Is looked up by its id, and receives the destinations.
 * @return 0, or an errno as for ipvs_read_services().
 */
int ipvs_read_destinations(struct ipvs_socket *sock, struct ipvs_service *service);

/**
 * Read the whole table: all services with their destinations, sorted.
 * @param table The table to add them to.
 * @return 0, or an errno as for ipvs_read_services().
 */
int ipvs_read_table(struct ipvs_socket *sock, struct ipvs_table *table);

/**
 * Run operations in order, many per system call (IPVS_CMD_{NEW,SET,DEL}_{SERVICE,DEST}), and set
 * the result of each. After an error, other operations of the same batch may still have been done.
 * Each result is accurate.
 * @param go_on Whether to send further batches after an error.
 * @return 0, the errno of the first operation that failed, or else the errno of the socket.
 */
int ipvs_run(struct ipvs_socket *sock, struct ipvs_operation *operations, size_t count, bool go_on);

/**
 * Reset the counters of services and their destinations (IPVS_CMD_ZERO).
 * @param ids The services. NULL means all of them, and the director's totals.
 * @return 0 or an errno, which is ESRCH if a service does not exist.
 */
int ipvs_zero(struct ipvs_socket *sock, const struct ipvs_service_id *ids, size_t count);

#endif
