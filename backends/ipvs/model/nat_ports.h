/*
 * The source ports of source NAT. A connection takes one port of one source address towards the
 * port of its real server, until IPVS forgets the connection. Pure; any thread.
 */
#ifndef NORIA_IPVS_NAT_PORTS_H
#define NORIA_IPVS_NAT_PORTS_H

#include "backends/ipvs/kernel/service.h"

/**
 * Find a real server whose connections take nearly all source ports. One with port 0 is left out,
 * as its connections may go to many ports.
 * @param[in,out] found Its address and port, or "". The one of the last call has a lower threshold.
 */
void ipvs_nat_ports_find_low(const struct ipvs_table *desired, const struct ipvs_table *held,
                             char found[IPVS_TEXT_SIZE]);

#endif
