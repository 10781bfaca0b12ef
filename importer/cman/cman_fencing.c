/*
 * Fencing in a cluster.conf. The methods of a node are tried in turn, as pacemaker's levels are;
 * each names devices, and what is the node's own there.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "importer/cman/cman.h"

/* Levels that a node can have. */
#define LEVELS 9

/* What a device does is not among its parameters: pacemaker says it at each call. */
static bool is_action(const char *attribute)
{
    return !strcmp(attribute, "action") || !strcmp(attribute, "option");
}

static const xmlNode *shared_of(const struct cman *cman, const xmlNode *device)
{
    return cman_find(xml_find(cman->root, "fencedevices"), "fencedevice",
                     xml_value_or(device, "name", ""));
}

/* What a device says takes the place of what its fencedevice says. */
static bool does(const struct cman *cman, const xmlNode *device, const char *action)
{
    const xmlNode *const elements[] = {shared_of(cman, device), device};
    const char *found = "reboot";
    for (size_t i = 0; i < 2 && elements[0]; i++)
        found = xml_value_or(elements[i], "action", xml_value_or(elements[i], "option", found));
    return !strcasecmp(found, action);
}

static bool has_parameters_of(const xmlNode *device, const xmlNode *other)
{
    for (const xmlAttr *one = other->properties; one; one = one->next) {
        const char *name = (const char *)one->name, *value = xml_value(device, name);
        if (!is_action(name) && (!value || strcmp(value, xml_value_or(other, name, "")) != 0))
            return false;
    }
    return true;
}

/* The first device from one on that switches the same outlet on again, or NULL. */
static const xmlNode *find_on(const struct cman *cman, const xmlNode *device, const xmlNode *from)
{
    while (from && !(xml_is(from, "device") && does(cman, from, "on") &&
                     has_parameters_of(from, device) && has_parameters_of(device, from)))
        from = xml_next(from);
    return from;
}

static void take_parameters(const struct cman *cman, const xmlNode *element,
                            struct lyd_node *resource)
{
    struct place place = xml_place(&cman->file, element);
    for (const xmlAttr *one = element->properties; one; one = one->next) {
        const char *name = (const char *)one->name, *value = xml_take(element, name);
        if (!is_action(name) && strcmp(name, "name") != 0 && strcmp(name, "agent") != 0)
            cluster_parameter(cman->file.import, place, resource, name, value);
    }
}

/*
 * To restart a node by several devices, pacemaker switches all off and then all on, which is what
 * pairs of "off" and "on" are for. A device in the section unfence admits the node at its start.
 */
static void take_action(const struct cman *cman, const xmlNode *device, const xmlNode *node,
                        struct lyd_node *resource)
{
    struct place place = xml_place(&cman->file, device);
    const xmlNode *admits = find_on(cman, device, xml_first(xml_enter(node, "unfence")));
    const xmlNode *again =
        does(cman, device, "off") ? find_on(cman, device, xml_next(device)) : NULL;
    if (again)
        xml_accept_all(again);
    else if (does(cman, device, "off"))
        cluster_parameter(cman->file.import, place, resource, "pcmk_reboot_action", "off");
    if (admits) {
        xml_accept_all(admits);
        cluster_option(cman->file.import, place, resource, "provides", "unfencing");
    }
}

/* @return The name of its resource, which belongs to the tree; NULL: it is left out. */
static const char *take_device(const struct cman *cman, const xmlNode *device, const xmlNode *node)
{
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, device);
    const xmlNode *shared = shared_of(cman, device);
    const char *target = xml_value_or(node, "name", "");
    char *name = cluster_new_name(import, "fence", target);
    struct lyd_node *entry = import_entry(import, place, cman->top, "resource", name, NULL);
    free(name);
    if (!entry)
        return NULL;
    import_leaf(import, place, entry, "class", "stonith");
    import_leaf(import, place, entry, "type", xml_value(shared, "agent"));
    take_parameters(cman, shared, entry);
    take_parameters(cman, device, entry);
    take_action(cman, device, node, entry);
    cluster_parameter(import, place, entry, "pcmk_host_list", target);
    return lyd_get_value(lyd_child(entry));
}

static bool cuts_off(const struct cman *cman, const xmlNode *device)
{
    return xml_is(device, "device") && (does(cman, device, "reboot") || does(cman, device, "off"));
}

/* The devices of a method that cut the node off; 0 if one of its devices is unknown. */
static size_t count_devices(const struct cman *cman, const xmlNode *method)
{
    size_t count = 0;
    for (const xmlNode *one = xml_first(method); one; one = xml_next(one)) {
        const xmlNode *shared = shared_of(cman, one);
        if (xml_is(one, "device") && (!shared || !*xml_value_or(shared, "agent", "")))
            return 0;
        count += cuts_off(cman, one);
    }
    return xml_is(method, "method") ? count : 0;
}

/* @param number Of its level; 0: the node has one device, and needs no level. */
static void take_method(const struct cman *cman, const xmlNode *method, const xmlNode *node,
                        unsigned number)
{
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, method);
    const char *target = xml_value_or(node, "name", "");
    struct lyd_node *level = NULL;
    xml_take(method, "name");
    if (number) {
        char *name = cluster_new_name(import, "level", target);
        level = import_entry(import, place, cman->top, "fencing-level", name, NULL);
        free(name);
    }
    if (level) {
        import_leaf(import, place, level, "node", target);
        import_number(import, place, level, "level", number);
    }
    for (const xmlNode *one = xml_first(method); one; one = xml_next(one)) {
        const char *name = cuts_off(cman, one) ? take_device(cman, one, node) : NULL;
        if (level)
            import_leaf(import, place, level, "device", name);
    }
}

static void take_node(const struct cman *cman, const xmlNode *node)
{
    const xmlNode *first = xml_first(xml_enter(node, "fence"));
    size_t devices = 0;
    unsigned levels = 0;
    for (const xmlNode *one = first; one; one = xml_next(one))
        devices += count_devices(cman, one);
    for (const xmlNode *one = first; one && levels < LEVELS; one = xml_next(one))
        if (count_devices(cman, one))
            take_method(cman, one, node, devices > 1 ? ++levels : 0);
        else if (xml_is(one, "method"))
            xml_leave(&cman->file, one,
                      "it has no device that cuts the node off, or one without a fencedevice and "
                      "its agent");
    if (!devices)
        import_left(cman->file.import, xml_place(&cman->file, node),
                    "clusternode %s: nothing fences it; add a resource of the class stonith",
                    xml_value_or(node, "name", ""));
}

void cman_fencing(const struct cman *cman)
{
    xml_enter(cman->root, "fencedevices");
    const xmlNode *one = xml_first(xml_find(cman->root, "clusternodes"));
    for (; one; one = xml_next(one))
        if (xml_is(one, "clusternode"))
            take_node(cman, one);
}
