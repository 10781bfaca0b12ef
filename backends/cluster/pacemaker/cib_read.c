/*
 * Reads a CIB section by section.
 */
#include "backends/cluster/pacemaker/cib_read.h"

#include <string.h>

#include "backends/cluster/pacemaker/cib_merge.h"
#include "backends/cluster/pacemaker/cib_reader.h"
#include "base/string_match.h"

/*
 * Read the nvpair sets of the <node> elements. The nodes themselves are not read, because corosync
 * defines them and pacemaker records them automatically.
 */
static void read_nodes(struct cib_reader *reader, const xmlNode *nodes,
                       const struct cib_pair_shape *shape)
{
    CIB_EACH(node, cib_mark(nodes)) {
        if (!xml_is(node, "node"))
            continue;
        cib_take(cib_mark(node), "uname");
        if (strcmp(xml_value_or(node, "type", ""), "ping") != 0)
            cib_take(node, "type");
        cib_read_section_sets(reader, node, shape);
    }
}

static const struct cib_shape *shape_of(const xmlNode *element)
{
    const char *name = xml_is(element, "master") ? "clone" : (const char *)element->name;
    for (const struct cib_shape *const *shape = cib_entries; *shape; shape++)
        if (xml_is(element->parent, (*shape)->within) && !strcmp((*shape)->element, name) &&
            !((*shape)->lists & CIB_IS_A_SET))
            return *shape;
    return NULL;
}

static void read_entry(struct cib_reader *reader, const xmlNode *element)
{
    const struct cib_shape *shape = shape_of(element);
    if (!shape || !cib_model_has(reader->top, shape->node))
        return;
    if (reader->sink->adopts && xml_is(element, "rsc_location") &&
        starts_with(xml_value_or(element, "id", ""), CIB_ORDERED)) {
        cib_leave(reader, element,
                  "it is an order to move a resource, not a part of the configuration");
        cib_mark_all(element);
        return;
    }
    cib_read_element(reader, element, reader->top, shape);
}

void cib_read(const struct cib_sink *sink, const xmlNode *configuration, struct lyd_node *top)
{
    struct cib_reader reader = {.sink = sink, .configuration = cib_mark(configuration), .top = top};
    for (const struct cib_pair_shape *shape = cib_pair_lists; shape->node; shape++) {
        if (shape->named)
            cib_read_section_sets(&reader, xml_find(configuration, shape->section), shape);
        else
            read_nodes(&reader, xml_find(configuration, "nodes"), shape);
    }
    CIB_EACH(section, configuration) {
        CIB_EACH(element, cib_mark(section))
            read_entry(&reader, element);
    }
    cib_sweep(&reader, configuration);
}
