/*
 * The processes with the rights, which carry out the operations of privilege.h for the agent.
 *
 * They know nothing but what a request says, check that, and answer. The agent starts noria-root
 * before any thread, and it ends when the agent does. What it starts are children of the agent.
 *
 * Under the service's unit, noria-root is in the agent's sandbox. The operator's programs and files
 * then are the work of noria-commands, which systemd starts outside of it.
 */
#ifndef NORIA_PRIVILEGE_ROOT_H
#define NORIA_PRIVILEGE_ROOT_H

#include <stdbool.h>
#include <sys/types.h>

/**
 * Start noria-root, and connect to noria-commands if the environment names its socket. From now on
 * the operations are carried out there; before, and in programs that do not call this, by the
 * calling process itself.
 * @return A descriptor that can be read when one of them has ended; -1 with errno.
 */
int root_start(void);

/** End them, and wait for the end of noria-root. After the last operation. */
void root_end(void);

/**
 * Have operations carried out by whoever serves the other end of a socket. For root_start().
 * @param unconfined The server is noria-commands.
 */
void root_connect(int control, bool unconfined);

/** No more of that; the sockets are closed. */
void root_disconnect(void);

/** Serve the other end of such a socket until it is closed. For these processes themselves. */
void root_serve(int control, bool is_unconfined);

/**
 * Have the kernel kill this process if root_serve() stands still for 30 seconds. The agent cannot
 * replace it, but ends with it, so this is for an agent that systemd starts again.
 */
void root_end_when_stalled(void);

/**
 * Probe both processes, and report a silent one as a stall (base/stall.h). The watchdog's thread.
 * A process that answers again is asked to kill and to reap the programs that it has missed.
 * @param elapsed Milliseconds since the last look.
 * @return Whether one has not read its last probe.
 */
bool root_look(unsigned elapsed);

/** Whether an operation has failed with this errno because its process did not answer. */
bool root_was_silent(int error);

/** Whether noria-commands may be the reason why a file has not answered. Any thread. */
bool root_commands_is_late(void);

#endif
