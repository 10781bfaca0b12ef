/*
 * Maps the settings of slurm.conf to the leaves of the YANG module. The same tables serve for both
 * directions.
 *
 * Pure functions. Any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_LEAVES_H
#define NORIA_COMPUTE_MODEL_LEAVES_H

#include "backends/compute/model/pool.h"

/** The buffer size for conf_leaf_value(). */
#define CONF_VALUE_SIZE 32

/** How Slurm interprets the value of a setting. */
enum conf_type {
    CONF_TEXT,
    CONF_WORDS, /**< A comma-separated list. Each word is one value of a leaf-list. */
    CONF_HOSTS, /**< A host list, which may be split over several values of a leaf-list. */
    CONF_NUMBER,
    CONF_SECONDS, /**< A decimal number, as atoi(3) reads it. */
    CONF_TRUTH,
    CONF_STATE,
    CONF_MINUTES,
};

/** Maps a setting of slurm.conf to a YANG leaf. A table ends with an element whose name is NULL. */
struct conf_leaf {
    const char *name, *leaf;
    enum conf_type type;
};

/** The mapping tables for a node, for a partition, and for the container power-saving. */
extern const struct conf_leaf conf_node_leaves[], conf_partition_leaves[], conf_power_leaves[];

/** Return the table's row for a setting, or NULL if the setting has no leaf. */
const struct conf_leaf *conf_leaf_of(const struct conf_leaf *table,
                                     const struct conf_setting *setting);

/**
 * Convert a value from slurm.conf to the form of its YANG leaf.
 * @return The argument 'value', the buffer or a static string. NULL if Slurm could not parse the
 *     value.
 */
const char *conf_leaf_value(const struct conf_leaf *leaf, const char *value,
                            char buffer[CONF_VALUE_SIZE]);

#endif
