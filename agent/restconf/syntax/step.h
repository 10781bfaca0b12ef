/*
 * From an edit of one target, by a method or in a YANG Patch, to an edit of the datastore.
 *
 * The nodes above the target have the operation none: they must exist, and are left as they are.
 * Any thread, on targets of its own.
 */
#ifndef NORIA_RESTCONF_STEP_H
#define NORIA_RESTCONF_STEP_H

#include "agent/restconf/syntax/path.h"
#include "agent/transaction/edit_steps.h"

/** What is to be done with a target. */
struct step_order {
    const char *operation;      /**< As ietf-netconf:operation: "merge". */
    bool must_exist;            /**< The edit may not create the target. */
    const char *where;          /**< Its place in its list: "first", "before"; or NULL. */
    const struct target *point; /**< The entry that "before" and "after" refer to; or NULL. */
};

/** Refuse a target that no edit can have: state, an operation, a key, or a whole list. */
enum outcome step_check_target(const struct target *target, struct error *err);

/**
 * Make the edit.
 * @param target With its content, unless it is deleted. It holds the edit, so it outlives the step.
 */
enum outcome step_make(struct target *target, const struct step_order *order,
                       struct edit_step *step, struct error *err);

#endif
