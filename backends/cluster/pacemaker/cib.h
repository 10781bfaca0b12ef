/*
 * Configuration as pacemaker's CIB has it. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_H
#define NORIA_CLUSTER_PACEMAKER_CIB_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "agent/datastore/snapshot.h"

/** How the counterpart of an element of a fragment is found in a CIB. */
enum cib_match {
    CIB_MATCH_ID = 0,    /**< By its identifier, which the user has given. */
    CIB_MATCH_KIND,      /**< By its tag: the parent has only one such element. */
    CIB_MATCH_PAIRS,     /**< It stands for all sets of its kind without a name and a rule. */
    CIB_MATCH_OPERATION, /**< By its name and its interval; its role decides among several. */
    CIB_MATCH_ROLE,      /**< By the operation's name, interval and role. */
};

/** Whether entries of a unit are in the CIB. */
bool cib_has(const struct unit *unit);

/** Whether some of the changes are of the CIB. */
bool cib_has_changes(const struct change_set *changes);

/**
 * The fragment of an entry: its section or its node, with nothing but its element in it.
 * Identifiers that the user has not given are those that pcs would give.
 * @return To be freed with xmlFreeNode(); NULL for want of memory.
 */
xmlNode *cib_fragment(const struct entry *entry);

/** How an element of a fragment is found. */
enum cib_match cib_match_of(const xmlNode *element);

#endif
