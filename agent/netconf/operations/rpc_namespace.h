/*
 * Namespaces that client libraries get wrong in requests that can mean only one thing.
 *
 * ncclient puts every element that it builds into the base namespace of NETCONF: the <filter> of a
 * subscription, and an operation that is dispatched by its name. It also sends the format of
 * get-schema without a prefix. Pure; any thread.
 */
#ifndef NORIA_NETCONF_RPC_NAMESPACE_H
#define NORIA_NETCONF_RPC_NAMESPACE_H

#include <libyang/libyang.h>

#include "base/text.h"

/**
 * Correct the namespaces of a request's operation and of its parameters.
 * @param bare A context without modules.
 * @return The corrected request, to be freed; NULL: there is nothing to correct, or no memory.
 */
char *rpc_correct_namespaces(const struct ly_ctx *ctx, const struct ly_ctx *bare,
                             const struct text *message);

#endif
