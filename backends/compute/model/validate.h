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
     * The configuration before a user's commit. Entries that differ from it are checked for values
     * that Slurm would misread. If NULL, no value is rejected, because the configuration has
     * already been stored.
     */
    const struct snapshot *former;
};

/**
 * Check that the configured names are consistent, and that no setting that somebody else has
 * written in the file would be lost.
 */
enum outcome conf_check(const struct conf_subject *subject, const struct conf_pool *disk,
                        struct error *err);

/**
 * Check that the generated file defines a complete pool, and that Slurm would interpret it as
 * configured.
 */
enum outcome conf_check_result(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

/* The following are internal to validate.c and value_checks.c. */

/** A function that checks one entry of a list. @param path The YANG path of the entry. */
typedef enum outcome (*conf_check_fn)(void *arg, const struct lyd_node *node, const char *path);

/**
 * Call a check function for each entry of a configuration unit, and stop at the first result that
 * is not DONE.
 * @param changed Check only the entries that a user's commit changes.
 */
enum outcome conf_check_each(const struct conf_subject *subject, const char *unit, bool changed,
                             conf_check_fn function, void *arg, struct error *err);

/** Check the values of the entries that a user's commit changes. */
enum outcome conf_check_values(const struct conf_subject *subject, struct error *err);

/**
 * Check that included files do not override the changed entries, and that Slurm can use those
 * entries.
 */
enum outcome conf_check_effect(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

#endif
