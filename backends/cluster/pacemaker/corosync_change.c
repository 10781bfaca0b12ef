/*
 * Parses the old and the new corosync.conf for the settings that all nodes must agree on.
 */
#include "backends/cluster/pacemaker/corosync_change.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/model/paths.h"
#include "base/array.h"
#include "base/ip_address.h"
#include "base/string_match.h"

#define LINKS 8
#define BLANKS " \t\r"
#define USUAL_KEY "/etc/corosync/authkey"

enum setting { NAME, TRANSPORT, PORT, CIPHER, HASH, SECAUTH, KEY_FILE, KEY, SETTINGS };

struct conf_node {
    const char *name, *id, *votes, *addresses[LINKS];
};

struct conf {
    char *text; /* A heap copy of the file's text. The other strings point into it. */
    const char *settings[SETTINGS];
    struct conf_node *nodes;
    size_t count, room;
    bool two_node, tie_breaker, device;
    const char *device_votes; /* May be NULL. */
};

static char *trim(char *text)
{
    text += strspn(text, BLANKS);
    size_t length = strlen(text);
    while (length && strchr(BLANKS, text[length - 1]))
        text[--length] = '\0';
    return text;
}

static void take_of_node(struct conf_node *node, const char *key, const char *value)
{
    if (!strcmp(key, "name"))
        node->name = value;
    else if (!strcmp(key, "nodeid"))
        node->id = value;
    else if (!strcmp(key, "quorum_votes"))
        node->votes = value;
    else if (starts_with(key, "ring") && key[4] >= '0' && key[4] < '0' + LINKS &&
             !strcmp(key + 5, "_addr"))
        node->addresses[key[4] - '0'] = value;
}

static void take_of_quorum(struct conf *conf, const char *key, const char *value)
{
    if (!strcmp(key, "two_node"))
        conf->two_node = !strcmp(value, "1");
    else if (!strcmp(key, "auto_tie_breaker"))
        conf->tie_breaker = !strcmp(value, "1");
    else if (!strcmp(key, "model"))
        conf->device = true;
    else if (!strcmp(key, "votes"))
        conf->device_votes = value;
}

static void take(struct conf *conf, const char *section, const char *key, const char *value)
{
    static const char *const keys[SETTINGS] = {"cluster_name",  "transport",   "mcastport",
                                               "crypto_cipher", "crypto_hash", "secauth",
                                               "keyfile",       "key"};
    if (!strcmp(section, "nodelist") && conf->count)
        take_of_node(&conf->nodes[conf->count - 1], key, value);
    if (!strcmp(section, "quorum"))
        take_of_quorum(conf, key, value);
    for (size_t i = 0; !strcmp(section, "totem") && i < SETTINGS; i++)
        if (!strcmp(key, keys[i]))
            conf->settings[i] = value;
}

/* Fill in the missing settings with the defaults from corosync.conf(5). */
static void add_defaults(struct conf *conf)
{
    const bool secure = same_string(conf->settings[SECAUTH], "on");
    const char *const defaults[SETTINGS] = {
        "", "knet",    "5405", secure ? "aes256" : "none", secure ? "sha256" : "none",
        "", USUAL_KEY, ""};
    for (size_t i = 0; i < SETTINGS; i++)
        if (!conf->settings[i])
            conf->settings[i] = defaults[i];
}

/* Parse the text of a corosync.conf. */
static void read_conf(const char *text, struct conf *conf)
{
    const char *section = "";
    size_t depth = 0;
    char *rest = conf->text = xstrdup(text);
    for (char *line; (line = strsep(&rest, "\n"));) {
        line = trim(line);
        char *mark = *line == '#' ? NULL : strpbrk(line, "{}:");
        if (!mark)
            continue;
        const char found = *mark;
        *mark = '\0';
        if (found == ':')
            take(conf, depth ? section : "", trim(line), trim(mark + 1));
        else if (found == '}')
            depth -= depth > 0;
        else if (!depth++)
            section = trim(line);
        else if (!strcmp(section, "nodelist") && !strcmp(trim(line), "node"))
            ARRAY_APPEND(conf->nodes, conf->count, conf->room, (struct conf_node){0});
    }
    add_defaults(conf);
}

