/*
 * Reads and changes the name-value pairs in a CIB: parameters, options and node attributes. A value
 * is found by its name, regardless of the IDs of its pair and its set. Sets with a rule are left
 * alone. Use each CIB on one thread only.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_PAIRS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_PAIRS_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The ID of the set of cluster options that takes precedence over all other sets. */
#define CIB_OPTION_SET "cib-bootstrap-options"

/** Selects the name-value sets with a given tag among the children of one element. */
struct cib_sets {
    const xmlNode *owner; /**< The parent element. NULL selects no sets. */
    const char *kind;     /**< The tag of the sets, such as "meta_attributes". */
    xmlHashTable *apart;  /**< The IDs of sets to ignore, or NULL. */
};

/**
 * Return the name of an nvpair, following its id-ref if it has one. Return "" if it has no name.
 */
const char *cib_pair_name(const xmlNode *pair);

/**
 * Return the value of an nvpair, following its id-ref if it has one. Return NULL if the pair is
 * NULL or has no value.
 */
const char *cib_pair_value(const xmlNode *pair);

/** Return the nvpair that gives the effective value for a name, or NULL. */
xmlNode *cib_pairs_find(struct cib_sets sets, const char *name);

/**
 * Return the effective value of an option of the element `owner`, or NULL if the option is not set.
 * `owner` may be NULL.
 */
const char *cib_option(const xmlNode *owner, const char *name);

/**
 * Set the value of all nvpairs with this name, or add a pair if there is none.
 * @param set_id The ID for the set, if one has to be created. NULL names it as pcs would.
 * @return The pair that gives the effective value.
 */
xmlNode *cib_pairs_set(struct cib *cib, struct cib_sets sets, const char *set_id, const char *name,
                       const char *value);

/** Remove all nvpairs with this name. */
void cib_pairs_remove(struct cib *cib, struct cib_sets sets, const char *name);

#endif
