/*
 * The error output of DRBD's tools, made readable for operators. Pure; any thread.
 */
#ifndef NORIA_VOLUME_DIAGNOSTICS_H
#define NORIA_VOLUME_DIAGNOSTICS_H

#include "agent/program/queue.h"

/**
 * The output as one line, without noise and without command lines, which may hold a secret.
 * @return To be freed; NULL for want of memory.
 */
char *drbd_diagnostics(const char *output);

/**
 * Find the failed calls of a 'drbdadm -v' for several resources, which prints each call before the
 * call's output. A failure's object is a minor, a resource's name, or "ipv4:ADDRESS:PORT".
 * @param[out] count How many were found before memory ran out.
 * @return To be freed by command_failures_free(); NULL: there is none.
 */
struct command_failure *drbd_failures_find(const char *output, size_t *count);

#endif
