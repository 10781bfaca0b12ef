/*
 * Declarations shared by the source files of the CIB reader.
 *
 * The reader marks each element and attribute that it reads, and finally reports whatever is
 * unmarked. So nothing is dropped silently, even if a later pacemaker adds new elements.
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
    /** The number of elements, attributes and values that could not be imported so far. */
    size_t left;
};

/** Mark an element and its ID as read, and return the element. The element may be NULL. */
const xmlNode *cib_mark(const xmlNode *element);

/**
 * Mark an element and all its content as read. Use it for an element that has no effect, or is
 * reported elsewhere.
 */
void cib_mark_all(const xmlNode *element);

/** Mark an attribute as read. @return The attribute's value, or NULL. */
const char *cib_take(const xmlNode *element, const char *attribute);

/**
 * Mark an element as read, and follow its id-ref if it has one.
 * @return The referenced element, which is marked too, or else the element itself.
 */
const xmlNode *cib_follow(const xmlNode *element);

/** Report the parts of an element that have not been read, and mark them as read. */
void cib_sweep(struct cib_reader *reader, const xmlNode *element);

/**
 * Report that an element, or a part of it, is left out.
 * @param harmless pacemaker ignores that part too.
 */
void cib_report(struct cib_reader *reader, const xmlNode *element, bool harmless,
                const char *format, ...) __attribute__((format(printf, 4, 5)));

/** Like cib_report(), for a part that may have an effect in the cluster. */
#define cib_leave(READER, ELEMENT, ...) cib_report(READER, ELEMENT, false, __VA_ARGS__)

/**
 * Create a list entry or a container for a CIB element.
 * @param keys The keys, as a NULL-terminated array. It is empty for a container.
 * @return NULL if the whole element is left out, which has then been reported.
 */
struct lyd_node *cib_entry(struct cib_reader *reader, const xmlNode *element,
                           struct lyd_node *parent, const char *list, const char *const *keys);

/**
 * Set a leaf, unless the value is NULL.
 * @return false if the leaf is left out, which has then been reported.
 */
bool cib_leaf(struct cib_reader *reader, const xmlNode *element, struct lyd_node *parent,
              const char *name, const char *value);

/** Return whether the YANG schema allows the node a child with this name. */
bool cib_model_has(const struct lyd_node *node, const char *name);

/**
 * Read a CIB element into a new list entry. Defined in cib_read_element.c.
 * @return NULL if the element is left out.
 */
struct lyd_node *cib_read_element(struct cib_reader *reader, const xmlNode *element,
                                  struct lyd_node *parent, const struct cib_shape *shape);

/* Reading name-value sets (cib_read_sets.c). */

/**
 * Read an element's name-value sets into the lists of its YANG node. If the element is itself a
 * set, read its pairs.
 */
void cib_read_lists(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                    unsigned lists);

/** Read the name-value sets of a CIB section or of a <node> element. The owner may be NULL. */
void cib_read_section_sets(struct cib_reader *reader, const xmlNode *owner,
                           const struct cib_pair_shape *shape);

#endif
