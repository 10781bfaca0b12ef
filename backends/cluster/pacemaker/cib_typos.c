/*
 * The valid values come from "Pacemaker Explained", versions 2.1 and 3.0. Unknown option names are
 * accepted, because resource agents and rules can read them.
 */
#include "backends/cluster/pacemaker/cib_typos.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/pacemaker/cib_pairs.h"
#include "backends/cluster/pacemaker/cib_value.h"
#include "base/string_match.h"

/* The names that pacemaker 3.0.2 has given to the options of fencing. */
#define RENAMED_OPTIONS                                                                            \
    "fencing-enabled, fencing-action, fencing-reaction, fencing-timeout, fencing-max-attempts, "   \
    "fencing-watchdog-timeout"

/* A group of options that accept the same values. Both strings are lists separated by ", ". */
struct options {
    const char *names, *values;
    /* Validates a value. If NULL, 'values' lists all valid values. */
    bool (*takes)(const char *value);
};

static bool is_listed(const char *word, const char *list)
{
    for (size_t length; *list; list += length + strspn(list + length, ", ")) {
        length = strcspn(list, ",");
        if (strlen(word) == length && !strncasecmp(word, list, length))
            return true;
    }
    return false;
}

static bool is_flag(const char *value)
{
    return cib_is_true(value) || cib_is_false(value);
}

/*
 * Return whether a value is a valid score. Pacemaker reads only the leading digits, so 1.0 means 1.
 */
static bool is_score(const char *value)
{
    char *end;
    (void)strtol(value, &end, 10);
    return (end != value && (!*end || *end == '.')) ||
           is_listed(value, "INFINITY, +INFINITY, -INFINITY, red, yellow, green");
}

/* Return whether a value is a valid time. A fraction is allowed, since Pacemaker truncates it. */
static bool is_time(const char *value)
{
    const size_t digits = strspn(value, "0123456789");
    return cib_milliseconds(value + (digits && value[digits] == '.' ? digits + 1 : 0), true) >= 0;
}

#define FLAG "true or false", is_flag
#define SCORE "a number or INFINITY", is_score
#define TIME "a time, such as 90s", is_time

static const struct options of_cluster[] = {
    {"maintenance-mode, symmetric-cluster, start-failure-is-fatal, enable-startup-probes, "
     "shutdown-lock, stonith-enabled, fencing-enabled, concurrent-fencing, startup-fencing, "
     "stop-all-resources, stop-orphan-resources, stop-orphan-actions, enable-acl",
     FLAG},
    {"no-quorum-policy", "stop, freeze, ignore, demote, fence, suicide", NULL},
    {"stonith-action, fencing-action", "reboot, off, poweroff", NULL},
    {"fence-reaction, fencing-reaction", "stop, panic", NULL},
    {"node-health-strategy", "none, migrate-on-red, only-green, progressive, custom", NULL},
    {"placement-strategy", "default, utilization, minimal, balanced", NULL},
    {"batch-limit, migration-limit, stonith-max-attempts", SCORE},
    {"cluster-recheck-interval, cluster-delay, dc-deadtime, stonith-timeout, "
     "priority-fencing-delay, shutdown-lock-limit",
     TIME},
    {NULL, NULL, NULL},
};

static const struct options of_resources[] = {
    {"is-managed, maintenance, allow-migrate, allow-unhealthy-nodes, critical, notify, "
     "globally-unique, ordered, interleave, promotable",
     FLAG},
    {"target-role", "Started, Stopped, Promoted, Unpromoted, Master, Slave", NULL},
    {"multiple-active", "stop_start, stop_only, stop_unexpected, block", NULL},
    {"requires", "nothing, quorum, fencing, unfencing", NULL},
    {"resource-stickiness, migration-threshold, priority, clone-max, clone-min, clone-node-max, "
     "promoted-max, promoted-node-max",
     SCORE},
    {"failure-timeout", TIME},
    {NULL, NULL, NULL},
};

static const struct options of_nodes[] = {{"standby, maintenance", FLAG}, {NULL, NULL, NULL}};

static const struct options *options_in(const xmlNode *set)
{
    if (xml_is(set, "cluster_property_set"))
        return of_cluster;
    if (xml_is(set, "instance_attributes") && xml_is(set->parent, "node"))
        return of_nodes;
    return xml_is(set, "meta_attributes") &&
                   (cib_is_resource(set->parent) || xml_is(set->parent, "rsc_defaults"))
               ? of_resources
               : NULL;
}

static enum outcome check_pair(const xmlNode *pair, struct error *err)
{
    const char *name = cib_pair_name(pair), *value = cib_pair_value(pair);
    const struct options *options = options_in(pair->parent);
    while (options && options->names && !is_listed(name, options->names))
        options++;
    if (!options || !options->names || !value || is_listed(value, "#default, default") ||
        (options->takes ? options->takes(value) : is_listed(value, options->values)))
        return DONE;
    const xmlNode *owner = pair->parent->parent;
    const char *of = xml_value_or(owner, "uname", xml_value_or(owner, "id", ""));
    return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP,
                  "Pacemaker would ignore the value '%s' for %s%s%s. Use %s%s.", value, name,
                  *of ? " of " : "", of, options->takes ? "" : "one of: ", options->values);
}

