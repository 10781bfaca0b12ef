/*
 * Edits a CIB in memory. The field 'extra' of each xmlNode records whether the element was changed.
 */
#include "backends/cluster/pacemaker/cib_tree.h"

#include <ctype.h>
#include <libxml/parser.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/string_match.h"

#define OPTIONS (XML_PARSE_NONET | XML_PARSE_NOBLANKS | XML_PARSE_NOERROR | XML_PARSE_NOWARNING)

/* The first schema version (3.7) that has the role names Promoted and Unpromoted. */
#define PRESENT_ROLES 3007

static xmlDoc *parse(const char *text, size_t size)
{
    xmlDoc *document =
        size < INT_MAX ? xmlReadMemory(text, (int)size, NULL, "UTF-8", OPTIONS) : NULL;
    const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
    if (root && !document->intSubset && xml_is(root, "cib") && xml_find(root, "configuration"))
        return document;
    xmlFreeDoc(document);
    return NULL;
}

xmlDoc *cib_parse(const char *text, size_t size, bool with_status)
{
    static const char end[] = "</configuration>";
    const char *found = with_status ? NULL : memmem(text, size, end, strlen(end));
    char *head = NULL;
    int length = found ? asprintf(&head, "%.*s%s</cib>", (int)(found - text), text, end) : -1;
    xmlDoc *document = length < 0 ? NULL : parse(head, (size_t)length);
    if (length >= 0)
        free(head);
    return document ? document : parse(text, size);
}

char *cib_print(const xmlNode *element)
{
    xmlBuffer *buffer = xmlBufferCreate();
    char *text = NULL;
    if (buffer)
        xmlBufferSetAllocationScheme(buffer, XML_BUFFER_ALLOC_DOUBLEIT);
    if (buffer && xmlNodeDump(buffer, element->doc, (xmlNode *)element, 0, 0) >= 0)
        text = strdup((const char *)xmlBufferContent(buffer));
    xmlBufferFree(buffer);
    return text;
}

const char *cib_role_in(const struct cib *cib, const char *role)
{
    if (cib->version >= PRESENT_ROLES)
        return role;
    if (!strcmp(role, "Promoted"))
        return "Master";
    return strcmp(role, "Unpromoted") ? role : "Slave";
}

/*
 * The IDs of nodes and ACL users are in name spaces of their own. In the other elements listed
 * here, 'id' refers to another element.
 */
const char *cib_id(const xmlNode *element)
{
    static const char *const others[] = {"node", "resource_ref", "obj_ref", "role", "acl_target"};
    for (size_t i = 0; i < COUNT(others); i++)
        if (*element->name == (xmlChar)*others[i] && xml_is(element, others[i]))
            return NULL;
    return xml_value(element, "id");
}

static void index_all(struct cib *cib, xmlNode *element)
{
    const char *id = cib_id(element);
    if (id)
        xmlHashAddEntry(cib->elements, BAD_CAST id, element);
    CIB_EACH(child, element)
        index_all(cib, child);
}

void cib_open(struct cib *cib, const xmlDoc *document)
{
    *cib = (struct cib){.document = allocated(xmlCopyDoc((xmlDoc *)document, 1)),
                        .elements = allocated(xmlHashCreate(4096)),
                        .dropped = allocated(xmlHashCreate(16)),
                        .version = UINT_MAX};
    const xmlNode *root = xmlDocGetRootElement(cib->document);
    cib->configuration = (xmlNode *)xml_find(root, "configuration");
    const char *number = strchr(xml_value_or(root, "validate-with", ""), '-');
    char *end = NULL;
    unsigned long major = number ? strtoul(number + 1, &end, 10) : 0;
    if (major && *end == '.')
        cib->version = (unsigned)(major * 1000 + strtoul(end + 1, NULL, 10));
    index_all(cib, cib->configuration);
}

void cib_close(struct cib *cib)
{
    xmlHashFree(cib->elements, NULL);
    xmlHashFree(cib->dropped, NULL);
    xmlFreeDoc(cib->document);
    *cib = (struct cib){0};
}

xmlNode *cib_find(const struct cib *cib, const char *id)
{
    return id ? xmlHashLookup(cib->elements, BAD_CAST id) : NULL;
}

static const xmlNode *search(const xmlNode *parent, const char *name, const char *id)
{
    for (const xmlNode *child = xml_first(parent); child; child = xml_next(child)) {
        if (xml_is(child, name) && !strcmp(xml_value_or(child, "id", ""), id))
            return child;
        const xmlNode *found = xml_is(child, "status") ? NULL : search(child, name, id);
        if (found)
            return found;
    }
    return NULL;
}

