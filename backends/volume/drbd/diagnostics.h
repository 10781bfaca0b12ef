/*
 * The error output of DRBD's tools, made readable for operators. Pure; any thread.
 */
#ifndef NORIA_VOLUME_DIAGNOSTICS_H
#define NORIA_VOLUME_DIAGNOSTICS_H

#include "agent/program/queue.h"

/**
 * Condense a tool's output into one line. Noise is dropped, and so are command lines, which may
 * contain a secret.
 * @return A string that the caller frees.
 */
char *drbd_diagnostics(const char *output);

/**
 * Find the failed calls in the output of a 'drbdadm -v' for several resources. drbdadm prints each
 * call of drbdsetup or drbdmeta before that call's output. A failure's object is a minor, a
 * resource's name, or "ipv4:ADDRESS:PORT".
 * @param[out] count The number of failures returned.
 * @return An array to free with command_failures_free(), or NULL if there is no failure.
 */
struct command_failure *drbd_failures_find(const char *output, size_t *count);

#endif
