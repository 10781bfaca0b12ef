/*
 * What is not about an instance or a group.
 */
#include <ctype.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/model/generation.h"

static void write_scripts(const struct generation *generation, const struct lyd_node *top)
{
    const char *user = leaf_value(top, "script-user"), *group = leaf_value(top, "script-group");
    fprintf(generation->out, "    script_user %s %s\n", user, group ? group : "");
    if (leaf_value(top, "startup-script")) {
        vrrp_write_hook(generation, "startup_script", top, "startup-script");
        vrrp_write_word(generation, "startup_script_timeout", top, "startup-script-timeout");
    }
    if (leaf_value(top, "shutdown-script")) {
        vrrp_write_hook(generation, "shutdown_script", top, "shutdown-script");
        vrrp_write_word(generation, "shutdown_script_timeout", top, "shutdown-script-timeout");
    }
    vrrp_write_quoted(generation, "notify_fifo", top, "notify-fifo");
    vrrp_write_hook(generation, "notify_fifo_script", top, "notify-fifo-script");
    vrrp_write_flag(generation, "fifo_write_vrrp_states_on_reload", top, "states-on-reload");
}

static void write_process(const struct generation *generation, const struct lyd_node *top)
{
    static const struct vrrp_keyword words[] = {
        {"scheduling/nice", "vrrp_priority"},
        {"scheduling/real-time-priority", "vrrp_rt_priority"},
        {"scheduling/real-time-limit", "vrrp_rlimit_rttime"},
        {"scheduling/highest-automatic-priority", "max_auto_priority"},
        {"scheduling/least-automatic-delay", "min_auto_priority_delay"},
        {"buffers/netlink-command", "vrrp_netlink_cmd_rcv_bufs"},
        {"buffers/netlink-monitor", "vrrp_netlink_monitor_rcv_bufs"},
        {"buffers/receive-multiplier", "vrrp_rx_bufs_multiplier"},
        {0}};
    const char *policy = leaf_value(top, "buffers/receive-policy");
    bool any = false;
    vrrp_write_words(generation, top, words);
    vrrp_write_flag(generation, "vrrp_no_swap", top, "scheduling/no-swap");
    vrrp_write_flag(generation, "vrrp_netlink_cmd_rcv_bufs_force", top, "buffers/netlink-force");
    vrrp_write_flag(generation, "vrrp_netlink_monitor_rcv_bufs_force", top,
                    "buffers/netlink-force");
    if (policy)
        vrrp_write_line(generation, top, "buffers/receive-policy", "vrrp_rx_bufs_policy %s",
                        strcmp(policy, "mtu") ? "ADVERT" : "MTU");
    CHILDREN(child_node(top, "scheduling"), "cpu", child) {
        if (!any)
            vrrp_mark(generation, top, "scheduling/cpu");
        fprintf(generation->out, "%s %s", any ? "" : "    vrrp_cpu_affinity", lyd_get_value(child));
        any = true;
    }
    if (any)
        fputc('\n', generation->out);
}

static void write_protocol(const struct generation *generation, const struct lyd_node *top)
{
    static const struct vrrp_keyword words[] = {{"multicast-group", "vrrp_mcast_group4"},
                                                {"multicast-group-ipv6", "vrrp_mcast_group6"},
                                                {"virtual-mac-prefix", "vmac_prefix"},
                                                {"virtual-mac-address-prefix", "vmac_addr_prefix"},
                                                {0}};
    vrrp_write_words(generation, top, words);
    vrrp_write_time(generation, "vrrp_startup_delay", top, "startup-delay");
    vrrp_write_seconds(generation, "vrrp_garp_interval", top, "announcements/arp-interval");
    vrrp_write_seconds(generation, "vrrp_gna_interval", top,
                       "announcements/neighbor-advertisement-interval");
    vrrp_write_flag(generation, "vrrp_min_garp", top, "announcements/minimal");
    vrrp_write_flag(generation, "vrrp_strict", top, "strict");
    vrrp_write_flag(generation, "log_unknown_vrids", top, "log-unknown-routers");
    vrrp_write_flag(generation, "disable_local_igmp", top, "no-local-membership");
    vrrp_write_word(generation, "nftables", top, "packet-filter/table");
    vrrp_write_word(generation, "nftables_priority", top, "packet-filter/priority");
    vrrp_write_flag(generation, "nftables_ifindex", top, "packet-filter/interface-index");
}

/* Blocks of their own. */

