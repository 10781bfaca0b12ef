/*
 * Import the fencing configuration of a cluster.conf. A node's fence methods are tried in turn,
 * like pacemaker's fencing levels. Each method names fence devices, together with their parameters
 * for that node.
 */
#include <string.h>
#include <strings.h>

#include "importer/cman/cman.h"

/* The maximum number of fencing levels of a node. */
#define LEVELS 9

/*
 * Return whether an attribute gives a fence device's action. The action is not imported as a
 * parameter, because pacemaker passes it in each call.
 */
static bool is_action(const char *attribute)
{
    return !strcmp(attribute, "action") || !strcmp(attribute, "option");
}

static const xmlNode *shared_of(const struct cman *cman, const xmlNode *device)
{
    return cman_find(xml_find(cman->root, "fencedevices"), "fencedevice",
                     xml_value_or(device, "name", ""));
}

/*
 * Return whether a <device> performs this action. The device's own attribute overrides that of its
 * <fencedevice>, and the default is "reboot".
 */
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

/*
 * Search from the element `from` onwards for a <device> that switches the outlet of `device` back
 * on. Return the first match, or NULL.
 */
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
 * Import a fence device's action. A pair of "off" and "on" devices needs no extra setting: to
 * restart a node through several devices, pacemaker itself switches all off and then all on. If
 * <unfence> has a matching device, which readmits the node when it starts, the resource gets
 * provides=unfencing.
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

/*
 * Import a node's fence device as a stonith resource.
 * @return The resource's name, which points into the imported tree, or NULL if the device is left
 *     out.
 */
static const char *take_device(const struct cman *cman, const xmlNode *device, const xmlNode *node)
{
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, device);
    const xmlNode *shared = shared_of(cman, device);
    const char *target = xml_value_or(node, "name", "");
    AUTO_FREE char *name = cluster_new_name(import, "fence", target);
    struct lyd_node *entry = import_entry(import, place, cman->top, "resource", name, NULL);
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

/*
 * Count the devices of a fence method that cut the node off. Return 0 if any device of the method
 * is unknown.
 */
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

/*
 * Import the devices of one fence method.
 * @param number The method's fencing level. 0 if the node has only one device, and so needs no
 *     level.
 */
static void take_method(const struct cman *cman, const xmlNode *method, const xmlNode *node,
                        unsigned number)
{
    struct import *import = cman->file.import;
    struct place place = xml_place(&cman->file, method);
    const char *target = xml_value_or(node, "name", "");
    struct lyd_node *level = NULL;
    xml_take(method, "name");
    if (number) {
        AUTO_FREE char *name = cluster_new_name(import, "level", target);
        level = import_entry(import, place, cman->top, "fencing-level", name, NULL);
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
