/*
 * The main loop of noria-checks. It runs the checks that the agent requests over a socket, and
 * sends the results back.
 */
#ifndef NORIA_CHECKS_RUNNER_H
#define NORIA_CHECKS_RUNNER_H

#include <libyang/libyang.h>

/**
 * Run checks until the agent closes its end of the socket.
 * @param models A libyang context with the module noria-health.
 * @param socket The message socket (child_messages.h). It is made non-blocking.
 * @return The exit status of the process.
 */
int runner_run(struct ly_ctx *models, int socket);

#endif