/* The target is searched for without an index, because few CIBs have references. */
const xmlNode *cib_resolve(const xmlNode *element)
{
    const char *id = element->doc ? xml_value(element, "id-ref") : NULL;
    const xmlNode *found =
        id ? search(xmlDocGetRootElement(element->doc), (const char *)element->name, id) : NULL;
    return found ? found : element;
}

bool cib_is_resource(const xmlNode *element)
{
    static const char *const names[] = {"primitive", "template", "group",
                                        "clone",     "master",   "bundle"};
    return element && string_index((const char *)element->name, names, COUNT(names)) >= 0;
}

bool cib_is_touched(const xmlNode *element)
{
    return element->extra;
}

void cib_touch(xmlNode *element)
{
    for (; element && element->type == XML_ELEMENT_NODE; element = element->parent)
        element->extra = 1;
}

static void unindex(struct cib *cib, const xmlNode *element)
{
    const char *id = cib_id(element);
    if (!id || cib_find(cib, id) != element)
        return;
    xmlHashAddEntry(cib->dropped, BAD_CAST id, cib);
    xmlHashRemoveEntry(cib->elements, BAD_CAST id, NULL);
}

void cib_set(struct cib *cib, xmlNode *element, const char *attribute, const char *value)
{
    const char *old = element ? xml_value(element, attribute) : NULL;
    bool names = !strcmp(attribute, "id");
    if (!element || same_string(old, value))
        return;
    if (names)
        unindex(cib, element);
    if (!value)
        xmlUnsetProp(element, BAD_CAST attribute);
    else
        allocated(xmlSetProp(element, BAD_CAST attribute, BAD_CAST value));
    if (names && cib_id(element))
        xmlHashAddEntry(cib->elements, BAD_CAST cib_id(element), element);
    cib_touch(element);
}

void cib_set_new_id(struct cib *cib, xmlNode *element, const char *wanted)
{
    char id[CIB_ID_SIZE + 16];
    snprintf(id, CIB_ID_SIZE, "%s", wanted);
    size_t length = 0;
    for (; id[length]; length++)
        if (!isalnum((unsigned char)id[length]) && !strchr("_.-", id[length]))
            id[length] = '.';
    for (unsigned number = 1; cib_find(cib, id) && cib_find(cib, id) != element; number++)
        snprintf(id + length, sizeof(id) - length, "-%u", number);
    cib_set(cib, element, "id", id);
}

xmlNode *cib_add(struct cib *cib, xmlNode *parent, const char *name)
{
    xmlNode *element = parent ? allocated(xmlNewChild(parent, NULL, BAD_CAST name, NULL)) : NULL;
    cib->failed = cib->failed || !element;
    cib_touch(element);
    return element;
}

xmlNode *cib_add_remote_node(struct cib *cib, const char *name)
{
    xmlNode *node = cib_add(cib, (xmlNode *)xml_find(cib->configuration, "nodes"), "node");
    cib_set(cib, node, "id", name);
    cib_set(cib, node, "uname", name);
    cib_set(cib, node, "type", "remote");
    return node;
}

void cib_move(xmlNode *element, xmlNode *parent, xmlNode *next)
{
    if (element == next)
        return;
    cib_touch(element->parent);
    xmlUnlinkNode(element);
    if (next)
        xmlAddPrevSibling(next, element);
    else
        xmlAddChild(parent, element);
    cib_touch(element);
}

static void unindex_all(struct cib *cib, const xmlNode *element)
{
    unindex(cib, element);
    CIB_EACH(child, element)
        unindex_all(cib, child);
}

void cib_drop(struct cib *cib, xmlNode *element)
{
    unindex_all(cib, element);
    cib_touch(element->parent);
    xmlUnlinkNode(element);
    xmlFreeNode(element);
}

static void rename_all(struct cib *cib, xmlNode *element)
{
    if (cib_id(element))
        cib_set_new_id(cib, element, cib_id(element));
    CIB_EACH(child, element)
        rename_all(cib, child);
}

xmlNode *cib_unshare(struct cib *cib, xmlNode *element)
{
    const xmlNode *shared = cib_resolve(element);
    if (shared == element)
        return element;
    xmlNode *copy = allocated(xmlDocCopyNode((xmlNode *)shared, cib->document, 1));
    cib_move(copy, element->parent, element);
    if (xml_value(element, "name")) /* An nvpair may refer to a pair with a different name. */
        cib_set(cib, copy, "name", xml_value(element, "name"));
    cib_drop(cib, element);
    rename_all(cib, copy);
    return copy;
}
