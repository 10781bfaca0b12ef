/*
 * The login settings that the checkers of database servers share. Core thread.
 */
#ifndef NORIA_HEALTH_SQL_LOGIN_H
#define NORIA_HEALTH_SQL_LOGIN_H

#include <libyang/libyang.h>
#include <stdbool.h>

#include "base/outcome.h"
#include "distribution.h"

/** The CA certificates that verify a server if no ca-file is configured. */
#define SQL_SYSTEM_AUTHORITIES NORIA_AUTHORITIES

/**
 * A database login and a query. The strings are owned. If they are not configured, the password is
 * "" and the others are NULL.
 */
struct sql_login {
    char *username, *password, *database, *query;
    bool tls, verify;
    char *server_name, *ca_file, *certificate_file, *key_file;
};

/** Read a login from the configuration. Call sql_login_clear() afterwards, even on failure. */
enum outcome sql_login_read(struct sql_login *login, const struct lyd_node *config,
                            struct error *err);

/** Free the login's strings. */
void sql_login_clear(struct sql_login *login);

#endif
