/*
 * In this file, 'live' is an element of the CIB. 'before' and 'after' are the matching elements of
 * the old and the new fragment, and may be NULL. The recursion is only a few levels deep.
 */
#include "backends/cluster/pacemaker/cib_merge.h"

#include <string.h>

#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib.h"
#include "backends/cluster/pacemaker/cib_match.h"
#include "backends/cluster/pacemaker/cib_node_order.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_stop.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

static void merge_element(struct cib_merge *merge, xmlNode *live, const xmlNode *before,
                          const xmlNode *after);

/*
 * Record that a difference was found.
 * @return Whether to change the CIB, which is false in a dry run.
 */
static bool changes(struct cib_merge *merge)
{
    merge->differs = true;
    return !merge->dry;
}

/* Like changes(), but in a dry run also record the details of the first difference. */
static bool changes_at(struct cib_merge *merge, const xmlNode *owner, const char *kind,
                       const char *name)
{
    if (merge->dry && !merge->differs)
        merge->first = (struct cib_difference){kind, name, owner ? cib_id(owner) : NULL};
    return changes(merge);
}

static const char *value_of(const xmlNode *element, const char *attribute)
{
    return element ? xml_value(element, attribute) : NULL;
}

/*
 * In a rollback, return an element as it was before the change. Return NULL if it did not exist
 * then, or if this merge is not a rollback.
 */
static const xmlNode *in_base(const struct cib_merge *merge, const xmlNode *live)
{
    if (!merge->base || live == merge->cib->configuration)
        return merge->base ? merge->base->configuration : NULL;
    const xmlNode *found = cib_find(merge->base, cib_id(live));
    if (cib_id(live))
        return found && cib_same_kind(found, live) ? found : NULL;
    CIB_EACH(child, in_base(merge, live->parent))
        if (cib_same_kind(child, live) &&
            !strcmp(xml_value_or(child, "id", ""), xml_value_or(live, "id", "")))
            return child;
    return NULL;
}

/*
 * Like in_base(), but return NULL unless merge->exact is set, which means that the rollback
 * restores the values of the earlier CIB rather than the configured ones.
 */
static const xmlNode *original_of(const struct cib_merge *merge, const xmlNode *live)
{
    return merge->exact ? in_base(merge, live) : NULL;
}

/* Merging XML attributes. */

/*
 * Return an attribute's value as pacemaker interprets it, which includes legacy attribute names and
 * defaults.
 */
static const char *read_attribute(const xmlNode *live, const char *name)
{
    const char *value = xml_value(live, name), *score = xml_value(live, "score");
    if (value)
        return value;
    if (!strcmp(name, "kind") && score)
        return cib_score(score) ? "Mandatory" : "Optional";
    if (!strcmp(name, "score") && xml_is(live, "rsc_colocation"))
        return "0";
    return strcmp(name, "promoted-max") ? NULL : xml_value(live, "masters");
}

static void set_attribute(struct cib_merge *merge, xmlNode *live, const char *name,
                          const char *value)
{
    static const char *const older[][2] = {{"kind", "score"}, {"promoted-max", "masters"}};
    if (cib_value_same(name, read_attribute(live, name), value) ||
        !changes_at(merge, live, "", name))
        return;
    cib_set(merge->cib, live, name,
            value && cib_holds_role(name) ? cib_role_in(merge->cib, value) : value);
    for (size_t i = 0; i < COUNT(older); i++)
        if (!strcmp(name, older[i][0]))
            cib_set(merge->cib, live, older[i][1], NULL);
}

/*
 * Remove the attributes that select an element's variant, such as class or template, unless the new
 * fragment has them. The attributes of different variants cannot coexist.
 */
