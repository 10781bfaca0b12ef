#include "backends/cluster/pacemaker/cib_advice.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "backends/cluster/pacemaker/primitive.h"
#include "base/string_match.h"

/*
 * The state of an iteration over the configured primitives. The iteration stops at the first error,
 * or at the first resource agent whose metadata are not in the cache.
 */
struct walk {
    void (*visit)(struct walk *walk, struct primitive *primitive,
                  const struct lyd_node *configured);
    struct cib *cib;
    const struct cib_advice *advice;
    /* Two earlier versions of the CIB. Only their resources are indexed, by index_resources(). */
    struct cib before, base;
    struct cluster_gaps *gaps;
    enum outcome outcome;
    struct error *err;
};

static void index_below(struct cib *cib, const xmlNode *parent)
{
    CIB_EACH(child, parent) {
        if (!cib_is_resource(child))
            continue;
        xmlHashAddEntry(cib->elements, BAD_CAST xml_value(child, "id"), child);
        if (!xml_is(child, "primitive"))
            index_below(cib, child);
    }
}

/*
 * Index the resources of a CIB document by ID. This is cheaper than cib_open(), because it does not
 * copy the document.
 * @param document May be NULL.
 */
static void index_resources(struct cib *cib, const xmlDoc *document)
{
    cib->configuration = (xmlNode *)xml_find(xmlDocGetRootElement(document), "configuration");
    cib->elements = allocated(xmlHashCreate(256));
    index_below(cib, xml_find(cib->configuration, "resources"));
}

static bool is_promotable(const xmlNode *resource)
{
    CIB_EACH(runtime, xml_is(resource, "bundle") ? resource : NULL)
        if (cib_score(xml_value_or(runtime, "promoted-max", xml_value(runtime, "masters"))) > 0)
            return true;
    return xml_is(resource, "master") ||
           (xml_is(resource, "clone") && cib_is_true(cib_option(resource, "promotable"))) ||
           (cib_is_resource(resource->parent) && is_promotable(resource->parent));
}

/*
 * Return whether op_defaults sets a timeout. An attribute set with a rule counts too, because a
 * timeout from the resource agent's advice would override that set as well.
 */
static bool has_default_timeout(const struct cib *cib)
{
    CIB_EACH(set, xml_find(cib->configuration, "op_defaults"))
        CIB_EACH(pair, cib_resolve(set))
            if (!strcmp(cib_pair_name(pair), "timeout"))
                return true;
    return false;
}

static struct primitive find_primitive(const struct cib *cib, const char *name)
{
    xmlNode *element = cib_find(cib, name);
    if (!element || !xml_is(element, "primitive"))
        return (struct primitive){0};
    struct primitive primitive = {.element = element,
                                  .template = cib_find(cib, xml_value(element, "template")),
                                  .promotable = is_promotable(element),
                                  .default_timeout = has_default_timeout(cib)};
    const xmlNode *agent = primitive.template ? primitive.template : element;
    const char *provider = xml_value_or(agent, "provider", "");
    snprintf(primitive.agent.text, sizeof(primitive.agent.text), "%s:%s%s%s",
             xml_value_or(agent, "class", ""), provider, *provider ? ":" : "",
             xml_value_or(agent, "type", ""));
    return primitive;
}

static void walk_primitive(struct walk *walk, const struct lyd_node *configured)
{
    struct primitive primitive = find_primitive(walk->cib, leaf_value(configured, "name"));
    if (primitive.element && walk->outcome == DONE && !*walk->advice->metadata->missing.text)
        walk->visit(walk, &primitive, configured);
}

static void walk_entry(struct walk *walk, const struct entry *entry)
{
    if (!strcmp(entry->unit->path, CLUSTER_TOP "/resource"))
        walk_primitive(walk, entry->node);
    CHILDREN(entry->node, "member", member)
        walk_primitive(walk, member);
}

static void walk_all(struct walk *walk, const struct schema *schema, const struct snapshot *wanted)
{
    static const char *const lists[] = {CLUSTER_TOP "/resource", CLUSTER_TOP "/group",
                                        CLUSTER_TOP "/clone", CLUSTER_TOP "/bundle"};
    for (size_t i = 0; i < COUNT(lists); i++)
        EACH_ENTRY(schema, wanted, lists[i], entry)
            walk_entry(walk, entry);
}

static void look_up(struct walk *walk, struct primitive *primitive, bool fresh)
{
    primitive->metadata = metadata_find(walk->advice->metadata, primitive->agent.text,
                                        fresh ? walk->advice->since : INT64_MIN);
}

