/*
 * keepalived's VRRP: what is about all of it, and what is static.
 */
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived.h"
#include "importer/keepalived/keepalived_place.h"
#include "importer/keepalived/keepalived_vrrp.h"

#define NO_VRRP "it has no effect in a file without VRRP"

static bool add(const struct reading *reading, const struct statement *statement, const char *leaf,
                const char *value)
{
    return import_leaf(reading->import, statement->place, reading->node, leaf, value ? value : "");
}

/* Settings. */

/*
 * The agent's keepalived runs only VRRP, so its notify_fifo can stand for vrrp_notify_fifo. If the
 * file has both, the agent writes the second one.
 */
static bool is_second_fifo(const struct statement *all, const struct statement *statement)
{
    return starts_with(statement->words[0], "vrrp_notify_fifo") &&
           keepalived_global(all, "notify_fifo");
}

static void take_fifo(const struct reading *reading, const struct statement *statement)
{
    if (is_second_fifo(reading->all, statement)) {
        keepalived_fifo(reading, statement,
                        keepalived_global(reading->all, "vrrp_notify_fifo_script"), reading->node,
                        "further-fifo");
        return;
    }
    if (!add(reading, statement, "notify-fifo", statement_argument(statement)))
        return;
    const char *path = statement->words[1];
    const char *user = account_of_hook(reading->all, statement).user;
    if (strcmp(user, keepalived_vrrp_runner(reading->node).user) != 0)
        import_left(reading->import, statement->place,
                    "%s: a new FIFO belongs to root, as the hooks have several users; run 'mkfifo "
                    "%s && chown %s %s' before the agent starts",
                    statement->words[0], path, user, path);
}

static void take_hook(const struct reading *reading, const struct statement *statement)
{
    const char *keyword = statement->words[0];
    if (!is_second_fifo(reading->all, statement))
        keepalived_vrrp_command(reading, statement,
                                !strcmp(keyword, "startup_script")    ? "startup-script"
                                : !strcmp(keyword, "shutdown_script") ? "shutdown-script"
                                                                      : "notify-fifo-script");
}

static void take_cpus(const struct reading *reading, const struct statement *statement)
{
    for (size_t i = 1; i < statement->count; i++)
        add(reading, statement, "scheduling/cpu", statement->words[i]);
}

static void take_policy(const struct reading *reading, const struct statement *statement)
{
    const char *policy = statement_argument(statement);
    if (policy && (!strcmp(policy, "MTU") || !strcmp(policy, "ADVERT")))
        add(reading, statement, "buffers/receive-policy",
            strcmp(policy, "MTU") ? "advertisement" : "mtu");
    else
        import_left(reading->import, statement->place,
                    "vrrp_rx_bufs_policy %s: set receive-buffer of the instances",
                    policy ? policy : "");
}

static void take_table(const struct reading *reading, const struct statement *statement)
{
    add(reading, statement, "packet-filter/table",
        statement->count > 1 ? statement->words[1] : "keepalived");
}

/* 0 and -1 turn it off, which is the default. */
static void take_automatic(const struct reading *reading, const struct statement *statement)
{
    const char *priority = statement->count > 1 ? statement->words[1] : "99";
    if (strtol(priority, NULL, 10) > 0)
        add(reading, statement, "scheduling/highest-automatic-priority", priority);
}

static const struct keyword settings[] = {
    {"router_id", "router-id"},
    {"script_user", .why = ""},
    {"startup_script", .take = take_hook},
    {"startup_script_timeout", "startup-script-timeout"},
    {"shutdown_script", .take = take_hook},
    {"shutdown_script_timeout", "shutdown-script-timeout"},
    {"notify_fifo", .take = take_fifo},
    {"notify_fifo_script", .take = take_hook},
    {"vrrp_notify_fifo", .take = take_fifo},
    {"vrrp_notify_fifo_script", .take = take_hook},
    {"vrrp_strict", "strict", "bool"},
    {"vrrp_startup_delay", .take = keepalived_vrrp_delay},
    {"fifo_write_vrrp_states_on_reload", "states-on-reload", "true"},
    {"vrrp_mcast_group4", "multicast-group"},
    {"vrrp_mcast_group6", "multicast-group-ipv6"},
    {"log_unknown_vrids", "log-unknown-routers", "true"},
    {"disable_local_igmp", "no-local-membership", "true"},
    {"vmac_prefix", "virtual-mac-prefix"},
    {"vmac_addr_prefix", "virtual-mac-address-prefix"},
    {"nftables", .take = take_table},
    {"nftables_priority", "packet-filter/priority"},
    {"nftables_ifindex", "packet-filter/interface-index", "true"},
    {"vrrp_garp_interval", "announcements/arp-interval"},
    {"vrrp_gna_interval", "announcements/neighbor-advertisement-interval"},
    {"vrrp_min_garp", "announcements/minimal", "bool"},
    {"vrrp_priority", "scheduling/nice"},
    {"vrrp_no_swap", "scheduling/no-swap", "true"},
    {"vrrp_cpu_affinity", .take = take_cpus},
    {"vrrp_rt_priority", "scheduling/real-time-priority"},
    {"vrrp_rlimit_rttime", "scheduling/real-time-limit"},
    {"max_auto_priority", .take = take_automatic},
    {"min_auto_priority_delay", "scheduling/least-automatic-delay"},
    {"vrrp_netlink_cmd_rcv_bufs", "buffers/netlink-command"},
    {"vrrp_netlink_monitor_rcv_bufs", "buffers/netlink-monitor"},
    {"vrrp_netlink_cmd_rcv_bufs_force", "buffers/netlink-force", "bool"},
    {"vrrp_netlink_monitor_rcv_bufs_force", "buffers/netlink-force", "bool"},
    {"vrrp_rx_bufs_policy", .take = take_policy},
    {"vrrp_rx_bufs_multiplier", "buffers/receive-multiplier"},
    {"enable_script_security", .why = ""},
    {"dynamic_interfaces", .why = ""},
    {"default_interface", .why = ""},
    {"vrrp_version", .why = ""},
    {NULL},
};

