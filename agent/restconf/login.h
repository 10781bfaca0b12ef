/*
 * Who asks: a user of the agent, by password, token or client certificate (RFC 8040, 2.5).
 *
 * Each request logs in anew, so a change of a user or a token holds at once. Any thread but the
 * core's; passwords are hashed one at a time.
 */
#ifndef NORIA_RESTCONF_LOGIN_H
#define NORIA_RESTCONF_LOGIN_H

#include "agent/restconf/request.h"

/** The container with the limits on logins. */
#define LOGIN_LIMITS "/noria-agent:netconf-server"

/** What is remembered of right and wrong passwords. */
struct gate;

/** @return To be ended with gate_free(); NULL for want of memory. */
struct gate *gate_new(void);

/** NULL is legal. */
void gate_free(struct gate *gate);

/**
 * Log the client of a request in.
 * @param[out] user The name, to be freed.
 * @return REFUSED with the status 401, 403 or 429.
 */
enum outcome gate_admit(struct gate *gate, struct request *request, const struct snapshot *running,
                        char **user);

#endif
