/*
 * Reading haresources as Heartbeat's ResourceManager does: a line is a node and the resources that
 * run together, an address or a script with its arguments, as "Filesystem::/dev/sda1::/srv::ext4".
 */
#include "importer/heartbeat/haresources.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define BLANKS " \t\r"

/* Arguments of the scripts in resource.d, each of which runs the OCF agent of its name. */
#define ARGUMENTS 4

static const struct script {
    const char *name;
    size_t needed; /* So many arguments at least. */
    const char *parameters[ARGUMENTS];
    const char *provider; /* NULL: heartbeat */
    const char *type;     /* NULL: the same name */
} scripts[] = {
    {"Filesystem", 2, {"device", "directory", "fstype", "options"}},
    {"LVM", 1, {"volgrpname"}},
    {"MailTo", 1, {"email", "subject"}},
    {"Raid1", 2, {"raidconf", "raiddev"}},
    {"apache", 0, {"configfile"}},
    {"IPsrcaddr", 1, {"ipaddress"}},
    {"Xinetd", 1, {"service"}},
    {"Delay", 0, {"startdelay", "stopdelay"}},
    {"db2", 1, {"instance"}},
    {"portblock", 3, {"protocol", "portno", "action"}},
    {"ldirectord", 0, {"configfile"}},
    {"AudibleAlarm", 0, {"nodelist"}},
    {"drbddisk", 1, {"resource"}, "noria", "volume"},
    {"noria::virtual-server", 0, {"name"}, "noria", "virtual-server"},
    {"noria::vrrp", 1, {"instance", "priority"}, "noria", "vrrp"},
    {"noria::volume", 1, {"resource"}, "noria", "volume"},
};

/* A line, of which others may be the continuation. */
struct line {
    struct import *import;
    struct place place;
    struct lyd_node *group;
    bool incomplete;
};

static void leave(struct line *line, const char *name, const char *why)
{
    import_left(line->import, line->place, "%s: %s", name, why);
    line->incomplete = true;
}

/* @param provider NULL: it is a service. @return NULL: it is left out. */
static struct lyd_node *add_member(struct line *line, const char *name, const char *argument,
                                   const char *provider, const char *type)
{
    char *unique = cluster_new_name(line->import, name, argument);
    struct lyd_node *member =
        import_entry(line->import, line->place, line->group, "member", unique, NULL);
    free(unique);
    if (member && import_leaf(line->import, line->place, member, "type", type)) {
        import_leaf(line->import, line->place, member, provider ? "provider" : "class",
                    provider ? provider : "service");
        return member;
    }
    lyd_free_tree(member);
    line->incomplete = true;
    return NULL;
}

static bool is_address(const char *word)
{
    unsigned char octets[16];
    char *alone = import_text("%.*s", (int)strcspn(word, "/"), word);
    bool is = inet_pton(AF_INET, alone, octets) == 1 || inet_pton(AF_INET6, alone, octets) == 1;
    free(alone);
    return is;
}

/* "192.0.2.1/24/eth0/192.0.2.255"; the interface may be absent. */
static void take_address(struct line *line, const char *script, char *text)
{
    if (!is_address(text)) {
        leave(line, script, "its argument is no address");
        return;
    }
    const char *address = strsep(&text, "/"), *mask = strsep(&text, "/");
    const char *third = strsep(&text, "/");
    bool is_interface = third && (third[0] < '0' || third[0] > '9');
    const char *const parameters[][2] = {
        {"ip", address},
        {"cidr_netmask", mask},
        {"nic", is_interface ? third : NULL},
        {"broadcast", is_interface ? strsep(&text, "/") : third},
        /* Heartbeat's script IPaddr2 sets it. */
        {"lvs_support", !strcmp(script, "IPaddr2") && !strchr(address, ':') ? "true" : NULL}};
    struct lyd_node *member = add_member(line, "address", address, "heartbeat", "IPaddr2");
    for (size_t i = 0; member && i < sizeof(parameters) / sizeof(*parameters); i++)
        if (parameters[i][1] && *parameters[i][1])
            cluster_parameter(line->import, line->place, member, parameters[i][0],
                              parameters[i][1]);
    if (text && *text)
        import_left(line->import, line->place, "%s: Heartbeat does not read /%s", address, text);
}

/* The next argument; NULL: there is none. ResourceManager drops those that are empty. */
static char *next_argument(char **rest)
{
    while (*rest && !strncmp(*rest, "::", 2))
        *rest += 2;
    char *argument = *rest, *end = argument ? strstr(argument, "::") : NULL;
    if (end)
        *end = '\0';
    *rest = end ? end + 2 : NULL;
    return argument && *argument ? argument : NULL;
}

/* What follows the name of a script at the beginning of a word; NULL: it is another script. */
static char *arguments_of(char *word, const char *script)
{
    size_t length = strlen(script);
    if (strncmp(word, script, length) != 0)
        return NULL;
    return !word[length]                     ? word + length
           : strncmp(word + length, "::", 2) ? NULL
                                             : word + length + 2;
}

/* A bare name is one in the folders where ldirectord looks; its OCF agent wants a whole path. */
static void take_ldirectord(struct line *line, struct lyd_node *member, const char *file)
{
    static const char *const folders[] = {"/etc/ha.d", "/etc/ha.d/conf"};
    char *paths[] = {import_text("%s/%s", folders[0], file),
                     import_text("%s/%s", folders[1], file)};
    bool second = !line->import->alone && access(paths[0], F_OK) && !access(paths[1], F_OK);
    cluster_parameter(line->import, line->place, member, "configfile",
                      *file == '/' ? file : paths[second]);
    free(paths[0]);
    free(paths[1]);
}

