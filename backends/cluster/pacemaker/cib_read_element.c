/*
 * Reads the CIB elements that the YANG-to-XML mapping table (cib_shape.h) describes: resources,
 * constraints, rules and alerts.
 */
#include <stdio.h>
#include <string.h>

#include "agent/datastore/entry.h"
#include "backends/cluster/pacemaker/cib_reader.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

static bool is(const struct cib_shape *shape, const char *node)
{
    return !strcmp(shape->node, node);
}

static bool is_key(const struct lyd_node *node, const char *leaf)
{
    const struct lyd_node *found = child_node(node, leaf);
    return found && lysc_is_key(found->schema);
}

/*
 * Convert an element's XML attributes to leaves.
 * @return false if any attribute had to be left out.
 */
static bool read_attributes(struct cib_reader *reader, const xmlNode *element,
                            struct lyd_node *node, const struct cib_shape *shape)
{
    const size_t before = reader->left;
    for (const struct cib_attribute_shape *one = shape->attributes; one && one->leaf; one++) {
        char text[CIB_VALUE_SIZE];
        const char *value = cib_take(element, one->attribute);
        if (!value || is_key(node, one->leaf))
            continue;
        const char *normal = cib_value_normal(one->attribute, value, text);
        if (!normal)
            cib_leave(reader, element, "%s %.64s is no time of whole seconds", one->attribute,
                      value);
        else if (strpbrk(normal, "\t\n\r\177"))
            cib_leave(reader, element,
                      "its %s has a control character, which pacemaker does not keep",
                      one->attribute);
        else
            cib_leaf(reader, element, node, one->leaf, normal);
    }
    return reader->left == before;
}

/*
 * Return whether the resource already has an operation with this name and interval, but for another
 * role.
 */
static bool has_operation(const struct lyd_node *resource, const char *name, const char *interval,
                          const char *role)
{
    CHILDREN(resource, "operation", operation)
        if (leaf_is(operation, "name", name) && leaf_is(operation, "interval", interval))
            return !leaf_is(operation, "role", role);
    return false;
}

static struct lyd_node *begin_operation(struct cib_reader *reader, const xmlNode *element,
                                        struct lyd_node *resource)
{
    char text[CIB_VALUE_SIZE];
    const char *role = xml_value(element, "role");
    const char *keys[] = {
        xml_value_or(element, "name", ""),
        cib_value_normal("interval", xml_value_or(element, "interval", "0"), text), NULL, NULL};
    if (!keys[1]) {
        cib_leave(reader, element, "its interval must be of whole seconds");
        cib_mark_all(element);
        return NULL;
    }
    if (role && cib_model_has(resource, cib_role_operation.node) &&
        has_operation(resource, keys[0], keys[1], cib_role(role)))
        keys[2] = cib_role(role);
    return cib_entry(reader, element, resource, keys[2] ? cib_role_operation.node : "operation",
                     keys);
}

/*
 * Return the name of an alert recipient: its ID, without the prefix "ALERT-recipient-" that Noria
 * puts into generated IDs.
 */
static const char *name_of_recipient(const xmlNode *element)
{
    char prefix[CIB_ID_SIZE];
    const char *id = xml_value_or(element, "id", "");
    snprintf(prefix, sizeof(prefix), "%s-recipient-", xml_value_or(element->parent, "id", ""));
    return starts_with(id, prefix) ? id + strlen(prefix) : id;
}

static struct lyd_node *begin(struct cib_reader *reader, const xmlNode *element,
                              struct lyd_node *parent, const struct cib_shape *shape)
{
    const char *keys[] = {NULL, NULL};
    if (shape->naming == CIB_BY_OPERATION)
        return begin_operation(reader, element, parent);
    if (shape->naming == CIB_BY_RECIPIENT)
        keys[0] = name_of_recipient(element);
    else if (shape->naming == CIB_BY_NAME)
        keys[0] = xml_value_or(element, "id", "");
    return cib_entry(reader, element, parent, shape->node, keys);
}

/*
 * Read those children of an element that the YANG-to-XML mapping `part` describes.
 * @return false if a member resource had to be left out.
 */
static bool read_children(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                          const struct cib_shape *part)
{
    bool whole = true;
    CIB_EACH(child, element) {
        if (!xml_is(child, part->element) ||
            (xml_value(child, "id-ref") && !xml_value(child, "id")))
            continue;
        if (part->naming == CIB_BY_VALUE)
            cib_leaf(reader, cib_mark(child), node, part->node, xml_value_or(child, "id", ""));
        else if (!cib_read_element(reader, child, node, part) && part == &cib_member)
            whole = false;
    }
    return whole;
}

static bool read_parts(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                       const struct cib_shape *shape)
{
    bool whole = true;
    for (const struct cib_shape *const *part = shape->parts; part && *part; part++) {
        const xmlNode *holder = (*part)->within ? xml_find(element, (*part)->within) : element;
        if (holder && *part != &cib_role_operation && cib_model_has(node, (*part)->node))
            whole &=
                read_children(reader, holder == element ? holder : cib_follow(holder), node, *part);
    }
    return whole;
}

