/*
 * Reads the name-value sets of a CIB. From the sets without a rule, only the effective values are
 * imported.
 */
#include <string.h>
#include <strings.h>

#include "backends/cluster/pacemaker/cib_merge.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_reader.h"
#include "backends/cluster/pacemaker/cib_stamp.h"
#include "backends/cluster/pacemaker/cib_stop.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

/* The YANG list that receives the name-value pairs. */
struct target {
    struct lyd_node *node;
    const char *list;
    const char *host; /* For node attributes, the node's name (the first key). Otherwise NULL. */
    /* The option "timeout" is a YANG leaf of its own, not a list entry (see CIB_TIMEOUT). */
    bool has_timeout;
};

/*
 * A parameter that ends in "_script" names a program that prints the password, so it is not a
 * secret itself.
 */
bool cib_is_secret(const char *name)
{
    size_t length = strlen(name);
    if (length > 7 && !strcasecmp(name + length - 7, "_script"))
        return false;
    return strcasestr(name, "passw") || strcasestr(name, "secret") ||
           strcasestr(name, "community") || strcasestr(name, "token") || !strcasecmp(name, "pass");
}

/* Return whether a pair is a cluster option that is set automatically, such as dc-version. */
static bool is_own(const xmlNode *pair, const char *name)
{
    static const char *const names[] = {"dc-version",    "cluster-infrastructure", "cluster-name",
                                        "have-watchdog", "last-lrm-refresh",       CIB_STAMP};
    return string_index(name, names, COUNT(names)) >= 0 &&
           xml_is(pair->parent, "cluster_property_set");
}

/*
 * Some CIB options are leaves of their own in the YANG model. If this pair is one of them, set the
 * leaf.
 * @return Whether the pair was handled.
 */
static bool take_as_leaf(struct cib_reader *reader, const xmlNode *pair, const char *value,
                         const struct target *target)
{
    char text[CIB_VALUE_SIZE];
    const char *name = strcmp(target->list, "option") ? "" : cib_pair_name(pair);
    if (!strcmp(name, "promotable") && cib_model_has(target->node, name)) {
        cib_leaf(reader, pair, target->node, name, cib_is_true(value) ? "true" : "false");
        return true;
    }
    const char *seconds = target->has_timeout && !strcmp(name, "timeout")
                              ? cib_value_normal(name, value, text)
                              : NULL;
    if (seconds)
        cib_leaf(reader, pair, target->node, name, seconds);
    return seconds;
}

/*
 * Import one name-value pair. When the configuration of a running cluster is imported, pairs that
 * operators' commands have set, such as a standby, are left out.
 */
static void take_pair(struct cib_reader *reader, const xmlNode *pair, const struct target *target)
{
    const char *name = cib_pair_name(pair), *value = cib_pair_value(pair);
    if (reader->sink->adopts && cib_stop_is_order(pair))
        value = cib_stop_hidden(pair);
    if (!value || is_own(pair, name) || take_as_leaf(reader, pair, value, target) ||
        (reader->sink->adopts && target->host && cib_is_node_order(name)))
        return;
    if (strpbrk(value, "\t\n\r\177")) {
        cib_leave(reader, pair, "its value has a control character, which pacemaker does not keep");
        return;
    }
    bool secret = !strcmp(target->list, "parameter") && cib_is_secret(name);
    const char *const keys[] = {target->host, name, NULL};
    struct lyd_node *entry = cib_entry(reader, pair, target->node, secret ? "secret" : target->list,
                                       keys + !target->host);
    if (entry && !cib_leaf(reader, pair, entry, "value", value))
        lyd_free_tree(entry);
    if (cib_turns_fencing_off(name, value) && xml_is(pair->parent, "cluster_property_set"))
        cib_leaf(reader, pair, reader->top, "without-fencing", "true");
}

static const xmlNode *first_of_name(const xmlNode *set, const char *name)
{
    CIB_EACH(pair, set)
        if (xml_is(pair, "nvpair") && cib_pair_value(pair) && !strcmp(cib_pair_name(pair), name))
            return pair;
    return NULL;
}

/*
 * Import the effective pairs of a set. A pair that has no value, or only duplicates another pair,
 * is skipped silently.
 * @param rivals The sets that can override this set. If rivals.owner is NULL, there are none.
 */
static void read_pairs(struct cib_reader *reader, const xmlNode *set, struct cib_sets rivals,
                       const struct target *target)
{
    CIB_EACH(pair, set) {
        if (!xml_is(pair, "nvpair") || !*cib_pair_name(pair))
            continue;
        const char *name = cib_pair_name(pair), *value = cib_pair_value(pair);
        const xmlNode *holds =
            rivals.owner ? cib_pairs_find(rivals, name) : first_of_name(set, name);
        cib_follow(pair);
        cib_take(pair, "name");
        cib_take(pair, "value");
        if (holds == pair)
            take_pair(reader, pair, target);
        else if (value && holds && !is_own(pair, name) && strcmp(value, cib_pair_value(holds)) != 0)
            cib_report(reader, pair, true,
                       "it has no effect, as the %.64s of %.128s takes precedence", name,
                       xml_value_or(holds->parent, "id", "another set"));
    }
}

