/*
 * Orders to stop a resource, as the CIB keeps them. One thread for each CIB.
 *
 * An order sets the option target-role, as pacemaker's tools do, so that these can end it. The
 * identifier of that pair says that it is an order, and which value it hides: so its end, a commit
 * and the agents of other nodes all know what holds without it.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_STOP_H
#define NORIA_CLUSTER_PACEMAKER_CIB_STOP_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The option. */
#define CIB_TARGET_ROLE "target-role"

/** Whether a pair, which may be NULL, is an order to stop. */
bool cib_stop_is_order(const xmlNode *pair);

/** The role that such a pair hides. @return A static string; NULL: there was none. */
const char *cib_stop_hidden(const xmlNode *pair);

/** Change the role that such a pair hides; NULL: none. */
void cib_stop_hide(struct cib *cib, xmlNode *pair, const char *role);

/** The resource, or what it is in, whose option keeps it stopped; NULL: none does. */
const xmlNode *cib_stop_cause(const xmlNode *resource);

/**
 * Order a resource to stop, with all that is in it.
 * @param end In seconds; 0: never.
 * @param yields An order that lasts longer stays as it is.
 */
void cib_stop_begin(struct cib *cib, xmlNode *resource, long long end, bool yields);

/** When the order of a resource ends, in seconds; 0: never, or it has none. */
long long cib_stop_until(const xmlNode *resource);

/** End the order of a resource if its time is over. @param now In seconds. */
void cib_stop_expire(struct cib *cib, xmlNode *resource, long long now);

/** End that order, and nothing else. @param end Not 0: only an order that has this end. */
void cib_stop_end(struct cib *cib, xmlNode *resource, long long end);

/** Have an order on a group, a clone or a bundle hold for members that have a role of their own. */
void cib_stop_spread(struct cib *cib, xmlNode *resource);

#endif
