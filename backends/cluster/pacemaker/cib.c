/*
 * Generates CIB fragments from the table of shapes (cib_shape.h), which maps YANG nodes to XML
 * elements. The field 'extra' of each xmlNode holds its enum cib_match.
 */
#include "backends/cluster/pacemaker/cib.h"

#include <stdio.h>
#include <string.h>

#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_shape.h"
#include "backends/cluster/pacemaker/cib_tree.h"
#include "base/text.h"

static void fill(xmlNode *element, const struct lyd_node *node, const struct cib_shape *shape);

static void put(xmlNode *element, const char *name, const char *value)
{
    if (value)
        allocated(xmlNewProp(element, BAD_CAST name, BAD_CAST value));
}

static xmlNode *add(xmlNode *parent, const char *name, enum cib_match match)
{
    xmlNode *element = allocated(xmlNewChild(parent, NULL, BAD_CAST name, NULL));
    element->extra = (unsigned short)match;
    return element;
}

/* Return the parent's only child with this tag and match kind, and create it if it is missing. */
static xmlNode *only(xmlNode *parent, const char *name, enum cib_match match)
{
    CIB_EACH(child, parent)
        if (xml_is(child, name) && cib_match_of(child) == match)
            return child;
    return add(parent, name, match);
}

static void add_pair(xmlNode *set, const char *name, const char *value)
{
    char id[CIB_ID_SIZE];
    xmlNode *pair = add(set, "nvpair", CIB_MATCH_PAIRS);
    snprintf(id, sizeof(id), "%s-%s", xml_value_or(set, "id", ""), name);
    put(pair, "id", id);
    put(pair, "name", name);
    put(pair, "value", value);
}

static xmlNode *plain_set(xmlNode *owner, const char *kind)
{
    char id[CIB_ID_SIZE];
    xmlNode *set = only(owner, kind, CIB_MATCH_PAIRS);
    if (xml_value(set, "id"))
        return set;
    snprintf(id, sizeof(id), "%s-%s", xml_value_or(owner, "id", ""), kind);
    put(set, "id", id);
    return set;
}

static void add_lists(xmlNode *element, const struct lyd_node *node, unsigned lists)
{
    static const char *const sets[][2] = {{"parameter", "instance_attributes"},
                                          {"secret", "instance_attributes"},
                                          {"option", "meta_attributes"},
                                          {"utilization", "utilization"}};
    char text[32];
    for (size_t i = 0; i < COUNT(sets); i++)
        CHILDREN(node, sets[i][0], child)
            add_pair(lists & CIB_IS_A_SET ? element : plain_set(element, sets[i][1]),
                     leaf_value(child, "name"), leaf_value(child, "value"));
    if (lists & CIB_TIMEOUT && leaf_value(node, "timeout")) {
        snprintf(text, sizeof(text), "%ss", leaf_value(node, "timeout"));
        add_pair(plain_set(element, "meta_attributes"), "timeout", text);
    }
    CHILDREN(node, cib_rule_set.node, child) {
        bool of_options = child_node(child, "option");
        xmlNode *set =
            add(element, of_options ? "meta_attributes" : "instance_attributes", CIB_MATCH_ID);
        put(set, "id", leaf_value(child, "name"));
        fill(set, child, &cib_rule_set);
    }
}

static void add_part(xmlNode *owner, const struct lyd_node *node, const struct cib_shape *shape)
{
    char made[CIB_ID_SIZE];
    const char *id = made, *name = leaf_value(node, "name");
    const char *of = xml_value_or(owner, "id", "");
    enum cib_match match = CIB_MATCH_ID;
    switch (shape->naming) {
    case CIB_BY_NAME:
    case CIB_BY_VALUE:
        id = shape->naming == CIB_BY_NAME ? name : lyd_get_value(node);
        break;
    case CIB_BY_OWNER:
        if (!lyd_child(node))
            return;
        snprintf(made, sizeof(made), "%s-%s", of,
                 strcmp(shape->node, "date-spec") ? shape->node : "datespec");
        match = CIB_MATCH_KIND;
        break;
    case CIB_BY_NOTHING:
        id = NULL;
        match = CIB_MATCH_KIND;
        break;
    case CIB_BY_OPERATION:
        match = shape == &cib_role_operation ? CIB_MATCH_ROLE : CIB_MATCH_OPERATION;
        snprintf(made, sizeof(made), "%s-%s-interval-%ss%s", of, name, leaf_value(node, "interval"),
                 match == CIB_MATCH_ROLE ? leaf_value(node, "role") : "");
        break;
    case CIB_BY_RECIPIENT:
        snprintf(made, sizeof(made), "%s-recipient-%s", of, name);
        break;
    }
    bool wrapped = shape->within && !xml_is(owner, shape->within);
    xmlNode *element =
        add(wrapped ? only(owner, shape->within, CIB_MATCH_KIND) : owner, shape->element, match);
    put(element, "id", id);
    fill(element, node, shape);
}

