/*
 * Each changed configuration entry is converted to XML fragments, which are then merged into the
 * CIB one by one.
 */
#include "backends/cluster/pacemaker/cib_plan.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib.h"
#include "backends/cluster/pacemaker/cib_fencing.h"
#include "backends/cluster/pacemaker/cib_merge.h"
#include "backends/cluster/pacemaker/cib_shape.h"
#include "backends/cluster/pacemaker/cib_typos.h"
#include "backends/cluster/pacemaker/cib_verify.h"
#include "backends/cluster/pacemaker/schema.h"
#include "base/string_match.h"

/* The old and the new XML fragment of a changed configuration entry, such as a resource. */
struct step {
    xmlNode *before, *after;
};

/*
 * Walk an XML fragment, and add its user-named nvpair sets to `sets` and its resources to
 * `resources`, both by ID. `resources` may be NULL.
 */
static void note(const xmlNode *parent, xmlHashTable *sets, xmlHashTable *resources)
{
    CIB_EACH(child, parent) {
        const xmlChar *id = BAD_CAST xml_value(child, "id");
        bool is_resource = cib_is_resource(child);
        if (is_resource && resources)
            xmlHashAddEntry(resources, id, child);
        if (is_resource)
            note(child, sets, resources);
        else if (id && cib_match_of(child) == CIB_MATCH_ID)
            xmlHashAddEntry(sets, id, child);
    }
}

/*
 * Add to `sets` the IDs of those nvpair sets of cluster options and of defaults that the
 * configuration defines under names of their own.
 */
static void note_named_sets(const struct schema *schema, const struct snapshot *snapshot,
                            xmlHashTable *sets)
{
    for (const struct cib_pair_shape *list = cib_pair_lists; list->node; list++) {
        char path[128];
        if (!list->named)
            continue;
        snprintf(path, sizeof(path), CLUSTER_TOP "/%s", list->named);
        EACH_ENTRY(schema, snapshot, path, entry)
            xmlHashAddEntry(sets, BAD_CAST leaf_value(entry->node, "name"), sets);
    }
}

/*
 * Return the CIB's <node> element for a fragment, or NULL. A remote node has no element until it
 * gets an attribute, so one is created if 'make' is true.
 */
static xmlNode *find_node(struct cib *cib, const xmlNode *fragment, bool make)
{
    const char *key = xml_value(fragment, "id") ? "id" : "uname", *name = xml_value(fragment, key);
    CIB_EACH(node, xml_find(cib->configuration, "nodes"))
        if (!strcasecmp(xml_value_or(node, key, ""), name))
            return node;
    const xmlNode *resource = make ? cib_find(cib, name) : NULL;
    if (!resource || strcmp(xml_value_or(resource, "type", ""), "remote") != 0)
        return NULL;
    return cib_add_remote_node(cib, name);
}

/*
 * Return the CIB section or <node> element that a fragment belongs in.
 * @param make Create the element if it is missing.
 */
static xmlNode *find_section(struct cib *cib, const xmlNode *fragment, bool make)
{
    if (xml_is(fragment, "node"))
        return find_node(cib, fragment, make);
    xmlNode *section = (xmlNode *)xml_find(cib->configuration, (const char *)fragment->name);
    return section || !make ? section
                            : cib_add(cib, cib->configuration, (const char *)fragment->name);
}

static enum outcome merge_step(struct cib_merge *merge, const struct step *step, struct error *err)
{
    const xmlNode *either = step->after ? step->after : step->before;
    xmlNode *section = either ? find_section(merge->cib, either, step->after) : NULL;
    if (section)
        cib_merge(merge, section, step->before, step->after);
    if (section || !step->after || merge->cib->failed)
        return DONE;
    if (xml_value(either, "id"))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/capacity",
                      "The cluster has no node whose id is %s.", xml_value(either, "id"));
    return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node-attribute",
                  "The cluster has no node %s.", xml_value(either, "uname"));
}

/* Remove the move and ban constraints of the resources that the change has deleted. */
static void drop_orders(struct cib *cib)
{
    CIB_EACH(constraint, xml_find(cib->configuration, "constraints")) {
        const char *resource = xml_value(constraint, "rsc");
        if (resource && starts_with(xml_value_or(constraint, "id", ""), CIB_ORDERED) &&
            xmlHashLookup(cib->dropped, BAD_CAST resource) && !cib_find(cib, resource))
            cib_drop(cib, constraint);
    }
}

static void make_steps(const struct cib_change *change, struct cib_merge *merge, struct step *steps)
{
    for (size_t i = 0; i < change->changes->count; i++) {
        const struct change *one = &change->changes->changes[i];
        const struct entry *before = change->back ? one->after : one->before;
        const struct entry *after = change->back ? one->before : one->after;
        if (!cib_has(one->unit))
            continue;
        steps[i].before = before ? cib_fragment(before) : NULL;
        steps[i].after = after ? cib_fragment(after) : NULL;
        note(steps[i].before, merge->apart, merge->before);
        note(steps[i].after, merge->apart, merge->after);
    }
    note_named_sets(change->schema, change->changes->after, merge->apart);
}

