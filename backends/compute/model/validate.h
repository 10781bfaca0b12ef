/*
 * Validates a pool's configuration beyond what its YANG module can express.
 *
 * Pure functions. Any thread. A check that fails returns REFUSED, with a message that says what to
 * change.
 */
#ifndef NORIA_COMPUTE_MODEL_VALIDATE_H
#define NORIA_COMPUTE_MODEL_VALIDATE_H

#include "backends/compute/model/wanted_conf.h"

/** The configuration to validate. All pointers are borrowed. */
struct conf_subject {
    const struct schema *schema;
    const struct snapshot *running;
    /**
     * The configuration before a user's commit. The entries that the commit changes are checked for
     * values that Slurm would misread. NULL skips these checks; it is used for a configuration that
     * has already been stored, and so must not be rejected.
     */
    const struct snapshot *former;
};

/**
 * Check that the configured names are consistent, and that rewriting slurm.conf would not lose a
 * setting that was written there by hand.
 */
enum outcome conf_check(const struct conf_subject *subject, const struct conf_pool *disk,
                        struct error *err);

/**
 * Check that the generated file defines a complete pool, and that Slurm would interpret it as
 * configured.
 */
enum outcome conf_check_result(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

/* The following declarations are only for use by validate.c and value_checks.c. */

/** A function that checks one entry of a list. @param path The YANG path of the entry. */
typedef enum outcome (*conf_check_fn)(void *arg, const struct lyd_node *node, const char *path);

/**
 * Call a check function for each configuration entry at the schema path `unit`, such as each
 * partition. Stop at the first result that is not DONE.
 * @param changed Check only the entries that a user's commit changes.
 */
enum outcome conf_check_each(const struct conf_subject *subject, const char *unit, bool changed,
                             conf_check_fn function, void *arg, struct error *err);

/** Check the values of the entries that a user's commit changes. */
enum outcome conf_check_values(const struct conf_subject *subject, struct error *err);

/**
 * Check the settings that a user's commit changes: no file that slurm.conf includes may override
 * them, and Slurm must be able to use them.
 */
enum outcome conf_check_effect(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

#endif
