/*
 * An HTTP request with its answer. Only the serving thread uses the request.
 *
 * The functions that serve a method return DONE with request->answer, or REFUSED or FAILED with
 * request->rpc.error, of which answer_error() makes the answer.
 */
#ifndef NORIA_RESTCONF_REQUEST_H
#define NORIA_RESTCONF_REQUEST_H

#include "agent/restconf/messages.h"
#include "agent/restconf/syntax/body.h"
#include "agent/restconf/syntax/path.h"
#include "agent/restconf/syntax/query.h"
#include "agent/rpc/rpc.h"
#include "base/log.h"

/** The settings, and the root of all resources. */
#define RESTCONF "/noria-restconf:restconf"
#define RESTCONF_ROOT "/restconf"

#define RESTCONF_NAMESPACE "urn:ietf:params:xml:ns:yang:ietf-restconf"

extern struct log_area log_area_restconf;
#define AREA_RESTCONF (&log_area_restconf)

/** Methods. Bits, for sets of them; 0 is any other method. */
enum method {
    METHOD_GET = 1,
    METHOD_HEAD = 2,
    METHOD_POST = 4,
    METHOD_PUT = 8,
    METHOD_PATCH = 16,
    METHOD_DELETE = 32,
    METHOD_OPTIONS = 64,
};

/** Where data are read. Edits are always of running. */
enum store {
    STORE_DATA, /**< /data: as NETCONF's get, or with content=config as its get-config. */
    STORE_RUNNING,
    STORE_CANDIDATE,
    STORE_STARTUP,
    STORE_INTENDED,
    STORE_OPERATIONAL,
};

/** What the client gets. */
struct answer {
    unsigned status;     /**< 0 until it is known. */
    struct text headers; /**< Names and values, each ended by a zero. */
    const char *type;    /**< Of the body; NULL: that of the request's format. Static. */
    struct text body;
};

/** A request. End it with request_release(). */
struct request {
    struct rpc rpc; /**< Who asks, and the error. */
    const struct models *models;
    const char *texts[ASK_TEXTS]; /**< Borrowed; none is NULL. */
    struct text content;          /**< The body, as it came. */
    enum method method;
    enum format format; /**< Of the answer. */
    bool acceptable;    /**< The client takes that format. */
    char *uri;          /**< A copy, which is cut into pieces. */
    enum store store;
    const char *path; /**< Within the store. */
    struct target target;
    struct query query;
    struct body body;
    struct answer answer;
};

/* route.c */

/** Find the method, and the format of the answer, in request->texts. */
void request_begin(struct request *request);

/** Whether a request needs no login. */
bool request_is_public(const struct request *request);

/** Serve a request, after its login. */
enum outcome request_serve(struct request *request);

/** Read request->content into request->body. @param patch A YANG Patch is expected. */
enum outcome request_read_body(struct request *request, bool patch);

/** Check that the user may execute the NETCONF operation that does the same (RFC 8341, 3.2.3). */
enum outcome request_check_access(struct request *request, const char *operation);

/** Free what a request owns. */
void request_release(struct request *request);

/* The methods, for a target that takes them. */

/** GET and HEAD of data. read.c */
enum outcome request_read_data(struct request *request);

/** The same of a target in a given tree. @param tree Taken; NULL: there was no memory. */
enum outcome request_read_tree(struct request *request, struct lyd_node *tree);

/** POST, PUT, PATCH and DELETE of data. edit.c */
enum outcome request_edit(struct request *request);

/** POST to an rpc or an action. invoke.c */
enum outcome request_invoke(struct request *request);

#endif