static void drop_other_form(struct cib_merge *merge, xmlNode *live, const xmlNode *after)
{
    static const char *const names[] = {"class",
                                        "provider",
                                        "type",
                                        "template",
                                        "rsc",
                                        "rsc-pattern",
                                        "with-rsc",
                                        "node",
                                        "first",
                                        "then",
                                        "start",
                                        "end",
                                        "port",
                                        "range",
                                        "score-attribute",
                                        "target-value",
                                        "source-dir",
                                        "source-dir-root",
                                        "target-pattern",
                                        "target-attribute"};
    for (size_t i = 0; i < COUNT(names); i++)
        if (!xml_value(after, names[i]))
            set_attribute(merge, live, names[i], NULL);
    if (!xml_value(after, "score") &&
        (xml_is(live, "rsc_location") || xml_value(after, "score-attribute")))
        set_attribute(merge, live, "score", NULL);
}

static void merge_attributes(struct cib_merge *merge, xmlNode *live, const xmlNode *before,
                             const xmlNode *after)
{
    const xmlNode *original = original_of(merge, live);
    for (const xmlAttr *one = before ? before->properties : NULL; one; one = one->next) {
        const char *name = (const char *)one->name;
        const xmlNode *former = in_base(merge, live);
        if (strcmp(name, "id") != 0 && !value_of(after, name))
            set_attribute(merge, live, name, former ? read_attribute(former, name) : NULL);
    }
    for (const xmlAttr *one = after ? after->properties : NULL; one; one = one->next) {
        const char *name = (const char *)one->name, *value = xml_value(after, name);
        if (strcmp(name, "id") != 0 && !same_string(value_of(before, name), value))
            set_attribute(merge, live, name, original ? read_attribute(original, name) : value);
    }
    if (after && !before && !original)
        drop_other_form(merge, live, after);
}

/* Merging name-value pairs (nvpair). */

bool cib_is_node_order(const char *name)
{
    return !strcmp(name, "standby") || !strcmp(name, "maintenance");
}

/*
 * Set or remove one name-value pair of a CIB element.
 * @param set The pair's set in the fragment.
 * @param value The new value, or NULL to remove the pair.
 * @param is_new The old configuration did not have this name.
 */
static void merge_pair(struct cib_merge *merge, xmlNode *owner, const xmlNode *set,
                       const char *name, const char *value, bool is_new)
{
    const struct cib_sets sets = {owner, (const char *)set->name, merge->apart};
    xmlNode *pair = cib_pairs_find(sets, name);
    const char *present = cib_pair_value(pair);
    bool is_option = xml_is(set, "meta_attributes") || xml_is(set, "cluster_property_set");
    if (xml_is(owner, "node") && cib_is_node_order(name) &&
        (merge->dry || (is_new && cib_is_true(present))))
        return;
    if (merge->dry && is_option && cib_is_resource(owner) && !strcmp(name, CIB_TARGET_ROLE))
        return; /* The stop and start commands of all tools change target-role. */
    if (is_option && xml_is(owner, "master") && !strcmp(name, "promotable")) {
        if (!cib_is_true(value) && !in_base(merge, owner) && changes(merge)) {
            xmlNodeSetName(owner, BAD_CAST "clone");
            cib_touch(owner);
            cib_pairs_remove(merge->cib, sets, name);
        }
        return;
    }
    if (cib_stop_is_order(pair)) {
        if (!cib_option_same(name, cib_stop_hidden(pair), value) && changes(merge))
            cib_stop_hide(merge->cib, pair, value);
        return;
    }
    bool same =
        is_option ? cib_option_same(name, present, value) : cib_value_same("", present, value);
    const char *kind = is_option                    ? "option"
                       : xml_is(set, "utilization") ? "utilization"
                                                    : "parameter";
    if (same || !changes_at(merge, owner, kind, name))
        return;
    bool own_id = owner->parent == merge->cib->configuration;
    if (value)
        cib_pairs_set(merge->cib, sets, own_id ? xml_value(set, "id") : NULL, name, value);
    else
        cib_pairs_remove(merge->cib, sets, name);
}

