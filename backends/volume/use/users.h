/*
 * Find the processes and mounts that keep a volume busy. The functions scan all processes, which
 * takes a while on a large node, so call them only on the thread of a job.
 */
#ifndef NORIA_VOLUME_USERS_H
#define NORIA_VOLUME_USERS_H

#include <stdatomic.h>

#include "backends/volume/drbd/commands.h"

/**
 * Append to the message `fault` a sentence that names what uses a volume, such as " It is used by
 * postgres (812), sh (913)." Nothing is appended if nothing is found.
 */
void volume_users_name(unsigned minor, const atomic_bool *hurry, char fault[VOLUME_FAULT_SIZE]);

/**
 * Kill the processes that use a volume: send SIGTERM, and SIGKILL to those that are left after five
 * seconds.
 * @param resource The resource's name, for the log.
 */
void volume_users_end(const char *resource, unsigned minor, const atomic_bool *hurry);

#endif