static bool read_clone(struct cib_reader *reader, const xmlNode *element, struct lyd_node *clone)
{
    const char *const none[] = {NULL};
    const xmlNode *group = xml_find(element, "group");
    if (xml_is(element, "master"))
        cib_leaf(reader, element, clone, "promotable", "true");
    if (!group)
        return read_children(reader, element, clone, &cib_member);
    struct lyd_node *settings = cib_entry(reader, group, clone, cib_inner_group.node, none);
    if (!settings || !cib_leaf(reader, group, clone, "group", xml_value(group, "id")))
        return false;
    read_attributes(reader, group, settings, &cib_inner_group);
    cib_read_lists(reader, group, settings, cib_inner_group.lists);
    if (!lyd_child(settings))
        lyd_free_tree(settings);
    return read_children(reader, group, clone, &cib_member);
}

/*
 * Read the kinds of events that an alert selects. A list of attribute names in select_attributes is
 * not imported, so the imported alert applies to all attributes.
 */
static void read_events(struct cib_reader *reader, const xmlNode *element, struct lyd_node *alert)
{
    static const char prefix[] = "select_";
    CIB_EACH(event, cib_mark(xml_find(element, "select")))
        if (starts_with((const char *)event->name, prefix))
            cib_leaf(reader, cib_mark(event), alert, "event",
                     (const char *)event->name + strlen(prefix));
}

/*
 * Return whether a fencing device with this name exists. A resource that takes its class from a
 * template is assumed to be a device.
 */
static bool has_device(const xmlNode *parent, const char *name)
{
    CIB_EACH(resource, parent) {
        if (xml_is(resource, "primitive") && !strcmp(xml_value_or(resource, "id", ""), name))
            return !strcmp(xml_value_or(resource, "class", "stonith"), "stonith");
        if (cib_is_resource(resource) && has_device(resource, name))
            return true;
    }
    return !strcmp(name, "watchdog");
}

static void read_devices(struct cib_reader *reader, const xmlNode *element, struct lyd_node *level)
{
    const char *devices = cib_take(element, "devices");
    AUTO_FREE char *copy = xstrdup(devices ? devices : "");
    char *rest = copy;
    for (const char *device; (device = strsep(&rest, ","));)
        if (has_device(xml_find(reader->configuration, "resources"), device))
            cib_leaf(reader, element, level, "device", device);
        else
            cib_leave(reader, element, "there is no device %.64s", device);
}

/*
 * Read the settings that need special handling, because pacemaker interprets them differently from
 * the YANG model, or accepts legacy names.
 */
static void read_others(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                        const struct cib_shape *shape)
{
    const char *score = xml_value(element, "score");
    if (is(shape, "order") && cib_take(element, "score") && !xml_value(element, "kind"))
        cib_leaf(reader, element, node, "kind", cib_score(score) ? "Mandatory" : "Optional");
    else if (is(shape, "colocation") && !score)
        cib_leaf(reader, element, node, "score", "0");
    else if (is(shape, "rule") && !cib_model_has(node, "score"))
        cib_take(element, "score"); /* Old schemas require a score, which has no effect here. */
    else if (is(shape, "rule") && !score && !xml_value(element, "score-attribute"))
        cib_leave(reader, element, "it has no score");
    else if (cib_model_has(node, "promoted-max") && !xml_value(element, "promoted-max"))
        cib_leaf(reader, element, node, "promoted-max", cib_take(element, "masters"));
    else if (is(shape, "alert"))
        read_events(reader, element, node);
    else if (is(shape, "fencing-level"))
        read_devices(reader, element, node);
}

/*
 * Some elements are imported completely or not at all, because a partial copy would mean something
 * else: a resource without its agent or one of its members, or a constraint without one of its
 * parts.
 */
struct lyd_node *cib_read_element(struct cib_reader *reader, const xmlNode *element,
                                  struct lyd_node *parent, const struct cib_shape *shape)
{
    const size_t before = reader->left;
    struct lyd_node *node = begin(reader, element, parent, shape);
    if (!node)
        return NULL;
    bool keeps = read_attributes(reader, element, node, shape) || !cib_is_resource(element);
    cib_read_lists(reader, element, node, shape->lists);
    keeps &= is(shape, "clone") ? read_clone(reader, element, node)
                                : read_parts(reader, element, node, shape);
    read_others(reader, element, node, shape);
    if (shape->whole)
        cib_sweep(reader, element);
    if (keeps && (!shape->whole || reader->left == before))
        return node;
    cib_leave(reader, element, "it is left out, and stays in the cluster as it is");
    cib_mark_all(element);
    lyd_free_tree(node);
    return NULL;
}
