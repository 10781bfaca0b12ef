/*
 * Checks a primitive's parameters against those that its resource agent declares.
 */
#include <stdio.h>
#include <string.h>

#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/pacemaker/primitive.h"
#include "base/string_match.h"

/*
 * An error message lists a resource agent's parameters. The list is cut off once the message is
 * this long.
 */
#define LIST_END 600

/*
 * Return whether a parameter is valid for every resource agent. These are the parameters that
 * pacemaker itself, or the library common to the agents, reads or sets.
 */
static bool is_common(const struct primitive *primitive, const char *name)
{
    static const char *const of_devices[] = {"action",
                                             "nodename",
                                             "plug",
                                             "port",
                                             "priority",
                                             "provides",
                                             "stonith-timeout",
                                             "pcmk_action_limit",
                                             "pcmk_delay_base",
                                             "pcmk_delay_max",
                                             "pcmk_host_argument",
                                             "pcmk_host_check",
                                             "pcmk_host_list",
                                             "pcmk_host_map",
                                             NULL};
    static const char *const of_others[] = {"trace_ra", "trace_file", "trace_dir",
                                            "OCF_CHECK_LEVEL", NULL};
    const bool device = starts_with(primitive->agent.text, "stonith:");
    if (string_is_listed(name, device ? of_devices : of_others))
        return true;
    const char *last = strrchr(name, '_');
    return device && last && starts_with(name, "pcmk_") &&
           (!strcmp(last, "_action") || !strcmp(last, "_timeout") || !strcmp(last, "_retries"));
}

static bool has_parameter(const xmlNode *owner, const char *name)
{
    CIB_EACH(set, owner)
        CIB_EACH(pair, xml_is(set, "instance_attributes") ? cib_resolve(set) : NULL)
            if (xml_is(pair, "nvpair") && !strcmp(cib_pair_name(pair), name))
                return true;
    return false;
}

/*
 * Return whether a primitive has a parameter, either directly or inherited from its template, its
 * group or its clone.
 */
static bool is_given(const struct primitive *primitive, const char *name)
{
    for (const xmlNode *owner = primitive->element; cib_is_resource(owner); owner = owner->parent)
        if (has_parameter(owner, name))
            return true;
    return has_parameter(primitive->template, name);
}

static const char *name_of(const xmlNode *parameter)
{
    return xml_value_or(parameter, "name", "");
}

static bool is_deprecated(const xmlNode *parameter)
{
    return cib_is_true(xml_value(parameter, "deprecated")) || xml_find(parameter, "deprecated");
}

/*
 * Return whether a parameter replaces an older one. Fence agents declare this with 'obsoletes', and
 * OCF 1.1 agents with 'replaced-with'.
 */
static bool replaces(const xmlNode *parameter, const xmlNode *older)
{
    CIB_EACH(successor, xml_find(older, "deprecated"))
        if (!strcmp(name_of(successor), name_of(parameter)))
            return true;
    return !strcmp(xml_value_or(parameter, "obsoletes", ""), name_of(older));
}

static bool is_absent(const struct primitive *primitive, const xmlNode *parameter)
{
    const xmlNode *content = xml_find(parameter, "content");
    if (!cib_is_true(xml_value(parameter, "required")) || is_deprecated(parameter) ||
        (content && *xml_value_or(content, "default", "")) ||
        is_common(primitive, name_of(parameter)))
        return false;
    CIB_EACH(other, parameter->parent)
        if ((other == parameter || replaces(parameter, other)) &&
            is_given(primitive, name_of(other)))
            return false;
    return true;
}

static bool is_declared(const struct primitive *primitive, const char *name)
{
    CIB_EACH(parameter, xml_find(primitive->metadata, "parameters"))
        if (!strcmp(name_of(parameter), name))
            return true;
    return is_common(primitive, name);
}

/*
 * Return the name of an element's first parameter that the resource agent does not know, or NULL.
 */
static const char *find_unknown(const struct primitive *primitive, const struct primitive *former,
                                const xmlNode *owner)
{
    CIB_EACH(set, owner) {
        CIB_EACH(pair, xml_is(set, "instance_attributes") ? cib_resolve(set) : NULL) {
            const char *name = cib_pair_name(pair);
            if (xml_is(pair, "nvpair") && !is_declared(primitive, name) &&
                !(former && is_given(former, name)))
                return name;
        }
    }
    return NULL;
}

static void describe_unknown(const struct primitive *primitive, const char *name,
                             char text[PRIMITIVE_TEXT_SIZE])
{
    const char *separator = ". It has: ";
    size_t length = (size_t)snprintf(
        text, PRIMITIVE_TEXT_SIZE, "The agent %.200s of resource %.200s has no parameter '%.100s'",
        primitive->agent.text, cib_id(primitive->element), name);
    CIB_EACH(parameter, xml_find(primitive->metadata, "parameters")) {
        const bool full = length > LIST_END;
        if (is_deprecated(parameter))
            continue;
        length += (size_t)snprintf(text + length, PRIMITIVE_TEXT_SIZE - length, "%s%.100s",
                                   separator, full ? "and more" : name_of(parameter));
        separator = ", ";
        if (full)
            break;
    }
    snprintf(text + length, PRIMITIVE_TEXT_SIZE - length, ".");
}

bool primitive_find_mistake(const struct primitive *primitive, const struct primitive *former,
                            char text[PRIMITIVE_TEXT_SIZE])
{
    const xmlNode *parameters = xml_find(primitive->metadata, "parameters");
    const bool is_script = starts_with(primitive->agent.text, "ocf:") ||
                           starts_with(primitive->agent.text, "stonith:");
    /*
     * Skip a resource agent that declares no parameters: many home-made agents read parameters
     * without declaring them.
     */
    if (!primitive->metadata || (is_script && !xml_first(parameters)))
        return false;
    const char *unknown = find_unknown(primitive, former, primitive->element);
    if (!unknown)
        unknown = find_unknown(primitive, former, primitive->template);
    if (unknown) {
        describe_unknown(primitive, unknown, text);
        return true;
    }
    CIB_EACH(parameter, parameters) {
        if (!is_absent(primitive, parameter) || (former && is_absent(former, parameter)))
            continue;
        snprintf(text, PRIMITIVE_TEXT_SIZE,
                 "Resource %.200s lacks the parameter '%.100s', which its agent %.200s requires.",
                 cib_id(primitive->element), name_of(parameter), primitive->agent.text);
        return true;
    }
    return false;
}
