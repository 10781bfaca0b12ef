/*
 * Import ha.cf(5) and the haresources file next to it. The result is either the same Heartbeat
 * cluster, or a corosync and pacemaker cluster.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backends/cluster/heartbeat/directives.h"
#include "base/array.h"
#include "importer/heartbeat/haresources.h"
#include "importer/input.h"

/*
 * A directive of ha.cf with one of its values. Heartbeat treats each value of a directive as if it
 * had a line of its own.
 */
struct setting {
    struct place place;
    const char *name, *value;
    bool read; /* Settings that are still unread at the end are reported. */
};

struct reader {
    struct import *import;
    struct place start;
    struct setting *settings;
    size_t count, room;
    struct cluster_nodes nodes;
    bool stays;     /* Resources stay on their current node, because auto_failback is off. */
    bool pacemaker; /* pacemaker, not haresources, defines the resources */
};

#define LINKS "the links of the nodes have the addresses of their names"
#define PING "clone an ocf:pacemaker:ping, and have resources follow it"
#define NO_PING "Noria does not have Heartbeat ping; pacemaker can follow a network"
#define STONITH "add a resource of the class stonith; no resource starts without"
#define NO_STONITH "Noria does not configure fencing for Heartbeat; pacemaker has it"
#define TIMES "corosync derives its times from totem/token"
#define SYSLOG "the cluster logs to syslog"

/*
 * The reasons why directives are not imported. Each row has the directive, the reason, and
 * optionally another reason to show if the result is a Heartbeat cluster rather than a pacemaker
 * cluster.
 */
static const char *const reasons[][3] = {
    {"keepalive", TIMES},
    {"warntime", TIMES},
    {"initdead", "corosync waits for all nodes at its first start"},
    {"udpport", "corosync uses the port 5405"},
    {"watchdog", "the watchdog is pacemaker's, by sbd"},
    {"use_logd", SYSLOG},
    {"logfile", SYSLOG},
    {"debugfile", SYSLOG},
    {"bcast", LINKS},
    {"mcast", LINKS},
    {"mcast6", LINKS},
    {"ucast", LINKS},
    {"ucast6", LINKS},
    {"serial", "Noria has no serial links; give the nodes a second address"},
    {"autojoin", "the cluster has the nodes that are listed"},
    {"ping", PING, NO_PING},
    {"ping_group", PING, NO_PING},
    {"stonith", STONITH, NO_STONITH},
    {"stonith_host", STONITH, NO_STONITH},
    {"respawn", "programs are systemd's to start"},
    {"apiauth", "there is no such interface", "Heartbeat's defaults hold"},
};

/*
 * Pairs of a directive and the value that Noria uses anyway. A directive with this value needs
 * neither an import nor a report.
 */
static const char *const implied[][2] = {
    {"autojoin", "none"}, {"hopfudge", "1"}, {"uuidfrom", "file"},      {"hbgenmethod", "file"},
    {"debug", "0"},       {"baud", "19200"}, {"logfacility", "daemon"},
};

static void add(struct reader *reader, struct setting setting)
{
    ARRAY_APPEND(reader->settings, reader->count, reader->room, setting);
}

static void read_line(struct reader *reader, struct place place, char *line)
{
    char *rest = NULL;
    line[strcspn(line, "#")] = '\0';
    const char *name = strtok_r(line, HEARTBEAT_DELIMITERS, &rest);
    const char *value = name ? strtok_r(NULL, HEARTBEAT_DELIMITERS, &rest) : NULL;
    if (name && !value)
        import_left(reader->import, place, "%s: it has no value", name);
    for (; value; value = strtok_r(NULL, HEARTBEAT_DELIMITERS, &rest))
        add(reader, (struct setting){place, name, value});
}

/*
 * Mark all values of a directive as read. The alias is the directive's other name, or NULL.
 * @return The last value, or NULL if there is none.
 */
static const struct setting *take(struct reader *reader, const char *name, const char *alias)
{
    const struct setting *last = NULL;
    for (size_t i = 0; i < reader->count; i++) {
        struct setting *one = &reader->settings[i];
        if (!strcmp(one->name, name) || (alias && !strcmp(one->name, alias))) {
            one->read = true;
            last = one;
        }
    }
    return last;
}

