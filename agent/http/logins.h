/*
 * Users who have logged in by HTTP, whose clients give the password with each request.
 *
 * A password's hash takes its time by design, so passwords that were right are remembered for some
 * minutes, as digests with a secret of this server, until the user is changed. Any thread.
 */
#ifndef NORIA_HTTP_LOGINS_H
#define NORIA_HTTP_LOGINS_H

#include "agent/core/agent.h"

/** What is remembered. */
struct logins;

/**
 * Take name and password out of the text behind "Basic " (RFC 7617).
 * @param[out] user To be freed; it holds the password, too.
 * @return false: the text has none.
 */
bool logins_decode(const char *base64, char **user, char **password);

/** Begin. @return To be ended with logins_free(); NULL: no memory, or no secret. */
struct logins *logins_new(void);

/** Whether a password is remembered as right. Takes no time. */
bool logins_know(struct logins *logins, struct agent *agent, const char *user,
                 const char *password);

/** Whether a password is right, which is logged and remembered. Takes its time. */
bool logins_check(struct logins *logins, struct agent *agent, const char *user,
                  const char *password, const char *host);

/** Forget all; NULL is legal. */
void logins_free(struct logins *logins);

#endif