static void check_parameters(struct walk *walk, struct primitive *primitive,
                             const struct primitive *former, const struct lyd_node *configured)
{
    char text[PRIMITIVE_TEXT_SIZE];
    if (!primitive_find_mistake(primitive, former, text))
        return;
    /* Read the metadata again, since the resource agent may have been upgraded. */
    look_up(walk, primitive, true);
    AUTO_FREE char *path = lyd_path(configured, LYD_PATH_STD, NULL, 0);
    walk->outcome = refuse(walk->err, TAG_INVALID_VALUE, path,
                           "%s If the agent's metadata are wrong, give the resource "
                           "'check-parameters false'.",
                           text);
}

/*
 * Return whether a primitive's resource agent is not installed on this node. A primitive in a
 * bundle never counts, because its resource agent is inside the container.
 */
static bool is_absent(const struct walk *walk, const struct primitive *primitive)
{
    const char *agent = primitive->agent.text;
    if (xml_is(primitive->element->parent, "bundle"))
        return false;
    if (starts_with(agent, "systemd:"))
        return !metadata_has_unit(agent + strlen("systemd:"));
    return !primitive->metadata && !*walk->advice->metadata->missing.text;
}

static void advise(struct walk *walk, struct primitive *primitive,
                   const struct lyd_node *configured)
{
    const char *name = leaf_value(configured, "name");
    const struct primitive former = find_primitive(&walk->before, name);
    const struct primitive base = find_primitive(&walk->base, name);
    const struct primitive *origin = base.element ? &base : &former;
    const bool same_agent = !strcmp(former.agent.text, primitive->agent.text);
    const bool wanted = child_node(configured, "advised-operations")
                            ? leaf_flag(configured, "advised-operations")
                            : strcmp(origin->agent.text, primitive->agent.text) != 0 ||
                                  primitive_is_advised(origin);
    const bool outdated = !same_agent || former.promotable != primitive->promotable ||
                          former.default_timeout != primitive->default_timeout;
    look_up(walk, primitive, !same_agent);
    if (walk->advice->lacks_agent && !same_agent && is_absent(walk, primitive))
        walk->advice->lacks_agent(walk->advice->arg, name, primitive->agent.text);
    if (walk->advice->checks && !leaf_is(configured, "check-parameters", "false"))
        check_parameters(walk, primitive, same_agent ? &former : NULL, configured);
    if (!walk->advice->follows && (!wanted || (former.element && outdated)))
        primitive_drop_advice(walk->cib, primitive, configured);
    if (wanted)
        primitive_advise(walk->cib, primitive, configured);
}

/* Return whether a change can also affect resources whose own configuration is unchanged. */
static bool affects_all(const struct walk *walk, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++)
        if (!strcmp(changes->changes[i].unit->path, CLUSTER_TOP "/template"))
            return true;
    return has_default_timeout(walk->cib) != has_default_timeout(&walk->before);
}

enum outcome cib_advise(struct cib *cib, const struct cib_change *change,
                        const struct cib_advice *advice, struct error *err)
{
    const struct change_set *changes = change->changes;
    struct walk walk = {.visit = advise, .cib = cib, .advice = advice, .outcome = DONE, .err = err};
    index_resources(&walk.before, advice->before);
    index_resources(&walk.base, change->base);
    if (affects_all(&walk, changes)) {
        walk_all(&walk, change->schema, change->back ? changes->before : changes->after);
    } else {
        for (size_t i = 0; i < changes->count; i++) {
            const struct change *one = &changes->changes[i];
            const struct entry *entry = change->back ? one->before : one->after;
            if (entry)
                walk_entry(&walk, entry);
        }
    }
    cib_close(&walk.before);
    cib_close(&walk.base);
    return walk.outcome == DONE && cib->failed ? fail_memory(err) : walk.outcome;
}

static void find_gaps(struct walk *walk, struct primitive *primitive,
                      const struct lyd_node *configured)
{
    char text[PRIMITIVE_TEXT_SIZE];
    const char *name = leaf_value(configured, "name");
    look_up(walk, primitive, true);
    if (!leaf_is(configured, "check-parameters", "false") &&
        primitive_find_mistake(primitive, NULL, text))
        cluster_gaps_add(walk->gaps, CLUSTER_GAP_PARAMETER, name, text);
    if (leaf_is(configured, "advised-operations", "false"))
        return;
    if (primitive_lacks_monitor(primitive, text))
        cluster_gaps_add(walk->gaps, CLUSTER_GAP_MONITOR, name, text);
    if (primitive_lacks_timeouts(primitive, text))
        cluster_gaps_add(walk->gaps, CLUSTER_GAP_TIMEOUT, name, text);
}

void cib_find_gaps(const struct cib *cib, const struct schema *schema,
                   const struct snapshot *wanted, struct metadata *metadata, int64_t since,
                   struct cluster_gaps *gaps)
{
    const struct cib_advice advice = {.metadata = metadata, .since = since};
    struct walk walk = {
        .visit = find_gaps, .cib = (struct cib *)cib, .advice = &advice, .gaps = gaps};
    cluster_gaps_clear(gaps);
    walk_all(&walk, schema, wanted);
}
