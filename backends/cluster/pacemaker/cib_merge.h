/*
 * Merges the change of a configuration entry into a CIB. This is a three-way merge of the entry's
 * old and new XML fragments (cib.h) with the CIB. Whatever differs between the two fragments is
 * changed in the CIB, unless the CIB already has an equivalent value. Everything else is left
 * alone. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The ID prefix of the constraints that move and ban orders create. */
#define CIB_ORDERED "cli-"

/** The context for merging one or more configuration entries. All pointers are borrowed. */
struct cib_merge {
    struct cib *cib;
    /**
     * In a rollback, the CIB as it was before the change; whatever it contained is kept. Otherwise
     * NULL.
     */
    const struct cib *base;
    /**
     * The base CIB contains no part of the change, so the rollback restores its values instead of
     * the configured ones.
     */
    bool exact;
    /**
     * The time in seconds since 1970. Stop orders in the base CIB that have expired by then are not
     * restored.
     */
    long long now;
    xmlHashTable *apart; /**< The IDs of the name-value sets that are configured by name. */
    /** The resources of all old and of all new fragments, indexed by ID. NULL if there are none. */
    xmlHashTable *before, *after;
    bool dry;     /**< A dry run: change nothing, and ignore the values that orders set. */
    bool differs; /**< The merge has changed something, or would have in a dry run. */
    /**
     * The first difference found, for a message to the operator. The strings are valid as long as
     * the CIB and the fragments.
     */
    struct cib_difference {
        /** A word such as "parameter", "" for an XML attribute, or NULL if no details are known. */
        const char *kind;
        const char *name; /**< The name of the value that differs, or of the missing element. */
        /** The ID of the element that holds the value, or NULL if there is no such ID. */
        const char *owner;
    } first;
};

/**
 * Merge the difference between an entry's old and new fragment into their CIB section or node
 * element. Either fragment may be NULL. This does not remove resources, because they may have moved
 * to another entry.
 */
void cib_merge(struct cib_merge *merge, xmlNode *section, const xmlNode *before,
               const xmlNode *after);

/**
 * Remove from the CIB those resources of an old fragment that no entry contains after the change.
 * Call it after all entries are merged.
 */
void cib_merge_remove_resources(struct cib_merge *merge, const xmlNode *before);

/** Return whether a node attribute is one that orders set: standby or maintenance. */
bool cib_is_node_order(const char *name);

#endif
