/*
 * Generates slurm.conf: the agent's own block, and around it the lines that others have written.
 */
#include "backends/compute/model/wanted_conf.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "agent/datastore/lookup.h"
#include "backends/compute/model/leaves.h"
#include "distribution.h"

const char conf_new[] =
    "# Settings that /noria-compute:compute-pool has no nodes for; change them here.\n"
    "SlurmctldParameters=enable_configless\n"
    "SlurmUser=slurm\n"
    "StateSaveLocation=" NORIA_SLURMCTLD_STATE "\n"
    "SlurmctldPidFile=/run/slurmctld.pid\n"
    "SlurmdPidFile=/run/slurmd.pid\n"
    "SlurmdSpoolDir=" NORIA_SLURMD_SPOOL "\n"
    "SlurmctldLogFile=" NORIA_SLURM_LOGS "/slurmctld.log\n"
    "SlurmdLogFile=" NORIA_SLURM_LOGS "/slurmd.log\n"
    "ProctrackType=proctrack/linuxproc\n"
    "SelectType=select/cons_tres\n"
    "SelectTypeParameters=CR_CPU\n"
    "RebootProgram=/sbin/reboot\n"
    "ResumeTimeout=600 # the time for a reboot; power-saving replaces this line\n"
    "# With 2, a node that you set down returns at its next answer. Drain it instead.\n"
    "ReturnToService=2 # with 1, a node stays down after each reboot that Slurm has not ordered\n"
    "# slurmctld asks each slurmd this often, also without a HealthCheckProgram.\n"
    "HealthCheckInterval=20\n";

const struct lyd_node *compute_top(const struct schema *schema, const struct snapshot *running)
{
    return lookup_container(schema, running, COMPUTE_TOP);
}

/* Writing the agent's block of slurm.conf. */

/*
 * Write a leaf-list as NAME=a,b. If a host list contains ALL, write only ALL, since Slurm does not
 * accept it beside other names. Items with a count ("n[1-4]:2") are written first, because Slurm
 * applies a count to all names before it.
 */
static void write_list(struct text *out, const char *before, const struct lyd_node *node,
                       const struct conf_leaf *leaf)
{
    bool hosts = leaf->type == CONF_HOSTS, first = true;
    CHILDREN(node, leaf->leaf, child)
        if (hosts && !strcasecmp(lyd_get_value(child), "ALL")) {
            conf_write_pair(out, before, leaf->name, "ALL");
            return;
        }
    for (int counted = 1; counted >= 0; counted--)
        CHILDREN(node, leaf->leaf, child) {
            if ((hosts && strchr(lyd_get_value(child), ':')) != counted)
                continue;
            if (first)
                text_printf(out, "%s%s=", before, leaf->name);
            text_printf(out, "%s%s", first ? "" : ",", lyd_get_value(child));
            first = false;
        }
}

static void write_leaf(struct text *out, const char *before, const struct lyd_node *node,
                       const struct conf_leaf *leaf)
{
    const char *value = leaf_value(node, leaf->leaf);
    if (!value || (leaf->type == CONF_TRUTH && !conf_is_true(value)))
        return;
    if (leaf->type == CONF_WORDS || leaf->type == CONF_HOSTS)
        write_list(out, before, node, leaf);
    else
        conf_write_pair(out, before, leaf->name, leaf->type == CONF_TRUTH ? "YES" : value);
}

static bool has_parameter(const struct lyd_node *node, const char *name)
{
    CHILDREN(node, "parameter", parameter)
        if (!strcasecmp(leaf_value(parameter, "name"), name))
            return true;
    return false;
}

static void write_entries(struct text *out, const struct schema *schema,
                          const struct snapshot *running, const char *path, const char *head,
                          const struct conf_leaf *leaves)
{
    EACH_ENTRY(schema, running, path, entry) {
        const struct lyd_node *node = entry->node;
        conf_write_pair(out, "", head, leaf_value(node, "name"));
        for (const struct conf_leaf *leaf = leaves; leaf->name; leaf++)
            if (!has_parameter(node, leaf->name))
                write_leaf(out, " ", node, leaf);
        CHILDREN(node, "parameter", parameter)
            conf_write_pair(out, " ", leaf_value(parameter, "name"),
                            leaf_value(parameter, "value"));
        text_add_string(out, "\n");
    }
}