static void write_rates(const struct generation *generation, const struct lyd_node *announcements)
{
    CHILDREN(announcements, "group", group) {
        vrrp_mark(generation, group, NULL);
        fputs("garp_group {\n", generation->out);
        vrrp_write_seconds(generation, "garp_interval", group, "arp-interval");
        vrrp_write_seconds(generation, "gna_interval", group, "neighbor-advertisement-interval");
        vrrp_write_line(generation, group, "interface", "interfaces {");
        CHILDREN(group, "interface", child)
            fprintf(generation->out, "        %s\n", lyd_get_value(child));
        fputs("    }\n}\n", generation->out);
    }
}

static void write_poll(const struct generation *generation, const struct lyd_node *node)
{
    fprintf(generation->out, "    %s ", leaf_value(node, "interface"));
    for (const char *c = leaf_value(node, "method"); *c; c++)
        fputc(toupper((unsigned char)*c), generation->out);
    fputc('\n', generation->out);
}

static bool polls(const struct lyd_node *instance)
{
    return leaf_flag(instance, "enabled") && leaf_flag(instance, "linkbeat-polling");
}

/* Whether one of the first of a list, if it counts, names an interface. */
static bool is_named(const struct generation *generation, const char *path, size_t before,
                     bool (*counts)(const struct lyd_node *), const char *interface)
{
    size_t count, first = vrrp_range_of(generation, path, &count);
    for (size_t i = 0; i < count && i < before; i++) {
        const struct lyd_node *node = generation->snapshot->entries[first + i]->node;
        if ((!counts || counts(node)) && !strcmp(leaf_value(node, "interface"), interface))
            return true;
    }
    return false;
}

/* Those of the list, and those of instances, each once. */
static void write_polls(const struct generation *generation)
{
    size_t polled, count;
    vrrp_range_of(generation, VRRP_TOP "/link-poll", &polled);
    size_t first = vrrp_range_of(generation, VRRP_INSTANCE, &count);
    bool any = polled > 0;
    if (any)
        fputs("linkbeat_interfaces {\n", generation->out);
    vrrp_write_list(generation, VRRP_TOP "/link-poll", write_poll);
    for (size_t i = 0; i < count; i++) {
        const struct lyd_node *node = generation->snapshot->entries[first + i]->node;
        const char *interface = leaf_value(node, "interface");
        if (!polls(node) || is_named(generation, VRRP_INSTANCE, i, polls, interface) ||
            is_named(generation, VRRP_TOP "/link-poll", polled, NULL, interface))
            continue;
        if (!any)
            fputs("linkbeat_interfaces {\n", generation->out);
        vrrp_write_line(generation, node, "linkbeat-polling", "%s", interface);
        any = true;
    }
    if (any)
        fputs("}\n", generation->out);
}

static void write_delay(const struct generation *generation, const struct lyd_node *node)
{
    const char *up = leaf_value(node, "up");
    fprintf(generation->out, "    %s %s %s\n", leaf_value(node, "interface"),
            leaf_value(node, "down"), up ? up : "");
}

/*
 * At a reload, keepalived 2.3 forgets the result of a script whose program is a symbolic link, as
 * /usr/bin/env may be, unless it is told to leave links unresolved. Version 2.2.7 lacks that
 * keyword. A dry run resolves the links, and so checks who may change their targets.
 */
static void write_link_policy(const struct generation *generation)
{
    if (!generation->tried &&
        lookup_list(generation->schema, generation->snapshot, VRRP_TOP "/script").count)
        fputs("@" VRRP_SINCE_2_3_2 " use_symlink_paths\n", generation->out);
}

void vrrp_write_globals(const struct generation *generation)
{
    const struct lyd_node *top =
        lookup_container(generation->schema, generation->snapshot, VRRP_TOP);
    fputs("# Written by noriad: changes are lost. Configure VRRP by NETCONF.\nglobal_defs {\n",
          generation->out);
    if (top) {
        vrrp_write_quoted(generation, "router_id", top, "router-id");
        write_scripts(generation, top);
        write_process(generation, top);
        write_protocol(generation, top);
    }
    write_link_policy(generation);
    fprintf(generation->out,
            "    enable_script_security\n    dynamic_interfaces allow_if_changes\n"
            "    vrrp_notify_priority_changes true\n"
            "    vrrp_higher_prio_send_advert true\n" /* keepalived spares strict instances */
            "    vrrp_notify_fifo \"%s/" VRRP_FIFO "\" root root\n}\n",
            generation->folder);
    if (top && child_node(top, "announcements"))
        write_rates(generation, child_node(top, "announcements"));
    write_polls(generation);
    vrrp_write_block(generation, VRRP_TOP "/interface-delay", "interface_up_down_delays",
                     write_delay);
}