/*
 * Return the value that an nvpair had in the CIB before the change that is being rolled back. An
 * operator's time-limited stop or standby is ignored. Return NULL if the pair had no value.
 */
static const char *former_value(const struct cib_merge *merge, const xmlNode *owner,
                                const xmlNode *set, const char *name)
{
    const struct cib_sets sets = {in_base(merge, owner), (const char *)set->name, merge->apart};
    const xmlNode *pair = cib_pairs_find(sets, name);
    if (sets.owner && xml_is(sets.owner, "master") && !strcmp(name, "promotable"))
        return "true";
    if (pair && cib_node_order_end(pair))
        return NULL;
    return cib_stop_is_order(pair) ? cib_stop_hidden(pair) : cib_pair_value(pair);
}

/*
 * Return whether a parameter of a generated mount lacks only the option for locks, as 0.6.0 wrote
 * it. Pacemaker would stop the mount and its services to add that option.
 */
static bool lacks_only_locks(xmlNode *owner, const char *name, const char *value)
{
    if (!starts_with(xml_value_or(owner, "id", ""), "storage-") || strcmp(name, "options") != 0)
        return false;
    const char *present =
        cib_pair_value(cib_pairs_find((struct cib_sets){owner, "instance_attributes", NULL}, name));
    AUTO_FREE char *with_locks =
        xformat("%s%s" CLUSTER_STORAGE_LOCKS, present ? present : "", present ? "," : "");
    return same_string(value, with_locks);
}

static void merge_pairs(struct cib_merge *merge, xmlNode *owner, const xmlNode *before,
                        const xmlNode *after)
{
    const bool is_found = !before && xml_find(owner, "instance_attributes");
    CIB_EACH(pair, before) {
        const char *name = xml_value(pair, "name");
        if (!cib_counterpart(after, pair))
            merge_pair(merge, owner, before, name, former_value(merge, owner, before, name), false);
    }
    CIB_EACH(pair, after) {
        const char *name = xml_value(pair, "name"), *value = xml_value(pair, "value");
        const char *old = value_of(cib_counterpart(before, pair), "value");
        if (is_found && lacks_only_locks(owner, name, value))
            continue;
        if (!old || strcmp(old, value) != 0)
            merge_pair(merge, owner, after, name,
                       original_of(merge, owner) ? former_value(merge, owner, after, name) : value,
                       !old);
    }
}

/* Merging elements. */

static bool is_section(const struct cib_merge *merge, const xmlNode *live)
{
    return live->parent == merge->cib->configuration;
}

static xmlNode *find_child(const struct cib_merge *merge, xmlNode *live, const xmlNode *like)
{
    if (!is_section(merge, live))
        return cib_counterpart(live, like);
    xmlNode *found = cib_find(merge->cib, xml_value(like, "id"));
    return found && found->parent == live && cib_same_kind(found, like) ? found : NULL;
}

/*
 * Copy the attributes and children of an element from another CIB, except for nested resources. The
 * target may be NULL.
 */
static void copy_element(struct cib *cib, xmlNode *target, const xmlNode *source)
{
    for (const xmlAttr *one = source->properties; one; one = one->next)
        cib_set(cib, target, (const char *)one->name, xml_value(source, (const char *)one->name));
    CIB_EACH(child, source)
        if (!cib_is_resource(child) && !cib_find(cib, cib_id(child)))
            copy_element(cib, cib_add(cib, target, (const char *)child->name), child);
}

/*
 * When a rollback recreates a deleted resource, restore the operators' stops, moves and bans on it,
 * and whatever other tools had set on it.
 */
