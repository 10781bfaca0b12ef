/*
 * Bearer tokens, with which scripts log in. The configuration holds their hashes, so the members of
 * a device group share the tokens, and the commit history shows who created and revoked them. Any
 * thread except the core thread.
 */
#ifndef NORIA_RESTCONF_TOKEN_H
#define NORIA_RESTCONF_TOKEN_H

#include "agent/core/backend.h"

/**
 * Return the name of a token's user, or NULL if the token is unknown or has expired. The name is
 * borrowed from `running`.
 */
const char *token_find_user(const struct schema *schema, const struct snapshot *running,
                            const char *token);

/**
 * Serve the rpc create-token. Its backend_operation has the flag `reads`, so it runs on the
 * requester's thread instead of the core thread.
 */
void token_create(struct backend *backend, struct backend_call *call);

#endif
