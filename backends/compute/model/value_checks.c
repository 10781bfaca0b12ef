/*
 * Rejects values that Slurm would misread or ignore.
 *
 * Only the entries that a user's commit changes are checked. The unchanged ones must stay
 * acceptable, even if an earlier version of Noria has stored a bad value in them.
 */
#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/compute/model/leaves.h"
#include "backends/compute/model/validate.h"

/* The longest time in minutes. Slurm stores a time as seconds in an int. */
#define MINUTES_MAX (INT_MAX / 60 - 1)

static enum outcome check_leaf(const struct conf_leaf *leaf, const char *value, const char *path,
                               struct error *err)
{
    unsigned long most = leaf->type == CONF_MINUTES ? MINUTES_MAX : INT_MAX;
    if (leaf->type == CONF_WORDS && strchr(value, ','))
        return refuse(err, TAG_INVALID_VALUE, path,
                      "Slurm reads the %s \"%s\" as several: give each as a value of its own.",
                      leaf->leaf, value);
    if ((leaf->type == CONF_MINUTES || leaf->type == CONF_SECONDS) &&
        strtoul(value, NULL, 10) > most)
        return refuse(err, TAG_INVALID_VALUE, path, "Slurm takes no %s above %lu.", leaf->leaf,
                      most);
    return DONE;
}

static enum outcome check_leaves(const struct lyd_node *node, const struct conf_leaf *leaves,
                                 const char *path, struct error *err)
{
    for (; leaves->name; leaves++)
        CHILDREN(node, leaves->leaf, child)
            if (check_leaf(leaves, lyd_get_value(child), path, err) != DONE)
                return REFUSED;
    return DONE;
}

static enum outcome check_parameter(const struct lyd_node *parameter,
                                    const struct conf_leaf *leaves, const char *path,
                                    struct error *err)
{
    const struct conf_setting setting = {.name = (char *)leaf_value(parameter, "name")};
    const struct conf_leaf *leaf = conf_leaf_of(leaves, &setting);
    const char *name = leaf ? leaf->leaf : conf_named(&setting, "Priority") ? "priority" : NULL;
    const struct lyd_node *own = name ? child_node(lyd_parent(parameter), name) : NULL;
    for (const char *at = leaf_value(parameter, "value"); *at; at++)
        if (iscntrl((unsigned char)*at))
            return refuse(err, TAG_INVALID_VALUE, path,
                          "The value of the parameter %s has a tab or another control character: "
                          "remove it.",
                          setting.name);
    if (own && !lyd_is_default(own))
        return refuse(err, TAG_INVALID_VALUE, path,
                      "The parameter %s and %s are one setting of Slurm: delete one of them.",
                      setting.name, name);
    for (const struct lyd_node *other = parameter; (other = next_of_name(other));)
        if (conf_named(&setting, leaf_value(other, "name")))
            return refuse(err, TAG_INVALID_VALUE, path,
                          "The parameters %s and %s are one setting of Slurm: delete one of them.",
                          setting.name, leaf_value(other, "name"));
    return DONE;
}

static enum outcome check_entry(void *err, const struct lyd_node *node, const char *path)
{
    bool is_node = !strcmp(LYD_NAME(node), "node");
    const struct conf_leaf *leaves = is_node ? conf_node_leaves : conf_partition_leaves;
    struct host_names names = {0};
    enum outcome outcome = host_list_expand(leaf_value(node, "name"), path, &names, err);
    for (size_t i = 0; i < names.count && outcome == DONE; i++)
        if (!strcasecmp(names.names[i], "DEFAULT") ||
            (is_node && !strcasecmp(names.names[i], "ALL")))
            outcome = refuse(err, TAG_INVALID_VALUE, path,
                             "%s is a reserved word of slurm.conf: give the %s another name.",
                             names.names[i], LYD_NAME(node));
    host_names_free(&names);
    CHILDREN(node, "parameter", parameter)
        if (outcome == DONE)
            outcome = check_parameter(parameter, leaves, path, err);
    return outcome == DONE ? check_leaves(node, leaves, path, err) : outcome;
}

static enum outcome check_top(void *err, const struct lyd_node *node, const char *path)
{
    return check_leaves(child_node(node, "power-saving"), conf_power_leaves, path, err);
}

enum outcome conf_check_values(const struct conf_subject *subject, struct error *err)
{
    enum outcome outcome = conf_check_each(subject, COMPUTE_TOP, true, check_top, err, err);
    if (outcome == DONE)
        outcome = conf_check_each(subject, COMPUTE_TOP "/node", true, check_entry, err, err);
    if (outcome == DONE)
        outcome = conf_check_each(subject, COMPUTE_TOP "/partition", true, check_entry, err, err);
    return outcome;
}

/* The context for checking how Slurm would interpret the generated file. */

struct effect {
    const struct conf_subject *subject;
    const struct conf_pool *disk, *wanted;
    struct error *err;
};

static enum outcome overridden(const struct conf_setting *setting, const char *path,
                               struct error *err)
{
    return refuse(err, TAG_INVALID_VALUE, path,
                  "%s=%s in %s overrides this configuration: remove it there, or configure the "
                  "same.",
                  setting->name, setting->value, setting->statement->file);
}

static bool is_same(const char *a, const char *b)
{
    return a && b ? !strcasecmp(a, b) : a == b;
}

