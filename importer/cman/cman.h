/*
 * What the files that map a cluster.conf share. They mark what they carry over (xml.h).
 */
#ifndef NORIA_IMPORT_CMAN_H
#define NORIA_IMPORT_CMAN_H

#include "importer/cluster.h"
#include "importer/xml.h"

/** A cluster.conf that is being mapped. */
struct cman {
    struct xml_file file;
    const xmlNode *root;
    struct lyd_node *top; /**< The container of the cluster. */
};

/** Read and mark a switch as CMAN and rgmanager do: only a number other than 0 is on. */
bool cman_is_on(const xmlNode *element, const char *name, const char *otherwise);

/** The element of a kind with an attribute "name" in a parent, which may be NULL; or NULL. */
const xmlNode *cman_find(const xmlNode *parent, const char *kind, const char *name);

/** Make a resource for each device of a node, and a level for each of several methods. */
void cman_fencing(const struct cman *cman);

/** Make a group of each service. @param rm The section of rgmanager. */
void cman_services(const struct cman *cman, const xmlNode *rm);

#endif
