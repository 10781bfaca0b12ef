/*
 * A CIB in memory that is being changed. It finds elements by their identifiers, and knows which of
 * them were touched. One thread at a time.
 *
 * Want of memory is noted in the CIB, and ends nothing: look at 'failed' when all is done.
 */
#ifndef NORIA_CLUSTER_PACEMAKER_CIB_TREE_H
#define NORIA_CLUSTER_PACEMAKER_CIB_TREE_H

#include <libxml/hash.h>
#include <libxml/tree.h>
#include <stdbool.h>

#include "base/xml_element.h"

/** Room for an identifier that is made of others. */
#define CIB_ID_SIZE 640

/** The first schema in which a rule needs no score. */
#define CIB_PLAIN_RULES 3009

/** For loops over the elements in another one, which may be NULL. The body may drop its element. */
#define CIB_EACH(CHILD, PARENT)                                                                    \
    for (xmlNode *CHILD = (xmlNode *)xml_first(PARENT), *CHILD##_next = cib_following(CHILD);      \
         CHILD; CHILD = CHILD##_next, CHILD##_next = cib_following(CHILD))

/** The next element beside one that may be NULL; or NULL. */
static inline xmlNode *cib_following(const xmlNode *element)
{
    return element ? (xmlNode *)xml_next(element) : NULL;
}

/** A CIB. End it with cib_close(). */
struct cib {
    xmlDoc *document;       /**< Owned. */
    xmlNode *configuration; /**< In the document. */
    xmlHashTable *elements; /**< By their identifiers. */
    xmlHashTable *dropped;  /**< Identifiers of elements that were taken out. */
    unsigned version;       /**< Of its schema: 3009 is pacemaker-3.9; UINT_MAX: it names none. */
    bool failed;            /**< Memory was short. */
};

/**
 * Read what 'cibadmin --query' prints.
 * @param with_status false: the status, which is large, is left out.
 * @return To be freed with xmlFreeDoc(); NULL: it is no CIB.
 */
xmlDoc *cib_parse(const char *text, size_t size, bool with_status);

/** Print an element. @return To be freed; NULL for want of memory. */
char *cib_print(const xmlNode *element);

/** Begin with a copy of what cib_parse() has made. @return false for want of memory. */
bool cib_open(struct cib *cib, const xmlDoc *document);

/** Free what it owns. A zeroed one is legal. */
void cib_close(struct cib *cib);

/** The name that a role has in the schema of a CIB. @return The role, or a static string. */
const char *cib_role_in(const struct cib *cib, const char *role);

/** The identifier that an element has for itself; NULL: none, or it only refers to another one. */
const char *cib_id(const xmlNode *element);

/** The element with an identifier, or NULL. The identifier may be NULL. */
xmlNode *cib_find(const struct cib *cib, const char *id);

/** The element that one with 'id-ref' stands for; else, or if there is none, the element itself. */
const xmlNode *cib_resolve(const xmlNode *element);

/** Whether an element is a primitive, a template, a group, a clone or a bundle. NULL is legal. */
bool cib_is_resource(const xmlNode *element);

/** Whether an element, or something in it, was changed. */
bool cib_is_touched(const xmlNode *element);

/** Note that an element was changed. */
void cib_touch(xmlNode *element);

/** Give an attribute a value; NULL removes it. The element may be NULL. */
void cib_set(struct cib *cib, xmlNode *element, const char *attribute, const char *value);

/** Give an element an identifier that is like the wanted one, and that nothing else has. */
void cib_set_new_id(struct cib *cib, xmlNode *element, const char *wanted);

/** Add an element at the end of another one, which may be NULL. @return NULL: memory was short. */
xmlNode *cib_add(struct cib *cib, xmlNode *parent, const char *name);

/** Move an element into another one: before a child of that; NULL: to the end. */
void cib_move(xmlNode *element, xmlNode *parent, xmlNode *next);

/** Take an element out, and free it. */
void cib_drop(struct cib *cib, xmlNode *element);

/**
 * Put a copy of what an element refers to in its place, so that a change affects no others.
 * @return The copy; the element itself if it refers to nothing.
 */
xmlNode *cib_unshare(struct cib *cib, xmlNode *element);

#endif
