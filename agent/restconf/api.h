/*
 * The resources that describe the server: the root, the operations and the capabilities.
 *
 * Their modules are in a context of their own, so NETCONF does not announce them, and they take no
 * memory while RESTCONF is off. Any thread.
 */
#ifndef NORIA_RESTCONF_API_H
#define NORIA_RESTCONF_API_H

#include "agent/restconf/request.h"

/** That context, for models.own. @return To be ended with ly_ctx_destroy(); NULL: no memory. */
struct ly_ctx *api_context_new(void);

/** ietf-restconf-monitoring:restconf-state. @return To be freed; NULL for want of memory. */
struct lyd_node *api_state_new(const struct ly_ctx *own);

/** Add those modules to the YANG library, if it is among some trees. @return false: no memory. */
bool api_add_modules(const struct ly_ctx *own, struct lyd_node *trees);

/** GET /.well-known/host-meta (RFC 8040, 3.1). */
enum outcome api_read_host_meta(struct request *request);

/** GET /restconf, and /restconf/yang-library-version (3.3). */
enum outcome api_read_root(struct request *request);
enum outcome api_read_version(struct request *request);

/** GET /restconf/operations (3.3.2). */
enum outcome api_read_operations(struct request *request);

#endif