static void fill_clone(xmlNode *element, const struct lyd_node *node)
{
    const struct lyd_node *first = child_node(node, "member");
    const struct lyd_node *settings = child_node(node, cib_inner_group.node);
    const char *group = leaf_value(node, "group");
    char own[CIB_ID_SIZE];
    if (leaf_is(node, "promotable", "true"))
        add_pair(plain_set(element, "meta_attributes"), "promotable", "true");
    if (group || lyd_child(settings) || (first && next_of_name(first))) {
        snprintf(own, sizeof(own), "%s-group", leaf_value(node, "name"));
        element = add(element, "group", CIB_MATCH_ID);
        put(element, "id", group ? group : own);
        fill(element, settings, &cib_inner_group);
    }
    CHILDREN(node, "member", member)
        add_part(element, member, &cib_member);
}

static void fill_alert(xmlNode *element, const struct lyd_node *node)
{
    char name[64];
    CHILDREN(node, "event", event) {
        snprintf(name, sizeof(name), "select_%s", lyd_get_value(event));
        add(only(element, "select", CIB_MATCH_KIND), name, CIB_MATCH_KIND);
    }
}

/*
 * Set the attribute 'devices' of a fencing level: the devices that together fence a node, in order
 * and separated by commas.
 */
static void fill_level(xmlNode *element, const struct lyd_node *node)
{
    CLEANUP(text_free) struct text devices = {0};
    CHILDREN(node, "device", device)
        text_printf(&devices, "%s%s", devices.length ? "," : "", lyd_get_value(device));
    put(element, "devices", devices.data);
}

static void fill(xmlNode *element, const struct lyd_node *node, const struct cib_shape *shape)
{
    char text[32];
    for (const struct cib_attribute_shape *one = shape->attributes; node && one && one->leaf;
         one++) {
        const char *value = leaf_value(node, one->leaf);
        snprintf(text, sizeof(text), "%ss", value && one->seconds ? value : "");
        put(element, one->attribute, value && one->seconds ? text : value);
    }
    if (shape->lists)
        add_lists(element, node, shape->lists);
    for (const struct cib_shape *const *part = shape->parts; part && *part; part++)
        CHILDREN(node, (*part)->node, child)
            add_part(element, child, *part);
    if (!strcmp(shape->node, "clone"))
        fill_clone(element, node);
    else if (!strcmp(shape->node, "alert"))
        fill_alert(element, node);
    else if (!strcmp(shape->node, "fencing-level"))
        fill_level(element, node);
}

static void fill_pairs(xmlNode *section, const struct lyd_node *node,
                       const struct cib_pair_shape *shape)
{
    xmlNode *set = add(section, shape->kind, CIB_MATCH_PAIRS);
    bool amounts = !strcmp(shape->kind, "utilization");
    put(section, amounts ? "id" : "uname", leaf_value(node, "node"));
    put(set, "id", shape->set_id);
    if (amounts)
        add_lists(set, node, CIB_IS_A_SET);
    else
        add_pair(set, leaf_value(node, "name"), leaf_value(node, "value"));
}

static const struct cib_pair_shape *pair_shape_of(const struct unit *unit)
{
    for (const struct cib_pair_shape *shape = cib_pair_lists; shape->node; shape++)
        if (!strcmp(shape->node, unit->list->name))
            return shape;
    return NULL;
}

bool cib_has(const struct unit *unit)
{
    return unit->list && !strncmp(unit->path, CLUSTER_TOP "/", sizeof(CLUSTER_TOP)) &&
           (cib_shape_find(cib_entries, unit->list->name) || pair_shape_of(unit));
}

bool cib_has_changes(const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (cib_has(changes->changes[i].unit))
            return true;
    return false;
}

xmlNode *cib_fragment(const struct entry *entry)
{
    const struct cib_shape *shape = cib_shape_find(cib_entries, entry->unit->list->name);
    const struct cib_pair_shape *pairs = pair_shape_of(entry->unit);
    xmlNode *section =
        allocated(xmlNewNode(NULL, BAD_CAST(shape ? shape->within : pairs->section)));
    if (shape)
        add_part(section, entry->node, shape);
    else
        fill_pairs(section, entry->node, pairs);
    return section;
}

enum cib_match cib_match_of(const xmlNode *element)
{
    return (enum cib_match)element->extra;
}
