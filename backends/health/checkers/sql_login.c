#include "backends/health/checkers/sql_login.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/check.h"
#include "backends/health/io/credentials.h"

static void free_login(void *parameters)
{
    struct sql_login *login = parameters;
    credentials_free(login->password);
    free(login->username);
    free(login->database);
    free(login->query);
    free(login->server_name);
    free(login);
}

enum outcome sql_login_parse(const struct lyd_node *config, blocking_talk *talk, void **parameters,
                             struct error *err)
{
    struct sql_login *login = *parameters = xcalloc(1, sizeof(*login));
    login->username = xstrdup(leaf_value(config, "username"));
    login->database = xstrdup(leaf_value(config, "database"));
    login->query = xstrdup(leaf_value(config, "query"));
    login->server_name = xstrdup(leaf_value(config, "server-name"));
    login->tls = leaf_flag(config, "tls");
    login->verify = login->tls && leaf_flag(config, "verify");
    login->blocking =
        blocking_new(talk, free_login, login->tls ? tls_settings_new(config, false) : NULL);
    return credentials_copy(config, "password", "password-file", &login->password, err);
}

const char *sql_after_keyword(const char *query, const char *keyword)
{
    static const char space[] = " \t\r\n";
    const char *word = query + strspn(query, space);
    const size_t length = strcspn(word, space);
    return length == strlen(keyword) && !strncasecmp(word, keyword, length) ? word + length : NULL;
}
