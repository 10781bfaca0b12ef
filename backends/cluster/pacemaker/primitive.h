/*
 * A primitive resource of a CIB, held against the metadata of its agent (OCF Resource Agent API
 * 1.1). Pure functions; one thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PRIMITIVE_H
#define NORIA_CLUSTER_PACEMAKER_PRIMITIVE_H

#include <libyang/libyang.h>

#include "backends/cluster/pacemaker/cib_tree.h"
#include "backends/cluster/pacemaker/metadata.h"

/** Room for a sentence on a primitive. */
#define PRIMITIVE_TEXT_SIZE 1024

/** A primitive. All is borrowed. */
struct primitive {
    xmlNode *element;        /**< NULL: the CIB does not have it. */
    const xmlNode *template; /**< Or NULL. */
    struct agent_name agent;
    const xmlNode *metadata; /**< NULL: they are not known. */
    bool promotable;
    bool default_timeout; /**< The cluster has a default for the time-outs of operations. */
};

/**
 * Find a parameter that the agent does not know, or a required one that is absent.
 * primitive_parameters.c
 * @param former The primitive before a change, whose mistakes do not count; or NULL.
 * @param[out] text A sentence on the first mistake. It has no value of a parameter.
 */
bool primitive_find_mistake(const struct primitive *primitive, const struct primitive *former,
                            char text[PRIMITIVE_TEXT_SIZE]);

/* primitive_operations.c has the following. */

/** Whether primitive_advise() has given it an operation. */
bool primitive_is_advised(const struct primitive *primitive);

/**
 * Add the monitors and time-outs that the agent advises, where the primitive has none of its own.
 * @param configured Its node in the configuration.
 */
void primitive_advise(struct cib *cib, const struct primitive *primitive,
                      const struct lyd_node *configured);

/** Take back what primitive_advise() has added. */
void primitive_drop_advice(struct cib *cib, const struct primitive *primitive,
                           const struct lyd_node *configured);

/** Whether it lacks a recurring monitor. @param[out] text A sentence that says so. */
bool primitive_lacks_monitor(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE]);

/** Whether pacemaker's default gives an operation less time than advised. The text is as above. */
bool primitive_lacks_timeouts(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE]);

#endif
