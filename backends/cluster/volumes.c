#include "backends/cluster/volumes.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"

enum mistake { NO_MISTAKE, MISSING, FOLLOWS_ADDRESS, NOT_CLUSTERED, NAMED_TWICE };

/* A search through the primitives of a configuration. */
struct search {
    const struct schema *schema;
    const struct snapshot *configuration;
    bool (*matches)(struct search *search, const struct lyd_node *primitive);
    const struct lyd_node *like; /* The primitive that the others are compared with. */
    const char *volume;          /* The name of the volume to look for. */
    const char *name;            /* The name of the primitive to find. */
    const struct cluster_volumes_change *change;
    enum mistake mistake;
};

static const char *parameter_of(const struct lyd_node *owner)
{
    return leaf_value(lookup_child(owner, "parameter", "resource"), "value");
}

const char *cluster_volume_of(const struct schema *schema, const struct snapshot *configuration,
                              const struct lyd_node *primitive)
{
    const char *name = leaf_value(primitive, "template");
    const struct lyd_node *agent =
        name ? lookup_node(schema, configuration, CLUSTER_TOP "/template", name) : primitive;
    if (!leaf_is(agent, "provider", "noria") || !leaf_is(agent, "type", "volume"))
        return NULL;
    return parameter_of(primitive) ? parameter_of(primitive) : parameter_of(agent);
}

static const struct lyd_node *find_in(struct search *search, const struct entry *entry)
{
    if (!strcmp(entry->unit->path, CLUSTER_TOP "/resource"))
        return search->matches(search, entry->node) ? entry->node : NULL;
    CHILDREN(entry->node, "member", member)
        if (search->matches(search, member))
            return member;
    return NULL;
}

/* Return the first primitive for which search->matches() is true, or NULL. */
static const struct lyd_node *find(struct search *search)
{
    static const char *const lists[] = {CLUSTER_TOP "/resource", CLUSTER_TOP "/group",
                                        CLUSTER_TOP "/clone"};
    const struct lyd_node *found;
    for (size_t i = 0; i < COUNT(lists); i++)
        EACH_ENTRY(search->schema, search->configuration, lists[i], entry)
            if ((found = find_in(search, entry)))
                return found;
    return NULL;
}

static bool has_name(struct search *search, const struct lyd_node *primitive)
{
    const char *name = leaf_value(primitive, "name");
    return strlen(name) == strcspn(search->name, ":") && !strncmp(name, search->name, strlen(name));
}

const struct lyd_node *cluster_volumes_find_resource(const struct schema *schema,
                                                     const struct snapshot *configuration,
                                                     const char *name)
{
    return find(&(struct search){
        .schema = schema, .configuration = configuration, .matches = has_name, .name = name});
}

static bool has_same_volume(const struct search *search, const struct lyd_node *primitive)
{
    const char *volume = cluster_volume_of(search->schema, search->configuration, primitive);
    return volume && !strcmp(volume, search->volume);
}

static bool is_rival(struct search *search, const struct lyd_node *primitive)
{
    return primitive != search->like && has_same_volume(search, primitive);
}

const struct lyd_node *cluster_volumes_find_mover(const struct schema *schema,
                                                  const struct snapshot *configuration,
                                                  const char *volume)
{
    return find(&(struct search){
        .schema = schema, .configuration = configuration, .matches = is_rival, .volume = volume});
}

static enum mistake find_mistake(const struct search *of, const struct lyd_node *primitive)
{
    const struct lyd_node *volume =
        lookup_node(of->schema, of->configuration, CLUSTER_VOLUME, of->volume);
    struct search rivals = *of;
    rivals.matches = is_rival;
    rivals.like = primitive;
    if (!volume)
        return MISSING;
    if (child_node(volume, "vrrp-instance"))
        return FOLLOWS_ADDRESS;
    if (leaf_flag(lyd_parent(primitive), "promotable") && !child_node(volume, "cluster-manager"))
        return NOT_CLUSTERED;
    return find(&rivals) ? NAMED_TWICE : NO_MISTAKE;
}

static bool has_same_mistake(struct search *search, const struct lyd_node *primitive)
{
    return leaf_is(primitive, "name", leaf_value(search->like, "name")) &&
           has_same_volume(search, primitive) && find_mistake(search, primitive) == search->mistake;
}

/*
 * Return whether a volume that is missing from this configuration may still exist on other nodes.
 * One such case is a volume with three or more nodes that are not in a device group: one node can
 * leave it by deleting it locally, while the others keep it.
 */
static bool may_be_elsewhere(const struct cluster_volumes_change *change, const char *name)
{
    const struct lyd_node *former =
        lookup_node(change->schema, change->before, CLUSTER_VOLUME, name);
    return change->partial || (!change->grouped && former && lookup_count(former, "node") > 2);
}

