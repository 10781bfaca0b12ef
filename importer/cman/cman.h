/*
 * Declarations shared by the source files that import CMAN's cluster.conf. They mark each element
 * and attribute that they import, so that the rest can be reported (see xml.h).
 */
#ifndef NORIA_IMPORT_CMAN_H
#define NORIA_IMPORT_CMAN_H

#include "importer/cluster.h"
#include "importer/xml.h"

/** The state of importing one cluster.conf. */
struct cman {
    struct xml_file file;
    const xmlNode *root;
    struct lyd_node *top; /**< The container /noria-cluster:cluster in the imported tree. */
};

/**
 * Read a boolean attribute, and mark it as imported. As in CMAN and rgmanager, only a non-zero
 * number means on.
 */
bool cman_is_on(const xmlNode *element, const char *name, const char *otherwise);

/**
 * Return the child element of `parent` whose tag is `kind` and whose "name" attribute equals
 * `name`, or NULL. `parent` may be NULL.
 */
const xmlNode *cman_find(const xmlNode *parent, const char *kind, const char *name);

/**
 * Import the fencing: a stonith resource for each fence device of each node, and a fencing level
 * for each method if a node has several devices.
 */
void cman_fencing(const struct cman *cman);

/**
 * Import each rgmanager service as a resource group.
 * @param rm The <rm> element, which is rgmanager's section.
 */
void cman_services(const struct cman *cman, const xmlNode *rm);

#endif
