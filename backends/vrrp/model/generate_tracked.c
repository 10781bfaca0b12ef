/*
 * What is tracked, and who tracks it.
 */
#include <string.h>

#include "agent/datastore/child_index.h"
#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/model/generation.h"

/* Definitions. */

static void write_script(const struct generation *generation, const struct lyd_node *node)
{
    static const struct vrrp_keyword words[] = {
        {"interval", "interval"}, {"timeout", "timeout"}, {"rise", "rise"}, {"fall", "fall"}, {0}};
    fprintf(generation->out, "vrrp_script \"%s\" {\n", leaf_value(node, "name"));
    vrrp_write_script(generation, node);
    vrrp_write_words(generation, node, words);
    vrrp_write_flag(generation, "init_fail", node, "initially-failed");
    fputs("}\n", generation->out);
}

static void write_file(const struct generation *generation, const struct lyd_node *node)
{
    fprintf(generation->out, "track_file \"%s\" {\n    file \"%s\"\n", leaf_value(node, "name"),
            leaf_value(node, "file"));
    vrrp_write_line(generation, node, NULL, "weight 1");
    vrrp_write_line(generation, node, "initial", "init_file %s%s", leaf_value(node, "initial"),
                    leaf_flag(node, "overwrite") ? " overwrite" : "");
    fputs("}\n", generation->out);
}

static void write_process(const struct generation *generation, const struct lyd_node *node)
{
    const char *command = leaf_value(node, "command"), *match = leaf_value(node, "match");
    fprintf(generation->out, "vrrp_track_process \"%s\" {\n", leaf_value(node, "name"));
    vrrp_write_line(generation, node, "command", "process %s", command);
    if (*vrrp_process_arguments(command) || leaf_flag(node, "whole-command"))
        vrrp_write_line(generation, node, "whole-command", "full_command");
    if (strcmp(match, "exact") != 0)
        vrrp_write_line(generation, node, "match", "param_match %s", match);
    vrrp_write_word(generation, "quorum", node, "quorum");
    vrrp_write_word(generation, "quorum_max", node, "maximum");
    vrrp_write_seconds(generation, "fork_delay", node, "start-delay");
    vrrp_write_seconds(generation, "terminate_delay", node, "end-delay");
    fputs("}\n", generation->out);
}

static void write_bfd(const struct generation *generation, const struct lyd_node *node)
{
    static const struct vrrp_keyword words[] = {
        {"neighbor", "neighbor_ip"},  {"source", "source_ip"},
        {"min-receive", "min_rx"},    {"min-transmit", "min_tx"},
        {"idle-transmit", "idle_tx"}, {"multiplier", "multiplier"},
        {"max-hops", "max_hops"},     {0}};
    bool ipv6 = strchr(leaf_value(node, "neighbor"), ':') != NULL;
    fprintf(generation->out, "bfd_instance \"%s\" {\n", leaf_value(node, "name"));
    vrrp_write_words(generation, node, words);
    vrrp_write_word(generation, ipv6 ? "hoplimit" : "ttl", node, "hop-limit");
    vrrp_write_flag(generation, "passive", node, "passive");
    fputs("}\n", generation->out);
}

/* Its weight is 1 where nothing else is said. The agent sees to it that it is there. */
void vrrp_write_own_file(const struct generation *generation, const char *kind, const char *name)
{
    fprintf(generation->out, "track_file \"" VRRP_OWN "%s.%s\" {\n    file \"%s/%s.%s\"\n}\n", kind,
            name, generation->folder, kind, name);
}

static bool tracks(const struct entry *entry, const char *list, const char *name)
{
    return child_with_keys(child_node(entry->node, list), (const char *[]){name, NULL});
}

/* Each virtual server that anything tracks, once. */
static bool is_tracked(const struct generation *generation, const char *list, const char *name)
{
    EACH_ENTRY(generation->schema, generation->snapshot, list, entry)
        if (tracks(entry, "track-virtual-server", name))
            return true;
    return false;
}

/* Whether any instance or group has a child of a name. */
static bool any_tracks(const struct generation *generation, const char *what)
{
    static const char *const lists[] = {VRRP_INSTANCE, VRRP_GROUP};
    for (size_t list = 0; list < 2; list++)
        EACH_ENTRY(generation->schema, generation->snapshot, lists[list], entry)
            if (child_node(entry->node, what))
                return true;
    return false;
}

static void write_virtual_servers(const struct generation *generation)
{
    if (!any_tracks(generation, "track-virtual-server"))
        return;
    EACH_ENTRY(generation->schema, generation->snapshot,
               "/noria-virtual-server:virtual-servers/virtual-server", entry) {
        const char *name = leaf_value(entry->node, "name");
        if (is_tracked(generation, VRRP_INSTANCE, name) || is_tracked(generation, VRRP_GROUP, name))
            vrrp_write_own_file(generation, VRRP_QUORUM, name);
    }
}

/* Whether an instance before this one tracks the same resource. */
static bool is_defined(const struct generation *generation, size_t first, size_t last,
                       const char *resource)
{
    for (size_t i = first; i < last; i++)
        if (tracks(generation->snapshot->entries[i], "track-volume", resource))
            return true;
    return false;
}

static void write_volumes(const struct generation *generation)
{
    size_t count, first = vrrp_range_of(generation, VRRP_INSTANCE, &count);
    for (size_t i = first; i < first + count; i++)
        CHILDREN(generation->snapshot->entries[i]->node, "track-volume", child)
            if (!is_defined(generation, first, i, leaf_value(child, "resource")))
                vrrp_write_own_file(generation, VRRP_VOLUME, leaf_value(child, "resource"));
}

