/*
 * Which leaf of the module stands for which setting of slurm.conf: the tables of both directions.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_LEAVES_H
#define NORIA_COMPUTE_MODEL_LEAVES_H

#include "backends/compute/model/pool.h"

/** Room for a value that conf_leaf_value() makes. */
#define CONF_VALUE_SIZE 32

/** How Slurm reads a value. */
enum conf_type {
    CONF_TEXT,
    CONF_WORDS, /**< With commas between them; each is a value of a leaf-list. */
    CONF_HOSTS, /**< A list of hosts; the leaf-list may have it in pieces. */
    CONF_NUMBER,
    CONF_SECONDS, /**< A decimal number, as atoi(3) reads it. */
    CONF_TRUTH,
    CONF_STATE,
    CONF_MINUTES,
};

/** A setting and its leaf. Tables end with one without a name. */
struct conf_leaf {
    const char *name, *leaf;
    enum conf_type type;
};

/** The leaves of a node, of a partition, and of the container power-saving. */
extern const struct conf_leaf conf_node_leaves[], conf_partition_leaves[], conf_power_leaves[];

/** The row of a table for a setting, or NULL. */
const struct conf_leaf *conf_leaf_of(const struct conf_leaf *table,
                                     const struct conf_setting *setting);

/**
 * A value of slurm.conf as its leaf has it.
 * @return The value itself, the buffer or a static string; NULL if Slurm cannot read the value.
 */
const char *conf_leaf_value(const struct conf_leaf *leaf, const char *value,
                            char buffer[CONF_VALUE_SIZE]);

#endif
