/*
 * Read imported XML files. The parsed tree is libxml2's, and its elements carry their line numbers.
 */
#ifndef NORIA_IMPORT_XML_H
#define NORIA_IMPORT_XML_H

#include "base/xml_element.h"
#include "importer/import.h"

/** A parsed XML file of an import. */
struct xml_file {
    struct import *import;
    const char *name; /**< The file name to use in reports. */
    xmlDoc *document;
};

/**
 * Parse an XML text. No other file is ever read, whatever the text refers to.
 * @param root The name that the root element must have.
 * @return The root element, or NULL after reporting an error. Call xml_close() in either case.
 */
const xmlNode *xml_open(struct xml_file *file, struct import *import, const char *text,
                        const char *name, const char *root);

/** Free the parsed tree. */
void xml_close(struct xml_file *file);

/** Return the file and line of an element. */
struct place xml_place(const struct xml_file *file, const xmlNode *element);

/*
 * An importer marks the elements and attributes that it imports, and xml_list_unread() reports the
 * rest. Unless stated otherwise, these functions accept a NULL element, and treat it as having no
 * attributes.
 */

/** Mark an element as imported, but not its attributes or children. Return the element. */
const xmlNode *xml_mark(const xmlNode *element);

/** Return whether an element is marked as imported. The element must not be NULL. */
bool xml_is_marked(const xmlNode *element);

/** Like xml_find(), but also mark the element found as imported. */
const xmlNode *xml_enter(const xmlNode *parent, const char *name);

/** Like xml_value(), but also mark the attribute and its element as imported. */
const char *xml_take(const xmlNode *element, const char *name);

/** Like xml_value_or(), but also mark the attribute and its element as imported. */
const char *xml_take_or(const xmlNode *element, const char *name, const char *otherwise);

/**
 * Mark an attribute as imported if it has the given value. The caller passes a value that Noria
 * uses anyway, so nothing needs importing.
 */
void xml_accept(const xmlNode *element, const char *name, const char *value);

/** Mark an element and all of its attributes as imported. The element must not be NULL. */
void xml_accept_all(const xmlNode *element);

/**
 * Report an element as left out. Its attributes and unmarked children are then not reported
 * separately. The element must not be NULL.
 */
void xml_leave(const struct xml_file *file, const xmlNode *element, const char *why);

/**
 * Report all unmarked attributes and elements in a tree as left out, except empty elements.
 * @param explain Returns the reason for an attribute, or for the element if `attribute` is NULL. It
 *     may return NULL to use the general reason.
 */
void xml_list_unread(const struct xml_file *file, const xmlNode *element,
                     const char *(*explain)(const xmlNode *element, const char *attribute));

#endif