/* Return what pacemaker 3 no longer obeys in an element, and what to do; or NULL. */
static const char *find_dropped(const xmlNode *element)
{
    const xmlNode *set = element->parent;
    while (xml_is(set, "rule"))
        set = set->parent;
    const struct options *options = options_in(set);
    if (xml_is(element, "rkt"))
        return "a bundle of rkt. Use podman or docker";
    if (xml_is(element, "expression") && options == of_resources)
        return "an expression about nodes in a rule-set of options. Use a location with a rule";
    if (!xml_is(element, "nvpair"))
        return NULL;
    const char *name = cib_pair_name(element), *value = cib_pair_value(element);
    if (options == of_cluster && !strcmp(name, "remove-after-stop"))
        return "the option remove-after-stop. Delete it";
    if (options == of_resources && !strcmp(name, "restart-type"))
        return "the option restart-type. Use a mandatory order";
    if (options == of_resources && !strcmp(name, "migration-threshold") && value && *value == '-')
        return "a negative migration-threshold. Use 1";
    return NULL;
}

/* Return what this version of pacemaker would ignore in an element, and what to do; or NULL. */
static const char *find_ignored(const xmlNode *element, const char *version)
{
    const char *dropped = strverscmp(version, "3") >= 0 ? find_dropped(element) : NULL;
    if (dropped)
        return dropped;
    if (!xml_is(element, "nvpair") || options_in(element->parent) != of_cluster)
        return NULL;
    const char *name = cib_pair_name(element);
    if (strverscmp(version, "2.1.9") < 0 && !strcmp(name, "no-quorum-policy") &&
        same_string(cib_pair_value(element), "fence"))
        return "the no-quorum-policy 'fence'. Use 'suicide'";
    if (strverscmp(version, "3.0.2") < 0 && is_listed(name, RENAMED_OPTIONS))
        return "an option 'fencing-...'. Use its earlier name, 'stonith-...' or 'fence-reaction'";
    return NULL;
}

/* The coordinator's version counts, because the node with the oldest version is elected. */
static enum outcome check_version(const struct cib *cib, const xmlNode *element, struct error *err)
{
    const char *version = cib_option(xml_find(cib->configuration, "crm_config"), "dc-version");
    const char *ignored = version ? find_ignored(element, version) : NULL;
    if (!ignored)
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP, "Pacemaker %.*s would ignore %s.",
                  (int)strcspn(version, "-"), version, ignored);
}

/*
 * Return whether a resource below 'parent' creates a node with this name: a remote node, a guest
 * node or a bundle's node.
 */
static bool makes_node(const xmlNode *parent, const char *name)
{
    CIB_EACH(resource, parent) {
        if (!cib_is_resource(resource))
            continue;
        const char *id = xml_value_or(resource, "id", ""),
                   *guest = cib_option(resource, "remote-node");
        const bool remote = xml_value(resource, "template") ||
                            !strcmp(xml_value_or(resource, "type", ""), "remote");
        if ((remote && !strcasecmp(id, name)) || (guest && !strcasecmp(guest, name)) ||
            (xml_is(resource, "bundle") && !strncmp(id, name, strlen(id))) ||
            makes_node(resource, name))
            return true;
    }
    return false;
}

static bool is_node(const struct cib *cib, struct entry_list nodes, const char *name)
{
    for (size_t i = 0; i < nodes.count; i++)
        if (!strcasecmp(leaf_value(nodes.entries[i]->node, "name"), name))
            return true;
    CIB_EACH(node, xml_find(cib->configuration, "nodes"))
        if (!strcasecmp(xml_value_or(node, "uname", ""), name))
            return true;
    return makes_node(xml_find(cib->configuration, "resources"), name);
}

static enum outcome check_element(const struct cib *cib, struct entry_list nodes,
                                  const xmlNode *element, struct error *err)
{
    const bool is_level = xml_is(element, "fencing-level");
    const char *node = is_level || xml_is(element, "rsc_location")
                           ? xml_value(element, is_level ? "target" : "node")
                           : NULL;
    if (node && nodes.count && !is_node(cib, nodes, node))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP,
                      "The %s %s names the node %s, which the cluster does not have.",
                      is_level ? "fencing-level" : "location", xml_value_or(element, "id", ""),
                      node);
    if (check_version(cib, element, err) != DONE)
        return REFUSED;
    if (xml_is(element, "nvpair"))
        return check_pair(element, err);
    CIB_EACH(child, element)
        if (cib_is_touched(child) && check_element(cib, nodes, child, err) != DONE)
            return REFUSED;
    return DONE;
}

enum outcome cib_check_typos(const struct cib *cib, const struct schema *schema,
                             const struct snapshot *wanted, struct error *err)
{
    return check_element(cib, lookup_list(schema, wanted, CLUSTER_TOP "/node"), cib->configuration,
                         err);
}
