/*
 * A cache of what resource agents say of themselves: 'crm_resource --show-metadata'.
 *
 * A plan does not wait for a program. It notes the first agent whose metadata it lacks; its caller
 * reads these, and plans again. Core thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_METADATA_H
#define NORIA_CLUSTER_PACEMAKER_METADATA_H

#include <libxml/hash.h>
#include <libxml/tree.h>

#include "agent/program/program.h"

/** An agent's name: "ocf:heartbeat:IPaddr2", "systemd:nginx". */
struct agent_name {
    char text[528];
};

/** The cache. Zero-initialise it, and end it with metadata_clear(). */
struct metadata {
    xmlHashTable *answers;     /**< By the agents' names. Owned. */
    struct agent_name missing; /**< The agent that has to be read next; "": none. */
};

/**
 * Look an agent up, and note it as missing if there is no answer.
 * @param since An answer from before this time, by milliseconds_now(), does not count.
 * @return Its element resource-agent, valid until the next answer is stored. NULL: it is missing,
 *         or not installed.
 */
const xmlNode *metadata_find(struct metadata *metadata, const char *agent, int64_t since);

/**
 * Start the program that reads the missing agent, which is no longer noted then.
 * @param[out] agent Its name, which done() passes to metadata_store().
 * @return As program_start().
 */
struct program *metadata_read(struct metadata *metadata, uv_loop_t *loop, struct agent_name *agent,
                              void (*done)(void *arg, const struct program_result *result),
                              void *arg);

/** Store an answer, also that of a failed program. @return false for want of memory. */
bool metadata_store(struct metadata *metadata, const char *agent,
                    const struct program_result *result);

/** Whether this node has the file of a systemd unit. pacemaker gives metadata for any such name. */
bool metadata_has_unit(const char *name);

/** Free all answers. */
void metadata_clear(struct metadata *metadata);

#endif