static void take_script(struct line *line, const struct script *script, char *rest)
{
    const char *arguments[ARGUMENTS], *type = script->type ? script->type : script->name;
    size_t count = 0;
    while (count < ARGUMENTS && script->parameters[count] &&
           (arguments[count] = next_argument(&rest)))
        count++;
    if (count < script->needed || next_argument(&rest)) {
        leave(line, script->name,
              count < script->needed ? "it has too few arguments; add a resource for it"
                                     : "it has too many arguments; add a resource for it");
        return;
    }
    struct lyd_node *member =
        add_member(line, strchr(script->name, ':') ? type : script->name, count ? arguments[0] : "",
                   script->provider ? script->provider : "heartbeat", type);
    for (size_t i = 0; member && i < count; i++)
        if (!strcmp(type, "ldirectord"))
            take_ldirectord(line, member, arguments[i]);
        else
            cluster_parameter(line->import, line->place, member, script->parameters[i],
                              arguments[i]);
}

/* ResourceManager looks into resource.d, beside haresources, before /etc/init.d. */
static bool is_in_resource_d(const struct line *line, const char *name)
{
    const char *file = line->place.file, *slash = strrchr(file, '/');
    char *path = import_text("%.*sresource.d/%s", slash ? (int)(slash - file) + 1 : 0, file, name);
    bool found = !line->import->alone && !access(path, F_OK);
    free(path);
    return found;
}

static void take_resource(struct line *line, char *word)
{
    static const char *const addresses[] = {"IPaddr", "IPaddr2", "IPv6addr"};
    char *rest;
    if (is_address(word)) {
        take_address(line, "IPaddr", word);
        return;
    }
    for (size_t i = 0; i < sizeof(addresses) / sizeof(*addresses); i++)
        if ((rest = arguments_of(word, addresses[i]))) {
            take_address(line, addresses[i], rest);
            return;
        }
    for (size_t i = 0; i < sizeof(scripts) / sizeof(*scripts); i++)
        if ((rest = arguments_of(word, scripts[i].name))) {
            take_script(line, &scripts[i], rest);
            return;
        }
    rest = word;
    const char *name = next_argument(&rest);
    if (!name || next_argument(&rest))
        leave(line, name ? name : "::",
              "Noria does not know what its arguments mean; add a resource for it");
    else if (strchr(name, '/') || is_in_resource_d(line, name))
        leave(line, name,
              "it is no service, and Noria does not know the script; add a resource "
              "for it");
    else
        add_member(line, name, "", NULL, name);
}

/* A group that lacks a resource does not start by half: Heartbeat cannot keep one stopped. */
static void finish_group(struct line *line, const char *name, const char *node,
                         const char *stickiness)
{
    struct import *import = line->import;
    if (line->incomplete && !import->for_pacemaker) {
        import_left(import, line->place, "group of %s: it is left out, as one of its resources is",
                    node);
        lyd_free_tree(line->group);
        return;
    }
    cluster_prefer(import, line->place, name, node, "100");
    if (!import->for_pacemaker)
        return;
    cluster_option(import, line->place, line->group, "resource-stickiness", stickiness);
    if (!line->incomplete)
        return;
    cluster_option(import, line->place, line->group, "target-role", "Stopped");
    import_left(import, line->place,
                "group %s: it does not start before it is complete; then take out its option "
                "target-role",
                name);
}

/* The name of a node as ha.cf has it, or NULL; Heartbeat does not look at capitals. */
static const char *spelling_of(const struct cluster_nodes *nodes, const char *node)
{
    for (size_t i = 0; nodes && i < nodes->count; i++)
        if (!strcasecmp(nodes->list[i].name, node))
            return nodes->list[i].name;
    return nodes && nodes->count ? NULL : node;
}

static void take_line(struct import *import, struct place place, char *text, const char *stickiness,
                      const struct cluster_nodes *nodes)
{
    char *rest = NULL, *first = strtok_r(text, BLANKS, &rest);
    const char *node = first ? spelling_of(nodes, first) : NULL;
    char *word = strtok_r(NULL, BLANKS, &rest);
    if (first && !node)
        import_left(import, place, "%s: ha.cf has no such node, so its group is left out", first);
    if (!node)
        return;
    if (!word) {
        import_left(import, place, "%s: no resource follows the name of the node", node);
        return;
    }
    struct line line = {.import = import, .place = place};
    if (!import->for_pacemaker)
        import_leaf(import, place, cluster_top(import, place), "engine", "heartbeat");
    char *name = cluster_new_name(import, "group", node);
    line.group = import_entry(import, place, cluster_top(import, place), "group", name, NULL);
    for (; line.group && word; word = strtok_r(NULL, BLANKS, &rest))
        take_resource(&line, word);
    if (line.group)
        finish_group(&line, name, node, stickiness);
    free(name);
}

void haresources_take(struct import *import, const char *text, const char *file,
                      const char *stickiness, const struct cluster_nodes *nodes)
{
    struct place place = {import_file(import, file), 1}, start = place;
    char *copy = import_need(strdup(text)), *rest = copy, *piece;
    char *whole = import_need(strdup(""));
    for (; (piece = strsep(&rest, "\n")); place.line++) {
        piece[strcspn(piece, "#")] = '\0';
        size_t length = strlen(piece);
        while (length && strchr(BLANKS, piece[length - 1]))
            length--;
        bool continued = length && piece[length - 1] == '\\';
        if (!*whole)
            start = place;
        char *longer = import_text("%s%.*s", whole, (int)(length - continued), piece);
        free(whole);
        whole = longer;
        if (continued)
            continue;
        take_line(import, start, whole, stickiness, nodes);
        whole[0] = '\0';
    }
    take_line(import, start, whole, stickiness, nodes);
    free(whole);
    free(copy);
}
