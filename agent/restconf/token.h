/*
 * Tokens, by which scripts log in. The configuration holds their hashes, so the members of a device
 * group share them, and the history tells who made and revoked them. Any thread but the core's.
 */
#ifndef NORIA_RESTCONF_TOKEN_H
#define NORIA_RESTCONF_TOKEN_H

#include "agent/core/backend.h"

/** The name of the user of a token. @return Borrowed from running; NULL: it is unknown or over. */
const char *token_find_user(const struct schema *schema, const struct snapshot *running,
                            const char *token);

/** The rpc create-token, as a backend_operation that reads. */
void token_create(struct backend *backend, struct backend_call *call);

#endif