static void revive(struct cib_merge *merge, xmlNode *live)
{
    struct cib *cib = merge->cib;
    const xmlNode *former = cib_is_resource(live) ? in_base(merge, live) : NULL;
    if (!former)
        return;
    copy_element(cib, live, former);
    cib_stop_expire(cib, live, merge->now);
    xmlNode *section = (xmlNode *)xml_find(cib->configuration, "constraints");
    CIB_EACH(order, xml_find(merge->base->configuration, "constraints")) {
        const char *id = xml_value_or(order, "id", "");
        if (starts_with(id, CIB_ORDERED) && !cib_find(cib, id) &&
            !strcmp(xml_value_or(order, "rsc", ""), cib_id(live)))
            copy_element(cib, cib_add(cib, section, (const char *)order->name), order);
    }
}

static xmlNode *create(struct cib_merge *merge, xmlNode *parent, const xmlNode *after)
{
    const char *id = xml_value(after, "id");
    if (!changes_at(merge, NULL, "missing", id ? id : (const char *)after->name))
        return NULL;
    xmlNode *live = cib_add(merge->cib, parent, (const char *)after->name);
    if (cib_match_of(after) == CIB_MATCH_ID)
        cib_set(merge->cib, live, "id", id);
    else if (id)
        cib_set_new_id(merge->cib, live, id);
    revive(merge, live);
    merge_element(merge, live, NULL, after);
    if (xml_is(live, "rule") && merge->cib->version < CIB_PLAIN_RULES &&
        !xml_value(live, "score") && !xml_value(live, "score-attribute"))
        cib_set(merge->cib, live, "score", "INFINITY");
    return live;
}

/*
 * Remove an element from the CIB. A pure container, such as <operations>, loses only the configured
 * children, because it may also hold children from other tools.
 */
static void remove_element(struct cib_merge *merge, xmlNode *live, const xmlNode *before)
{
    static const char *const holders[] = {"operations", "storage", "select", NULL};
    bool was_there = in_base(merge, live);
    if (was_there || string_is_listed((const char *)live->name, holders)) {
        bool shared = xml_value(live, "id") || xml_value(live, "id-ref");
        merge_element(merge, live, before, NULL);
        if (was_there || shared || xml_first(live))
            return;
    }
    if (changes(merge))
        cib_drop(merge->cib, live);
}

/*
 * Look up a resource by ID in `resources`, an index of the resources in all old or all new XML
 * fragments. Return NULL if the resource is missing or of another kind.
 */

static const xmlNode *listed(xmlHashTable *resources, const xmlNode *like)
{
    const xmlNode *found = resources ? xmlHashLookup(resources, BAD_CAST cib_id(like)) : NULL;
    return found && cib_same_kind(found, like) ? found : NULL;
}

/*
 * Move a resource to a new parent. If the resource was stopped through the target-role of its old
 * group, keep it stopped, unless that target-role came from the configuration.
 */
static void move_resource(struct cib_merge *merge, xmlNode *live, xmlNode *parent)
{
    const xmlNode *cause = cib_stop_cause(live);
    bool stays = cause && !cib_option(listed(merge->before, cause), CIB_TARGET_ROLE);
    cib_move(live, parent, NULL);
    if (stays && !cib_stop_cause(live))
        cib_pairs_set(merge->cib, (struct cib_sets){live, "meta_attributes", NULL}, NULL,
                      CIB_TARGET_ROLE, "Stopped");
}

/*
 * Return whether a resource has to move to another parent. A resource that somebody else has moved
 * stays where it is, unless the change itself affects its parent.
 */
static bool has_to_move(const xmlNode *live, const xmlNode *parent, const xmlNode *before,
                        const xmlNode *after)
{
    if (live->parent == parent)
        return false;
    if (!before)
        return cib_is_resource(parent) && live->parent->parent != parent;
    return !cib_same_kind(before->parent, after->parent) ||
           strcmp(xml_value_or(before->parent, "id", ""), xml_value_or(after->parent, "id", "")) !=
               0;
}

static xmlNode *find_resource(const struct cib_merge *merge, xmlNode *parent, const xmlNode *like)
{
    xmlNode *found = cib_find(merge->cib, xml_value(like, "id"));
    if (!found && xml_is(like, "group") && cib_is_resource(parent)) {
        found = (xmlNode *)xml_find(parent, "group"); /* The clone's group may have another name. */
        if (found && (listed(merge->before, found) || listed(merge->after, found)))
            return NULL;
    }
    return found && cib_same_kind(found, like) ? found : NULL;
}

