/*
 * Tells a shutdown of the node from a stop of the agent alone.
 */
#ifndef NORIA_PROGRAM_SHUTDOWN_H
#define NORIA_PROGRAM_SHUTDOWN_H

#include <stdbool.h>

/**
 * Ask systemd whether the node is shutting down. Without an answer, the result is false. The call
 * blocks for up to five seconds, so use it only while the agent stops. The caller's engine must
 * grant systemctl.
 */
bool shutdown_is_under_way(void);

#endif
