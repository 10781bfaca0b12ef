/*
 * Stores an operator's command to stop a resource in the CIB. Use each CIB on one thread only.
 *
 * The stop sets the option target-role, as pacemaker's tools do, so those tools can cancel it. A
 * special ID marks that nvpair as an operator's stop, and records the previous target-role. When
 * the stop expires or a commit changes the resource, any node's agent therefore knows which role
 * applies without the stop.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_STOP_H
#define NORIA_CLUSTER_PACEMAKER_CIB_STOP_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The resource option that an operator's stop sets. */
#define CIB_TARGET_ROLE "target-role"

/**
 * Return whether an nvpair is a target-role that an operator's stop has set through Noria. `pair`
 * may be NULL.
 */
bool cib_stop_is_order(const xmlNode *pair);

/**
 * Return the target-role that applied before an operator's stop replaced it, as a static string.
 * Return NULL if no role was set.
 */
const char *cib_stop_hidden(const xmlNode *pair);

/**
 * Change the target-role that is restored when the operator's stop in `pair` ends. NULL means that
 * no role is set then.
 */
void cib_stop_hide(struct cib *cib, xmlNode *pair, const char *role);

/**
 * Return the element whose target-role keeps a resource stopped: the resource itself, or one of its
 * containers. Return NULL if the resource is not stopped.
 */
const xmlNode *cib_stop_cause(const xmlNode *resource);

/**
 * Stop a resource and all its members at an operator's request.
 * @param end The expiry time in seconds since 1970, or 0 for none.
 * @param yields Leave an existing operator's stop in place if it lasts longer.
 */
void cib_stop_begin(struct cib *cib, xmlNode *resource, long long end, bool yields);

/**
 * Return the expiry time of an operator's stop of a resource, in seconds since 1970. Return 0 if
 * the stop is permanent, or if there is no such stop.
 */
long long cib_stop_until(const xmlNode *resource);

/**
 * End an operator's stop of a resource if it has expired.
 * @param now The time in seconds since 1970.
 */
void cib_stop_expire(struct cib *cib, xmlNode *resource, long long now);

/**
 * End an operator's stop of a resource, and restore the previous target-role. A target-role that
 * cib_stop_begin() has not set is left alone.
 * @param end If not 0, end the stop only if it has exactly this expiry time.
 */
void cib_stop_end(struct cib *cib, xmlNode *resource, long long end);

/**
 * Propagate an operator's stop of a group, a clone or a bundle to those members that have a
 * target-role of their own.
 */
void cib_stop_spread(struct cib *cib, xmlNode *resource);

#endif
