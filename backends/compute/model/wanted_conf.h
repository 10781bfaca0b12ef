/*
 * Generates the slurm.conf that a configuration asks for.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_WANTED_CONF_H
#define NORIA_COMPUTE_MODEL_WANTED_CONF_H

#include "agent/datastore/snapshot.h"
#include "backends/compute/model/pool.h"

/** The path of the top-level container of the module noria-compute. */
#define COMPUTE_TOP "/noria-compute:compute-pool"

/** The initial text of slurm.conf if the file does not exist: settings that have no YANG leaf. */
extern const char conf_new[];

/** Return the compute-pool container of a snapshot, or NULL. The node is borrowed. */
const struct lyd_node *compute_top(const struct schema *schema, const struct snapshot *running);

/**
 * Return whether conf_make() drops the line of slurm.conf that begins with this setting. It drops a
 * hand-written line if the agent's generated block has that setting instead.
 */
bool conf_is_replaced(const struct conf_setting *setting, const struct lyd_node *top);

/** Add the kinds of generic resources (Gres) of the pool's nodes to `kinds`, and sort them. */
void conf_kinds(const struct conf_pool *pool, struct host_names *kinds);

/**
 * Generate the new text of slurm.conf.
 * @param disk The parsed file that is on disk.
 * @return The text, which the caller frees, or NULL if out of memory.
 */
char *conf_make(const struct schema *schema, const struct snapshot *running,
                const struct conf_pool *disk);

#endif