static void conf_clear(struct conf *conf)
{
    free(conf->text);
    free(conf->nodes);
}

/* Return a node's name, or its first address if it has no name. */
static const char *name_of(const struct conf_node *node)
{
    return node->name ? node->name : node->addresses[0] ? node->addresses[0] : "";
}

static unsigned long id_of(const struct conf_node *node)
{
    return node->id ? strtoul(node->id, NULL, 10) : 0;
}

/*
 * Return the node in `conf` that has the same name as `like`, or else the same node ID. Return NULL
 * if there is none.
 */
static const struct conf_node *find_node(const struct conf *conf, const struct conf_node *like)
{
    const struct conf_node *found = NULL;
    for (size_t i = 0; i < conf->count; i++) {
        if (!strcmp(name_of(&conf->nodes[i]), name_of(like)))
            return &conf->nodes[i];
        if (id_of(like) && id_of(&conf->nodes[i]) == id_of(like))
            found = &conf->nodes[i];
    }
    return found;
}

/*
 * Return the node's state if corosync reports it as a member. Otherwise, or if corosync's view is
 * unknown, return NULL.
 */
static const struct cluster_node *find_member(const struct corosync_change *change,
                                              const struct conf_node *node)
{
    const struct cluster_node *found = cluster_node_find(change->members, name_of(node));
    return found && found->member == CLUSTER_YES ? found : NULL;
}

/*
 * Return whether a link's IP address changes. Host names are not compared here, since corosync
 * itself rejects a new address for a link.
 */
static bool is_other_address(const char *present, const char *wanted)
{
    struct ip_address one, other;
    return wanted && ip_parse(present, &one) && !(ip_parse(wanted, &other) && ip_equal(one, other));
}

static enum outcome refuse_on_one_node(const struct corosync_change *change, const char *leaf,
                                       const char *what, const char *of, struct error *err)
{
    return refuse(err, TAG_IN_USE, leaf,
                  "A cluster that runs cannot take another %s%s from one node: it would split, or "
                  "keep the old one. First stop the cluster on all nodes, by '%s'. Then make this "
                  "commit on each of them, which starts it again.",
                  what, of, change->stop);
}

static enum outcome refuse_key(const struct corosync_change *change, struct error *err)
{
    if (!change->peers.grouped)
        return refuse_on_one_node(change, CLUSTER_TOP "/totem", "key", "", err);
    return refuse(err, TAG_IN_USE, CLUSTER_TOP "/totem",
                  "A cluster that runs takes another key only from all nodes at once, or it would "
                  "split. Each node has to run corosync and to take part in the commit as a member "
                  "of the group, and the commit must not be a confirmed one. Else stop the cluster "
                  "on all nodes first, by '%s'.",
                  change->stop);
}

/*
 * Reject changes of the totem settings that would split the cluster. A running corosync can change
 * its key only if all nodes have the new key in their files.
 */
