/*
 * Requests that NETCONF and RESTCONF have in common: operations without a session, and their
 * errors.
 *
 * A request belongs to the wire's thread that serves it, which is never the core thread. An
 * operation returns DONE, or REFUSED or FAILED with rpc->error.
 */
#ifndef NORIA_RPC_RPC_H
#define NORIA_RPC_RPC_H

#include "agent/access/access.h"
#include "agent/transaction/operations.h"
#include "base/text.h"

struct session;

/** A request at work. */
struct rpc {
    struct session *session; /**< NETCONF's; NULL on another wire. This folder never looks at it. */
    struct agent *agent;
    struct origin origin;
    struct access access;           /**< What its user may do. */
    const struct lyd_node *request; /**< The node of the rpc or action. Borrowed. */
    int asker;                      /**< Hangs up when nobody waits for the answer. Borrowed. */
    struct error error;             /**< Why it was not done. */
    bool protocol;                  /**< The error is in the request, not in the data. */
    bool close;                     /**< The session ends after the reply. */
    char *data;                     /**< For the output node "data", where there is one. Owned. */
    bool data_is_text;              /**< It is text, else XML. */
    struct lyd_node *output;        /**< The operation's node with its output. Owned. */
};

/* rpc.c */

/** Begin rpc->access, and check that the user may execute rpc->request (RFC 8341, 3.1.3). */
enum outcome rpc_check_access(struct rpc *rpc);

/** Whether rpc_run() carries an operation out. The others need a NETCONF session. */
bool rpc_can_run(struct agent *agent, const struct lysc_node *operation);

/** Carry rpc->request out, after rpc_check_access(). */
enum outcome rpc_run(struct rpc *rpc);

/** Free what a request owns. */
void rpc_clear(struct rpc *rpc);

/** The operations of noria-history. */
enum outcome rpc_get_revision(struct rpc *rpc);
enum outcome rpc_compare_revision(struct rpc *rpc);
enum outcome rpc_rollback(struct rpc *rpc);

/** An operation that a backend serves (backend.h); refuses what none does. */
enum outcome rpc_backend(struct rpc *rpc);

/** Find the backend that serves an operation. @return NULL: none does. */
const struct backend_operation *rpc_backend_find(struct agent *agent, const struct lysc_node *node,
                                                 struct backend **backend);

/* rpc_parameter.c */

/** A parameter of the request by name, or NULL. */
const struct lyd_node *rpc_parameter(const struct rpc *rpc, const char *name);

/** The value of a parameter that is a leaf, or a fallback. */
const char *rpc_value(const struct rpc *rpc, const char *name, const char *fallback);

/** refuse() for an error in the request: error-type protocol. */
enum outcome rpc_refuse(struct rpc *rpc, enum error_tag tag, const char *element,
                        const char *format, ...) __attribute__((format(printf, 4, 5)));

/* rpc_error.c */

/** The element of an error. */
enum rpc_error_form {
    RPC_ERROR_NETCONF,  /**< <rpc-error> (RFC 6241, 4.3). */
    RPC_ERROR_RESTCONF, /**< <error> (RFC 8040, 7.1). */
};

/**
 * Write an error as XML, in the default namespace. Of long names and paths, which clients gave, a
 * part is told.
 * @param ctx The modules whose names are prefixes in the error's paths.
 * @param protocol The error is in the request, not in the data.
 */
void rpc_error_write(const struct ly_ctx *ctx, const struct error *err, bool protocol,
                     enum rpc_error_form form, struct text *text);

/** The error-type. A static string. @param protocol As in rpc_error_write(). */
const char *rpc_error_type(const struct error *err, bool protocol);

/** The error-path as it may be told: no secrets, and not too long. @return To be freed; or NULL. */
char *rpc_error_path(const struct error *err);

/** Add a text to XML, escaped and mended. @param limit The most bytes that are taken of it. */
void rpc_add_escaped(struct text *xml, const char *string, size_t limit);

#endif
