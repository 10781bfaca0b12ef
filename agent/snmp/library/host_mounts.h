/*
 * The file systems in HOST-RESOURCES-MIB: those of the node, not of the service's sandbox.
 */
#ifndef NORIA_SNMP_HOST_MOUNTS_H
#define NORIA_SNMP_HOST_MOUNTS_H

/** Have Net-SNMP's modules read the node's mounts. Before they begin; SNMP thread. */
void snmp_host_use_node_mounts(void);

#endif