static const struct keyword *find(const char *keyword)
{
    const struct keyword *setting = settings;
    while (setting->name && strcmp(setting->name, keyword))
        setting++;
    return setting->name ? setting : NULL;
}

bool keepalived_vrrp_is_global(const char *keyword)
{
    return find(keyword) || keepalived_is_inherited(keyword);
}

/* Whether a setting says something without VRRP, too. */
static bool is_of_others(const struct statement *all, const char *name)
{
    return !strcmp(name, "notify_fifo") || !strcmp(name, "notify_fifo_script") ||
           (!strcmp(name, "router_id") && keepalived_mails(all));
}

static void take_setting(const struct reading *reading, const struct statement *statement,
                         bool wanted)
{
    struct statement alone = *statement;
    struct reading single = *reading;
    const struct keyword *setting = find(statement->words[0]);
    alone.next = NULL;
    single.block = &alone;
    const bool polled =
        !strcmp(statement->words[0], "router_id") && keepalived_serves_snmp(reading->all);
    if (setting && (wanted || polled))
        keywords_take(&single, settings);
    else if (setting && !(setting->why && !*setting->why) &&
             !is_of_others(reading->all, setting->name))
        import_same(reading->import, statement->place, "%s: " NO_VRRP, setting->name);
}

/* Blocks. */

static void take_track_group(const struct reading *reading, const struct statement *statement)
{
    const char *given = statement_argument(statement);
    AUTO_FREE char *name = import_name(given ? given : "");
    struct lyd_node *group =
        import_entry(reading->import, statement->place, reading->node, "track-group", name, NULL);
    const struct statement *members = statement_find(statement->child, "group", NULL);
    for (const struct statement *one = members ? members->child : NULL; group && one;
         one = one->next)
        for (size_t i = 0; i < one->count; i++) {
            AUTO_FREE char *member = import_name(one->words[i]);
            import_leaf(reading->import, one->place, group, "member", member);
        }
}

static void take_interfaces(const struct reading *reading, const struct statement *statement)
{
    for (const struct statement *one = statement->child; one; one = one->next)
        for (size_t i = 0; i < one->count; i++)
            add(reading, one, "interface", one->words[i]);
}

static const struct keyword rate_keywords[] = {
    {"garp_interval", "arp-interval"},
    {"gna_interval", "neighbor-advertisement-interval"},
    {"interface", "interface"},
    {"interfaces", .take = take_interfaces},
    {NULL},
};

static void take_rates(const struct reading *reading, const struct statement *statement,
                       unsigned number)
{
    struct lyd_node *above =
        import_container(reading->import, statement->place, reading->node, "announcements");
    AUTO_FREE char *name = xformat("group-%u", number);
    struct reading group = *reading;
    group.node = import_entry(reading->import, statement->place, above, "group", name, NULL);
    group.block = statement->child;
    if (group.node)
        keywords_take(&group, rate_keywords);
}

static void take_polls(const struct reading *reading, const struct statement *statement)
{
    static const char *const methods[][2] = {
        {"MII", "mii"}, {"ETHTOOL", "ethtool"}, {"IOCTL", "ioctl"}};
    for (const struct statement *one = statement->child; one; one = one->next) {
        struct lyd_node *poll = import_entry(reading->import, one->place, reading->node,
                                             "link-poll", one->words[0], NULL);
        for (size_t i = 0; poll && one->count > 1 && i < 3; i++)
            if (!strcmp(one->words[1], methods[i][0]))
                import_leaf(reading->import, one->place, poll, "method", methods[i][1]);
    }
}

