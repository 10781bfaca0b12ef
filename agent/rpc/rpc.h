/*
 * Request handling that NETCONF and RESTCONF share: the operations that need no session, and error
 * replies.
 *
 * A request belongs to the protocol thread that serves it, which is never the core thread. An
 * operation returns DONE, or sets rpc->error and returns REFUSED or FAILED.
 */
#ifndef NORIA_RPC_RPC_H
#define NORIA_RPC_RPC_H

#include "agent/access/access.h"
#include "agent/transaction/operations.h"
#include "base/text.h"

struct session;

/** A request in progress. */
struct rpc {
    /** The NETCONF session, or NULL for another protocol. The code in agent/rpc does not use it. */
    struct session *session;
    struct agent *agent;
    struct origin origin;
    struct access access;           /**< The access rights of the request's user. */
    const struct lyd_node *request; /**< The node of the rpc or action. Borrowed. */
    /**
     * A descriptor on which poll() reports a hang-up once the requester no longer waits for the
     * reply. Borrowed.
     */
    int asker;
    struct error error; /**< Why the request was refused or has failed. */
    bool protocol;      /**< The error is in the request, not in the data. */
    bool close;         /**< The session ends after the reply. */
    char *data; /**< The content of the output node "data", if the operation has one. Owned. */
    bool data_is_text;       /**< `data` is plain text rather than XML. */
    struct lyd_node *output; /**< The operation's node with its output. Owned. */
};

/* The following functions are in rpc.c. */

/** Initialise rpc->access, and check that the user may execute rpc->request (RFC 8341, 3.1.3). */
enum outcome rpc_check_access(struct rpc *rpc);

/**
 * Return whether rpc_run() can execute an operation. All other operations need a NETCONF session.
 */
bool rpc_can_run(struct agent *agent, const struct lysc_node *operation);

/** Execute rpc->request. Call rpc_check_access() first. */
enum outcome rpc_run(struct rpc *rpc);

/** Free what a request owns. */
void rpc_clear(struct rpc *rpc);

/** Execute the operations of the YANG module noria-history. */
enum outcome rpc_get_revision(struct rpc *rpc);
enum outcome rpc_compare_revision(struct rpc *rpc);
enum outcome rpc_rollback(struct rpc *rpc);

/**
 * Execute an operation that a backend serves (backend.h). Reject the operation if no backend serves
 * it.
 */
enum outcome rpc_backend(struct rpc *rpc);

/**
 * Find the backend that serves an operation, and its handler. Return NULL if no backend serves it.
 */
const struct backend_operation *rpc_backend_find(struct agent *agent, const struct lysc_node *node,
                                                 struct backend **backend);

/* The following functions are in rpc_parameter.c. */

/** Return the request's input parameter with the given name, or NULL if it is absent. */
const struct lyd_node *rpc_parameter(const struct rpc *rpc, const char *name);

/** Return the value of an input leaf of the request, or `fallback` if the leaf is absent. */
const char *rpc_value(const struct rpc *rpc, const char *name, const char *fallback);

/** Like refuse(), but for an error in the request itself, which gets the error-type "protocol". */
enum outcome rpc_refuse(struct rpc *rpc, enum error_tag tag, const char *element,
                        const char *format, ...) __attribute__((format(printf, 4, 5)));

/* The following functions are in rpc_error.c. */

/** The XML element in which an error is reported. */
enum rpc_error_form {
    RPC_ERROR_NETCONF,  /**< <rpc-error> (RFC 6241, 4.3). */
    RPC_ERROR_RESTCONF, /**< <error> (RFC 8040, 7.1). */
};

/**
 * Write an error as XML, in the default namespace. Long names and paths that came from the client
 * are truncated.
 * @param ctx Holds the modules whose names are prefixes in the error's paths.
 * @param protocol Whether the error is in the request rather than in the data.
 */
void rpc_error_write(const struct ly_ctx *ctx, const struct error *err, bool protocol,
                     enum rpc_error_form form, struct text *text);

/**
 * Return the error-type of an error, as a static string.
 * @param protocol Whether the error is in the request rather than in the data.
 */
const char *rpc_error_type(const struct error *err, bool protocol);

/**
 * Return the error-path in a form that is safe to report: without secrets, and of limited length.
 * The caller frees the result, which may be NULL.
 */
char *rpc_error_path(const struct error *err);

/**
 * Append a string to XML. Markup is escaped, and invalid characters are replaced.
 * @param limit The maximum number of bytes to take from the string.
 */
void rpc_add_escaped(struct text *xml, const char *string, size_t limit);

#endif
