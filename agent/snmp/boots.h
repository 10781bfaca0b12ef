/*
 * The number of the engine's boots, which must never go back (RFC 3414, 2.2.2).
 *
 * Net-SNMP empties its own file before it writes it, so a full disk loses the number. A second copy
 * is overwritten in place, which needs no room. SNMP's thread.
 */
#ifndef NORIA_SNMP_BOOTS_H
#define NORIA_SNMP_BOOTS_H

/**
 * Raise Net-SNMP's number above the one that was last kept, if it is not, and keep it. A failure is
 * logged.
 * @param folder SNMP's part of the state folder.
 */
void snmp_boots_keep(const char *folder);

#endif