static void read_plain_sets(struct cib_reader *reader, struct cib_sets sets,
                            const struct target *target)
{
    CIB_EACH(set, sets.owner) {
        const char *id = xml_value(set, "id");
        if (!xml_is(set, sets.kind) || xml_find(cib_resolve(set), "rule") ||
            (id && sets.apart && xmlHashLookup(sets.apart, BAD_CAST id)))
            continue;
        cib_take(set, "score");
        read_pairs(reader, cib_follow(set), sets, target);
    }
}

/* Import a set as a list entry of its own, named after the set's ID. */
static void read_named_set(struct cib_reader *reader, const xmlNode *set, struct lyd_node *node,
                           const struct cib_shape *shape, xmlHashTable *apart)
{
    xmlHashAddEntry(apart, BAD_CAST xml_value(set, "id"), apart);
    if (xml_find(set, "nvpair") || shape != &cib_rule_set)
        cib_read_element(reader, set, node, shape);
    else
        cib_mark_all(set);
}

/*
 * Import an element's nvpair sets of one kind. If no set has a rule, all values are imported as
 * plain parameters or options. Otherwise the precedence of the sets matters, so they are imported
 * as named sets. Leading sets without a rule and with a score of 0 are still imported as plain
 * values, because plain values have that same precedence.
 */
static void read_sets(struct cib_reader *reader, const xmlNode *owner, const char *kind,
                      bool has_rule_sets, const struct target *target)
{
    bool ruled = false, named = false;
    CIB_EACH(set, has_rule_sets ? owner : NULL)
        ruled = ruled || (xml_is(set, kind) && xml_find(set, "rule"));
    xmlHashTable *apart = ruled ? allocated(xmlHashCreate(8)) : NULL;
    CIB_EACH(set, apart ? owner : NULL) {
        if (!xml_is(set, kind) || !xml_value(set, "id"))
            continue;
        named = named || xml_find(set, "rule") || cib_score(xml_value(set, "score"));
        if (named)
            read_named_set(reader, set, target->node, &cib_rule_set, apart);
    }
    read_plain_sets(reader, (struct cib_sets){owner, kind, apart}, target);
    xmlHashFree(apart, NULL);
}

void cib_read_lists(struct cib_reader *reader, const xmlNode *element, struct lyd_node *node,
                    unsigned lists)
{
    const struct target parameters = {node, "parameter", NULL, false};
    const struct target options = {node, "option", NULL, lists & CIB_TIMEOUT};
    const struct target amounts = {node, "utilization", NULL, false};
    if (lists & CIB_IS_A_SET) {
        read_pairs(reader, element, (struct cib_sets){0},
                   xml_is(element, "instance_attributes") ? &parameters : &options);
        return;
    }
    if (!lists)
        return;
    const bool ruled = cib_model_has(node, cib_rule_set.node);
    if (cib_model_has(node, parameters.list))
        read_sets(reader, element, "instance_attributes", ruled, &parameters);
    if (cib_model_has(node, options.list))
        read_sets(reader, element, "meta_attributes", ruled, &options);
    if (cib_model_has(node, amounts.list))
        read_sets(reader, element, "utilization", false, &amounts);
}

static void read_capacity(struct cib_reader *reader, const xmlNode *node,
                          const struct cib_pair_shape *shape)
{
    const char *const keys[] = {xml_value_or(node, "id", ""), NULL};
    const xmlNode *set = xml_find(node, shape->kind);
    struct lyd_node *entry = set ? cib_entry(reader, set, reader->top, shape->node, keys) : NULL;
    if (!entry)
        return;
    read_sets(reader, node, shape->kind, false, &(struct target){entry, shape->kind, NULL, false});
    /* The entry has only its key, because the node's utilization values were deleted. */
    if (!lyd_child(entry)->next)
        lyd_free_tree(entry);
}

/*
 * Sets of defaults are imported under their own names. Sets of cluster options are imported by name
 * only if they have a rule.
 */
void cib_read_section_sets(struct cib_reader *reader, const xmlNode *owner,
                           const struct cib_pair_shape *shape)
{
    if (!strcmp(shape->kind, "utilization")) {
        read_capacity(reader, owner, shape);
        return;
    }
    const struct target target = {reader->top, shape->node,
                                  shape->named ? NULL : xml_value_or(owner, "uname", ""), false};
    xmlHashTable *apart = shape->named ? allocated(xmlHashCreate(8)) : NULL;
    CIB_EACH(set, apart ? owner : NULL) {
        const char *id = xml_is(set, shape->kind) ? xml_value(set, "id") : NULL;
        if (id && strcmp(id, shape->set_id) != 0 &&
            (xml_find(set, "rule") || !xml_is(owner, "crm_config")))
            read_named_set(reader, set, reader->top, cib_shape_find(cib_entries, shape->named),
                           apart);
    }
    read_plain_sets(reader, (struct cib_sets){owner, shape->kind, apart}, &target);
    xmlHashFree(apart, NULL);
}
