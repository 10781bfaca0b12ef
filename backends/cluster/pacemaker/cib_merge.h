/*
 * Merges the change of a configuration entry into a CIB. This is a three-way merge of the entry's
 * old and new XML fragments (cib.h) with the CIB. Whatever differs between the two fragments is
 * changed in the CIB, unless the CIB already has an equivalent value. Everything else is left
 * alone. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_MERGE_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The ID prefix of the constraints that an operator's move or ban creates. */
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
     * `base` is known to predate the whole change. The rollback therefore restores the values from
     * `base`, instead of those from the old configuration.
     */
    bool exact;
    /**
     * The current time in seconds since 1970. A rollback does not restore an operator's
     * time-limited stop from `base` if it has expired by then.
     */
    long long now;
    /** The IDs of the nvpair sets that the configuration defines under names of their own. */
    xmlHashTable *apart;
    /**
     * The resources in all old and in all new XML fragments, indexed by ID. NULL if there are no
     * resources.
     */
    xmlHashTable *before, *after;
    /**
     * A dry run: change nothing, and ignore values that operators' commands set, such as
     * target-role and standby.
     */
    bool dry;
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
 * Merge the difference between the old and the new XML fragment of a configuration entry into
 * `section`, their CIB section or node element. Either fragment may be NULL. This does not remove
 * resources, because they may have moved to another entry, such as another group.
 */
void cib_merge(struct cib_merge *merge, xmlNode *section, const xmlNode *before,
               const xmlNode *after);

/**
 * Remove from the CIB those resources of an old XML fragment that are no longer configured anywhere
 * after the change. Call it after all calls of cib_merge().
 */
void cib_merge_remove_resources(struct cib_merge *merge, const xmlNode *before);

/** Return whether a node attribute is "standby" or "maintenance", which operators' commands set. */
bool cib_is_node_order(const char *name);

#endif
