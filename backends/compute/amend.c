/*
 * Amends a generated slurm.conf (see amend.h).
 */
#include "backends/compute/amend.h"

#include <string.h>

#define KEPT " # kept for jobs\n"

/* The state of writing the amended file. */
struct writer {
    const struct conf_amendment *amendment;
    const struct conf_impact *impact;
    struct text *out;
};

static bool is_any(const struct conf_setting *setting, const char *const *names)
{
    for (; *names; names++)
        if (conf_named(setting, *names))
            return true;
    return false;
}

static void write_settings(struct text *out, const struct conf_entry *entry,
                           const char *const *except)
{
    for (size_t i = 0; entry && i < entry->count; i++)
        if (!is_any(entry->settings[i], except))
            conf_write_pair(out, " ", entry->settings[i]->name, entry->settings[i]->value);
}

/* Writing nodes. */

/* The settings of a NodeName line that have a separate value for each node. */
static const char *const of_each[] = {"NodeAddr", "NodeHostname", "BcastAddr", "Port", NULL};
#define OF_EACH 4

/*
 * Expand a NodeName line into one line for each node. If `kept` is true, write only the nodes whose
 * old definition must stay because jobs need it. Otherwise write only the remaining nodes.
 */
static void write_nodes(struct writer *writer, const struct conf_entry *entry, bool kept)
{
    struct host_names names = {0}, values[OF_EACH] = {0};
    char ports[256];
    writer->out->failed |= host_list_expand(entry->head->value, NULL, &names, NULL) != DONE;
    for (size_t i = 0; i < OF_EACH; i++) {
        const char *list = conf_value(entry, of_each[i], "");
        /*
         * slurm.conf has a port range such as "17001-17004" without brackets, but
         * host_list_expand() needs them.
         */
        bool bare = !strcmp(of_each[i], "Port") && *list && *list != '[';
        snprintf(ports, sizeof(ports), "[%.250s]", list);
        host_list_expand(bare ? ports : list, NULL, &values[i], NULL);
    }
    for (size_t i = 0; i < names.count; i++) {
        if (host_names_has(&writer->impact->nodes, names.names[i]) != kept)
            continue;
        conf_write_pair(writer->out, "", "NodeName", names.names[i]);
        for (size_t j = 0; j < OF_EACH; j++)
            if (values[j].count)
                conf_write_pair(writer->out, " ", of_each[j],
                                values[j].names[i < values[j].count ? i : 0]);
        write_settings(writer->out, entry, of_each);
        text_add_string(writer->out, kept ? KEPT : "\n");
    }
    for (size_t i = 0; i < OF_EACH; i++)
        host_names_free(&values[i]);
    host_names_free(&names);
}

static bool has_kept(const struct conf_impact *impact, const struct conf_pool *pool,
                     const struct conf_entry *entry)
{
    for (size_t i = 0; i < impact->nodes.count; i++) {
        const struct conf_node *node = conf_node_find(pool, impact->nodes.names[i]);
        if (node && node->entry == entry)
            return true;
    }
    return false;
}

/*
 * The global settings that the agent derives from the node definitions. Their old values are merged
 * in, because nodes that stay in the file for their jobs may still need them.
 */
static const char *const derived[] = {"GresTypes", "CommunicationParameters", NULL};

static void write_derived(struct writer *writer, const char *name)
{
    const struct conf_pool *pools[] = {writer->impact->disk, writer->impact->wanted};
    CLEANUP(host_names_free) struct host_names words = {0};
    for (size_t i = 0; i < 2; i++) {
        const struct conf_setting *setting = conf_top(pools[i], name);
        if (setting && setting->statement->ours)
            host_list_expand(setting->value, NULL, &words, NULL);
    }
    host_names_unique(&words);
    for (size_t i = 0; i < words.count; i++)
        text_printf(writer->out, "%s%c%s%s", i ? "" : name, i ? ',' : '=', words.names[i],
                    i + 1 == words.count ? "\n" : "");
}

/* Writing partitions. */

static const char *state_of(const struct conf_entry *entry)
{
    const char *state = conf_partition_state(conf_value(entry, "State", "up"));
    return state ? state : "up";
}

/*
 * Return the state that an operator has given a partition at run time, such as "drain", if the new
 * file should preserve it. Otherwise return NULL.
 */
static const char *ordered_state(const struct writer *writer, const struct conf_entry *wanted)
{
    const struct conf_entry *now = conf_partition_find(writer->impact->disk, wanted->head->value);
    const struct compute_partition *live =
        compute_partition_find(writer->amendment->live, wanted->head->value);
    const char *state = live && live->state ? conf_partition_state(live->state) : NULL;
    return writer->amendment->orders && now && state && state != state_of(now) &&
                   state_of(now) == state_of(wanted)
               ? state
               : NULL;
}

/*
 * Return a restriction that was set on a partition with scontrol, or NULL.
 * @param setting The setting to look for, or NULL for any.
 */
static const struct compute_override *
restriction(const struct writer *writer, const char *partition, const struct conf_setting *setting)
{
    const struct compute_overrides *overrides = writer->amendment->overrides;
    for (size_t i = 0; overrides && i < overrides->count; i++) {
        const struct compute_override *one = &overrides->items[i];
        if (one->restricts && !one->lost && !strcmp(one->name, partition) &&
            (!setting || conf_named(setting, one->setting)))
            return one;
    }
    return NULL;
}

/*
 * Write a partition's line with the given state, and with the restrictions that were set with
 * scontrol. The configured line follows as a comment.
 */
