/*
 * Elements are matched by their ID if the user has chosen it, and otherwise by their kind and
 * content.
 */
#include "backends/cluster/pacemaker/cib_match.h"

#include <string.h>

#include "backends/cluster/pacemaker/cib.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

static const char *kind_of(const xmlNode *element)
{
    return xml_is(element, "master") ? "clone" : (const char *)element->name;
}

bool cib_same_kind(const xmlNode *one, const xmlNode *other)
{
    return !strcmp(kind_of(one), kind_of(other));
}

bool cib_same_attributes(const xmlNode *one, const xmlNode *other)
{
    const xmlAttr *mine = one->properties, *theirs = other->properties;
    for (; mine && theirs; mine = mine->next, theirs = theirs->next) {
        const char *name = (const char *)mine->name, *value = xml_value(other, name);
        if (!value || strcmp(value, xml_value(one, name)) != 0)
            return false;
    }
    return !mine && !theirs;
}

bool cib_same_tree(const xmlNode *one, const xmlNode *other)
{
    if (!xml_is(one, (const char *)other->name) || !cib_same_attributes(one, other))
        return false;
    for (one = xml_first(one), other = xml_first(other); one && other;
         one = xml_next(one), other = xml_next(other))
        if (!cib_same_tree(one, other))
            return false;
    return !one && !other;
}

static bool has_same(const xmlNode *one, const xmlNode *other, const char *attribute)
{
    return cib_value_same(attribute, xml_value(one, attribute), xml_value(other, attribute));
}

static xmlNode *find_operation(const xmlNode *parent, const xmlNode *like, bool by_role)
{
    CIB_EACH(child, parent) {
        if (!xml_is(child, "op") || !has_same(child, like, "name") ||
            !has_same(child, like, "interval"))
            continue;
        /*
         * An operation with a different role also matches, unless the fragment has a separate
         * operation for that role.
         */
        if (by_role ? has_same(child, like, "role") : !find_operation(like->parent, child, true))
            return child;
    }
    return NULL;
}

/*
 * Return whether a child has the ID of the fragment's element. An alert recipient that another tool
 * has created has just its name as its ID, without the generated prefix.
 */
static bool has_id(const xmlNode *child, const xmlNode *like)
{
    const char *id = xml_value_or(child, "id", ""), *wanted = xml_value(like, "id");
    size_t prefix = strlen(xml_value_or(like->parent, "id", "")) + strlen("-recipient-");
    return !strcmp(id, wanted) || (xml_is(like, "recipient") && !strcmp(id, wanted + prefix));
}

static bool stands_for(const xmlNode *child, const xmlNode *like)
{
    if (!cib_same_kind(child, like))
        return false;
    if (xml_is(like, "nvpair"))
        return !strcmp(cib_pair_name(child), cib_pair_name(like));
    if (cib_match_of(like) == CIB_MATCH_PAIRS)
        return cib_match_of(child) == CIB_MATCH_PAIRS;
    return cib_match_of(like) == CIB_MATCH_KIND || has_id(child, like);
}

xmlNode *cib_counterpart(const xmlNode *parent, const xmlNode *like)
{
    if (xml_is(like, "op")) {
        xmlNode *found = find_operation(parent, like, true);
        return found || cib_match_of(like) == CIB_MATCH_ROLE ? found
                                                             : find_operation(parent, like, false);
    }
    CIB_EACH(child, parent)
        if (stands_for(child, like))
            return child;
    return NULL;
}

bool cib_has_order(const xmlNode *element)
{
    static const char *const names[] = {"primitive",       "resource_set",        "resource_ref",
                                        "obj_ref",         "port-mapping",        "storage-mapping",
                                        "meta_attributes", "instance_attributes", NULL};
    return cib_match_of(element) == CIB_MATCH_ID &&
           string_is_listed((const char *)element->name, names);
}

const xmlNode *cib_next_ordered(const xmlNode *element)
{
    const xmlNode *next = xml_next(element);
    while (next && !(cib_same_kind(next, element) && cib_has_order(next)))
        next = xml_next(next);
    return next;
}

static const xmlNode *ordered_from(const xmlNode *element)
{
    while (element && !cib_has_order(element))
        element = xml_next(element);
    return element;
}

bool cib_same_order(const xmlNode *one, const xmlNode *other)
{
    one = ordered_from(xml_first(one));
    other = ordered_from(xml_first(other));
    while (one && other && has_same(one, other, "id")) {
        one = ordered_from(xml_next(one));
        other = ordered_from(xml_next(other));
    }
    return !one && !other;
}
