/*
 * Corrects namespaces that client libraries get wrong, where the request is unambiguous.
 *
 * ncclient puts every element that it builds into the NETCONF base namespace, including a
 * subscription's <filter> and an operation that is dispatched by name. It also sends the format of
 * get-schema without a prefix. Its library lxml drops the declaration of an identity's prefix when
 * a configuration is sent back. The functions are pure. Any thread.
 */
#ifndef NORIA_NETCONF_RPC_NAMESPACE_H
#define NORIA_NETCONF_RPC_NAMESPACE_H

#include <libyang/libyang.h>

#include "base/text.h"

/**
 * Correct the namespaces of a request's operation and of its parameters.
 * @param bare A context without modules.
 * @return The corrected request, to be freed. NULL if nothing needs correcting or if out of memory.
 */
char *rpc_correct_namespaces(const struct ly_ctx *ctx, const struct ly_ctx *bare,
                             const struct text *message);

/**
 * Declare the modules' own prefixes on <rpc>, if values such as "nvs:mh" may lack the declaration.
 * A declaration further inside still holds.
 * @param[out] declared Empty, with `may_fail` set. Gets the new request, which the caller frees.
 * @return false if nothing needs declaring or if out of memory. `declared` is empty then.
 */
bool rpc_declare_prefixes(const struct ly_ctx *ctx, const struct text *message,
                          struct text *declared);

#endif
