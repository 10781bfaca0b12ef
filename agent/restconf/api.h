/*
 * The RESTCONF resources that describe the server: the root, the operations and the capabilities.
 *
 * Their YANG modules are in a separate libyang context, so NETCONF does not announce them, and they
 * take no memory while RESTCONF is off. Any thread.
 */
#ifndef NORIA_RESTCONF_API_H
#define NORIA_RESTCONF_API_H

#include "agent/restconf/request.h"

/**
 * Create the context with RESTCONF's own modules, for models.own. Free it with ly_ctx_destroy().
 * Return NULL if out of memory.
 */
struct ly_ctx *api_context_new(void);

/**
 * Build ietf-restconf-monitoring:restconf-state. Return a tree to be freed, or NULL if out of
 * memory.
 */
struct lyd_node *api_state_new(const struct ly_ctx *own);

/** Add RESTCONF's own modules to the YANG library, if the trees contain it. */
void api_add_modules(const struct ly_ctx *own, struct lyd_node *trees);

/** GET /.well-known/host-meta (RFC 8040, 3.1). */
enum outcome api_read_host_meta(struct request *request);

/** GET /restconf, and GET /restconf/yang-library-version (RFC 8040, 3.3). */
enum outcome api_read_root(struct request *request);
enum outcome api_read_version(struct request *request);

/** GET /restconf/operations (RFC 8040, 3.3.2). */
enum outcome api_read_operations(struct request *request);

#endif