/*
 * Return whether slurm.conf has the setting `name` outside the block that the agent writes. If
 * `included` is true, only the lines of included files count.
 */
static bool is_set(const struct conf_pool *pool, const char *name, bool included)
{
    for (size_t i = 0; i < pool->setting_count; i++) {
        const struct conf_setting *setting = &pool->settings[i];
        if (setting->first && conf_named(setting, name) &&
            (included ? setting->statement->included : !setting->statement->ours))
            return true;
    }
    return false;
}

static void write_top(struct text *out, const struct lyd_node *top, const struct conf_pool *disk)
{
    const struct lyd_node *saving = child_node(top, "power-saving");
    text_printf(out, "ClusterName=%s\n", leaf_value(top, "cluster-name"));
    /*
     * Write no SlurmctldHost lines if an included file has any: Slurm does not start if a
     * controller is listed twice.
     */
    CHILDREN(is_set(disk, "SlurmctldHost", true) ? NULL : top, "controller", controller) {
        const char *address = leaf_value(controller, "address");
        text_printf(out, "SlurmctldHost=%s%s%s%s\n", leaf_value(controller, "name"),
                    address ? "(" : "", address ? address : "", address ? ")" : "");
    }
    for (const struct conf_leaf *leaf = conf_power_leaves; leaf->name; leaf++) {
        if (!child_node(saving, leaf->leaf))
            continue;
        write_leaf(out, "", saving, leaf);
        text_add_string(out, "\n");
    }
}

/* Global settings that are derived from the nodes. */

/* Add the resource kinds of a Gres list to `kinds`: "gpu:2,disk:1" adds "gpu" and "disk". */
static void add_kinds(const char *list, struct host_names *kinds)
{
    char kind[256];
    for (; *list; list += *list == ',') {
        snprintf(kind, sizeof(kind), "%.*s", (int)strcspn(list, ":,"), list);
        if (*kind)
            host_names_add(kinds, kind);
        list += strcspn(list, ",");
    }
}

void conf_kinds(const struct conf_pool *pool, struct host_names *kinds)
{
    for (size_t i = 0; i < pool->node_lines.count; i++)
        add_kinds(conf_value(&pool->node_lines.entries[i], "Gres", ""), kinds);
    host_names_unique(kinds);
}

/*
 * Write the GresTypes line, which lists the kinds of generic resources, such as gpu. Slurm ignores
 * any kind that is not listed. If the current slurm.conf uses a kind without listing it, that kind
 * stays unlisted: importing the file into the configuration must not change the pool's behaviour.
 */
static void write_kinds(struct text *out, const struct schema *schema,
                        const struct snapshot *running, const struct conf_pool *disk)
{
    CLEANUP(host_names_free) struct host_names kinds = {0}, present = {0}, named = {0};
    size_t written = 0;
    conf_kinds(disk, &present);
    add_kinds(conf_top_value(disk, "GresTypes"), &named);
    EACH_ENTRY(schema, running, COMPUTE_TOP "/node", entry)
        CHILDREN(entry->node, "generic-resource", resource)
            add_kinds(lyd_get_value(resource), &kinds);
    host_names_unique(&kinds);
    host_names_sort(&named);
    for (size_t i = 0; i < kinds.count; i++)
        if (host_names_has(&named, kinds.names[i]) || !host_names_has(&present, kinds.names[i]))
            text_printf(out, "%s%s", written++ ? "," : "GresTypes=", kinds.names[i]);
    if (written)
        text_add_string(out, "\n");
}

/*
 * Return whether the agent must write EnableIPv6, without which Slurm ignores IPv6 addresses. If
 * the current slurm.conf already has IPv6 addresses without enabling them, return false, so that
 * the pool's behaviour does not change.
 */