static enum outcome check_totem(const struct corosync_change *change, const struct conf *present,
                                const struct conf *wanted, struct error *err)
{
    static const char *const words[] = {[NAME] = "name",
                                        [TRANSPORT] = "transport",
                                        [PORT] = "port",
                                        [CIPHER] = "cipher",
                                        [HASH] = "hash"};
    const bool agreed = present->count == 1 || change->peers.together;
    const bool has_key = strcmp(wanted->settings[HASH], "none") != 0;
    const bool had_key = strcmp(present->settings[HASH], "none") != 0;
    const bool usual = !*present->settings[KEY] && !strcmp(present->settings[KEY_FILE], USUAL_KEY);
    if (!agreed && change->adopts && had_key && usual && (!has_key || change->other_key))
        return refuse(
            err, TAG_IN_USE, CLUSTER_TOP "/totem",
            "The running cluster has a key that this configuration lacks. Take that key "
            "over, which stops nothing: 'noria set cluster totem key \"$(base64 -w0 " USUAL_KEY
            ")\"'. For another key, first stop the cluster on all nodes, by '%s'.",
            change->stop);
    if (!agreed && (has_key != had_key || (has_key && (change->other_key || !usual))))
        return refuse_key(change, err);
    for (size_t i = NAME; i <= (agreed ? PORT : HASH); i++)
        if (strcmp(present->settings[i], wanted->settings[i]) != 0)
            return refuse_on_one_node(
                change, i == NAME ? CLUSTER_TOP "/name" : CLUSTER_TOP "/totem", words[i], "", err);
    return DONE;
}

/*
 * Return whether a member stays reachable after the change. If the change removes one of the
 * member's links, another link must be working and be in both the old and the new file.
 */
static bool stays_linked(const struct conf_node *present, const struct conf_node *wanted,
                         const struct cluster_node *member)
{
    bool shared = false, loses = false, works = false;
    for (unsigned link = 0; link < LINKS; link++) {
        shared = shared || (present->addresses[link] && wanted->addresses[link]);
        loses = loses || (present->addresses[link] && !wanted->addresses[link]);
    }
    for (size_t i = 0; member && i < member->link_count; i++)
        works = works || (member->links[i].connected && member->links[i].number < LINKS &&
                          wanted->addresses[member->links[i].number]);
    return !loses || (shared && (works || !member || member->local));
}

static enum outcome check_node(const struct corosync_change *change,
                               const struct conf_node *present, const struct conf_node *wanted,
                               struct error *err)
{
    const struct cluster_node *member = find_member(change, present);
    const char *name = name_of(present);
    if (!wanted)
        return member ? refuse(err, TAG_IN_USE, CLUSTER_TOP "/node",
                               "Node %s is a member, and would go on by itself. First stop the "
                               "cluster there, by '%s'. Then make this commit on all other nodes, "
                               "and run 'crm_node --force --remove %s' on one of them.",
                               name, change->stop, name)
                      : DONE;
    if (id_of(present) && id_of(present) != id_of(wanted))
        return refuse_on_one_node(change, CLUSTER_TOP "/node", "id for ", name, err);
    if (member && strcmp(name, name_of(wanted)) != 0)
        return refuse_on_one_node(change, CLUSTER_TOP "/node", "name for ", name, err);
    for (unsigned link = 0; link < LINKS; link++)
        if (is_other_address(present->addresses[link], wanted->addresses[link]))
            return refuse(err, TAG_IN_USE, CLUSTER_TOP "/node",
                          "corosync cannot give link %u of %s another address while it runs. Add a "
                          "link with another number to all nodes, and commit that on each of them; "
                          "then delete link %u in the same way. Or stop the cluster on all nodes "
                          "first, by '%s'.",
                          link, name, link, change->stop);
    if (!stays_linked(present, wanted, member))
        return refuse(err, TAG_IN_USE, CLUSTER_TOP "/node",
                      "This deletes the last link to %s that works. First add the new link to all "
                      "nodes, and commit that on each of them.",
                      name);
    return DONE;
}

struct votes {
    unsigned long total, expected, needed;
    bool quorate;
};

/*
 * Compute the votes and the quorum after a reload, like calculate_quorum() and are_we_quorate() in
 * corosync's votequorum.c. A reload applies a new two_node, but auto_tie_breaker keeps the value
 * that corosync was started with.
 * @param without A member whose votes are not counted, or NULL.
 */
