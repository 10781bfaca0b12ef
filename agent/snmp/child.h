/*
 * The agent's side of the connection to noria-snmp, the child process that talks to managers and
 * notification targets.
 *
 * This code receives decoded requests and answers them with Net-SNMP's agent library, so it handles
 * neither BER nor keys. Instructions for the process, such as to serve a socket or send a
 * notification, wait in a queue, from which the process fetches them one by one. A restarted
 * process has no state, so the callback introduce() then queues all settings again.
 *
 * Call the functions on the SNMP thread, while Net-SNMP runs as master agent.
 */
#ifndef NORIA_SNMP_CHILD_H
#define NORIA_SNMP_CHILD_H

#include "agent/core/precedence.h"
#include "agent/snmp/settings.h"
#include "base/outcome.h"

struct snmp_child;
struct snmp_tables;

/**
 * The boot count and start time of the SNMP engine (RFC 3414, 2.2). They are those of the process
 * noria-snmp.
 */
struct snmp_clock {
    uint32_t boots;
    uint64_t since; /**< The start time, from uv_hrtime(). */
};

/**
 * Create the agent's side of the connection to noria-snmp.
 * @param socket The socket to the process. Borrowed.
 * @param precedence Makes SNMP requests yield briefly to requests that have priority. Borrowed.
 * @param introduce A callback that queues everything that a new process must know.
 */
struct snmp_child *snmp_child_new(int socket, const struct snmp_engine_id *id,
                                  struct precedence *precedence, void (*introduce)(void *owner),
                                  void *owner);

/** Free the connection's state. `child` may be NULL. */
void snmp_child_free(struct snmp_child *child);

/**
 * Open the Net-SNMP session that answers requests. Call it once Net-SNMP is running.
 * @param tables Borrowed until snmp_child_close().
 */
enum outcome snmp_child_open(struct snmp_child *child, struct snmp_tables *tables,
                             struct error *err);

/** Close the Net-SNMP session that answers requests. Call it before Net-SNMP is shut down. */
void snmp_child_close(struct snmp_child *child);

/** Return the SNMP engine's boot count and start time. The result is borrowed. */
const struct snmp_clock *snmp_child_clock(const struct snmp_child *child);

/** Make noria-snmp replace its users and targets with those in the settings. */
void snmp_child_set_managers(struct snmp_child *child, const struct snmp_settings *settings);

/**
 * Make noria-snmp serve a listening socket.
 * @param socket Borrowed until snmp_child_close_socket() closes it in the process.
 */
void snmp_child_serve_socket(struct snmp_child *child, int socket, uint32_t number);

/** Make noria-snmp close a socket. The process need not have received the socket yet. */
void snmp_child_close_socket(struct snmp_child *child, uint32_t number);

/** Make noria-snmp send a notification to all targets. */
void snmp_child_notify(struct snmp_child *child, const netsnmp_variable_list *variables);

/**
 * Answer noria-snmp's messages until it has carried out all queued instructions, or until the
 * timeout.
 * @return FAILED on a timeout.
 */
enum outcome snmp_child_settle(struct snmp_child *child, unsigned milliseconds, struct error *err);

/**
 * Wait a few milliseconds for a message from noria-snmp, and answer it.
 * @return Whether the message was a manager's request.
 */
bool snmp_child_read(struct snmp_child *child);

#endif
