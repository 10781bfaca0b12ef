/*
 * The version of running as ETag and Last-Modified, and requests that depend on it (RFC
 * 8040, 3.4.1; RFC 7232). The datastore's version stands for that of each resource. On the
 * request's thread.
 */
#ifndef NORIA_RESTCONF_VERSION_H
#define NORIA_RESTCONF_VERSION_H

#include "agent/restconf/request.h"

/** Add the headers ETag and Last-Modified to the answer. */
void version_tell(struct request *request, const struct snapshot *running);

/** What the headers If-Match, If-None-Match and If-...-Since say. */
enum precondition {
    PRECONDITION_HOLDS,
    PRECONDITION_KNOWN,  /**< The client has this version: 304 for a read, 412 for an edit. */
    PRECONDITION_FAILED, /**< 412. */
};

/** Evaluate them. @param exists Whether the target does, for "*". */
enum precondition version_compare(const struct request *request, const struct snapshot *running,
                                  bool exists);

/** Refuse a request whose precondition does not hold. @return REFUSED. */
enum outcome version_refuse(struct error *err);

#endif
