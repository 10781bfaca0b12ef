/*
 * The slurm.conf that a configuration asks for.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_COMPUTE_MODEL_WANTED_CONF_H
#define NORIA_COMPUTE_MODEL_WANTED_CONF_H

#include "agent/datastore/snapshot.h"
#include "backends/compute/model/pool.h"

/** The module's container. */
#define COMPUTE_TOP "/noria-compute:compute-pool"

/** What a new file begins with, where there is none: Slurm's settings that have no leaf. */
extern const char conf_new[];

/** The node of the container in a snapshot, or NULL. Borrowed. */
const struct lyd_node *compute_top(const struct schema *schema, const struct snapshot *running);

/** Whether a setting begins a line outside the agent's block that conf_make() leaves out. */
bool conf_is_replaced(const struct conf_setting *setting, const struct lyd_node *top);

/** Add the kinds of generic resources that the nodes of a pool have, and put them in order. */
bool conf_kinds(const struct conf_pool *pool, struct host_names *kinds);

/** Make the file's new text. @param disk What is there. @return To be freed; NULL: no memory. */
char *conf_make(const struct schema *schema, const struct snapshot *running,
                const struct conf_pool *disk);

#endif
