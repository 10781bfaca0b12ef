/*
 * Interprets a slurm.conf as Slurm does (src/common/read_config.c), to obtain the pool that it
 * describes. Included files are read, DEFAULT lines are applied to each node and partition, and of
 * duplicate settings only the effective one is kept.
 *
 * Any thread, but conf_pool_load() blocks on disk I/O.
 */
#ifndef NORIA_COMPUTE_MODEL_POOL_H
#define NORIA_COMPUTE_MODEL_POOL_H

#include <stdint.h>

#include "backends/compute/model/file.h"

/** The value that stands for Slurm's INFINITE, both for numbers and for minutes. */
#define CONF_UNLIMITED UINT64_MAX

/** One Name=value setting in the file. */
struct conf_setting {
    char *name, *value; /**< The struct owns both strings. */
    const struct conf_statement *statement;
    bool first; /**< This is the first setting of its statement. */
    bool taken; /**< A flag for callers to mark the setting as handled. It is initially false. */
};

/** A line that defines nodes or a partition. */
struct conf_entry {
    struct conf_setting *head; /**< The line's first setting, NodeName or PartitionName. */
    /**
     * The effective settings, including those inherited from DEFAULT lines. The struct owns the
     * array.
     */
    struct conf_setting **settings;
    size_t count, room;
};

/** All node lines or all partition lines, in the order of the file. */
struct conf_entries {
    struct conf_entry *entries; /**< The struct owns the array. */
    size_t count, room;
};

/** A single node, expanded from a NodeName line. */
struct conf_node {
    char *name; /**< The struct owns the string. */
    /**
     * The node's NodeAddr, or else its NodeHostname, or else its name. The struct owns the string.
     */
    char *address;
    const struct conf_entry *entry;
    size_t place; /**< The node's index among the names of its line. */
};

/** A controller, which is a machine that runs slurmctld. */
struct conf_controller {
    char *name, *address; /**< The struct owns both strings. The address may be NULL. */
    /**
     * The setting that names the controller, and the separate setting for its address, which may be
     * NULL.
     */
    struct conf_setting *head, *second;
};

/**
 * A parsed slurm.conf. Zero-initialise it, and free it with conf_pool_free(). It owns all its
 * contents.
 */
struct conf_pool {
    struct conf_file file;
    struct conf_setting *settings; /**< All settings, in the order of the file. */
    size_t setting_count;
    struct conf_entries node_lines, partitions;
    struct conf_node *nodes; /**< Sorted by name. */
    size_t node_count, node_room;
    struct conf_controller *controllers; /**< The primary controller comes first. */
    size_t controller_count, controller_room;
    struct host_names sets; /**< The sorted names of the NodeSet lines. */
};

/**
 * Parse a slurm.conf into a pool. The caller must free the pool even after a failure.
 * @param name The path of the file.
 * @param text The file's content. Included files are read from disk.
 * @return REFUSED if Slurm would not start with this file. The error names the line.
 */
enum outcome conf_pool_load(const char *name, const char *text, struct conf_pool *pool,
                            struct error *err);

/** Free the contents of a pool, and reset it to zero. */
void conf_pool_free(struct conf_pool *pool);

/**
 * Return whether a setting has the given name, ignoring case. Features counts as Feature, and Procs
 * as CPUs.
 */
bool conf_named(const struct conf_setting *setting, const char *name);

/** Return whether a setting is the start of a NodeName=DEFAULT or PartitionName=DEFAULT line. */
bool conf_is_default(const struct conf_setting *setting);

/** Return the effective global setting with the given name, or NULL. The pool owns it. */
struct conf_setting *conf_top(const struct conf_pool *pool, const char *name);

/**
 * Return the value of the global setting with the given name, or "" if it is not set. The pool owns
 * the string.
 */
const char *conf_top_value(const struct conf_pool *pool, const char *name);

/**
 * Return the value of a setting in a node or partition line, or the fallback if it is not set. The
 * pool owns the value.
 */
const char *conf_value(const struct conf_entry *entry, const char *name, const char *fallback);

/** Return the node with the given name, or NULL. The pool owns it. */
const struct conf_node *conf_node_find(const struct conf_pool *pool, const char *name);

/** Return the partition with the given name, or NULL. The pool owns it. */
const struct conf_entry *conf_partition_find(const struct conf_pool *pool, const char *name);

/** Return whether the State setting of a node's line contains a word, such as "CLOUD". */
bool conf_node_is(const struct conf_node *node, const char *state);

/** Compute the number of cores and of CPUs that Slurm derives from a NodeName line. */
void conf_node_size(const struct conf_entry *entry, uint64_t *cores, uint64_t *cpus);

/** Return whether Slurm reads a value as true. */
bool conf_is_true(const char *value);

/**
 * Parse a number such as "16", "0x10", "020", "64k" or "UNLIMITED".
 * @return false if the value is not a number.
 */
bool conf_number(const char *value, uint64_t *number);

/**
 * Parse a time such as "90", "1-02:30" or "-1", and round it up to whole minutes.
 * @return false if the value is not a time.
 */
bool conf_minutes(const char *value, uint64_t *minutes);

/**
 * Convert a partition state to its name in the YANG module, such as "up". Return a static string,
 * or NULL if the value is not a state.
 */
const char *conf_partition_state(const char *value);

#endif
