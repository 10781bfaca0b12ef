#include "backends/health/io/credentials.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "agent/datastore/lookup.h"
#include "agent/program/node_file.h"

/* During credentials_parse(): the job whose `secrets` are used and completed. */
static struct check_job *parsing;

enum outcome credentials_parse(struct check_job *job, const struct lyd_node *config,
                               struct check_target *target, struct error *err)
{
    parsing = job;
    const enum outcome outcome = job->checker->parse(config, target, &job->parameters, err);
    parsing = NULL;
    if (outcome != DONE) { /* The next attempt reads the files again. */
        credentials_free(job->secrets);
        job->secrets = NULL;
    }
    return outcome;
}

/* Return the rest of `secrets` from a leaf's line on, or NULL. */
static const char *find_line(const char *secrets, const char *leaf)
{
    AUTO_FREE char *label = xformat("\n%s ", leaf);
    const char *found = secrets ? strstr(secrets, label) : NULL;
    return found ? found + strlen(label) : NULL;
}

bool credentials_match(const struct check_job *job, const char *file_leaf, const void *data,
                       size_t size)
{
    const char *known = find_line(job->secrets, file_leaf), *text = data;
    const size_t length = known ? strcspn(known, "\n") : 0;
    return known && length <= size && !memcmp(known, text, length) &&
           (length == size || length == SECRET_SIZE - 1 || strchr("\r\n", text[length]));
}

/* The first line of the file that a leaf names. @return Whether there is one. */
static bool read_line(const char *leaf, const char *path, char line[SECRET_SIZE])
{
    char *secrets = parsing->secrets;
    const char *known = find_line(secrets, leaf);
    if (known)
        snprintf(line, SECRET_SIZE, "%s", known);
    else if (node_file_read(path, line) <= 0)
        return false;
    line[strcspn(line, "\r\n")] = '\0';
    if (!known) {
        parsing->secrets = xformat("%s\n%s %s", secrets ? secrets : "", leaf, line);
        credentials_free(secrets);
    }
    return true;
}

enum outcome credentials_secret(const struct lyd_node *config, const char *leaf,
                                const char *file_leaf, char secret[SECRET_SIZE], struct error *err)
{
    const char *text = leaf_value(config, leaf), *path = leaf_value(config, file_leaf);
    secret[0] = '\0';
    if (text)
        snprintf(secret, SECRET_SIZE, "%s", text);
    else if (path && !read_line(file_leaf, path, secret))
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

void credentials_free(char *secret)
{
    if (secret)
        explicit_bzero(secret, strlen(secret));
    free(secret);
}

bool credentials_need_node(const struct lyd_node *config)
{
    return leaf_value(config, "password-file") || leaf_value(config, "secret-file") ||
           leaf_value(config, "user") || leaf_value(config, "group");
}
