/*
 * Checks a primitive resource in a CIB against the metadata of its resource agent (OCF Resource
 * Agent API 1.1). Pure functions. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_PRIMITIVE_H
#define NORIA_CLUSTER_PACEMAKER_PRIMITIVE_H

#include <libyang/libyang.h>

#include "backends/cluster/pacemaker/cib_tree.h"
#include "backends/cluster/pacemaker/metadata.h"

/** The buffer size for a message about a primitive. */
#define PRIMITIVE_TEXT_SIZE 1024

/** A primitive resource in a CIB. All pointers are borrowed. */
struct primitive {
    xmlNode *element;        /**< NULL if the CIB does not contain the primitive. */
    const xmlNode *template; /**< May be NULL. */
    struct agent_name agent;
    const xmlNode *metadata; /**< The resource agent's metadata, or NULL if unknown. */
    bool promotable;
    bool default_timeout; /**< The cluster has a default timeout for operations. */
};

/**
 * Return whether a primitive has a parameter that its agent does not know, or lacks a required one.
 * Defined in primitive_parameters.c.
 * @param former The primitive before the change, whose existing mistakes are ignored. May be NULL.
 * @param[out] text A sentence about the first mistake. It never contains a parameter's value.
 */
bool primitive_find_mistake(const struct primitive *primitive, const struct primitive *former,
                            char text[PRIMITIVE_TEXT_SIZE]);

/* The following functions are defined in primitive_operations.c. */

/**
 * Return whether primitive_advise() has added a recommended operation, such as a monitor, to the
 * primitive.
 */
bool primitive_is_advised(const struct primitive *primitive);

/**
 * Add the monitors and timeouts that the resource agent advises, where the primitive has none of
 * its own.
 * @param configured The primitive's YANG node in the configuration.
 */
void primitive_advise(struct cib *cib, const struct primitive *primitive,
                      const struct lyd_node *configured);

/** Remove what primitive_advise() has added. */
void primitive_drop_advice(struct cib *cib, const struct primitive *primitive,
                           const struct lyd_node *configured);

/**
 * Return whether a primitive lacks a recurring monitor.
 * @param[out] text A sentence that describes the problem.
 */
bool primitive_lacks_monitor(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE]);

/**
 * Return whether pacemaker's default timeout gives an operation less time than the resource agent
 * advises.
 * @param[out] text A sentence that describes the problem.
 */
bool primitive_lacks_timeouts(const struct primitive *primitive, char text[PRIMITIVE_TEXT_SIZE]);

#endif
