/*
 * YANG Patch (RFC 8072): from its body to edits of the datastore. A plain value of one thread.
 */
#ifndef NORIA_RESTCONF_PATCH_H
#define NORIA_RESTCONF_PATCH_H

#include "agent/restconf/syntax/body.h"
#include "agent/transaction/edit_steps.h"

/** The name of its module, and that module's namespace. */
#define PATCH_MODULE "ietf-yang-patch"
#define PATCH_NAMESPACE "urn:ietf:params:xml:ns:yang:ietf-yang-patch"

/** The most edits of one patch: other commits wait while they are made. */
#define PATCH_EDITS_MAX 1000

/** A patch. Zero-initialise it, and end it with patch_clear(). Strings are the body's. */
struct patch {
    const char *id;      /**< NULL: the body is no patch at all. */
    const char *comment; /**< Or NULL. */
    /** The first one only checks that the resource of the request exists. Owned, with the edits. */
    struct edit_step *steps;
    const char **edit_ids; /**< For each step; NULL for the first. Array owned. */
    size_t count;
    const char *refused; /**< The edit-id of the edit that is wrong, or NULL. */
};

/** Read a patch. @param resource The path of the request, which the edits' targets continue. */
enum outcome patch_read(const struct models *models, const char *resource,
                        const struct element *top, struct patch *patch, struct error *err);

/** Free what a patch owns, and empty it. */
void patch_clear(struct patch *patch);

#endif
