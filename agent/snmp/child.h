/*
 * The agent's end of noria-snmp, the process that speaks with managers and targets.
 *
 * It reads requests and answers them by Net-SNMP's agent library, without BER and keys. What the
 * process has to know or do is kept in a queue, from which it fetches one thing after the other. A
 * process that comes after another one knows nothing: then the owner queues everything once more.
 *
 * On the SNMP thread, while Net-SNMP is up as master.
 */
#ifndef NORIA_SNMP_CHILD_H
#define NORIA_SNMP_CHILD_H

#include "agent/core/precedence.h"
#include "agent/snmp/settings.h"
#include "base/outcome.h"

struct snmp_child;
struct snmp_tables;

/** What time the engine has (RFC 3414, 2.2): that of the process. */
struct snmp_clock {
    uint32_t boots;
    uint64_t since; /**< By uv_hrtime(). */
};

/**
 * Make it.
 * @param socket To the process; borrowed.
 * @param precedence Whom requests let go first, for a moment; borrowed.
 * @param introduce Queues all that a new process has to know.
 * @return NULL for want of memory.
 */
struct snmp_child *snmp_child_new(int socket, const struct snmp_engine_id *id,
                                  struct precedence *precedence, void (*introduce)(void *owner),
                                  void *owner);

/** Free it; NULL is legal. */
void snmp_child_free(struct snmp_child *child);

/** Begin, once Net-SNMP is up. @param tables Borrowed until snmp_child_close(). */
enum outcome snmp_child_open(struct snmp_child *child, struct snmp_tables *tables,
                             struct error *err);

/** End, before Net-SNMP is brought down, and have the process forget everything. */
void snmp_child_close(struct snmp_child *child);

/** The engine's clock. Borrowed. */
const struct snmp_clock *snmp_child_clock(const struct snmp_child *child);

/** Have it know the users and targets of settings, and no others. */
void snmp_child_set_managers(struct snmp_child *child, const struct snmp_settings *settings);

/** Have it serve a socket. @param socket Borrowed until it is closed there. */
void snmp_child_serve_socket(struct snmp_child *child, int socket, uint32_t number);

/** Have it close a socket, of which it may not know. */
void snmp_child_close_socket(struct snmp_child *child, uint32_t number);

/** Have it send a notification to all targets. */
void snmp_child_notify(struct snmp_child *child, const netsnmp_variable_list *variables);

/**
 * Answer it until it has done all that, for some time at most.
 * @return FAILED if it has not.
 */
enum outcome snmp_child_settle(struct snmp_child *child, unsigned milliseconds, struct error *err);

/** The socket to wait for. */
int snmp_child_socket(const struct snmp_child *child);

/**
 * Wait some milliseconds for a question of noria-snmp, and answer it.
 * @return Whether a manager's request was answered.
 */
bool snmp_child_read(struct snmp_child *child);

#endif
