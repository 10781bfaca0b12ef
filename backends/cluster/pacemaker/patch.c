/*
 * Generates CIB patches. Pacemaker applies the deletions and modifications first. It then applies
 * the creations in the order of their positions. A position is an index among the parent's
 * children, including XML comments.
 */
#include "backends/cluster/pacemaker/patch.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib_match.h"
#include "base/alloc.h"
#include "base/text.h"

struct patch {
    xmlNode *root;
    size_t changes;
};

static xmlNode *add(xmlNode *parent, const char *name)
{
    return allocated(xmlNewChild(parent, NULL, BAD_CAST name, NULL));
}

static void put(xmlNode *element, const char *name, const char *value)
{
    allocated(xmlNewProp(element, BAD_CAST name, BAD_CAST value));
}

static void put_number(xmlNode *element, const char *name, unsigned long value)
{
    char text[24];
    snprintf(text, sizeof(text), "%lu", value);
    put(element, name, text);
}

/*
 * Append a copy of an element to a parent in the patch.
 * @param extended Passed to xmlDocCopyNode(): 1 copies the whole subtree, and 2 omits the children.
 */
static void add_copy(xmlNode *parent, const xmlNode *element, int extended)
{
    xmlAddChild(parent, allocated(xmlDocCopyNode((xmlNode *)element, parent->doc, extended)));
}

static void print_path(struct text *path, const xmlNode *element)
{
    if (element->parent->type == XML_ELEMENT_NODE)
        print_path(path, element->parent);
    text_printf(path, "/%s", element->name);
    if (xml_value(element, "id"))
        text_printf(path, "[@id='%s']", xml_value(element, "id"));
}

/*
 * Add a <change> element to the patch.
 * @param element The CIB element to change. For a creation, this is the parent of the new element.
 */
static xmlNode *add_change(struct patch *patch, const char *operation, const xmlNode *element)
{
    CLEANUP(text_free) struct text path = {0};
    print_path(&path, element);
    xmlNode *change = add(patch->root, "change");
    put(change, "operation", operation);
    put(change, "path", path.data);
    patch->changes++;
    return change;
}

static void modify(struct patch *patch, const xmlNode *before, const xmlNode *after)
{
    xmlNode *change = add_change(patch, "modify", before), *list = add(change, "change-list");
    add_copy(add(change, "change-result"), after, 2);
    for (const xmlAttr *old = before->properties; old; old = old->next) {
        if (xml_value(after, (const char *)old->name))
            continue;
        xmlNode *item = add(list, "change-attr");
        put(item, "name", (const char *)old->name);
        put(item, "operation", "unset");
    }
    for (const xmlAttr *now = after->properties; now; now = now->next) {
        const char *name = (const char *)now->name, *value = xml_value(after, name);
        const char *old = xml_value(before, name);
        if (old && !strcmp(old, value))
            continue;
        xmlNode *item = add(list, "change-attr");
        put(item, "name", name);
        put(item, "operation", "set");
        put(item, "value", value);
    }
}

static bool is_same_element(const xmlNode *one, const xmlNode *other)
{
    return xml_is(one, (const char *)other->name) &&
           !strcmp(xml_value_or(one, "id", ""), xml_value_or(other, "id", ""));
}

/*
 * Return whether each changed child can be addressed by an XPath in the patch. A child with only an
 * id-ref attribute has no ID to address it by, so the number of such children must be unchanged.
 */
static bool has_paths(const xmlNode *before, const xmlNode *after)
{
    size_t references = 0;
    CIB_EACH(child, before)
        references += xml_value(child, "id-ref") && !xml_value(child, "id");
    CIB_EACH(child, references ? after : NULL)
        references -= xml_value(child, "id-ref") && !xml_value(child, "id");
    return !references;
}

/*
 * Find the element of the old CIB that corresponds to `child`, searching `old` and its following
 * siblings. Return NULL if there is none. Earlier siblings are not searched, so a moved element is
 * deleted and created again.
 */
static const xmlNode *find_from(const xmlNode *old, const xmlNode *child)
{
    while (old && !is_same_element(old, child))
        old = xml_next(old);
    return old && has_paths(old, child) ? old : NULL;
}

static void compare(struct patch *patch, const xmlNode *before, const xmlNode *after)
{
    const xmlNode *old = xml_first(before);
    unsigned long position = 0;
    if (!cib_same_attributes(before, after))
        modify(patch, before, after);
    for (const xmlNode *child = after->children; child; child = child->next, position++) {
        if (child->type != XML_ELEMENT_NODE)
            continue;
        const xmlNode *found = find_from(old, child);
        if (!found) {
            xmlNode *change = add_change(patch, "create", after);
            put_number(change, "position", position);
            add_copy(change, child, 1);
            continue;
        }
        for (; old != found; old = xml_next(old))
            add_change(patch, "delete", old);
        if (cib_is_touched(child))
            compare(patch, old, child);
        old = xml_next(old);
    }
    for (; old; old = xml_next(old))
        add_change(patch, "delete", old);
}

unsigned long patch_version(const xmlDoc *document, const char *part)
{
    return strtoul(xml_value_or(xmlDocGetRootElement(document), part, "0"), NULL, 10);
}

/*
 * Add the source and target versions that make the patch conditional. num_updates is left out,
 * because it counts changes of the status section, which do not matter.
 */
static void add_versions(struct patch *patch, const xmlDoc *before)
{
    xmlNode *versions = add(patch->root, "version");
    for (unsigned step = 0; step < 2; step++) {
        xmlNode *version = add(versions, step ? "target" : "source");
        put_number(version, "admin_epoch", patch_version(before, "admin_epoch"));
        put_number(version, "epoch", patch_version(before, "epoch") + step);
    }
}

char *patch_make(const xmlDoc *before, const struct cib *after, bool conditional)
{
    xmlDoc *document = allocated(xmlNewDoc(BAD_CAST "1.0"));
    struct patch patch = {.root = allocated(xmlNewDocNode(document, NULL, BAD_CAST "diff", NULL))};
    xmlDocSetRootElement(document, patch.root);
    put(patch.root, "format", "2");
    if (conditional)
        add_versions(&patch, before);
    compare(&patch, xml_find(xmlDocGetRootElement(before), "configuration"), after->configuration);
    char *text = patch.changes ? cib_print(patch.root) : xstrdup("");
    xmlFreeDoc(document);
    return text;
}
