/*
 * Import of a hand-written slurm.conf as configuration.
 */
#include "backends/compute/adopt.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "backends/compute/model/leaves.h"
#include "backends/compute/model/wanted_conf.h"
#include "base/log.h"

/* The state of an import. */
struct adoption {
    struct log_area *area;
    struct conf_pool pool;
    struct lyd_node *top;
    size_t lost; /* The number of settings in effect that the YANG module cannot express. */
};

static void lose(struct adoption *adoption, struct conf_setting *setting)
{
    log_warning(adoption->area, "not adopted: %s, line %u: the model cannot hold %s=%.60s",
                setting->statement->file, setting->statement->line, setting->name, setting->value);
    setting->taken = true;
    adoption->lost++;
}

static bool add_leaf(struct lyd_node *parent, const char *leaf, const char *value)
{
    CHILDREN(parent, leaf, child)
        if (!strcmp(lyd_get_value(child), value))
            return true;
    return !lyd_new_term(parent, NULL, leaf, value, 0, NULL);
}

/*
 * Add each item of a comma-separated list to a leaf-list. Commas inside brackets belong to a host
 * range, and do not separate items.
 */
static bool add_pieces(struct lyd_node *parent, const char *leaf, const char *list)
{
    bool whole = true;
    while (*list && whole) {
        size_t length = 0;
        for (bool inside = false; list[length] && (inside || list[length] != ','); length++)
            inside = list[length] == '[' || (inside && list[length] != ']');
        AUTO_FREE char *piece = xstrndup(list, length);
        whole = !length || add_leaf(parent, leaf, piece);
        list += length + (list[length] == ',');
    }
    while (!whole && child_node(parent, leaf))
        lyd_free_tree((struct lyd_node *)child_node(parent, leaf));
    return whole;
}

/*
 * Convert a value from slurm.conf, and add it as a leaf.
 * @return false if the leaf cannot hold the value.
 */
static bool add_value(struct lyd_node *parent, const struct conf_leaf *leaf, const char *text)
{
    char buffer[CONF_VALUE_SIZE];
    const char *value = conf_leaf_value(leaf, text, buffer);
    if (!value || !*value)
        return value;
    if (leaf->type == CONF_WORDS)
        return add_pieces(parent, leaf->leaf, value);
    return add_leaf(parent, leaf->leaf, value) ||
           (leaf->type == CONF_HOSTS && !strchr(value, ':') &&
            add_pieces(parent, leaf->leaf, value));
}

static bool add_parameter(struct lyd_node *parent, const struct conf_setting *setting)
{
    struct lyd_node *parameter = NULL;
    return !*setting->value ||
           (!lyd_new_list(parent, NULL, "parameter", 0, &parameter, setting->name) &&
            add_leaf(parameter, "value", setting->value));
}

/*
 * Import the NodeName lines or the PartitionName lines of slurm.conf. A setting goes into the
 * generic YANG list 'parameter' if it has no dedicated leaf, or if that leaf cannot hold the value,
 * as with "MaxTime=0".
 */
static void take_entries(struct adoption *adoption, const struct conf_entries *list,
                         const char *kind, const struct conf_leaf *leaves)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct conf_entry *entry = &list->entries[i];
        struct lyd_node *node = NULL;
        if (entry->head->statement->included)
            continue;
        entry->head->taken = !lyd_new_list(adoption->top, NULL, kind, 0, &node, entry->head->value);
        if (!entry->head->taken)
            lose(adoption, entry->head);
        for (size_t j = 0; j < entry->count; j++) {
            struct conf_setting *setting = entry->settings[j];
            const struct conf_leaf *leaf = conf_leaf_of(leaves, setting);
            if (node && !(leaf && add_value(node, leaf, setting->value)) &&
                !add_parameter(node, setting))
                lose(adoption, setting);
            setting->taken = true;
        }
    }
}

static void take_controller(struct adoption *adoption, const struct conf_controller *controller)
{
    struct lyd_node *node = NULL;
    controller->head->taken = true;
    if (controller->second)
        controller->second->taken = true;
    if (lyd_new_list(adoption->top, NULL, "controller", 0, &node, controller->name))
        lose(adoption, controller->head);
    else if (controller->address && !add_leaf(node, "address", controller->address))
        lose(adoption, controller->second ? controller->second : controller->head);
}

static void take_name(struct adoption *adoption, struct conf_setting *name)
{
    name->taken = true;
    for (char *at = name->value; *at; at++) /* Slurm also lower-cases the name. */
        *at = (char)tolower((unsigned char)*at);
    if (!add_leaf(adoption->top, "cluster-name", name->value))
        lose(adoption, name);
}

/*
 * Import the power-saving settings, either all together or not at all. If they are not imported,
 * they stay in slurm.conf.
 */
