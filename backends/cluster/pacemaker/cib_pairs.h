/*
 * Names and values in the sets of a CIB: parameters, options, attributes of nodes. A value is found
 * by its name, whatever the identifiers of its pair and its set are. Sets with a rule are left
 * alone. One thread for each CIB.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_PAIRS_H
#define NORIA_CLUSTER_PACEMAKER_CIB_PAIRS_H

#include "backends/cluster/pacemaker/cib_tree.h"

/** The set whose options of the cluster take precedence over all others. */
#define CIB_OPTION_SET "cib-bootstrap-options"

/** The sets of one kind in an element. */
struct cib_sets {
    const xmlNode *owner; /**< May be NULL: there are none. */
    const char *kind;     /**< "meta_attributes". */
    xmlHashTable *apart;  /**< Identifiers of sets that do not count; or NULL. */
};

/** The name of a pair, which may refer to another one; "" if it has none. */
const char *cib_pair_name(const xmlNode *pair);

/** The value of such a pair, or NULL: it says nothing. The pair may be NULL. */
const char *cib_pair_value(const xmlNode *pair);

/** The pair whose value holds for a name, or NULL. */
xmlNode *cib_pairs_find(struct cib_sets sets, const char *name);

/** The value that holds for an option of an element, which may be NULL; or NULL. */
const char *cib_option(const xmlNode *owner, const char *name);

/**
 * Give all pairs of a name a value, or add one.
 * @param set_id For the set, if one has to be made; NULL: as pcs would name it.
 * @return The pair whose value holds; NULL: memory was short.
 */
xmlNode *cib_pairs_set(struct cib *cib, struct cib_sets sets, const char *set_id, const char *name,
                       const char *value);

/** Remove all pairs of a name. */
void cib_pairs_remove(struct cib *cib, struct cib_sets sets, const char *name);

#endif
