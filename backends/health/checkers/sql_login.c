#include "backends/health/checkers/sql_login.h"

#include <stdlib.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/check.h"
#include "backends/health/io/credentials.h"

enum outcome sql_login_read(struct sql_login *login, const struct lyd_node *config,
                            struct error *err)
{
    login->username = xstrdup(leaf_value(config, "username"));
    login->database = xstrdup(leaf_value(config, "database"));
    login->query = xstrdup(leaf_value(config, "query"));
    login->server_name = xstrdup(leaf_value(config, "server-name"));
    login->ca_file = xstrdup(leaf_value(config, "ca-file"));
    login->certificate_file = xstrdup(leaf_value(config, "certificate-file"));
    login->key_file = xstrdup(leaf_value(config, "key-file"));
    login->tls = leaf_flag(config, "tls");
    login->verify = leaf_flag(config, "verify");
    return credentials_copy(config, "password", "password-file", &login->password, err);
}

void sql_login_clear(struct sql_login *login)
{
    credentials_free(login->password);
    free(login->username);
    free(login->database);
    free(login->query);
    free(login->server_name);
    free(login->ca_file);
    free(login->certificate_file);
    free(login->key_file);
}
