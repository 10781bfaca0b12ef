/*
 * Stores orders to stop a resource in the CIB. Use each CIB on one thread only.
 *
 * A stop order sets the option target-role, as pacemaker's tools do, so those tools can cancel it.
 * The ID of that nvpair marks it as an order, and records the previous role, which the order hides.
 * So the order's expiry, a commit and the agents of other nodes all know which role applies without
 * the order.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_STOP_H
#define NORIA_CLUSTER_PACEMAKER_CIB_STOP_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The resource option that a stop order sets. */
#define CIB_TARGET_ROLE "target-role"

/** Return whether an nvpair is a stop order. The pair may be NULL. */
bool cib_stop_is_order(const xmlNode *pair);

/**
 * Return the target-role that a stop order hides, as a static string, or NULL if there was none.
 */
const char *cib_stop_hidden(const xmlNode *pair);

/**
 * Change the target-role that a stop order hides, and that returns when the order ends. NULL means
 * no role.
 */
void cib_stop_hide(struct cib *cib, xmlNode *pair, const char *role);

/**
 * Return the element whose target-role keeps a resource stopped: the resource itself, or one of its
 * containers. Return NULL if the resource is not stopped.
 */
const xmlNode *cib_stop_cause(const xmlNode *resource);

/**
 * Order a resource and all its members to stop.
 * @param end The expiry time in seconds since 1970, or 0 for none.
 * @param yields Leave an existing order in place if it lasts longer.
 */
void cib_stop_begin(struct cib *cib, xmlNode *resource, long long end, bool yields);

/**
 * Return the expiry time of a resource's stop order, in seconds since 1970. Return 0 if the order
 * is permanent, or if there is none.
 */
long long cib_stop_until(const xmlNode *resource);

/** End a resource's stop order if it has expired. @param now The time in seconds since 1970. */
void cib_stop_expire(struct cib *cib, xmlNode *resource, long long now);

/**
 * End a resource's stop order. A stop that is not an order is left alone.
 * @param end If not 0, end the order only if it has exactly this expiry time.
 */
void cib_stop_end(struct cib *cib, xmlNode *resource, long long end);

/**
 * Propagate the stop order of a group, a clone or a bundle to those members that have a target-role
 * of their own.
 */
void cib_stop_spread(struct cib *cib, xmlNode *resource);

#endif