static bool has(const struct reader *reader, const char *name)
{
    for (size_t i = 0; i < reader->count; i++)
        if (!strcmp(reader->settings[i].name, name))
            return true;
    return false;
}

static bool is_implied(const struct setting *setting)
{
    for (size_t i = 0; i < COUNT(implied); i++)
        if (!strcmp(implied[i][0], setting->name) && !strcmp(implied[i][1], setting->value))
            return true;
    return !strcmp(setting->name, "use_logd") && !heartbeat_boolean(setting->value);
}

/*
 * Report the directives that were not imported. Their values are not shown, because the values of
 * stonith_host contain passwords.
 */
static void list_unread(const struct reader *reader)
{
    for (size_t i = 0; i < reader->count; i++) {
        const struct setting *setting = &reader->settings[i];
        const char *why = "Noria has nothing like it";
        for (size_t j = 0; j < COUNT(reasons); j++)
            if (!strcmp(reasons[j][0], setting->name))
                why = reasons[j][reasons[j][2] && !reader->import->for_pacemaker ? 2 : 1];
        if (!setting->read && !is_implied(setting))
            import_left(reader->import, setting->place, "%s: %s", setting->name, why);
    }
}

static void take_nodes(struct reader *reader)
{
    reader->nodes.without_ids = true;
    take(reader, "node", NULL);
    for (size_t i = 0; i < reader->count; i++) {
        const struct setting *setting = &reader->settings[i];
        if (strcmp(setting->name, "node") != 0)
            continue;
        struct cluster_node *node = cluster_add_node(&reader->nodes, setting->place);
        cluster_set(&node->name, setting->value);
        cluster_set(&node->addresses[0], setting->value);
    }
}

/*
 * Import Heartbeat's deadtime as the leaf totem/token. The leaf is set even if the file has no
 * deadtime, because Heartbeat's default is ten times Noria's default.
 * @return The deadtime in milliseconds.
 */
static long take_deadtime(struct reader *reader, struct lyd_node *top)
{
    const struct setting *setting = take(reader, "deadtime", NULL);
    long time = setting ? heartbeat_milliseconds(setting->value) : -1;
    if (setting && time < 0)
        import_left(reader->import, setting->place,
                    "deadtime %s: Heartbeat takes seconds, or a number with ms", setting->value);
    if (time >= 0 && import_number(reader->import, setting->place, top, "totem/token", time))
        return time;
    import_number(reader->import, reader->start, top, "totem/token", 30000);
    return 30000;
}

/*
 * Import auto_failback, or its predecessor nice_failback. "nice_failback on" means that resources
 * stay where they are, and "off" selects the legacy protocol.
 */
static void take_failback(struct reader *reader, struct lyd_node *top)
{
    const struct setting *setting = take(reader, "auto_failback", "nice_failback");
    struct place place = setting ? setting->place : reader->start;
    int returns = setting ? heartbeat_boolean(setting->value) : -1;
    if (setting && !strcmp(setting->name, "nice_failback"))
        returns = returns > 0 ? 0 : -1;
    else if (setting && heartbeat_option_wants("auto_failback", setting->value))
        import_left(reader->import, place, "auto_failback %s: Heartbeat takes on or off",
                    setting->value);
    reader->stays = returns == 0;
    if (reader->import->for_pacemaker)
        return;
    cluster_option(reader->import, place, top, "auto_failback", returns ? "on" : "off");
    if (returns < 0)
        import_left(reader->import, place,
                    "auto_failback: legacy, the default of Heartbeat, becomes on; only then does "
                    "Heartbeat report where resources run");
}

static void take_options(struct reader *reader, struct lyd_node *top)
{
    for (size_t i = 0; i < reader->count; i++) {
        struct setting *setting = &reader->settings[i];
        if (setting->read || !heartbeat_is_option(setting->name))
            continue;
        const char *wants = heartbeat_option_wants(setting->name, setting->value);
        if (wants)
            import_left(reader->import, setting->place, "%s %s: Heartbeat takes %s", setting->name,
                        setting->value, wants);
        else
            cluster_option(reader->import, setting->place, top, setting->name, setting->value);
        setting->read = true;
    }
}

/*
 * Set initdead and keepalive to Heartbeat's defaults if the file does not set them, because Noria's
 * defaults differ.
 */