static bool needs_ipv6(const struct schema *schema, const struct snapshot *running,
                       const struct conf_pool *disk)
{
    bool enabled = conf_top(disk, "CommunicationParameters"), needed = false;
    EACH_ENTRY(schema, running, COMPUTE_TOP "/node", entry)
        needed = needed || strchr(leaf_value_or(entry->node, "address", ""), ':');
    for (size_t i = 0; i < disk->node_count && !enabled; i++)
        needed = needed && !strchr(disk->nodes[i].address, ':');
    return needed;
}

static void write_block(struct text *out, const struct schema *schema,
                        const struct snapshot *running, const struct conf_pool *disk)
{
    text_add_string(out, CONF_BEGIN);
    write_top(out, compute_top(schema, running), disk);
    if (!is_set(disk, "GresTypes", false))
        write_kinds(out, schema, running, disk);
    if (!is_set(disk, "CommunicationParameters", false) && needs_ipv6(schema, running, disk))
        text_add_string(out, "CommunicationParameters=EnableIPv6\n");
    write_entries(out, schema, running, COMPUTE_TOP "/node", "NodeName", conf_node_leaves);
    write_entries(out, schema, running, COMPUTE_TOP "/partition", "PartitionName",
                  conf_partition_leaves);
    text_add_string(out, CONF_END);
}

/* The lines of slurm.conf outside the agent's block. */

bool conf_is_replaced(const struct conf_setting *setting, const struct lyd_node *top)
{
    static const char *const always[] = {"ClusterName",      "SlurmctldHost", "ControlMachine",
                                         "ControlAddr",      "NodeName",      "PartitionName",
                                         "BackupController", "BackupAddr"};
    if (!setting->first || setting->statement->ours || setting->statement->included ||
        conf_is_default(setting))
        return false;
    for (size_t i = 0; i < COUNT(always); i++)
        if (conf_named(setting, always[i]))
            return true;
    return child_node(top, "power-saving") && conf_leaf_of(conf_power_leaves, setting);
}

/* Where the agent's block goes among the other lines. Both fields are indexes of statements. */
struct layout {
    size_t block;    /* The agent's block goes before the statement with this index. */
    size_t defaults; /* DEFAULT lines before the statement with this index are kept. */
};

/*
 * Decide where the agent's generated block goes in slurm.conf. An existing block stays in place.
 * When a block is first added, the DEFAULT lines are dropped, except those that precede an Include
 * line. The new block goes before the remaining DEFAULT lines and all Include lines, so that no
 * defaults apply to its nodes.
 */
static struct layout layout_of(const struct conf_pool *disk)
{
    const struct conf_file *file = &disk->file;
    struct layout layout = {.block = file->count};
    for (size_t i = 0; i < file->count; i++) {
        if (file->statements[i].ours)
            return (struct layout){.block = i, .defaults = file->count};
        if (!conf_is_include(&file->statements[i]))
            continue;
        layout.defaults = i;
        layout.block = i < layout.block ? i : layout.block;
    }
    for (size_t i = 0; i < disk->setting_count; i++) {
        size_t at = (size_t)(disk->settings[i].statement - file->statements);
        if (conf_is_default(&disk->settings[i]) && at < layout.defaults && at < layout.block)
            layout.block = at;
    }
    return layout;
}

char *conf_make(const struct schema *schema, const struct snapshot *running,
                const struct conf_pool *disk)
{
    const struct lyd_node *top = compute_top(schema, running);
    const struct layout layout = layout_of(disk);
    struct text out = {.may_fail = true};
    size_t next = 0;
    for (size_t i = 0; i < disk->file.count; i++) {
        const struct conf_statement *statement = &disk->file.statements[i];
        bool stays = !statement->ours && !statement->included;
        for (; next < disk->setting_count && disk->settings[next].statement == statement; next++)
            if (conf_is_replaced(&disk->settings[next], top) ||
                (conf_is_default(&disk->settings[next]) && i >= layout.defaults))
                stays = false;
        if (i == layout.block)
            write_block(&out, schema, running, disk);
        if (stays)
            conf_write_statement(&out, statement);
    }
    if (layout.block == disk->file.count)
        write_block(&out, schema, running, disk);
    return text_take(&out);
}
