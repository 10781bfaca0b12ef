/*
 * What the files share that read a CIB.
 *
 * Each element and attribute that is read gets a mark, and what has none in the end is listed: so
 * nothing is lost without a word, also what a later pacemaker adds.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_READER_H
#define NORIA_CLUSTER_PACEMAKER_CIB_READER_H

#include "backends/cluster/pacemaker/cib_read.h"
#include "backends/cluster/pacemaker/cib_shape.h"
#include "backends/cluster/pacemaker/cib_tree.h"

/** A CIB that is being read. */
struct cib_reader {
    const struct cib_sink *sink;
    const xmlNode *configuration;
    struct lyd_node *top;
    size_t left; /**< How much was left out. */
};

/** Mark an element, which may be NULL, and its identifier as read. @return The element. */
const xmlNode *cib_mark(const xmlNode *element);

/** Mark an element with its content: it has no effect, or is reported elsewhere. */
void cib_mark_all(const xmlNode *element);

/** Mark an attribute. @return Its value, or NULL. */
const char *cib_take(const xmlNode *element, const char *attribute);

/** Mark an element and its reference. @return What it refers to, which is marked; or itself. */
const xmlNode *cib_follow(const xmlNode *element);

/** Report the unmarked parts of an element, and mark them. */
void cib_sweep(struct cib_reader *reader, const xmlNode *element);

/** Report that an element, or a part of it, is left out. */
void cib_leave(struct cib_reader *reader, const xmlNode *element, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/**
 * Make an entry.
 * @param keys Ended by NULL; none: a container.
 * @return NULL: the whole element is left out, and reported.
 */
struct lyd_node *cib_entry(struct cib_reader *reader, const xmlNode *element,
                           struct lyd_node *parent, const char *list, const char *const *keys);

/** Set a leaf, unless the value is NULL. @return false: the leaf is left out, and reported. */
bool cib_leaf(struct cib_reader *reader, const xmlNode *element, struct lyd_node *parent,
              const char *name, const char *value);

/** Whether the model has something of a name in a node. */
bool cib_model_has(const struct lyd_node *node, const char *name);

/** Read an element into a new entry. cib_read_element.c. @return NULL: it is left out. */
struct lyd_node *cib_read_element(struct cib_reader *reader, const xmlNode *element,
                                  struct lyd_node *parent, const struct cib_shape *shape);

/* Sets of names and values. cib_read_sets.c */

/** Read the sets of an element, or its own pairs if it is a set, into the lists of its entry. */
void cib_read_lists(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                    unsigned lists);

/** Read the sets of a section or of a node, which may be NULL. */
void cib_read_section_sets(struct cib_reader *reader, const xmlNode *owner,
                           const struct cib_pair_shape *shape);

#endif
