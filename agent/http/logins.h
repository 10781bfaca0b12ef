/*
 * A cache of successful HTTP logins, whose clients send the password with each request.
 *
 * Hashing a password is slow by design, so correct passwords are cached for a few minutes, or until
 * the user's configuration changes. The cache holds only digests, keyed with a secret of this
 * server. Any thread.
 */
#ifndef NORIA_HTTP_LOGINS_H
#define NORIA_HTTP_LOGINS_H

#include "agent/core/agent.h"

/** The cache of successful logins. */
struct logins;

/**
 * Decode the user name and password from the base64 text after "Basic " (RFC 7617).
 * @param[out] user The caller frees it. The same allocation holds the password.
 * @return false if the text is malformed.
 */
bool logins_decode(const char *base64, char **user, char **password);

/**
 * Create an empty cache. @return The cache, to be freed with logins_free(), or NULL if random
 * numbers are unavailable.
 */
struct logins *logins_new(void);

/** Whether the cache knows this password to be correct. This call is fast. */
bool logins_know(struct logins *logins, struct agent *agent, const char *user,
                 const char *password);

/**
 * Check a password, log the result, and cache a success. This call is slow unless the password is
 * cached.
 */
bool logins_check(struct logins *logins, struct agent *agent, const char *user,
                  const char *password, const char *host);

/** Wipe and free the cache. The argument may be NULL. */
void logins_free(struct logins *logins);

#endif
