/*
 * Read imported XML files with libxml2.
 */
#include "importer/xml.h"

#include <libxml/parser.h>
#include <string.h>
#include <strings.h>

/* Entities are not expanded, so that they can neither read files nor exhaust memory. */
#define OPTIONS (XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_BIG_LINES)

static void report_error(struct import *import, const char *name)
{
    const xmlError *error = xmlGetLastError();
    const char *message = error && error->message ? error->message : "it cannot be read";
    unsigned line = error && error->line > 0 ? (unsigned)error->line : 1;
    import_left(import, (struct place){name, line}, "the file is no XML: %.*s",
                (int)strcspn(message, "\n"), message);
}

const xmlNode *xml_open(struct xml_file *file, struct import *import, const char *text,
                        const char *name, const char *root)
{
    *file = (struct xml_file){.import = import, .name = import_file(import, name)};
    xmlResetLastError();
    /* The text is in UTF-8, whatever its declaration says. */
    file->document = xmlReadMemory(text, (int)strlen(text), NULL, "UTF-8", OPTIONS);
    const xmlNode *top = file->document ? xmlDocGetRootElement(file->document) : NULL;
    if (!top) {
        report_error(import, file->name);
        return NULL;
    }
    if (file->document->intSubset) {
        import_left(import, (struct place){file->name, 1},
                    "DOCTYPE: a file with one is not read; take it out");
        return NULL;
    }
    if (xml_is(top, root))
        return top;
    import_left(import, xml_place(file, top), "%s: the outermost element must be %s", top->name,
                root);
    return NULL;
}

void xml_close(struct xml_file *file)
{
    xmlFreeDoc(file->document);
    file->document = NULL;
}

struct place xml_place(const struct xml_file *file, const xmlNode *element)
{
    long line = xmlGetLineNo(element);
    return (struct place){file->name, line > 0 ? (unsigned)line : 1};
}

/*
 * The marks for imported elements and attributes. libxml2's field `_private` is set to the address
 * of one of these variables. `read_mark` means imported, and `whole_mark` means that the whole
 * element has been reported as left out.
 */
static char read_mark, whole_mark;

const xmlNode *xml_mark(const xmlNode *element)
{
    if (element && !element->_private)
        ((xmlNode *)element)->_private = &read_mark;
    return element;
}

bool xml_is_marked(const xmlNode *element)
{
    return element->_private;
}

const xmlNode *xml_enter(const xmlNode *parent, const char *name)
{
    return xml_mark(xml_find(parent, name));
}

const char *xml_take(const xmlNode *element, const char *name)
{
    if (!xml_mark(element))
        return NULL;
    for (xmlAttr *one = element->properties; one; one = one->next)
        if (!strcmp((const char *)one->name, name))
            one->_private = &read_mark;
    return xml_value(element, name);
}

const char *xml_take_or(const xmlNode *element, const char *name, const char *otherwise)
{
    const char *value = xml_take(element, name);
    return value ? value : otherwise;
}

void xml_accept(const xmlNode *element, const char *name, const char *value)
{
    const char *found = element ? xml_value(element, name) : NULL;
    if (found && !strcasecmp(found, value))
        xml_take(element, name);
}

void xml_accept_all(const xmlNode *element)
{
    for (const xmlAttr *one = element->properties; one; one = one->next)
        xml_take(element, (const char *)one->name);
}

/*
 * Report "ELEMENT NAME: ATTRIBUTE: why" as left out. Values are not shown, because they may be
 * passwords.
 */
static void list(const struct xml_file *file, const xmlNode *element, const char *attribute,
                 const char *why)
{
    const char *name = xml_value_or(
        element, "name", xml_value_or(element, "ref", xml_value_or(element, "address", "")));
    import_left(file->import, xml_place(file, element), "%s%s%s: %s%s%s", element->name,
                *name ? " " : "", name, attribute ? attribute : "", attribute ? ": " : "",
                why ? why : "Noria has nothing like it");
}

void xml_leave(const struct xml_file *file, const xmlNode *element, const char *why)
{
    list(file, element, NULL, why);
    ((xmlNode *)element)->_private = &whole_mark;
}

void xml_list_unread(const struct xml_file *file, const xmlNode *element,
                     const char *(*explain)(const xmlNode *element, const char *attribute))
{
    if (!element->_private) {
        if (element->properties || xml_first(element))
            list(file, element, NULL, explain(element, NULL));
        return;
    }
    bool whole = element->_private == &whole_mark;
    for (const xmlAttr *one = element->properties; one && !whole; one = one->next)
        if (!one->_private)
            list(file, element, (const char *)one->name, explain(element, (const char *)one->name));
    for (const xmlNode *child = xml_first(element); child; child = xml_next(child))
        if (!whole || child->_private)
            xml_list_unread(file, child, explain);
}
