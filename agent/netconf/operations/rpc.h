/*
 * Handles NETCONF requests: parses each one, runs its operation, and writes the reply.
 *
 * The code runs on the sessions' threads. Each family of operations has a file; reply.c writes the
 * replies.
 */
#ifndef NORIA_NETCONF_RPC_H
#define NORIA_NETCONF_RPC_H

#include "agent/netconf/internal.h"
#include "agent/rpc/reading.h"

#define NETCONF_BASE "urn:ietf:params:xml:ns:netconf:base:1.0"

/**
 * Serve the request that is waiting in the session's message channel (session->link). Runs on the
 * session's thread.
 * @param[out] reply Empty, with `may_fail` set. It gets the complete reply, or is marked as failed.
 *     Free it with text_free().
 * @return false if there is no reply, in which case the session must end.
 */
bool rpc_serve(struct session *session, struct text *reply);

/*
 * The operations. Each runs on its session's thread and returns DONE, or REFUSED or FAILED with
 * rpc->error.
 */

/** forward-session (noria-device-group). */
enum outcome rpc_forward_session(struct rpc *rpc);
/** Relay the requests and replies of a session that has called forward-session, until it ends. */
void rpc_run_forwarded(struct session *session);
/** get (RFC 6241, 7.7). */
enum outcome rpc_get(struct rpc *rpc);
/** get-config (RFC 6241, 7.1). */
enum outcome rpc_get_config(struct rpc *rpc);
/** edit-config (RFC 6241, 7.2). */
enum outcome rpc_edit_config(struct rpc *rpc);
/** copy-config (RFC 6241, 7.3). */
enum outcome rpc_copy_config(struct rpc *rpc);
/** delete-config (RFC 6241, 7.4). */
enum outcome rpc_delete_config(struct rpc *rpc);
/** lock (RFC 6241, 7.5). */
enum outcome rpc_lock(struct rpc *rpc);
/** unlock (RFC 6241, 7.6). */
enum outcome rpc_unlock(struct rpc *rpc);
/** close-session (RFC 6241, 7.8). */
enum outcome rpc_close_session(struct rpc *rpc);
/** kill-session (RFC 6241, 7.9). */
enum outcome rpc_kill_session(struct rpc *rpc);
/** commit (RFC 6241, 8.3.4.1). */
enum outcome rpc_commit(struct rpc *rpc);
/** cancel-commit (RFC 6241, 8.4.4.1). */
enum outcome rpc_cancel_commit(struct rpc *rpc);
/** discard-changes (RFC 6241, 8.3.4.2). */
enum outcome rpc_discard_changes(struct rpc *rpc);
/** update (draft-ietf-netconf-privcand). */
enum outcome rpc_update(struct rpc *rpc);
/** validate (RFC 6241, 8.6.4.1). */
enum outcome rpc_validate(struct rpc *rpc);
/** get-schema (RFC 6022, 3.1). */
enum outcome rpc_get_schema(struct rpc *rpc);
enum outcome rpc_get_data(struct rpc *rpc);
enum outcome rpc_edit_data(struct rpc *rpc);

/** create-subscription (RFC 5277, 2.1.1). */
enum outcome rpc_create_subscription(struct rpc *rpc);

/** backup and restore (noria-agent). */
enum outcome rpc_backup(struct rpc *rpc);
enum outcome rpc_restore(struct rpc *rpc);

/**
 * Read netconf-state (RFC 6022). This is the callback extra_state.read, for readers over any
 * protocol. Defined in monitoring.c.
 */
enum outcome monitoring_read(struct rpc *rpc, struct lyd_node **tree);

/* The following names belong to rpc_place.c. */

/**
 * Get the datastore that the child of a parameter such as <source> or <target> names.
 * @param[out] inline_config Receives the child if it is an inline <config>. Pass NULL to forbid an
 *     inline <config>.
 */
enum outcome rpc_datastore(struct rpc *rpc, const char *parameter, enum datastore *datastore,
                           const struct lyd_node **inline_config);

/** Where a configuration is: in exactly one of a datastore, an inline <config> or a URL. */
struct rpc_place {
    bool is_datastore;
    enum datastore datastore;
    const struct lyd_node *config; /**< An inline <config>. Borrowed. */
    const char *url;               /**< Borrowed. */
};

/**
 * Get the datastore, inline <config> or URL that a parameter such as <source> or <target> names.
 */
enum outcome rpc_place(struct rpc *rpc, const char *parameter, struct rpc_place *place);

/** Return an edit's parameter default-operation, or merge if it is absent. */
enum default_operation rpc_default_operation(const struct rpc *rpc);

/**
 * Get the configuration in an inline <config>.
 * @param[out] data The first top-level node. NULL with DONE means an empty configuration.
 */
enum outcome rpc_inline(struct rpc *rpc, const struct lyd_node *config, struct lyd_node **data);

/**
 * Get the configuration of an inline <config> or a URL.
 * @param[out] owner The tree that holds the data if it was read from a file. Free it with
 *     lyd_free_all().
 */
enum outcome rpc_place_config(struct rpc *rpc, const struct rpc_place *place,
                              struct lyd_node **owner, struct lyd_node **data);

/**
 * Get the configuration datastore that a leaf of type datastore-ref names (RFC 8342,
 * ietf-datastores). Any other datastore is refused with rpc_refuse_datastore().
 */
enum outcome rpc_datastore_named(struct rpc *rpc, const struct lyd_node *leaf, const char *good,
                                 enum datastore *datastore);

/**
 * Refuse the datastore that a leaf names, with invalid-value.
 * @param good The valid datastores, as text for the error message.
 */
enum outcome rpc_refuse_datastore(struct rpc *rpc, const struct lyd_node *leaf, const char *good);

/* The following functions are defined in reply.c. */

/**
 * Write the reply to a request, whether it succeeded or failed.
 * @param envelope The request's <rpc> element. The reply copies its prefix and attributes.
 */
void reply_write(struct rpc *rpc, enum outcome outcome, const struct lyd_node *envelope,
                 struct text *reply);

/**
 * Write an error reply.
 * @param envelope As in reply_write(), or NULL if the request had no readable <rpc> element.
 * @param protocol The error is in the request, not in the data.
 */
void reply_write_error(const struct ly_ctx *ctx, const struct lyd_node *envelope,
                       const struct error *err, bool protocol, struct text *reply);

#endif