/*
 * Return whether a resource and all its members were absent from the CIB before the change that is
 * being rolled back. The rollback must then not create and start them.
 */
static bool was_absent(const struct cib_merge *merge, const xmlNode *resource)
{
    CIB_EACH(member, resource)
        if (cib_is_resource(member) && !was_absent(merge, member))
            return false;
    return merge->base && merge->exact && !cib_find(merge->base, xml_value(resource, "id"));
}

/*
 * Merge one resource of the new fragment into the CIB.
 * @param all The parent has just been created.
 * @return Whether the resource is new under this parent.
 */
static bool merge_resource(struct cib_merge *merge, xmlNode *parent, const xmlNode *after, bool all)
{
    const xmlNode *before = listed(merge->before, after);
    xmlNode *live = find_resource(merge, parent, after);
    if (!live) {
        bool stays_away =
            before && !all && !is_section(merge, parent) && cib_same_tree(before, after);
        return !stays_away && !was_absent(merge, after) && create(merge, parent, after);
    }
    bool moves = (all && live->parent != parent) || has_to_move(live, parent, before, after);
    if (moves && changes(merge))
        move_resource(merge, live, parent);
    merge_element(merge, live, before, after);
    return moves;
}

void cib_merge_remove_resources(struct cib_merge *merge, const xmlNode *before)
{
    CIB_EACH(member, before)
        if (cib_is_resource(member))
            cib_merge_remove_resources(merge, member);
    xmlNode *live = cib_is_resource(before) ? cib_find(merge->cib, cib_id(before)) : NULL;
    if (!live || !cib_same_kind(live, before) || listed(merge->after, before))
        return;
    xmlNode *section = (xmlNode *)xml_find(merge->cib->configuration, "resources");
    CIB_EACH(member, in_base(merge, live) ? NULL : live) {
        bool is_empty = xml_is(member, "group") && !xml_find(member, "primitive");
        if (cib_is_resource(member) && !is_empty) /* Somebody else has added this member. */
            move_resource(merge, member, section);
    }
    remove_element(merge, live, before);
}

/* Merging the children of an element. */

static bool is_ahead(const xmlNode *one, const xmlNode *other)
{
    while (one && one != other)
        one = one->next;
    return one;
}

/*
 * Sort the children of a CIB element into the fragment's order, working from last to first.
 * Children that other tools have added keep their positions.
 */
static void put_in_order(struct cib_merge *merge, xmlNode *live, const xmlNode *after)
{
    for (const xmlNode *child = after->last; child; child = child->prev) {
        const xmlNode *next = cib_has_order(child) ? cib_next_ordered(child) : NULL;
        xmlNode *one = next ? cib_counterpart(live, child) : NULL;
        xmlNode *other = one ? cib_counterpart(live, next) : NULL;
        if (other && !is_ahead(one, other) && changes(merge))
            cib_move(one, live, other);
    }
}

/*
 * Remove the children that define an element's meaning, such as rules and resource sets, unless the
 * new fragment has them. Extra children of these kinds would change the meaning.
 */
static void remove_stale_children(struct cib_merge *merge, xmlNode *live, const xmlNode *after)
{
    static const char *const names[] = {
        "resource_set",  "resource_ref", "rule",      "expression", "date_expression",
        "op_expression", "obj_ref",      "date_spec", "duration",   "rsc_expression",
        "docker",        "podman",       "rkt",       NULL};
    CIB_EACH(child, live) {
        bool wanted = !string_is_listed((const char *)child->name, names);
        CIB_EACH(like, wanted ? NULL : after)
            wanted = wanted || cib_counterpart(live, like) == child;
        if (!wanted && changes(merge))
            cib_drop(merge->cib, child);
    }
}

