/*
 * A NETCONF session with an agent: requests and their replies, as trees of libyang.
 *
 * Framing and hello are libnetconf2's. A session begins without the agent's YANG modules, so that
 * it is there at once: data are then opaque nodes of libyang, whose names and values can be read
 * (LYD_NAME(), lyd_get_value(), lyd_child(); data.h) and nothing more. session_schema() loads the
 * modules, and what is read after that has types.
 *
 * One thread. All errors go into a struct error (base/outcome.h): REFUSED is what the agent
 * answered, FAILED that there was no answer.
 */
#ifndef NORIA_CLIENT_SESSION_H
#define NORIA_CLIENT_SESSION_H

#include <libyang/libyang.h>
#include <nc_client.h>
#include <stdbool.h>

#include "base/outcome.h"
#include "cli/modules.h"

struct session;

/**
 * Begin a session.
 * @param host "[USER@]HOST[:PORT]" to reach an agent through ssh(1), port 830 if none is named; the
 * words of the environment variable NORIA_SSH, if it is there, are the command in place of "ssh".
 * NULL: the agent of this node.
 * @param socket The local agent's socket; NULL: the usual one. Ignored with a host.
 * @param with_private The session's candidate is a private one.
 * @param[out] session To be ended with session_close().
 * @param[out] err Why there is none, and what to do: start the agent, become root.
 */
enum outcome session_open(const char *host, const char *socket, bool with_private,
                          struct session **session, struct error *err);

/** Have a member of the agent's device group serve the rest of a session. Loads the schema. */
enum outcome session_forward(struct session *session, const char *member, struct error *err);

/** Begin one more session by the same way as another, and forward it unless member is NULL. NULL
 * after a failure. */
enum outcome session_open_member(const struct session *like, const char *member,
                                 struct session **session, struct error *err);

/** Whether the session's candidate is a private one. */
bool session_has_private(const struct session *session);

/** The member that a session is forwarded to, or NULL. Belongs to the session. */
const char *session_member(const struct session *session);

/** End a session and free it with its context; trees that came from it must be gone. NULL is legal.
 */
void session_close(struct session *session);

/** The same just before the program ends: the context is not freed, which takes milliseconds. */
void session_close_last(struct session *session);

/**
 * The context of the agent's YANG modules, in the revisions and with the features that the agent
 * has. The first call loads them all, which takes some 50 ms: standard ones from the installed
 * folders, others from the cache (~/.cache/noria/yang), or else from the agent, by get-schema.
 * @return It belongs to the session; NULL: failed, and err says why.
 */
struct ly_ctx *session_schema(struct session *session, struct error *err);

/**
 * The same for one line, sooner: only some modules, chosen by the name that the line begins with.
 * A line that is wrong by these modules may be right by more of them.
 */
struct ly_ctx *session_schema_of(struct session *session, enum module_choice choice,
                                 const char *name, struct error *err);

/**
 * Read configuration and state: <get>.
 * @param filter An XPath with module names as prefixes ("/noria-vrrp:vrrp/instance"), or, if it
 * begins with '<', the elements of a subtree filter. NULL: everything.
 * @param[out] data The first of the top-level nodes, to be freed with lyd_free_siblings(); NULL if
 * there is nothing. Typed once session_schema() was called.
 */
enum outcome session_get(struct session *session, const char *filter, struct lyd_node **data,
                         struct error *err);

/** Read the configuration of a datastore: <get-config>; else as session_get(). */
enum outcome session_get_config(struct session *session, NC_DATASTORE source, const char *filter,
                                struct lyd_node **data, struct error *err);

/**
 * Call an operation or an action that is given as XML, without <rpc> around it. Loads the schema.
 * @param xml <show-connections xmlns="urn:noria:yang:noria-ipvs"/>; an action stands in the nodes
 * above it: <virtual-servers xmlns="..."><virtual-server><name>web</name><drain xmlns="..."/>...
 * @param[out] reply The operation's node with its output as children, to be freed with
 * lyd_free_all(); NULL if the agent said <ok/>. May be NULL.
 */
enum outcome session_call(struct session *session, const char *xml, struct lyd_node **reply,
                          struct error *err);

/**
 * Send any request of libnetconf2 (nc_rpc_edit(), nc_rpc_commit(), ...) and take its reply.
 * @param rpc Freed in any case; NULL is an error.
 * @param[out] reply As of session_call().
 * @param[out] err Several errors of the agent are one message with a line for each; path, tag and
 * session-id are the first one's.
 */
enum outcome session_send(struct session *session, struct nc_rpc *rpc, struct lyd_node **reply,
                          struct error *err);

/**
 * Wait for the next notification. Needs session_schema() and a subscription before.
 * @param wait_ms How long; -1: until one comes.
 * @param[out] time When it happened, as RFC 3339 has it; to be freed.
 * @param[out] notification To be freed with lyd_free_all(); NULL: none came in time.
 */
enum outcome session_notification(struct session *session, int wait_ms, char **time,
                                  struct lyd_node **notification, struct error *err);

/** Whether the agent still answers in the session: it has not ended it, nor ended itself. */
bool session_is_open(const struct session *session);

/** The number by which the agent knows the session. */
uint32_t session_id(const struct session *session);

/** Whom the session is with, for messages: "the agent" or a host's name. */
const char *session_peer(const struct session *session);

#endif
