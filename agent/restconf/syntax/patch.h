/*
 * Converts the body of a YANG Patch (RFC 8072) to edits of the datastore. A patch has no lock, and
 * belongs to one thread.
 */
#ifndef NORIA_RESTCONF_PATCH_H
#define NORIA_RESTCONF_PATCH_H

#include "agent/restconf/syntax/body.h"
#include "agent/transaction/edit_steps.h"

/** The name and the namespace of the YANG Patch module. */
#define PATCH_MODULE "ietf-yang-patch"
#define PATCH_NAMESPACE "urn:ietf:params:xml:ns:yang:ietf-yang-patch"

/**
 * The maximum number of edits in one patch. It is limited because other commits wait while the
 * edits are applied.
 */
#define PATCH_EDITS_MAX 1000

/**
 * A parsed YANG Patch. Zero-initialise it, and free its contents with patch_clear(). The request
 * body owns the strings.
 */
struct patch {
    const char *id;      /**< The patch-id; NULL if the body is not a patch at all. */
    const char *comment; /**< May be NULL. */
    /**
     * The edits to apply, in order. steps[0] only checks that the resource in the request's URL
     * exists. The patch owns the array and the data trees in it.
     */
    struct edit_step *steps;
    /**
     * The edit-id of each element of `steps`. It is NULL for steps[0]. The patch owns the array.
     */
    const char **edit_ids;
    size_t count;
    const char *refused; /**< The edit-id of the rejected edit, or NULL. */
};

/**
 * Parse a YANG Patch.
 * @param resource The path of the request. The targets of the edits are relative to it.
 */
enum outcome patch_read(const struct models *models, const char *resource,
                        const struct element *top, struct patch *patch, struct error *err);

/** Free what a patch owns, and empty it. */
void patch_clear(struct patch *patch);

#endif
