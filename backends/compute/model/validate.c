/*
 * Checks that the configured names are consistent, and that no lines that others have written in
 * slurm.conf would be lost.
 */
#include "backends/compute/model/validate.h"

#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/compute/model/leaves.h"

#define FILE_LEAF COMPUTE_TOP "/configuration-file"

/* The context that is passed to the check of each entry. */
struct walk {
    struct host_names names;        /* The names of all configured nodes. */
    const struct conf_pool *wanted; /* The new slurm.conf. */
    struct error *err;
};

enum outcome conf_check_each(const struct conf_subject *subject, const char *list, bool changed,
                             conf_check_fn function, void *arg, struct error *err)
{
    if (changed && !subject->former)
        return DONE;
    EACH_ENTRY(subject->schema, subject->running, list, entry) {
        const struct entry *old =
            changed ? snapshot_find(subject->former, entry->unit, entry->key) : NULL;
        if (old && entry_same(old, entry))
            continue;
        AUTO_FREE char *path = allocated(lyd_path(entry->node, LYD_PATH_STD, NULL, 0));
        const enum outcome outcome = function(arg, entry->node, path);
        if (outcome != DONE)
            return outcome;
    }
    return DONE;
}

static enum outcome check_node(void *arg, const struct lyd_node *node, const char *path)
{
    struct walk *walk = arg;
    const char *address = leaf_value(node, "address");
    CLEANUP(host_names_free) struct host_names addresses = {0};
    size_t before = walk->names.count;
    enum outcome outcome =
        host_list_expand(leaf_value(node, "name"), path, &walk->names, walk->err);
    if (outcome == DONE && address)
        outcome = host_list_expand(address, path, &addresses, walk->err);
    size_t names = walk->names.count - before;
    if (outcome == DONE && address && addresses.count != names && addresses.count != 1)
        outcome = refuse(walk->err, TAG_INVALID_VALUE, path,
                         "%s is %zu nodes, and address has %zu: name as many.",
                         leaf_value(node, "name"), names, addresses.count);
    return outcome;
}

static enum outcome check_nodes(const struct conf_subject *subject, struct error *err)
{
    struct walk walk = {.err = err};
    enum outcome outcome =
        conf_check_each(subject, COMPUTE_TOP "/node", false, check_node, &walk, err);
    host_names_sort(&walk.names);
    for (size_t i = 1; i < walk.names.count && outcome == DONE; i++)
        if (!strcmp(walk.names.names[i - 1], walk.names.names[i]))
            outcome = refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/node",
                             "The node %s is in two entries of this list: leave it in one.",
                             walk.names.names[i]);
    host_names_free(&walk.names);
    return outcome;
}

static enum outcome check_partition(void *arg, const struct lyd_node *node, const char *path)
{
    const struct walk *walk = arg;
    const struct conf_entry *entry = conf_partition_find(walk->wanted, leaf_value(node, "name"));
    const char *list = entry ? conf_value(entry, "Nodes", "") : "";
    CLEANUP(host_names_free) struct host_names members = {0};
    enum outcome outcome =
        strcasecmp(list, "ALL") ? host_list_expand(list, path, &members, walk->err) : DONE;
    for (size_t i = 0; i < members.count && outcome == DONE; i++)
        if (!conf_node_find(walk->wanted, members.names[i]) &&
            !host_names_has(&walk->wanted->sets, members.names[i]))
            return refuse(walk->err, TAG_INVALID_VALUE, path,
                          "The pool has no node %s: add it to the list node, or take it out here.",
                          members.names[i]);
    return outcome;
}

/* Checking the lines of slurm.conf that were not written by the agent. */

static enum outcome lacks(const struct conf_setting *setting, const char *what, const char *name,
                          struct error *err)
{
    return refuse(err, TAG_DATA_EXISTS, FILE_LEAF,
                  "Line %u of the file has the %s %s, which this configuration lacks: add it, take "
                  "the whole file over by 'noriad --adopt', or remove it from the file.",
                  setting->statement->line, what, name);
}

/*
 * Return whether the configuration covers a setting that is in slurm.conf. If it does, the agent
 * can replace the setting's line without losing anything by accident.
 */
static bool is_configured(const struct lyd_node *node, const struct conf_leaf *leaves,
                          const struct conf_setting *setting)
{
    const struct conf_leaf *leaf = conf_leaf_of(leaves, setting);
    const struct lyd_node *own = leaf ? child_node(node, leaf->leaf) : NULL;
    char buffer[CONF_VALUE_SIZE];
    const char *value = leaf ? conf_leaf_value(leaf, setting->value, buffer) : NULL;
    CHILDREN(node, "parameter", parameter)
        if (conf_named(setting, leaf_value(parameter, "name")))
            return true;
    return !*setting->value ||
           (own && (!(own->flags & LYD_DEFAULT) || (value && !strcmp(value, lyd_get_value(own)))));
}