static enum outcome merge_all(struct cib_merge *merge, const struct cib_change *change,
                              struct error *err)
{
    const size_t count = change->changes->count;
    AUTO_FREE struct step *steps = xcalloc(count, sizeof(*steps));
    enum outcome outcome = DONE;
    make_steps(change, merge, steps);
    for (size_t i = 0; i < count && outcome == DONE; i++)
        outcome = merge_step(merge, &steps[i], err);
    for (size_t i = 0; i < count && outcome == DONE; i++)
        cib_merge_remove_resources(merge, steps[i].before);
    for (size_t i = 0; i < count; i++) {
        xmlFreeNode(steps[i].before);
        xmlFreeNode(steps[i].after);
    }
    return outcome;
}

enum outcome cib_plan(struct cib *cib, const struct cib_change *change, struct error *err)
{
    if (change->guarded && cib_check_text(change->changes, err) != DONE)
        return REFUSED;
    struct cib base = {0};
    struct cib_merge merge = {.cib = cib,
                              .base = change->base ? &base : NULL,
                              .exact = change->exact,
                              .now = change->now,
                              .apart = allocated(xmlHashCreate(16)),
                              .before = allocated(xmlHashCreate(16)),
                              .after = allocated(xmlHashCreate(16))};
    const struct cib_fencing fencing = cib_fencing_of(cib);
    if (change->base)
        cib_open(&base, change->base);
    enum outcome outcome = merge_all(&merge, change, err);
    xmlHashFree(merge.apart, NULL);
    xmlHashFree(merge.before, NULL);
    xmlHashFree(merge.after, NULL);
    cib_close(&base);
    if (outcome == DONE && cib->failed)
        outcome = fail_memory(err);
    if (outcome == DONE)
        outcome = cib_verify_names(cib, err);
    if (outcome == DONE)
        drop_orders(cib);
    if (outcome == DONE && change->guarded)
        outcome = cib_fencing_guard(cib, fencing, change->schema, change->changes, err);
    if (outcome == DONE && change->guarded)
        outcome = cib_check_typos(cib, change->schema, change->changes->after, err);
    return outcome == DONE ? cib_verify(cib, err) : outcome;
}

/* Return whether two elements have the same structure, so that only their values can differ. */
static bool same_shape(const xmlNode *one, const xmlNode *other)
{
    const xmlAttr *a = one->properties, *b = other->properties;
    const xmlNode *child = xml_first(one), *like = xml_first(other);
    while (a && b && xmlStrEqual(a->name, b->name))
        a = a->next, b = b->next;
    while (child && like && same_shape(child, like))
        child = xml_next(child), like = xml_next(like);
    return !a && !b && !child && !like && xmlStrEqual(one->name, other->name) &&
           !strcmp(xml_value_or(one, "id", ""), xml_value_or(other, "id", "")) &&
           !strcmp(xml_value_or(one, "name", ""), xml_value_or(other, "name", ""));
}

bool cib_needs_base(const struct change_set *changes)
{
    bool needs = false;
    for (size_t i = 0; i < changes->count && !needs; i++) {
        const struct change *change = &changes->changes[i];
        if (!cib_has(change->unit))
            continue;
        xmlNode *before = change->before && change->after ? cib_fragment(change->before) : NULL;
        xmlNode *after = before ? cib_fragment(change->after) : NULL;
        needs = !after || !same_shape(before, after);
        xmlFreeNode(before);
        xmlFreeNode(after);
    }
    return needs;
}

#define SETTING_SIZE 128

/* Describe a difference in words, without repeating the name of its configuration entry. */
static void describe(struct cib_difference first, const struct entry *entry,
                     char text[SETTING_SIZE])
{
    const char *own = leaf_value(entry->node, "name");
    const bool missing = same_string(first.kind, "missing");
    const bool is_own = first.kind && own && !first.owner && !strcmp(first.name, own);
    const bool inner = first.owner && own && strcmp(first.owner, own) != 0;
    if (!first.kind || is_own)
        snprintf(text, SETTING_SIZE, "%s", missing ? "missing" : "");
    else
        snprintf(text, SETTING_SIZE, "%s%s%s%s%s", first.kind, *first.kind ? " " : "", first.name,
                 inner ? " of " : "", inner ? first.owner : "");
}

static void compare_entry(struct cib_merge *merge, const struct entry *entry,
                          char setting[SETTING_SIZE])
{
    xmlNode *fragment = cib_fragment(entry);
    xmlNode *section = find_section(merge->cib, fragment, false);
    note(fragment, merge->apart, NULL);
    merge->differs = !section;
    merge->first = (struct cib_difference){0};
    if (section)
        cib_merge(merge, section, NULL, fragment);
    describe(merge->first, entry, setting);
    xmlFreeNode(fragment);
}

void cib_differences(struct cib *cib, const struct schema *schema, const struct snapshot *wanted,
                     void (*found)(void *arg, const struct entry *entry, const char *setting),
                     void *arg)
{
    struct cib_merge merge = {.cib = cib, .apart = allocated(xmlHashCreate(16)), .dry = true};
    note_named_sets(schema, wanted, merge.apart);
    for (size_t i = 0; i < schema->unit_count; i++) {
        const struct unit *unit = &schema->units[i];
        size_t count = 0;
        size_t first = unit->config && cib_has(unit) ? snapshot_range(wanted, unit, &count) : 0;
        for (size_t j = first; j < first + count; j++) {
            char setting[SETTING_SIZE];
            compare_entry(&merge, wanted->entries[j], setting);
            if (merge.differs)
                found(arg, wanted->entries[j], setting);
        }
    }
    xmlHashFree(merge.apart, NULL);
}
