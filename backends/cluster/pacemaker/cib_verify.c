/*
 * Checks IDs and references. An existing mistake that the change does not touch is not rejected.
 */
#include "backends/cluster/pacemaker/cib_verify.h"

#include <string.h>

#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_fencing.h"
#include "backends/cluster/pacemaker/cib_shape.h"
#include "backends/cluster/pacemaker/schema.h"

/* Return the name that Noria's configuration uses for a kind of CIB element, for messages. */
static const char *word_for(const xmlNode *element)
{
    for (const struct cib_shape *const *shape = cib_entries; *shape; shape++)
        if (xml_is(element, (*shape)->element) && !((*shape)->lists & CIB_IS_A_SET))
            return (*shape)->node;
    return (const char *)element->name;
}

static enum outcome verify_names(struct cib *cib, const xmlNode *parent, struct error *err)
{
    CIB_EACH(child, parent) {
        const char *id = cib_is_touched(child) ? cib_id(child) : NULL;
        const xmlNode *found = cib_find(cib, id);
        if (found && found != child)
            return refuse(err, TAG_DATA_EXISTS, CLUSTER_TOP,
                          "The cluster has a %s %s, and all its things need different names: give "
                          "the %s another name.",
                          word_for(found), id, word_for(child));
        if (id && !found)
            xmlHashAddEntry(cib->elements, BAD_CAST id, child);
        if (cib_is_touched(child) && verify_names(cib, child, err) != DONE)
            return REFUSED;
    }
    return DONE;
}

enum outcome cib_verify_names(struct cib *cib, struct error *err)
{
    return verify_names(cib, cib->configuration, err);
}

static bool was_dropped(const struct cib *cib, const char *id)
{
    return xmlHashLookup(cib->dropped, BAD_CAST id);
}

/*
 * Reject a reference to a missing ID, if the change has caused it.
 * @param top The direct child of a CIB section that contains the element.
 */
static enum outcome verify_reference(const struct cib *cib, const xmlNode *top,
                                     const xmlNode *element, const char *id, struct error *err)
{
    const char *name = xml_value_or(top, "id", "");
    if (!id || cib_find(cib, id))
        return DONE;
    if (was_dropped(cib, id) && (cib_is_resource(top) || xml_value(element, "id-ref")))
        return refuse(err, TAG_IN_USE, CLUSTER_TOP,
                      "This removes %s, which the %s %s refers to: change that first.", id,
                      word_for(top), name);
    if (was_dropped(cib, id))
        return refuse(
            err, TAG_IN_USE, CLUSTER_TOP,
            "This removes %s, which the %s %s refers to. Change or delete that, too; if it "
            "is not configured here, by: cibadmin --delete --xml-text '<%s id=\"%s\"/>'",
            id, word_for(top), name, top->name, name);
    if (cib_is_touched(element))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP,
                      "The %s %s refers to %s, which the cluster does not have.", word_for(top),
                      name, id);
    return DONE;
}

/*
 * Check that all devices of a fencing level exist. With a missing device, the level would always
 * fail.
 */
static enum outcome verify_level(const struct cib *cib, const xmlNode *level, struct error *err)
{
    AUTO_FREE char *copy = xstrdup(xml_value_or(level, "devices", ""));
    char *rest = copy;
    for (const char *name; (name = strsep(&rest, ","));) {
        const xmlNode *device = cib_find(cib, name);
        bool changed =
            cib_is_touched(level) || (device ? cib_is_touched(device) : was_dropped(cib, name));
        if (changed && !cib_is_device(cib, device) && strcmp(name, "watchdog") != 0)
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/fencing-level",
                          "There is no device %s for fencing, a resource of the class stonith; "
                          "the fencing-level %s needs it.",
                          name, xml_value_or(level, "id", ""));
    }
    return DONE;
}

static enum outcome verify_element(const struct cib *cib, const xmlNode *top,
                                   const xmlNode *element, struct error *err)
{
    static const char *const references[] = {"rsc",      "with-rsc", "first",    "then",
                                             "template", "id-ref",   "reference"};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < COUNT(references) && outcome == DONE; i++)
        outcome = verify_reference(cib, top, element, xml_value(element, references[i]), err);
    if (outcome == DONE && (xml_is(element, "resource_ref") || xml_is(element, "obj_ref")))
        outcome = verify_reference(cib, top, element, xml_value(element, "id"), err);
    if (outcome == DONE && xml_is(element, "fencing-level"))
        outcome = verify_level(cib, element, err);
    bool needs_member =
        xml_is(element, "group") || xml_is(element, "clone") || xml_is(element, "master");
    if (outcome == DONE && needs_member && cib_is_touched(element) &&
        !xml_find(element, "primitive") && !xml_find(element, "group"))
        outcome = refuse(err, TAG_IN_USE, CLUSTER_TOP,
                         "This takes the last member out of the %s %s, which is not configured "
                         "here: dissolve it first, by the tool that has made it.",
                         element->name, xml_value_or(element, "id", ""));
    for (const xmlNode *child = xml_first(element); child && outcome == DONE;
         child = xml_next(child))
        outcome = verify_element(cib, top, child, err);
    return outcome;
}

enum outcome cib_verify(const struct cib *cib, struct error *err)
{
    CIB_EACH(section, cib->configuration)
        CIB_EACH(top, section)
            if (verify_element(cib, top, top, err) != DONE)
                return REFUSED;
    return cib_check_touched(cib, err);
}
