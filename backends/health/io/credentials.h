/*
 * User names, passwords and certificates that checks use. Core thread.
 */
#ifndef NORIA_HEALTH_CREDENTIALS_H
#define NORIA_HEALTH_CREDENTIALS_H

#include <libyang/libyang.h>

#include "base/libcurl.h"
#include "base/outcome.h"

/** The buffer size for a secret, including the terminating NUL. */
#define SECRET_SIZE 256

/**
 * Read a secret from the leaf `leaf`, or from the first line of the file that `file_leaf` names.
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

/** Set the user name and the password of a libcurl transfer. */
enum outcome credentials_set_login(CURL *easy, const struct lyd_node *config, struct error *err);

/** Set a transfer's server verification and client certificate from the YANG grouping "tls". */
void credentials_set_tls(CURL *easy, const struct lyd_node *config);

/** Wipe and free a secret, which may be NULL. */
void credentials_free(char *secret);

/** Return whether a check refers to something local to this node: a secret file, user or group. */
bool credentials_need_node(const struct lyd_node *config);

#endif