static bool has_new_mistake(struct search *search, const struct lyd_node *primitive)
{
    search->volume = cluster_volume_of(search->schema, search->configuration, primitive);
    search->mistake = search->volume ? find_mistake(search, primitive) : NO_MISTAKE;
    if (search->mistake == NO_MISTAKE ||
        (search->mistake == MISSING && may_be_elsewhere(search->change, search->volume)))
        return false;
    struct search earlier = *search;
    earlier.configuration = search->change->before;
    earlier.matches = has_same_mistake;
    earlier.like = primitive;
    return !find(&earlier);
}

/*
 * Return whether any changed configuration entry involves volumes. If none does, the caller can
 * skip its search of the whole configuration.
 */
static bool is_concerned(const struct cluster_volumes_change *change, struct search *search)
{
    for (size_t i = 0; i < change->changes->count; i++) {
        const struct change *one = &change->changes->changes[i];
        if (!strcmp(one->unit->path, CLUSTER_VOLUME) ||
            !strcmp(one->unit->path, CLUSTER_TOP "/template") ||
            (one->after && find_in(search, one->after)))
            return true;
    }
    return false;
}

static bool names_volume(struct search *search, const struct lyd_node *primitive)
{
    return cluster_volume_of(search->schema, search->configuration, primitive);
}

enum outcome cluster_volumes_check(const struct cluster_volumes_change *change, struct error *err)
{
    static const char *const reasons[] = {
        [MISSING] = "which is not configured. Configure the volume, or delete the resource",
        [FOLLOWS_ADDRESS] = "which follows a VRRP instance. The resource could not stop, so the "
                            "cluster would fence its node. Delete vrrp-instance or the resource",
        [NOT_CLUSTERED] = "which lacks 'cluster-manager pacemaker'. A promotable clone cannot "
                          "start without that setting",
        [NAMED_TWICE] = "which another resource has, too. The stop of one would take it from the "
                        "other. Delete one of them"};
    struct search search = {.schema = change->schema,
                            .configuration = change->after,
                            .matches = names_volume,
                            .change = change};
    if (!is_concerned(change, &search))
        return DONE;
    search.matches = has_new_mistake;
    const struct lyd_node *primitive = find(&search);
    return primitive ? refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP,
                              "The cluster's resource %s needs the volume %s, %s.",
                              leaf_value(primitive, "name"), search.volume, reasons[search.mistake])
                     : DONE;
}

/* Predicting interruptions of service. This mirrors use_begin() in the volume backend. */

/*
 * Return whether two YANG data nodes differ in any of the given leaves.
 * @param after May be NULL.
 * @param leaves A NULL-terminated array of leaf names.
 */
static bool differ(const struct lyd_node *before, const struct lyd_node *after,
                   const char *const *leaves)
{
    while (*leaves &&
           !strcmp(leaf_value_or(before, *leaves, ""), leaf_value_or(after, *leaves, "")))
        leaves++;
    return *leaves;
}

bool cluster_volume_loses_mount(const struct lyd_node *before, const struct lyd_node *after)
{
    static const char *const leaves[] = {"type", "mount-point", "mount-options", NULL};
    CHILDREN(before, "volume", former) {
        const struct lyd_node *mounted = child_node(former, "file-system"), *wanted = NULL;
        CHILDREN(after, "volume", place)
            if (leaf_number(place, "number") == leaf_number(former, "number"))
                wanted = child_node(place, "file-system");
        if (mounted && differ(mounted, wanted, leaves))
            return true;
    }
    return false;
}

bool cluster_volume_loses_service(const struct lyd_node *before, const struct lyd_node *after)
{
    static const char *const leaves[] = {"name", "unit", "start-command", "user", NULL};
    const struct lyd_node *wanted = child_node(after, "service");
    CHILDREN(before, "service", former) {
        if (child_node(former, "cluster-resource")) /* The agent only checks such a service. */
            continue;
        while (child_node(wanted, "cluster-resource"))
            wanted = wanted->next;
        if (!wanted || wanted->schema != former->schema || differ(former, wanted, leaves))
            return true;
        wanted = wanted->next;
    }
    return false;
}

const struct lyd_node *cluster_volumes_find_interrupted(const struct schema *schema,
                                                        const struct snapshot *after,
                                                        const struct change *change)
{
    if (strcmp(change->unit->path, CLUSTER_VOLUME) != 0 || !change->before || !change->after)
        return NULL;
    const struct lyd_node *former = change->before->node, *wanted = change->after->node;
    return cluster_volume_loses_mount(former, wanted) ||
                   cluster_volume_loses_service(former, wanted)
               ? cluster_volumes_find_mover(schema, after, leaf_value(wanted, "name"))
               : NULL;
}
