/*
 * Detects that source NAT is running out of ports. Each connection to a real server's port uses one
 * port of one source address, until IPVS forgets the connection. The function is pure. Any thread.
 */
#ifndef NORIA_IPVS_NAT_PORTS_H
#define NORIA_IPVS_NAT_PORTS_H

#include "backends/ipvs/kernel/service.h"

/**
 * Find a real server whose connections use nearly all source ports. Servers with port 0 are
 * skipped, as their connections may go to many ports.
 * @param[in,out] found Receives the server's address and port, or "". The server that the last call
 *     found has a lower threshold, as a hysteresis.
 */
void ipvs_nat_ports_find_low(const struct ipvs_table *desired, const struct ipvs_table *held,
                             char found[IPVS_TEXT_SIZE]);

#endif