static void take_power_saving(struct adoption *adoption)
{
    struct lyd_node *saving = NULL;
    bool whole = !lyd_new_inner(adoption->top, NULL, "power-saving", 0, &saving);
    for (const struct conf_leaf *leaf = conf_power_leaves; leaf->name && whole; leaf++)
        if (conf_top(&adoption->pool, leaf->name))
            whole = add_value(saving, leaf, conf_top_value(&adoption->pool, leaf->name));
    if (!whole || !child_node(saving, "suspend-after") || !child_node(saving, "suspend-program") ||
        !child_node(saving, "resume-program")) {
        lyd_free_tree(saving);
        return;
    }
    for (const struct conf_leaf *leaf = conf_power_leaves; leaf->name; leaf++)
        if (conf_top(&adoption->pool, leaf->name))
            conf_top(&adoption->pool, leaf->name)->taken = true;
}

/*
 * Log the settings that were not imported. Their values are left out, because some are passwords.
 */
static void list_rest(struct adoption *adoption)
{
    const struct conf_setting *head = NULL;
    for (size_t i = 0; i < adoption->pool.setting_count; i++) {
        const struct conf_setting *setting = &adoption->pool.settings[i];
        const struct conf_statement *statement = setting->statement;
        head = setting->first ? setting : head;
        bool defaults = head && conf_is_default(head);
        bool entry = head && (conf_named(head, "NodeName") || conf_named(head, "PartitionName"));
        bool goes = head && (statement->ours || conf_is_replaced(head, adoption->top));
        if (setting->taken || (defaults ? setting->first : !setting->first && !goes))
            continue;
        if (goes && !entry && !setting->first)
            lose(adoption, &adoption->pool.settings[i]);
        else
            log_warning(adoption->area, "not adopted: %s, line %u: %s%s%.60s %s", statement->file,
                        statement->line, setting->name, entry ? "=" : "",
                        entry ? setting->value : "",
                        defaults          ? "is the default of no adopted line"
                        : statement->ours ? "is written by the agent where the nodes need it"
                        : goes            ? "is overridden by another setting"
                                          : "stays in the file");
    }
}

/*
 * Return whether this machine is a controller of the pool. Like Slurm, accept both the short and
 * the full host name. One controller may have several names ("a,b").
 */
static bool is_controller(const struct conf_pool *pool)
{
    char own[HOST_NAME_MAX + 1] = "";
    gethostname(own, sizeof(own) - 1);
    for (size_t i = 0; i < pool->controller_count; i++)
        for (const char *at = pool->controllers[i].name; *at; at += *at == ',') {
            size_t length = strcspn(at, ".,");
            if (!strcasecmp(at, "localhost") ||
                (length == strcspn(own, ".") && !strncasecmp(at, own, length)))
                return true;
            at += strcspn(at, ",");
        }
    return false;
}

static enum outcome take(struct adoption *adoption, const struct schema *schema, const char *name,
                         struct error *err)
{
    const struct conf_pool *pool = &adoption->pool;
    const struct lys_module *module = ly_ctx_get_module_implemented(schema->ctx, "noria-compute");
    if (!conf_top(pool, "ClusterName"))
        return refuse(err, TAG_MISSING_ELEMENT, NULL,
                      "%s has no ClusterName, which Slurm needs: add it.", name);
    if (lyd_new_inner(NULL, module, "compute-pool", 0, &adoption->top))
        return fail_memory(err);
    if (strcmp(name, CONF_STANDARD_FILE) != 0 &&
        !add_leaf(adoption->top, "configuration-file", name))
        return refuse(
            err, TAG_INVALID_VALUE, NULL,
            "SLURM_CONF is \"%s\": set it to a full path of ASCII characters, without spaces.",
            name);
    take_name(adoption, conf_top(pool, "ClusterName"));
    for (size_t i = 0; i < pool->controller_count; i++)
        take_controller(adoption, &pool->controllers[i]);
    take_power_saving(adoption);
    take_entries(adoption, &pool->node_lines, "node", conf_node_leaves);
    take_entries(adoption, &pool->partitions, "partition", conf_partition_leaves);
    list_rest(adoption);
    ly_err_clean(schema->ctx, NULL);
    return adoption->lost
               ? refuse(err, TAG_INVALID_VALUE, NULL,
                        "The pool of %s cannot be taken over: a commit would lose %zu of its "
                        "settings. Change them, or move their lines to a file that Include names.",
                        name, adoption->lost)
               : DONE;
}

enum outcome conf_adopt(const struct schema *schema, const char *name, struct log_area *area,
                        struct lyd_node **tree, struct error *err)
{
    struct adoption adoption = {.area = area};
    AUTO_FREE char *text = NULL;
    *tree = NULL;
    enum outcome outcome = conf_text_read(name, &text, err);
    if (!text)
        return outcome;
    outcome = conf_pool_load(name, text, &adoption.pool, err);
    if (outcome == DONE && is_controller(&adoption.pool))
        outcome = take(&adoption, schema, name, err);
    else if (outcome == DONE)
        log_warning(area, "not adopted: %s: %s", name,
                    adoption.pool.controller_count ? "this machine is no controller of the pool"
                                                   : "no line begins with SlurmctldHost");
    if (outcome == DONE)
        *tree = adoption.top;
    else
        lyd_free_all(adoption.top);
    conf_pool_free(&adoption.pool);
    return outcome;
}
