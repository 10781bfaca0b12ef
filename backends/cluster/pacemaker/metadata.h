/*
 * A cache of the metadata of resource agents, as printed by 'crm_resource --show-metadata'.
 *
 * A lookup never blocks to run crm_resource. Instead, the cache records the first resource agent
 * whose metadata are missing. The caller then reads those metadata asynchronously, and repeats its
 * work. Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_METADATA_H
#define NORIA_CLUSTER_PACEMAKER_METADATA_H

#include <libxml/hash.h>
#include <libxml/tree.h>

#include "agent/program/program.h"

/** The name of a resource agent, such as "ocf:heartbeat:IPaddr2" or "systemd:nginx". */
struct agent_name {
    char text[528];
};

/** The metadata cache. Zero-initialise it, and free it with metadata_clear(). */
struct metadata {
    xmlHashTable *answers; /**< The cached metadata, indexed by agent name. The struct owns them. */
    struct agent_name missing; /**< The resource agent whose metadata must be read next, or "". */
};

/**
 * Look up a resource agent's metadata. If they are not cached, record the agent as missing.
 * @param since Ignore metadata that were cached before this time, on the clock of
 *     milliseconds_now().
 * @return The <resource-agent> element, which is valid until the next metadata_store(). NULL if the
 *     metadata are not cached, or the agent is not installed.
 */
const xmlNode *metadata_find(struct metadata *metadata, const char *agent, int64_t since);

/**
 * Start crm_resource to read the metadata of the missing agent, and clear metadata->missing.
 * @param[out] agent The agent's name, which done() should pass to metadata_store().
 * @return The result of program_start().
 */
struct program *metadata_read(struct metadata *metadata, uv_loop_t *loop, struct agent_name *agent,
                              void (*done)(void *arg, const struct program_result *result),
                              void *arg);

/** Cache the result of reading an agent's metadata. A failure is cached too. */
void metadata_store(struct metadata *metadata, const char *agent,
                    const struct program_result *result);

/**
 * Return whether a systemd unit's file exists on this node. The metadata cannot show that, because
 * pacemaker returns metadata for any unit name.
 */
bool metadata_has_unit(const char *name);

/** Free all cached metadata. */
void metadata_clear(struct metadata *metadata);

#endif