/*
 * The agent's health: a file while the agent runs; and, as that stays when the agent is gone, a
 * script that succeeds once nobody has held the agent's lock for so long.
 */
static void write_agent(const struct generation *generation)
{
    const struct lyd_node *top =
        lookup_container(generation->schema, generation->snapshot, VRRP_TOP);
    if (!any_tracks(generation, "track-agent"))
        return;
    vrrp_write_own_file(generation, VRRP_AGENT, VRRP_AGENT_NAME);
    fprintf(
        generation->out,
        "vrrp_script \"" VRRP_OWN VRRP_AGENT "\" {\n"
        "    script \"/usr/bin/flock -n %s/" VRRP_ALIVE " /bin/true\"\n"
        "    interval 1\n    timeout 5\n    rise %s\n    fall 1\n    user root\n    init_fail\n}\n",
        generation->folder, top ? leaf_value(top, "agent-hold-time") : "10");
}

void vrrp_write_tracked(const struct generation *generation)
{
    vrrp_write_list(generation, VRRP_TOP "/script", write_script);
    vrrp_write_list(generation, VRRP_TOP "/file", write_file);
    vrrp_write_list(generation, VRRP_TOP "/process", write_process);
    vrrp_write_list(generation, VRRP_TOP "/bfd-session", write_bfd);
    write_virtual_servers(generation);
    write_volumes(generation);
    write_agent(generation);
}

/* Tracking. */

static void write_weight(const struct generation *generation, const struct lyd_node *node)
{
    const char *weight = leaf_value(node, "weight");
    if (strcmp(weight, "0") != 0 || leaf_flag(node, "reverse"))
        fprintf(generation->out, " weight %s%s", weight,
                leaf_flag(node, "reverse") ? " reverse" : "");
    fputc('\n', generation->out);
}

static void track_interface(const struct generation *generation, const struct lyd_node *node)
{
    fprintf(generation->out, "        %s", leaf_value(node, "interface"));
    write_weight(generation, node);
}

static void track_process(const struct generation *generation, const struct lyd_node *node)
{
    fprintf(generation->out, "        \"%s\" weight %s%s\n", leaf_value(node, "process"),
            leaf_value(node, "weight"), leaf_flag(node, "reverse") ? " reverse" : "");
}

static void track_bfd(const struct generation *generation, const struct lyd_node *node)
{
    fprintf(generation->out, "        \"%s\"", leaf_value(node, "session"));
    write_weight(generation, node);
}

/* Those of the operator, and the one that knows whether the agent is gone: it succeeds then. */
static void track_scripts(const struct generation *generation, const struct lyd_node *node)
{
    const struct lyd_node *agent = child_node(node, "track-agent");
    bool any = agent || child_node(node, "track-script");
    if (any)
        fputs("    track_script {\n", generation->out);
    if (agent) {
        const char *weight = leaf_value(agent, "weight");
        fprintf(generation->out, "        \"" VRRP_OWN VRRP_AGENT "\" weight %s reverse\n",
                weight + (*weight == '-'));
    }
    CHILDREN(node, "track-script", child) {
        vrrp_mark(generation, child, NULL);
        fprintf(generation->out, "        \"%s\"", leaf_value(child, "script"));
        write_weight(generation, child);
    }
    if (any)
        fputs("    }\n", generation->out);
}

/* Those of the operator and the agent's own, in one block. */
static void track_files(const struct generation *generation, const struct lyd_node *node,
                        const char *order, bool weighted)
{
    const struct lyd_node *child;
    fprintf(generation->out, "    track_file {\n        \"" VRRP_OWN "%s.%s\"%s\n", order,
            leaf_value(node, "name"), weighted ? "" : " weight 0");
    LY_LIST_FOR(lyd_child(node), child)
    {
        const char *weight = leaf_value(child, "weight");
        if (weight)
            vrrp_mark(generation, child, NULL);
        if (vrrp_is_child(child, "track-file"))
            fprintf(generation->out, "        \"%s\" weight %s%s\n", leaf_value(child, "file"),
                    weight, leaf_flag(child, "reverse") ? " reverse" : "");
        else if (vrrp_is_child(child, "track-virtual-server"))
            fprintf(generation->out, "        \"" VRRP_OWN VRRP_QUORUM ".%s\" weight %s\n",
                    leaf_value(child, "virtual-server"), weight);
        else if (vrrp_is_child(child, "track-volume"))
            fprintf(generation->out, "        \"" VRRP_OWN VRRP_VOLUME ".%s\" weight %s\n",
                    leaf_value(child, "resource"), weight);
        else if (vrrp_is_child(child, "track-agent"))
            fprintf(generation->out,
                    "        \"" VRRP_OWN VRRP_AGENT "." VRRP_AGENT_NAME "\" weight %s\n", weight);
    }
    fputs("    }\n", generation->out);
}

void vrrp_write_tracking(const struct generation *generation, const struct lyd_node *node,
                         const char *order, bool weighted)
{
    track_files(generation, node, order, weighted);
    vrrp_write_each(generation, node, "track-interface", "track_interface", track_interface);
    track_scripts(generation, node);
    vrrp_write_each(generation, node, "track-process", "track_process", track_process);
    vrrp_write_each(generation, node, "track-bfd", "track_bfd", track_bfd);
    vrrp_write_hook(generation, "notify_master", node, "notify-master");
    vrrp_write_hook(generation, "notify_backup", node, "notify-backup");
    vrrp_write_hook(generation, "notify_fault", node, "notify-fault");
    vrrp_write_hook(generation, "notify_stop", node, "notify-stop");
    vrrp_write_hook(generation, "notify_deleted", node, "notify-removal");
    vrrp_write_hook(generation, "notify", node, "notify-any");
}
