/*
 * Converts an edit of one target resource, from an HTTP method or from a YANG Patch, to an edit of
 * the datastore.
 *
 * The ancestors of the target get the NETCONF operation "none": they must exist, and stay
 * unchanged. Any thread may call the functions on targets that it owns.
 */
#ifndef NORIA_RESTCONF_STEP_H
#define NORIA_RESTCONF_STEP_H

#include "agent/restconf/syntax/path.h"
#include "agent/transaction/edit_steps.h"

/** The edit to apply to a target. */
struct step_order {
    const char *operation; /**< A value of ietf-netconf:operation, such as "merge". */
    bool must_exist;       /**< The edit must not create the target. */
    /** The target's position in its list, such as "first" or "before". May be NULL. */
    const char *where;
    const struct target *point; /**< The entry that "before" and "after" refer to. May be NULL. */
};

/** Reject a target that cannot be edited: state data, an operation, a key, or a whole list. */
enum outcome step_check_target(const struct target *target, struct error *err);

/**
 * Build the datastore edit for a target resource.
 * @param target Must already have its new content, unless it is to be deleted. `step` borrows the
 *     target's tree, so the target must outlive `step`.
 */
enum outcome step_make(struct target *target, const struct step_order *order,
                       struct edit_step *step, struct error *err);

#endif