static void write_partition(struct writer *writer, const struct conf_entry *entry,
                            const char *state)
{
    const struct compute_overrides *overrides = writer->amendment->overrides;
    const char *name = entry->head->value;
    conf_write_pair(writer->out, "", "PartitionName", name);
    for (size_t i = 0; i < entry->count; i++) {
        const struct conf_setting *setting = entry->settings[i];
        if (!conf_named(setting, "State") && !restriction(writer, name, setting))
            conf_write_pair(writer->out, " ", setting->name, setting->value);
    }
    for (size_t i = 0; overrides && i < overrides->count; i++) {
        const struct compute_override *one = &overrides->items[i];
        if (one->restricts && !one->lost && !strcmp(one->name, name))
            conf_write_pair(writer->out, " ", one->setting, one->value);
    }
    text_printf(writer->out, " State=%s", state);
    conf_write_pair(writer->out, CONF_CONFIGURED, "PartitionName", name);
    write_settings(writer->out, entry, (const char *const[]){NULL});
    text_add_string(writer->out, "\n");
}

void conf_drop_orders(char *text)
{
    for (char *mark; (mark = strstr(text, CONF_CONFIGURED));) {
        const char *configured = mark + strlen(CONF_CONFIGURED);
        char *newline = memrchr(text, '\n', (size_t)(mark - text));
        memmove(newline ? newline + 1 : text, configured, strlen(configured) + 1);
    }
}

/*
 * Write the line of a partition that was removed from the configuration, but that jobs still need.
 * The partition finishes those jobs on its remaining nodes, and accepts no new jobs.
 */
static void write_kept_partition(struct writer *writer, const char *name)
{
    const struct conf_impact *impact = writer->impact;
    const struct compute_partition *live = compute_partition_find(writer->amendment->live, name);
    const char *list = live && live->members ? live->members : "";
    const char *state = live && live->state ? conf_partition_state(live->state) : NULL;
    bool stopped = state && (!strcmp(state, "down") || !strcmp(state, "inactive"));
    CLEANUP(host_names_free) struct host_names members = {0};
    size_t written = 0;
    host_list_expand(list, NULL, &members, NULL);
    host_names_unique(&members);
    conf_write_pair(writer->out, "", "PartitionName", name);
    for (size_t i = 0; i < members.count; i++)
        if (!strcmp(list, "ALL") || conf_node_find(impact->wanted, members.names[i]) ||
            host_names_has(&impact->nodes, members.names[i]))
            text_printf(writer->out, "%s%s", written++ ? "," : " Nodes=", members.names[i]);
    text_printf(writer->out, "%s Default=NO State=%s", written ? "" : " Nodes=\"\"",
                stopped ? "inactive" : "drain");
    write_settings(writer->out, conf_partition_find(impact->disk, name),
                   (const char *const[]){"Nodes", "Default", "State", NULL});
    text_add_string(writer->out, KEPT);
}

static void write_kept(struct writer *writer)
{
    const struct conf_impact *impact = writer->impact;
    for (size_t i = 0; impact->nodes.count && derived[i]; i++)
        write_derived(writer, derived[i]);
    for (size_t i = 0; i < impact->disk->node_lines.count; i++)
        if (has_kept(impact, impact->disk, &impact->disk->node_lines.entries[i]))
            write_nodes(writer, &impact->disk->node_lines.entries[i], true);
    for (size_t i = 0; i < impact->partitions.count; i++)
        write_kept_partition(writer, impact->partitions.names[i]);
}

/*
 * Return the list's next node or partition entry if its first setting is `head`, and NULL
 * otherwise.
 * @param next The index of the next entry. It is advanced on a match.
 */
static const struct conf_entry *entry_at(const struct conf_entries *list, size_t *next,
                                         const struct conf_setting *head)
{
    return *next < list->count && list->entries[*next].head == head ? &list->entries[(*next)++]
                                                                    : NULL;
}

/* Write the replacement for a line, if it needs one. @return false if the line stays as it is. */
static bool replace(struct writer *writer, const struct conf_setting *head,
                    const struct conf_entry *nodes, const struct conf_entry *partition)
{
    const struct conf_impact *impact = writer->impact;
    const char *state = partition ? ordered_state(writer, partition) : NULL;
    if (nodes && has_kept(impact, impact->wanted, nodes)) {
        write_nodes(writer, nodes, false);
    } else if (partition && (state || restriction(writer, head->value, NULL))) {
        write_partition(writer, partition, state ? state : state_of(partition));
    } else if (writer->amendment->name && conf_named(head, "ClusterName")) {
        conf_write_pair(writer->out, "", "ClusterName", writer->amendment->name);
        text_add_string(writer->out, " # as Slurm's saved state has it\n");
    } else {
        return impact->nodes.count && head->statement->ours && is_any(head, derived);
    }
    return true;
}

char *conf_amend(const struct conf_amendment *amendment)
{
    const struct conf_pool *wanted = amendment->impact->wanted;
    struct text text = {.may_fail = true};
    size_t next = 0, next_nodes = 0, next_partition = 0;
    struct writer writer = {amendment, amendment->impact, &text};
    bool kept = false;
    for (size_t i = 0; i < wanted->file.count; i++) {
        const struct conf_statement *statement = &wanted->file.statements[i];
        const struct conf_setting *head = NULL;
        for (; next < wanted->setting_count && wanted->settings[next].statement == statement;
             next++)
            head = head ? head : &wanted->settings[next];
        const struct conf_entry *nodes = entry_at(&wanted->node_lines, &next_nodes, head);
        const struct conf_entry *partition = entry_at(&wanted->partitions, &next_partition, head);
        if (!kept && statement->ours && !strcmp(statement->text, CONF_END)) {
            write_kept(&writer);
            kept = true;
        }
        if (!statement->included && !(head && replace(&writer, head, nodes, partition)))
            conf_write_statement(writer.out, statement);
    }
    if (!kept)
        write_kept(&writer);
    return text_take(&text);
}
