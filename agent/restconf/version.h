/*
 * The ETag and Last-Modified of the running configuration, and conditional requests (RFC 8040,
 * 3.4.1; RFC 7232). Every resource has the version of the whole datastore. Call the functions on
 * the request's thread.
 */
#ifndef NORIA_RESTCONF_VERSION_H
#define NORIA_RESTCONF_VERSION_H

#include "agent/restconf/request.h"

/** Add the headers ETag and Last-Modified to the reply. */
void version_tell(struct request *request, const struct snapshot *running);

/**
 * The result of evaluating the headers If-Match, If-None-Match, If-Modified-Since and
 * If-Unmodified-Since.
 */
enum precondition {
    PRECONDITION_HOLDS,
    /** The client already has this version. A read gets status 304, an edit 412. */
    PRECONDITION_KNOWN,
    PRECONDITION_FAILED, /**< The request gets status 412. */
};

/**
 * Evaluate the conditional headers of a request.
 * @param exists Whether the target exists, which decides whether "*" matches.
 */
enum precondition version_compare(const struct request *request, const struct snapshot *running,
                                  bool exists);

/** Refuse a request whose precondition does not hold. @return REFUSED. */
enum outcome version_refuse(struct error *err);

#endif
