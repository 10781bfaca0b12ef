/*
 * The passwords that checks use. The event loop's thread.
 */
#ifndef NORIA_HEALTH_CREDENTIALS_H
#define NORIA_HEALTH_CREDENTIALS_H

#include <libyang/libyang.h>

#include "backends/health/io/check.h"
#include "base/outcome.h"

/** The buffer size for a secret, including the terminating NUL. */
#define SECRET_SIZE 256

/**
 * Call the checker's parse(), for job->parameters. A secret from a file is taken from job->secrets,
 * or is read and added there. So the agent can pass it on to noria-checks, which may not read it.
 */
enum outcome credentials_parse(struct check_job *job, const struct lyd_node *config,
                               struct check_target *target, struct error *err);

/**
 * Read a secret from the leaf `leaf`, or from the first line of the file that `file_leaf` names.
 * Only a checker's parse() may call this.
 * @param[out] secret "" if neither leaf is set. The caller must wipe it after use.
 * @return REFUSED if the file cannot be read.
 */
enum outcome credentials_secret(const struct lyd_node *config, const char *leaf,
                                const char *file_leaf, char secret[SECRET_SIZE], struct error *err);

/**
 * Like credentials_secret(), but give a copy, for credentials_free(). The copy is "" on failure.
 */
enum outcome credentials_copy(const struct lyd_node *config, const char *leaf,
                              const char *file_leaf, char **copy, struct error *err);

/** Return whether job->secrets has the first line of `data` for the leaf `file_leaf`. */
bool credentials_match(const struct check_job *job, const char *file_leaf, const void *data,
                       size_t size);

/** Wipe and free a secret, which may be NULL. */
void credentials_free(char *secret);

/** Return whether a check refers to something local to this node: a secret file, user or group. */
bool credentials_need_node(const struct lyd_node *config);

#endif
