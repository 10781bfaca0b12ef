/*
 * Files in XML. A tree belongs to libxml2; its elements know their lines.
 */
#ifndef NORIA_IMPORT_XML_H
#define NORIA_IMPORT_XML_H

#include "base/xml_element.h"
#include "importer/import.h"

/** An element, and the file that it is in. */
struct xml_file {
    struct import *import;
    const char *name; /**< As places have it. */
    xmlDoc *document;
};

/**
 * Read a text; nothing else is read, whatever the text refers to.
 * @param root Name that the outermost element must have.
 * @return The outermost element; NULL: what is wrong is noted. xml_close() is due either way.
 */
const xmlNode *xml_open(struct xml_file *file, struct import *import, const char *text,
                        const char *name, const char *root);

/** Free the tree. */
void xml_close(struct xml_file *file);

/** The place of an element. */
struct place xml_place(const struct xml_file *file, const xmlNode *element);

/*
 * A reader marks what it carries over, and xml_list_unread() lists the rest. An element that is
 * NULL is legal where nothing else is said, and has no attributes.
 */

/** Mark an element, but not its attributes and children. @return The element. */
const xmlNode *xml_mark(const xmlNode *element);

/** Whether an element, not NULL, is marked. */
bool xml_is_marked(const xmlNode *element);

/** xml_find(), which marks what it finds. */
const xmlNode *xml_enter(const xmlNode *parent, const char *name);

/** xml_value(), which marks the attribute and its element. */
const char *xml_take(const xmlNode *element, const char *name);

/** xml_value_or(), which marks the attribute and its element. */
const char *xml_take_or(const xmlNode *element, const char *name, const char *otherwise);

/** Mark an attribute if it has a value which needs no configuration. */
void xml_accept(const xmlNode *element, const char *name, const char *value);

/** Mark an element, not NULL, and all its attributes. */
void xml_accept_all(const xmlNode *element);

/** List an element, not NULL, as left out; that stands for its attributes and unmarked children. */
void xml_leave(const struct xml_file *file, const xmlNode *element, const char *why);

/**
 * List the unmarked attributes and elements in a tree, but for elements that are empty.
 * @param explain Gives the reason for an attribute, or with NULL for the element; NULL: the general
 *        one.
 */
void xml_list_unread(const struct xml_file *file, const xmlNode *element,
                     const char *(*explain)(const xmlNode *element, const char *attribute));

#endif