static bool is_plain_set(const xmlNode *element)
{
    return cib_match_of(element) == CIB_MATCH_PAIRS && !xml_is(element, "nvpair");
}

/*
 * In a rollback with merge->exact set, restore a child element from the earlier CIB (merge->base),
 * or leave it absent if that CIB lacks it too.
 * @return Whether the child has been dealt with. If not, the caller creates it from the XML
 *     fragment.
 */
static bool restore(struct cib_merge *merge, xmlNode *parent, const xmlNode *after)
{
    const xmlNode *original = original_of(merge, parent);
    if (!original)
        return false;
    const xmlNode *former = is_section(merge, parent)
                                ? cib_find(merge->base, xml_value(after, "id"))
                                : cib_counterpart(cib_resolve(original), after);
    if (former && (!cib_same_kind(former, after) || cib_find(merge->cib, cib_id(former))))
        return false;
    if (former && changes(merge))
        copy_element(merge->cib, cib_add(merge->cib, parent, (const char *)former->name), former);
    return true;
}

/*
 * Merge one child element. A child that somebody else has removed is recreated only if the change
 * affects it.
 * @return Whether the child is new.
 */
static bool merge_child(struct cib_merge *merge, xmlNode *parent, const xmlNode *before,
                        const xmlNode *after)
{
    xmlNode *live = find_child(merge, parent, after);
    bool is_order =
        xml_is(after, "rsc_location") && starts_with(xml_value(after, "id"), CIB_ORDERED);
    if ((before && cib_same_tree(before, after)) || (is_order && (merge->dry || (live && !before))))
        return false;
    if (!live)
        return restore(merge, parent, after) || create(merge, parent, after);
    merge_element(merge, live, before, after);
    return false;
}

static void merge_children(struct cib_merge *merge, xmlNode *live, const xmlNode *before,
                           const xmlNode *after)
{
    bool reorder = !before || (after && !cib_same_order(before, after));
    bool is_empty = !before && !xml_first(live) && !is_section(merge, live);
    CIB_EACH(child, before) {
        if (cib_is_resource(child) || cib_counterpart(after, child))
            continue;
        xmlNode *found = is_plain_set(child) ? NULL : find_child(merge, live, child);
        if (is_plain_set(child))
            merge_pairs(merge, live, child, NULL);
        else if (found)
            remove_element(merge, found, child);
    }
    if (after && !before && !original_of(merge, live))
        remove_stale_children(merge, live, after);
    CIB_EACH(child, after) {
        if (cib_is_resource(child))
            reorder |= merge_resource(merge, live, child, is_empty);
        else if (is_plain_set(child))
            merge_pairs(merge, live, cib_counterpart(before, child), child);
        else
            reorder |= merge_child(merge, live, cib_counterpart(before, child), child);
    }
    if (after && reorder)
        put_in_order(merge, live, after);
}

static void merge_element(struct cib_merge *merge, xmlNode *live, const xmlNode *before,
                          const xmlNode *after)
{
    xmlNode *shared = (xmlNode *)cib_resolve(live);
    if (shared != live && !xml_value(shared, "id-ref")) {
        struct cib_merge trial = *merge;
        trial.dry = true;
        trial.differs = false;
        merge_element(&trial, shared, before, after);
        if (!trial.differs || !changes(merge))
            return;
        live = cib_unshare(merge->cib, live);
    }
    merge_attributes(merge, live, before, after);
    merge_children(merge, live, before, after);
}

void cib_merge(struct cib_merge *merge, xmlNode *section, const xmlNode *before,
               const xmlNode *after)
{
    merge_children(merge, section, before, after);
    CIB_EACH(child, merge->dry ? NULL : after) {
        xmlNode *live = cib_is_resource(child) ? cib_find(merge->cib, cib_id(child)) : NULL;
        if (cib_is_resource(live))
            cib_stop_spread(merge->cib, live);
    }
}
