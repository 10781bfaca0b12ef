/*
 * Which elements of a fragment (cib.h) and of a CIB, or of two fragments, are the same thing. Pure
 * functions; any thread.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_MATCH_H
#define NORIA_CLUSTER_PACEMAKER_CIB_MATCH_H

#include <libxml/tree.h>
#include <stdbool.h>

/** Whether two elements are of one kind; a master is a clone. */
bool cib_same_kind(const xmlNode *one, const xmlNode *other);

/** Whether two elements have the same attributes, letter by letter. */
bool cib_same_attributes(const xmlNode *one, const xmlNode *other);

/** Whether two elements are the same with all that is in them. */
bool cib_same_tree(const xmlNode *one, const xmlNode *other);

/**
 * The child of an element that stands for an element of a fragment.
 * @param parent May be NULL.
 * @return NULL: there is none.
 */
xmlNode *cib_counterpart(const xmlNode *parent, const xmlNode *like);

/** Whether the place of an element of a fragment among others of its kind matters. */
bool cib_has_order(const xmlNode *element);

/** The next element of that kind whose place matters, or NULL. */
const xmlNode *cib_next_ordered(const xmlNode *element);

/** Whether two elements of fragments have the same such children in the same order. */
bool cib_same_order(const xmlNode *one, const xmlNode *other);

#endif