static struct votes count_votes(const struct corosync_change *change, const struct conf *present,
                                const struct conf *wanted, const char *without)
{
    const char *device = change->members->device_state;
    const bool device_votes = wanted->device && same_string(device, "voting");
    unsigned long expected = 0, total = 0, lowest = ULONG_MAX;
    bool has_lowest = false;
    for (size_t i = 0; i < wanted->count; i++) {
        const struct conf_node *node = &wanted->nodes[i];
        const struct cluster_node *known =
            cluster_node_by_id(change->members, (uint32_t)id_of(node));
        const unsigned long votes = node->votes ? strtoul(node->votes, NULL, 10) : 1;
        const bool counts =
            known && known->member == CLUSTER_YES && !(without && !strcmp(known->name, without));
        expected += votes;
        total += counts ? votes : 0;
        if (id_of(node) < lowest) {
            lowest = id_of(node);
            has_lowest = counts;
        }
    }
    if (device_votes || (wanted->device && !wanted->device_votes)) {
        const unsigned long votes =
            wanted->device_votes ? strtoul(wanted->device_votes, NULL, 10) : expected - 1;
        expected += votes;
        total += device_votes ? votes : 0;
    }
    const unsigned long needed = wanted->two_node && !present->tie_breaker ? 1 : expected / 2 + 1;
    const bool wins_tie = present->tie_breaker && has_lowest && 2 * total == expected;
    return (struct votes){total, expected, needed, total >= needed || wins_tie};
}

static enum outcome check_votes(const struct corosync_change *change, const struct conf *present,
                                const struct conf *wanted, struct error *err)
{
    const struct votes votes = count_votes(change, present, wanted, NULL);
    if (votes.quorate)
        return DONE;
    return refuse(
        err, TAG_IN_USE, CLUSTER_TOP "/node",
        "The cluster would lose its quorum: it would have %lu of %lu votes, and need %lu. "
        "First start or delete the nodes that are down, and add new nodes one at a time.%s",
        votes.total, votes.expected, votes.needed,
        wanted->count == 2 ? " For two nodes, set 'quorum two-node true'." : "");
}

enum outcome corosync_change_check(const struct corosync_change *change, struct error *err)
{
    CLEANUP(conf_clear) struct conf present = {0}, wanted = {0};
    read_conf(change->present, &present);
    read_conf(change->wanted, &wanted);
    enum outcome outcome = check_totem(change, &present, &wanted, err);
    for (size_t i = 0; outcome == DONE && i < present.count; i++)
        outcome = check_node(change, &present.nodes[i], find_node(&wanted, &present.nodes[i]), err);
    if (outcome == DONE && change->members && change->members->quorate == CLUSTER_YES)
        outcome = check_votes(change, &present, &wanted, err);
    /* The other nodes have the change already, and may serve: they must not be stopped. */
    if (outcome == REFUSED && change->peers.catches_up) {
        error_clear(err);
        refuse(err, TAG_IN_USE, CLUSTER_TOP,
               "The cluster that runs on this node cannot take the group's settings. Stop it on "
               "this node alone, by '%s'. The agent then starts it with those settings.",
               change->stop);
    }
    return outcome;
}

enum cluster_truth corosync_change_quorum(const struct corosync_change *change, const char *without)
{
    CLEANUP(conf_clear) struct conf present = {0}, wanted = {0};
    const enum cluster_truth quorate = change->members->quorate;
    read_conf(change->present, &present);
    read_conf(change->wanted, &wanted);
    /*
     * Predict only if the calculation matches the actual quorum for the current file. With
     * wait_for_all or last_man_standing, the file alone does not determine the quorum.
     */
    if (count_votes(change, &present, &present, NULL).quorate != (quorate == CLUSTER_YES))
        return quorate;
    return count_votes(change, &present, &wanted, without).quorate ? CLUSTER_YES : CLUSTER_NO;
}

bool corosync_conf_is_loopback(const char *text)
{
    CLEANUP(conf_clear) struct conf conf = {0};
    read_conf(text, &conf);
    return conf.count == 1 && same_string(conf.nodes->addresses[0], "127.0.0.1");
}
