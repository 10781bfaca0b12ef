/*
 * Outcomes and errors of requests.
 *
 * A request has one of three outcomes. DONE is success. REFUSED is the client's fault, and the
 * error says what to change. FAILED is the fault of the agent or an engine, and the error says what
 * was tried. NETCONF and SNMP each map outcomes in one place (agent/netconf/operations/reply.c,
 * agent/snmp).
 *
 * A struct error belongs to the caller. No function here keeps a pointer to it.
 */
#ifndef NORIA_OUTCOME_H
#define NORIA_OUTCOME_H

#include <stdint.h>

#include "base/alloc.h"

/** The result of a request. */
enum outcome {
    DONE = 0, /**< The request has succeeded. */
    REFUSED,  /**< The request is wrong; nothing was changed. */
    FAILED,   /**< The request is valid, but the agent or an engine could not carry it out. */
};

/** The error-tags of RFC 6241, appendix A, that the agent itself reports. */
enum error_tag {
    TAG_OPERATION_FAILED = 0,
    TAG_IN_USE,
    TAG_INVALID_VALUE,
    TAG_MISSING_ATTRIBUTE,
    TAG_BAD_ATTRIBUTE,
    TAG_UNKNOWN_ATTRIBUTE,
    TAG_MISSING_ELEMENT,
    TAG_BAD_ELEMENT,
    TAG_UNKNOWN_ELEMENT,
    TAG_UNKNOWN_NAMESPACE,
    TAG_ACCESS_DENIED,
    TAG_LOCK_DENIED,
    TAG_RESOURCE_DENIED,
    TAG_ROLLBACK_FAILED,
    TAG_DATA_EXISTS,
    TAG_DATA_MISSING,
    TAG_OPERATION_NOT_SUPPORTED,
    TAG_TOO_BIG,
    TAG_MALFORMED_MESSAGE,
};

/** The details of an error. Initialise it with {0}, and free it with error_clear(). */
struct error {
    enum outcome outcome;
    enum error_tag tag;
    char *path;    /**< error-path, an XPath with module names as prefixes, or NULL. Owned. */
    char *app_tag; /**< error-app-tag or NULL. Owned. */
    char *message; /**< What is wrong and what to do. Owned. */
    char *element; /**< bad-element (or the element of a bad-attribute) or NULL. Owned. */
    char *detail;  /**< The bad-attribute or bad-namespace, depending on the tag, or NULL. Owned. */
    /** The name of a mandatory choice that has no case (missing-choice), or NULL. Owned. */
    char *missing_choice;
    /**
     * For the error data-not-unique: the paths of the offending leaves, each followed by
     * ERROR_PATH_END. NULL otherwise. Owned.
     */
    char *non_unique;
    /** The session that holds the lock (lock-denied, in-use). 0 if the holder is not a session. */
    uint32_t session_id;
};

/**
 * Record that a request is wrong. If `err` already holds an error, that first error is kept.
 * @param err Receives the error. May be NULL.
 * @param tag The error-tag.
 * @param path The error-path, which is copied, or NULL.
 * @param format A printf format that says what is wrong and what to do. Long quoted strings in the
 *     message, which may come from the client, are truncated.
 * @return Always REFUSED, so that a function can end with "return refuse(...)".
 */
enum outcome refuse(struct error *err, enum error_tag tag, const char *path, const char *format,
                    ...) __attribute__((format(printf, 4, 5)));

/**
 * Record that a valid request could not be carried out. The first error is kept, as in refuse().
 * @param err Receives the error. May be NULL.
 * @param tag The error-tag, usually TAG_OPERATION_FAILED.
 * @param path The error-path, which is copied, or NULL.
 * @param format A printf format that says what was tried and why it did not work.
 * @return Always FAILED.
 */
enum outcome fail(struct error *err, enum error_tag tag, const char *path, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/**
 * Record an out-of-memory error with fail(), and return FAILED. This is for a large allocation, or
 * for a library's. Our own small ones cannot fail (alloc.h).
 */
enum outcome fail_memory(struct error *err);

/** Set an error's error-app-tag, unless it already has one. `err` may be NULL. */
void error_set_app_tag(struct error *err, const char *app_tag);

/** The terminator of each path in error.non_unique. It cannot occur in a path. */
#define ERROR_PATH_END "\x1f"

/**
 * Add the path of a leaf that violates a "unique" statement (RFC 7950, 15.1). `err` and `path` may
 * be NULL.
 */
void error_add_non_unique(struct error *err, const char *path);

/** Move an error: *to is cleared first, *from is left empty. */
void error_move(struct error *to, struct error *from);

/** Free what an error owns, and empty it. `err` may be NULL. */
void error_clear(struct error *err);

/**
 * Return the error's message, or a generic message if it has none. The result is never NULL, and
 * belongs to `err`.
 */
const char *error_message(const struct error *err);

/** The error-tag as RFC 6241 spells it. A static string. */
const char *error_tag_name(enum error_tag tag);

#endif
