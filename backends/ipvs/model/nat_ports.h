/*
 * Detects that source NAT is running out of ports. Each connection to a real server's port uses one
 * port of one source address, until IPVS forgets the connection. The function is pure. Any thread.
 */
#ifndef NORIA_IPVS_NAT_PORTS_H
#define NORIA_IPVS_NAT_PORTS_H

#include "backends/ipvs/kernel/service.h"

/**
 * Find a real server whose connections use nearly all source NAT ports. Servers with port 0 are
 * skipped, as their connections may go to many ports.
 * @param[in,out] found Receives the server's address and port, or "". On entry, it holds the result
 *     of the previous call. A lower threshold applies to that server, for hysteresis.
 */
void ipvs_nat_ports_find_low(const struct ipvs_table *desired, const struct ipvs_table *held,
                             char found[IPVS_TEXT_SIZE]);

#endif
