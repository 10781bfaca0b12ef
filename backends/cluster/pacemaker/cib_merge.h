/*
 * Merging the change of an entry into a CIB. Three things meet: the fragments (cib.h) of the entry
 * before and after, and what the CIB has. What differs between the fragments is changed in the CIB,
 * unless it means the same there already; all else stays. One thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** How the identifiers of constraints begin that orders to move and to ban make. */
#define CIB_ORDERED "cli-"

/** A merge of one or more entries. All is borrowed. */
struct cib_merge {
    struct cib *cib;
    /** Where a change is taken back: the CIB before that change, whose things stay. Or NULL. */
    const struct cib *base;
    bool exact; /**< The base has none of that change: its values come back, not configured ones. */
    long long now; /**< Seconds since 1970: stops of the base that end by then do not come back. */
    xmlHashTable *apart; /**< Identifiers of the sets that are configured by name. */
    /** Resources of all fragments before and after, by their identifiers; or NULL: none. */
    xmlHashTable *before, *after;
    bool dry;     /**< Nothing is changed, and what orders set is no difference. */
    bool differs; /**< Something was changed, or would be. */
    /** The first difference, for a person. The texts live as long as the CIB and the fragments. */
    struct cib_difference {
        const char *kind;  /**< "parameter"; "": an attribute; NULL: nothing more is known. */
        const char *name;  /**< Of the value, or of the element that is missing. */
        const char *owner; /**< Identifier of the element that has the value; NULL: it has none. */
    } first;
};

/**
 * Merge two fragments into their section or node; each may be NULL. Resources are not removed, as
 * another entry may have them now.
 */
void cib_merge(struct cib_merge *merge, xmlNode *section, const xmlNode *before,
               const xmlNode *after);

/** Remove those resources of a fragment that no entry has any more, once all are merged. */
void cib_merge_remove_resources(struct cib_merge *merge, const xmlNode *before);

/** Whether an attribute of a node is one that orders set. */
bool cib_is_node_order(const char *name);

#endif
