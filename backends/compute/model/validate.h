/*
 * What a configuration has to be beside what its module says.
 *
 * Pure functions; any thread. Each ends with REFUSED and a message that says what to change.
 */
#ifndef NORIA_COMPUTE_MODEL_VALIDATE_H
#define NORIA_COMPUTE_MODEL_VALIDATE_H

#include "backends/compute/model/wanted_conf.h"

/** The configuration that is checked. Everything is borrowed. */
struct conf_subject {
    const struct schema *schema;
    const struct snapshot *running;
    /**
     * What a person's commit begins from: the entries that differ from it are checked for values
     * that Slurm would read in another way. NULL: no value is refused, as it was stored before.
     */
    const struct snapshot *former;
};

/** Check that names fit together, and that nothing is lost of the lines that others have written.
 */
enum outcome conf_check(const struct conf_subject *subject, const struct conf_pool *disk,
                        struct error *err);

/** Check that the new file is a whole pool, and means what is configured. */
enum outcome conf_check_result(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

/* For validate.c and values.c. */

/** A check of one entry of a list. @param path Of the entry. */
typedef enum outcome (*conf_check_fn)(void *arg, const struct lyd_node *node, const char *path);

/**
 * Check the entries of a unit until one is not DONE.
 * @param changed Only those that a person's commit changes.
 */
enum outcome conf_check_each(const struct conf_subject *subject, const char *unit, bool changed,
                             conf_check_fn function, void *arg, struct error *err);

/** Check the values of the entries that a person's commit changes. */
enum outcome conf_check_values(const struct conf_subject *subject, struct error *err);

/** Check that included files do not override these entries, and that Slurm can use them. */
enum outcome conf_check_effect(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err);

#endif
