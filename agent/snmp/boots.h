/*
 * Persists snmpEngineBoots, which must never decrease (RFC 3414, 2.2.2).
 *
 * Net-SNMP truncates its own file before writing it, so a full disk would lose the number. The
 * agent keeps a second copy and overwrites it in place, which needs no free space. Call the
 * function on the SNMP thread.
 */
#ifndef NORIA_SNMP_BOOTS_H
#define NORIA_SNMP_BOOTS_H

/**
 * Make sure that Net-SNMP's boot count is higher than the last saved count, and then save the new
 * count. A failure is logged.
 * @param folder SNMP's subfolder of the state folder.
 */
void snmp_boots_keep(const char *folder);

#endif
