#include "backends/health/io/credentials.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "agent/program/node_file.h"
#include "backends/health/io/check.h"

static void set_text(CURL *easy, CURLoption option, const struct lyd_node *config, const char *leaf)
{
    const char *value = leaf_value(config, leaf);
    if (value)
        libcurl.curl_easy_setopt(easy, option, value);
}

/* The first line of a file. @return Whether there is one. */
static bool read_line(const char *path, char line[SECRET_SIZE])
{
    const bool read = node_file_read(path, line) > 0;
    if (read)
        line[strcspn(line, "\r\n")] = '\0';
    return read;
}

enum outcome credentials_secret(const struct lyd_node *config, const char *leaf,
                                const char *file_leaf, char secret[SECRET_SIZE], struct error *err)
{
    const char *text = leaf_value(config, leaf), *path = leaf_value(config, file_leaf);
    secret[0] = '\0';
    if (text)
        snprintf(secret, SECRET_SIZE, "%s", text);
    else if (path && !read_line(path, secret))
        return check_refuse(config, file_leaf, err, "No %s can be read from %s%s.", leaf, path,
                            errno == ETIMEDOUT ? ": its file system does not answer" : "");
    return DONE;
}

enum outcome credentials_copy(const struct lyd_node *config, const char *leaf,
                              const char *file_leaf, char **copy, struct error *err)
{
    char secret[SECRET_SIZE];
    const enum outcome outcome = credentials_secret(config, leaf, file_leaf, secret, err);
    *copy = xstrdup(outcome == DONE ? secret : "");
    explicit_bzero(secret, sizeof(secret));
    return outcome;
}

enum outcome credentials_set_login(CURL *easy, const struct lyd_node *config, struct error *err)
{
    char password[SECRET_SIZE];
    enum outcome outcome = credentials_secret(config, "password", "password-file", password, err);
    set_text(easy, CURLOPT_USERNAME, config, "username");
    if (outcome == DONE && (leaf_value(config, "password") || leaf_value(config, "password-file")))
        libcurl.curl_easy_setopt(easy, CURLOPT_PASSWORD, password);
    explicit_bzero(password, sizeof(password));
    return outcome;
}

void credentials_free(char *secret)
{
    if (secret)
        explicit_bzero(secret, strlen(secret));
    free(secret);
}

void credentials_set_tls(CURL *easy, const struct lyd_node *config)
{
    long verify = leaf_flag(config, "verify");
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, verify);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, verify * 2);
    libcurl.curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
    set_text(easy, CURLOPT_CAINFO, config, "ca-file");
    set_text(easy, CURLOPT_SSLCERT, config, "certificate-file");
    set_text(easy, CURLOPT_SSLKEY, config, "key-file");
    set_text(easy, CURLOPT_KEYPASSWD, config, "key-password");
}

bool credentials_need_node(const struct lyd_node *config)
{
    return leaf_value(config, "password-file") || leaf_value(config, "secret-file") ||
           leaf_value(config, "user") || leaf_value(config, "group");
}