static enum outcome check_controllers(const struct effect *effect, const struct lyd_node *top,
                                      const char *path)
{
    const struct conf_pool *wanted = effect->wanted;
    const struct lyd_node *own = child_node(top, "controller");
    for (size_t i = 0; i < wanted->controller_count; i++, own = next_of_name(own)) {
        const struct conf_controller *controller = &wanted->controllers[i];
        if (!controller->head->statement->included)
            return DONE;
        if (!own || !is_same(leaf_value(own, "name"), controller->name) ||
            !is_same(leaf_value(own, "address"), controller->address))
            return overridden(controller->head, path, effect->err);
    }
    return own && wanted->controller_count
               ? overridden(wanted->controllers[0].head, path, effect->err)
               : DONE;
}

static enum outcome check_top_effect(void *arg, const struct lyd_node *top, const char *path)
{
    const struct effect *effect = arg;
    const struct conf_setting *setting = conf_top(effect->wanted, "ClusterName");
    char buffer[CONF_VALUE_SIZE];
    if (setting && !is_same(setting->value, leaf_value(top, "cluster-name")))
        return overridden(setting, path, effect->err);
    for (const struct conf_leaf *leaf = conf_power_leaves; leaf->name; leaf++) {
        const char *own = leaf_value(child_node(top, "power-saving"), leaf->leaf);
        setting = conf_top(effect->wanted, leaf->name);
        if (own && setting && setting->statement->included &&
            !is_same(own, conf_leaf_value(leaf, setting->value, buffer)))
            return overridden(setting, path, effect->err);
    }
    return check_controllers(effect, top, path);
}

static enum outcome check_default(void *arg, const struct lyd_node *node, const char *path)
{
    const struct effect *effect = arg;
    if (!leaf_is(node, "default", "true"))
        return DONE;
    EACH_ENTRY(effect->subject->schema, effect->subject->running, COMPUTE_TOP "/partition", entry) {
        const struct lyd_node *other = entry->node;
        if (other != node && leaf_is(other, "default", "true"))
            return refuse(effect->err, TAG_INVALID_VALUE, path,
                          "A pool has one default partition, and that is %s. Run: noria delete "
                          "compute-pool partition %s default",
                          leaf_value(other, "name"), leaf_value(other, "name"));
    }
    for (size_t i = 0; i < effect->wanted->partitions.count; i++) {
        const struct conf_entry *other = &effect->wanted->partitions.entries[i];
        if (conf_is_true(conf_value(other, "Default", "")) &&
            strcmp(other->head->value, leaf_value(node, "name")) != 0)
            return refuse(effect->err, TAG_INVALID_VALUE, path,
                          "A pool has one default partition, and %s makes %s that: remove Default "
                          "from its line.",
                          other->head->statement->file, other->head->value);
    }
    return DONE;
}

/*
 * Return whether a hand-written setting with a comma-separated value, such as "GresTypes=gpu,mps",
 * lacks the given word. Return false if the setting is NULL or was written by the agent.
 */
static bool lacks_word(const struct conf_setting *setting, const char *word)
{
    size_t length = strlen(word);
    if (!setting || setting->statement->ours)
        return false;
    for (const char *at = setting->value; *at; at += *at == ',') {
        size_t own = strcspn(at, ",");
        if (own == length && !strncasecmp(at, word, length))
            return false;
        at += own;
    }
    return true;
}

static enum outcome needs_word(const struct conf_setting *setting, const char *word,
                               const char *what, struct error *err)
{
    return refuse(err, TAG_INVALID_VALUE, COMPUTE_TOP "/node",
                  "Slurm would ignore %s: add %s to %s in %s.", what, word, setting->name,
                  setting->statement->file);
}

/*
 * Check that GresTypes and CommunicationParameters enable what the new nodes need. The agent writes
 * these settings itself, unless somebody else has written them.
 */
static enum outcome check_enabled(const struct effect *effect)
{
    const struct conf_setting *types = conf_top(effect->wanted, "GresTypes");
    const struct conf_setting *ways = conf_top(effect->wanted, "CommunicationParameters");
    CLEANUP(host_names_free) struct host_names kinds = {0}, present = {0};
    conf_kinds(effect->wanted, &kinds);
    conf_kinds(effect->disk, &present);
    for (size_t i = 0; i < kinds.count; i++)
        if (!host_names_has(&present, kinds.names[i]) && lacks_word(types, kinds.names[i]))
            return needs_word(types, kinds.names[i], "the generic resource", effect->err);
    for (size_t i = 0; i < effect->wanted->node_count; i++) {
        const struct conf_node *node = &effect->wanted->nodes[i];
        const struct conf_node *old = conf_node_find(effect->disk, node->name);
        if (strchr(node->address, ':') && !(old && strchr(old->address, ':')) &&
            lacks_word(ways, "EnableIPv6"))
            return needs_word(ways, "EnableIPv6", "the IPv6 address", effect->err);
    }
    return DONE;
}

enum outcome conf_check_effect(const struct conf_subject *subject, const struct conf_pool *disk,
                               const struct conf_pool *wanted, struct error *err)
{
    struct effect effect = {subject, disk, wanted, err};
    enum outcome outcome =
        conf_check_each(subject, COMPUTE_TOP, true, check_top_effect, &effect, err);
    if (outcome == DONE)
        outcome =
            conf_check_each(subject, COMPUTE_TOP "/partition", true, check_default, &effect, err);
    return outcome == DONE && subject->former ? check_enabled(&effect) : outcome;
}
