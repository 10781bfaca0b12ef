/*
 * One socket that systemd keeps open while the agent restarts or is restarted after a crash
 * (FileDescriptorStoreMax in systemd.service(5)). Without systemd, nothing is kept. Core thread.
 */
#ifndef NORIA_PROGRAM_KEPT_SOCKET_H
#define NORIA_PROGRAM_KEPT_SOCKET_H

/** Note the socket that systemd has passed. Call it before any thread or program is started. */
void kept_socket_inherit(void);

/** Return the last agent's socket if it has this name, or else -1. The caller closes it. */
int kept_socket_take(const char *name);

/** Have systemd keep a copy of a socket, in place of the earlier one. */
void kept_socket_give(const char *name, int fd);

/** Have systemd close the kept socket, if there is one. */
void kept_socket_remove(void);

#endif