static void take_default_times(struct reader *reader, struct lyd_node *top, long dead)
{
    AUTO_FREE char *initial = xformat("%ldms", dead > 10000  ? dead
                                               : dead < 6000 ? 12000
                                                             : 2 * dead);
    if (!has(reader, "initdead"))
        cluster_option(reader->import, reader->start, top, "initdead", initial);
    /*
     * Set Heartbeat's default keepalive only if the deadtime exceeds two seconds. Otherwise
     * Heartbeat would refuse to start.
     */
    if (!has(reader, "keepalive") && dead > 2000)
        cluster_option(reader->import, reader->start, top, "keepalive", "1");
}

/* Import the haresources file in the same folder as ha.cf. */
static void take_resources(struct reader *reader, const char *file)
{
    const char *slash = strrchr(file, '/');
    AUTO_FREE char *path = xformat("%.*sharesources", slash ? (int)(slash - file) + 1 : 0, file);
    AUTO_FREE char *text =
        reader->import->alone ? NULL : input_read(reader->import, reader->start, path);
    if (text)
        haresources_take(reader->import, text, path, reader->stays ? "INFINITY" : "0",
                         &reader->nodes);
}

/* Add the settings for a cluster that keeps running Heartbeat. */
static void finish_heartbeat(struct reader *reader, struct lyd_node *top)
{
    struct import *import = reader->import;
    import_leaf(import, reader->start, top, "engine", "heartbeat");
    import_leaf(import, reader->start, top, "totem/cipher", "none");
    import_left(import, reader->start,
                "authkeys: the key is not copied; commit totem/key with the rest, or packets are "
                "not checked");
    if (reader->nodes.count != 2)
        import_left(import, reader->start,
                    "node: Noria runs Heartbeat with two nodes, and the file has %zu; add or "
                    "remove nodes, or import with --for-pacemaker",
                    reader->nodes.count);
}

/* Add the settings that pacemaker needs in order to behave as Heartbeat does by default. */
static void finish_pacemaker(struct reader *reader, struct lyd_node *top)
{
    struct import *import = reader->import;
    if (reader->nodes.count == 2)
        import_leaf(import, reader->start, top, "quorum/two-node", "true");
    if (has(reader, "stonith") || has(reader, "stonith_host") || reader->pacemaker)
        return;
    import_leaf(import, reader->start, top, "without-fencing", "true");
    cluster_option(import, reader->start, top, "stonith-enabled", "false");
    import_same(import, reader->start,
                "there is no stonith: as with Heartbeat, a node that is only cut off runs its "
                "resources a second time; add a resource of the class stonith");
}

static void take_cluster(struct reader *reader)
{
    struct import *import = reader->import;
    struct lyd_node *top = cluster_top(import, reader->start);
    const struct setting *name = take(reader, "cluster", NULL);
    import_leaf(import, name ? name->place : reader->start, top, "name",
                name ? name->value : "linux-ha");
    long dead = take_deadtime(reader, top);
    (import->for_pacemaker ? finish_pacemaker : finish_heartbeat)(reader, top);
    take_failback(reader, top);
    if (import->for_pacemaker)
        return;
    take_options(reader, top);
    take_default_times(reader, top, dead);
}

void import_heartbeat(struct import *import, const char *text, const char *file)
{
    struct reader reader = {.import = import, .start = {import_file(import, file), 1}};
    struct place place = reader.start;
    char *copy = xstrdup(text), *rest = copy, *line;
    for (; (line = strsep(&rest, "\n")); place.line++)
        read_line(&reader, place, line);
    const struct setting *manager = take(&reader, "pacemaker", "crm");
    reader.pacemaker = manager && heartbeat_boolean(manager->value) != 0;
    import->for_pacemaker = import->for_pacemaker || reader.pacemaker;
    if (reader.pacemaker)
        import_left(import, reader.start,
                    "pacemaker defines the resources; import them with 'noria-import cib'");
    take_nodes(&reader);
    if (reader.count)
        take_cluster(&reader);
    if (!reader.pacemaker)
        take_resources(&reader, file);
    if (reader.nodes.count)
        cluster_make_nodes(import, &reader.nodes);
    list_unread(&reader);
    free(reader.settings);
    free(copy);
}

void import_haresources(struct import *import, const char *text, const char *file)
{
    haresources_take(import, text, file, "0", NULL);
}