static enum outcome check_entries(const struct conf_subject *subject,
                                  const struct conf_entries *list, const char *kind,
                                  const struct conf_leaf *leaves, struct error *err)
{
    const struct lyd_node *top = compute_top(subject->schema, subject->running);
    char text[1100];
    snprintf(text, sizeof(text), COMPUTE_TOP "/%s", kind);
    const struct unit *unit = schema_unit_find(subject->schema, text);
    for (size_t i = 0; i < list->count; i++) {
        const struct conf_entry *entry = &list->entries[i];
        if (!conf_is_replaced(entry->head, top))
            continue;
        snprintf(text, sizeof(text), "[name='%s']", entry->head->value);
        const struct entry *own = snapshot_find(subject->running, unit, text);
        if (!own)
            return lacks(entry->head, kind, entry->head->value, err);
        for (size_t j = 0; j < entry->count; j++) {
            snprintf(text, sizeof(text), "%s of the %s %s", entry->settings[j]->name, kind,
                     entry->head->value);
            if (!is_configured(own->node, leaves, entry->settings[j]))
                return lacks(entry->head, "setting", text, err);
        }
    }
    return DONE;
}

static enum outcome check_controller(const struct lyd_node *top,
                                     const struct conf_controller *controller, struct error *err)
{
    if (!conf_is_replaced(controller->head, top))
        return DONE;
    CHILDREN(top, "controller", own)
        if (!strcasecmp(leaf_value(own, "name"), controller->name))
            return !controller->address || child_node(own, "address")
                       ? DONE
                       : lacks(controller->second ? controller->second : controller->head,
                               "address", controller->address, err);
    return lacks(controller->head, "controller", controller->name, err);
}

/* Return whether the agent has put a setting's line into a new file. Its comment tells that. */
static bool is_preset(const struct conf_setting *setting)
{
    return strchr(setting->statement->text, '#') && strstr(conf_new, setting->statement->text);
}

static enum outcome check_settings(const struct lyd_node *top, const struct conf_pool *disk,
                                   struct error *err)
{
    for (const struct conf_leaf *leaf = conf_power_leaves; leaf->name; leaf++) {
        const struct conf_setting *setting = conf_top(disk, leaf->name);
        if (setting && conf_is_replaced(setting, top) && !is_preset(setting) &&
            !is_configured(child_node(top, "power-saving"), conf_power_leaves, setting))
            return lacks(setting, "setting", setting->name, err);
    }
    for (size_t i = 1; i < disk->setting_count; i++) {
        const struct conf_setting *head = &disk->settings[i - 1];
        if (!disk->settings[i].first && conf_is_replaced(head, top) &&
            !conf_named(head, "NodeName") && !conf_named(head, "PartitionName"))
            return refuse(err, TAG_INVALID_VALUE, FILE_LEAF,
                          "Line %u of the file has %s behind %s: give it a line of its own.",
                          head->statement->line, disk->settings[i].name, head->name);
    }
    return DONE;
}

/* Reject a configuration that would lose a setting that somebody else has written in slurm.conf. */
static enum outcome check_file(const struct conf_subject *subject, const struct conf_pool *disk,
                               struct error *err)
{
    const struct lyd_node *top = compute_top(subject->schema, subject->running);
    enum outcome outcome = check_entries(subject, &disk->node_lines, "node", conf_node_leaves, err);
    if (outcome == DONE)
        outcome =
            check_entries(subject, &disk->partitions, "partition", conf_partition_leaves, err);
    for (size_t i = 0; i < disk->controller_count && outcome == DONE; i++)
        outcome = check_controller(top, &disk->controllers[i], err);
    return outcome == DONE ? check_settings(top, disk, err) : outcome;
}

/*
 * Check that a pool has both a name and a controller. Without cluster-name, no other part of a pool
 * may be configured.
 */
static enum outcome check_top(const struct conf_subject *subject, struct error *err)
{
    const struct schema *schema = subject->schema;
    const struct lyd_node *top = compute_top(schema, subject->running);
    const size_t nodes = lookup_list(schema, subject->running, COMPUTE_TOP "/node").count;
    const size_t partitions = lookup_list(schema, subject->running, COMPUTE_TOP "/partition").count;
    if (!leaf_value(top, "cluster-name") &&
        (nodes || partitions || child_node(top, "controller") || child_node(top, "power-saving")))
        return refuse(err, TAG_MISSING_ELEMENT, COMPUTE_TOP "/cluster-name",
                      "A pool needs a name: set cluster-name.");
    if (leaf_value(top, "cluster-name") && !child_node(top, "controller"))
        return refuse(err, TAG_MISSING_ELEMENT, COMPUTE_TOP "/controller",
                      "A pool needs a controller: add the host name of this machine to the list "
                      "controller.");
    return DONE;
}

enum outcome conf_check(const struct conf_subject *subject, const struct conf_pool *disk,
                        struct error *err)
{
    enum outcome outcome = check_top(subject, err);
    if (outcome == DONE)
        outcome = check_file(subject, disk, err);
    if (outcome == DONE)
        outcome = check_nodes(subject, err);
    return outcome == DONE ? conf_check_values(subject, err) : outcome;
}

enum outcome conf_check_result(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err)
{
    struct walk walk = {.wanted = wanted, .err = err};
    if (!wanted->node_count && !conf_top(wanted, "MaxNodeCount"))
        return refuse(err, TAG_MISSING_ELEMENT, COMPUTE_TOP "/node",
                      "A pool needs a node: Slurm's controller does not start without one.");
    enum outcome outcome =
        conf_check_each(subject, COMPUTE_TOP "/partition", false, check_partition, &walk, err);
    return outcome == DONE ? conf_check_effect(subject, disk, wanted, err) : outcome;
}