static void take_delays(const struct reading *reading, const struct statement *statement)
{
    for (const struct statement *one = statement->child; one; one = one->next) {
        struct lyd_node *delay = import_entry(reading->import, one->place, reading->node,
                                              "interface-delay", one->words[0], NULL);
        if (delay)
            import_leaf(reading->import, one->place, delay, "down",
                        one->count > 1 ? one->words[1] : "");
        if (delay && one->count > 2)
            import_leaf(reading->import, one->place, delay, "up", one->words[2]);
    }
}

static void take_block(const struct reading *reading, const struct statement *statement,
                       const char *interface, unsigned *groups)
{
    const char *keyword = statement->words[0];
    if (!strcmp(keyword, "track_group"))
        take_track_group(reading, statement);
    else if (!strcmp(keyword, "garp_group"))
        take_rates(reading, statement, ++*groups);
    else if (!strcmp(keyword, "linkbeat_interfaces"))
        take_polls(reading, statement);
    else if (!strcmp(keyword, "interface_up_down_delays"))
        take_delays(reading, statement);
    else
        keepalived_place(reading->import, reading->node, interface, statement);
}

static bool is_block(const char *keyword)
{
    static const char *const blocks[] = {
        "track_group",   "garp_group",   "linkbeat_interfaces", "interface_up_down_delays",
        "static_routes", "static_rules", "static_ipaddress",    NULL};
    for (size_t i = 0; blocks[i]; i++)
        if (!strcmp(keyword, blocks[i]))
            return true;
    return false;
}

static bool has_script_without_user(const struct statement *one)
{
    for (; one; one = one->next) {
        if (!strcmp(one->words[0], "vrrp_script") && !statement_find(one->child, "user", NULL))
            return true;
        if (strcmp(one->words[0], "vrrp_instance") != 0 &&
            strcmp(one->words[0], "vrrp_sync_group") != 0)
            continue;
        for (const struct statement *line = one->child; line; line = line->next)
            if (line->rule && line->rule->kind == RULE_COMMAND && line->count == 2)
                return true;
    }
    return false;
}

/* The owner of the FIFO counts as a hook, as its reader has to open it. */
static bool has_account(const struct statement *all, const struct statement *line)
{
    const char *keyword = line->words[0];
    return line->rule && statement_argument(line) && !is_second_fifo(all, line) &&
           !starts_with(keyword, "lvs_") &&
           (line->rule->kind == RULE_COMMAND || strstr(keyword, "notify_fifo"));
}

static struct account choose_runner(const struct statement *all)
{
    struct account runner = {0};
    for (const struct statement *one = all; one; one = one->next) {
        const bool hooks = !strcmp(one->words[0], "global_defs") ||
                           !strcmp(one->words[0], "vrrp_instance") ||
                           !strcmp(one->words[0], "vrrp_sync_group");
        for (const struct statement *line = one->child; hooks && line; line = line->next)
            if (has_account(all, line))
                account_include(&runner, account_of_hook(all, line));
    }
    if (!runner.user && (keepalived_global(all, "script_user") || has_script_without_user(all)))
        return account_default(all);
    return runner;
}

/* Noria's default is root. */
static void take_runner(const struct reading *reading)
{
    const struct statement *named = keepalived_global(reading->all, "script_user");
    const struct statement *line = named ? named : reading->all;
    const struct account runner = choose_runner(reading->all);
    if (runner.user && (named || !account_same(runner, (struct account){"root", NULL})) &&
        add(reading, line, "script-user", runner.user) && runner.group)
        add(reading, line, "script-group", runner.group);
}

bool keepalived_vrrp_is_needed(const struct statement *all)
{
    static const char *const blocks[] = {"vrrp_instance", "static_ipaddress", "static_routes",
                                         "static_rules", NULL};
    for (size_t i = 0; blocks[i]; i++)
        if (statement_find(all, blocks[i], NULL))
            return true;
    return keepalived_global(all, "startup_script") || keepalived_global(all, "shutdown_script");
}

void keepalived_vrrp_globals(struct import *import, const struct statement *all,
                             const struct statement *globals, struct lyd_node *vrrp)
{
    struct reading reading = {.import = import, .all = all, .node = vrrp};
    bool wanted = keepalived_vrrp_is_needed(all);
    const char *interface = statement_argument(statement_find(globals, "default_interface", NULL));
    unsigned groups = 0;
    if (wanted)
        take_runner(&reading);
    for (const struct statement *one = globals; one; one = one->next)
        take_setting(&reading, one, wanted);
    for (const struct statement *one = all; one; one = one->next) {
        if (is_block(one->words[0]) && wanted)
            take_block(&reading, one, interface ? interface : "eth0", &groups);
        else if (is_block(one->words[0]))
            import_same(import, one->place, "%s: " NO_VRRP, one->words[0]);
    }
}
