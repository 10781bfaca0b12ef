/*
 * Password logins. Only the users in the running configuration can log in this way.
 *
 * Any thread. An attempt for a user that does not exist takes the same steps, and the same time, as
 * an attempt for a user that does.
 */
#ifndef NORIA_ACCESS_LOGIN_H
#define NORIA_ACCESS_LOGIN_H

#include "agent/datastore/snapshot.h"
#include "base/log.h"

struct agent;

/** The list of users. */
#define LOGIN_USERS "/noria-agent:netconf-server/user"

/**
 * Find the entry of /noria-agent:netconf-server/user with the given login name. Return a borrowed
 * pointer, or NULL if there is no such user.
 */
const struct entry *login_find_user(const struct schema *schema, const struct snapshot *running,
                                    const char *user);

/**
 * Check a user's password. The call is as slow as the password's hash method is designed to be.
 * @param[out] entry Gets a reference to the user's entry, or NULL if there is no such user. May be
 *     NULL.
 */
bool login_password(struct agent *agent, const char *user, const char *password,
                    struct entry **entry);

/**
 * Log a refused login, with the reason.
 * @param means How the client has tried, as in "password".
 * @param reason The reason, if the user exists.
 */
void login_log_refusal(struct agent *agent, struct log_area *area, const char *user,
                       const char *host, const char *means, const char *reason);

#endif
