/*
 * Makes HOST-RESOURCES-MIB show the node's file systems, rather than those in the systemd service's
 * sandbox.
 */
#ifndef NORIA_SNMP_HOST_MOUNTS_H
#define NORIA_SNMP_HOST_MOUNTS_H

/**
 * Make Net-SNMP's modules read the node's mount table. Call it on the SNMP thread, before the
 * modules are initialised.
 */
void snmp_host_use_node_mounts(void);

#endif
