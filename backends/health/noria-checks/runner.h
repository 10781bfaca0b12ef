/*
 * The runner of checks: it does what the agent says over a socket, and tells how runs ended.
 */
#ifndef NORIA_CHECKS_RUNNER_H
#define NORIA_CHECKS_RUNNER_H

#include <libyang/libyang.h>

/**
 * Run checks until the agent closes its end.
 * @param models With the module noria-health.
 * @param socket For messages (child_messages.h). Made non-blocking.
 * @return The exit status of the process.
 */
int runner_run(struct ly_ctx *models, int socket);

#endif
