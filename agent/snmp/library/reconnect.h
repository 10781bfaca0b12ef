/*
 * Restarts the AgentX subagent within one process. This is needed after the master agent's socket
 * has changed, or after the SNMP mode has changed from subagent to another mode and back.
 *
 * Net-SNMP has two problems with a restart. First, it normally starts connecting to the master
 * agent when the library is initialised, but after a shutdown it does so only if it was connected
 * at that shutdown. Second, it keeps a pointer to a session that the shutdown has freed. No public
 * function fixes either problem, so this code repeats the work of subagent_init(), using four
 * symbols that no installed header declares. The symbols are looked up at run time. If a symbol is
 * missing, the first start works, and a later start is rejected. Call the functions on the SNMP
 * thread.
 */
#ifndef NORIA_SNMP_RECONNECT_H
#define NORIA_SNMP_RECONNECT_H

#include "base/outcome.h"

/**
 * Check that the subagent can be started. Call it before init_agent().
 * @return FAILED if the subagent can only be started by restarting the process.
 */
enum outcome snmp_reconnect_check(struct error *err);

/**
 * Start the subagent, unless Net-SNMP has done so itself. Call it between init_agent() and
 * init_snmp().
 */
void snmp_reconnect_begin(void);

/** Clear Net-SNMP's pointer to its freed session. Call it after Net-SNMP has been shut down. */
void snmp_reconnect_end(void);

#endif
