/*
 * The pool that a slurm.conf describes, as Slurm understands it (src/common/read_config.c):
 * included files are read, each node and partition has its DEFAULT lines applied, and of two values
 * the one that counts is left.
 *
 * Any thread; conf_pool_load() waits for the disk.
 */
#ifndef NORIA_COMPUTE_MODEL_POOL_H
#define NORIA_COMPUTE_MODEL_POOL_H

#include <stdint.h>

#include "backends/compute/model/file.h"

/** Slurm's INFINITE, as a number and as minutes. */
#define CONF_UNLIMITED UINT64_MAX

/** One Name=value of the file. */
struct conf_setting {
    char *name, *value; /**< Owned. */
    const struct conf_statement *statement;
    bool first; /**< It begins its statement. */
    bool taken; /**< A mark for the user of the pool; false at first. */
};

/** A line with nodes, or with a partition. */
struct conf_entry {
    struct conf_setting *head;      /**< NodeName or PartitionName. */
    struct conf_setting **settings; /**< The settings in force, inherited ones too. Owned array. */
    size_t count, room;
};

/** The lines of one kind, in the order of the file. */
struct conf_entries {
    struct conf_entry *entries; /**< Owned. */
    size_t count, room;
};

/** One node. */
struct conf_node {
    char *name;    /**< Owned. */
    char *address; /**< Its NodeAddr, else its NodeHostname, else its name. Owned. */
    const struct conf_entry *entry;
    size_t place; /**< Among the names of the entry. */
};

/** A machine with slurmctld. */
struct conf_controller {
    char *name, *address;               /**< Owned; the address may be NULL. */
    struct conf_setting *head, *second; /**< Where they stand; the second may be NULL. */
};

/** A pool. Zero-initialise it, and end it with conf_pool_free(). Everything is owned. */
struct conf_pool {
    struct conf_file file;
    struct conf_setting *settings; /**< All of them, in the order of the file. */
    size_t setting_count;
    struct conf_entries node_lines, partitions;
    struct conf_node *nodes; /**< In the order of their names. */
    size_t node_count, node_room;
    struct conf_controller *controllers; /**< The primary one first. */
    size_t controller_count, controller_room;
    struct host_names sets; /**< The names of NodeSet lines, in order. */
};

/**
 * Read a pool.
 * @param name Path of the file.
 * @param text Its text; included files are read from the disk.
 * @return REFUSED for what Slurm would not start with, with the line. Free the pool in any case.
 */
enum outcome conf_pool_load(const char *name, const char *text, struct conf_pool *pool,
                            struct error *err);

/** Free what it owns, and empty it. */
void conf_pool_free(struct conf_pool *pool);

/** Whether a setting has a name, in any case; Features is Feature, and Procs is CPUs. */
bool conf_named(const struct conf_setting *setting, const char *name);

/** Whether a setting begins a line NodeName=DEFAULT or PartitionName=DEFAULT. */
bool conf_is_default(const struct conf_setting *setting);

/** The setting of the whole pool that counts for a name, or NULL. Borrowed. */
struct conf_setting *conf_top(const struct conf_pool *pool, const char *name);

/** Its value; "" if there is none. Borrowed. */
const char *conf_top_value(const struct conf_pool *pool, const char *name);

/** The value that an entry has for a name, or the fallback. Borrowed. */
const char *conf_value(const struct conf_entry *entry, const char *name, const char *fallback);

/** A node by its name, or NULL. Borrowed. */
const struct conf_node *conf_node_find(const struct conf_pool *pool, const char *name);

/** A partition by its name, or NULL. Borrowed. */
const struct conf_entry *conf_partition_find(const struct conf_pool *pool, const char *name);

/** Whether a node's line has a word in its State: "CLOUD". */
bool conf_node_is(const struct conf_node *node, const char *state);

/** The numbers of cores and of CPUs that Slurm concludes from a line of nodes. */
void conf_node_size(const struct conf_entry *entry, uint64_t *cores, uint64_t *cpus);

/** Whether a value is one of Slurm's words for true. */
bool conf_is_true(const char *value);

/** Read a number: "16", "0x10", "020", "64k", "UNLIMITED". @return false if it is none. */
bool conf_number(const char *value, uint64_t *number);

/** Read a time in minutes, rounded up: "90", "1-02:30", "-1". @return false if it is none. */
bool conf_minutes(const char *value, uint64_t *minutes);

/** The state of a partition in the words of the module: "up"; NULL if it is none. Static. */
const char *conf_partition_state(const char *value);

#endif
