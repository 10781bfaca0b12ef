/*
 * Net-SNMP start-up code that the agent and noria-snmp share. Both use the same engine ID, and
 * neither reads the host's Net-SNMP files. Call the functions on the SNMP thread, which in
 * noria-snmp is the only thread.
 */
#ifndef NORIA_SNMP_START_H
#define NORIA_SNMP_START_H

#include "agent/snmp/manager.h"

/**
 * Apply the Net-SNMP configuration that the agent and noria-snmp have in common. Call it before
 * init_snmp().
 * @param directory The folder for Net-SNMP's persistent state, or NULL to store nothing.
 */
void snmp_library_configure(const struct snmp_engine_id *id, const char *directory);

/** Set the engine's boot count (RFC 3414, 2.2.2) to `boots` + 1. */
void snmp_library_boot_after(unsigned long boots);

#endif
