/*
 * Import corosync.conf(5), including the settings of votequorum(5) and corosync-qdevice(8). The
 * defaults are those of corosync 3.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "base/string_match.h"
#include "importer/cluster.h"
#include "importer/corosync/corosync_read.h"

struct reader {
    struct import *import;
    struct corosync_file file;
    struct place start;   /* The position of the totem section, or else the start of the file. */
    struct lyd_node *top; /* The container /noria-cluster:cluster in the imported tree. */
    long votes;           /* The total votes of the nodes and the quorum device. */
};

/*
 * Pairs of a setting and a value that need no import, because corosync uses the same value with the
 * corosync.conf that Noria writes. NULL matches any value, since such a setting has no effect in
 * Noria's file.
 */
static const char *const implied[][2] = {
    {"totem/version", "2"},
    {"totem/link_mode", "passive"},
    {"totem/crypto_model", "nss"},
    {"totem/config_version", "0"},
    {"totem/token_coefficient", "650"},
    {"totem/token_retransmits_before_loss_const", "4"},
    {"totem/interface/linknumber", NULL},
    {"totem/interface/ringnumber", NULL},
    {"totem/interface/knet_transport", "udp"},
    {"quorum/auto_tie_breaker_node", "lowest"},
    {"quorum/last_man_standing_window", "10000"},
    {"quorum/allow_downscale", "0"},
    {"quorum/device/timeout", "10000"},
    {"quorum/device/sync_timeout", "30000"},
    {"quorum/device/heuristics/mode", "off"},
    {"logging/to_syslog", "yes"},
    {"logging/to_stderr", "yes"},
    {"logging/to_logfile", "no"},
    {"logging/timestamp", "hires"},
    {"logging/fileline", "off"},
    {"logging/function_name", "off"},
    {"logging/debug", "off"},
    {"logging/syslog_facility", "daemon"},
    {"logging/syslog_priority", "info"},
    {"logging/logger_subsys/subsys", NULL},
    {"logging/logger_subsys/debug", "off"},
};

static const char *explain(const char *path)
{
    static const char *const reasons[][2] = {
        {"logging/", "corosync logs to syslog, with its defaults"},
        {"quorum/expected_votes", "the votes of the nodes are what is expected"},
        {"quorum/device/votes", "the device gets the votes that its algorithm needs"},
        {"totem/config_version", "Noria's file has none, and a node with one stays out of a "
                                 "cluster that has a higher one"},
    };
    for (size_t i = 0; i < COUNT(reasons); i++)
        if (starts_with(path, reasons[i][0]))
            return reasons[i][1];
    return NULL;
}

static const char *value_of(struct reader *reader, const char *path, const char *otherwise)
{
    const struct corosync_setting *setting = corosync_take(&reader->file, path, 0);
    return setting ? setting->value : otherwise;
}

/* Copy a corosync setting to a leaf of the cluster. Return whether the file has the setting. */
static bool copy(struct reader *reader, const char *path, const char *leaf)
{
    const struct corosync_setting *setting = corosync_take(&reader->file, path, 0);
    if (setting)
        import_leaf(reader->import, setting->place, reader->top, leaf, setting->value);
    return setting;
}

static void accept_number(struct reader *reader, const char *path, long number)
{
    char text[24];
    snprintf(text, sizeof(text), "%ld", number);
    corosync_accept(&reader->file, path, text);
}

/*
 * Import the cipher and the hash. secauth provides the default for both; without secauth, both
 * default to none.
 */
static void take_crypto(struct reader *reader)
{
    bool secure = !strcmp(value_of(reader, "totem/secauth", "off"), "on");
    const char *cipher = value_of(reader, "totem/crypto_cipher", secure ? "aes256" : "none");
    const struct corosync_setting *hash = corosync_take(&reader->file, "totem/crypto_hash", 0);
    bool is_signed = hash ? strcmp(hash->value, "none") != 0 : secure;
    if (!copy(reader, "totem/crypto_cipher", "totem/cipher"))
        import_leaf(reader->import, reader->start, reader->top, "totem/cipher", cipher);
    corosync_accept(&reader->file, "totem/key", NULL);
    corosync_accept(&reader->file, "totem/keyfile", NULL);
    if (!is_signed && !strcmp(cipher, "none"))
        return;
    import_left(reader->import, reader->start,
                "totem: the key of the cluster is not copied; commit totem/key with the rest, or "
                "packets are neither encrypted nor checked. A running cluster keeps its key by: "
                "noria set cluster totem key \"$(base64 -w0 /etc/corosync/authkey)\"");
    if (hash && strcmp(hash->value, "sha256") != 0)
        import_left(reader->import, hash->place,
                    "crypto_hash %s: it becomes sha256, which nodes with another one do not "
                    "understand; stop corosync on all nodes before the commit",
                    hash->value);
}

static void take_totem(struct reader *reader)
{
    const struct corosync_setting *transport = corosync_take(&reader->file, "totem/transport", 0);
    if (!copy(reader, "totem/cluster_name", "name"))
        import_left(reader->import, reader->start,
                    "totem: there is no cluster_name, so the cluster gets the name noria");
    copy(reader, "totem/token", "totem/token");
    take_crypto(reader);
    if (transport && strcmp(transport->value, "knet") != 0)
        import_left(reader->import, transport->place,
                    "transport %s: it becomes knet, which nodes with another one do not "
                    "understand; stop corosync on all nodes before the commit",
                    transport->value);
}

static void take_node(struct reader *reader, struct cluster_nodes *nodes, size_t number)
{
    struct corosync_file *file = &reader->file;
    struct cluster_node *node =
        cluster_add_node(nodes, corosync_section(file, "nodelist/node", number)->place);
    const struct {
        const char *path;
        char **text;
    } texts[] = {{"nodelist/node/name", &node->name},
                 {"nodelist/node/nodeid", &node->id},
                 {"nodelist/node/quorum_votes", &node->votes}};
    const struct corosync_setting *setting;
    for (size_t i = 0; i < COUNT(texts); i++)
        if ((setting = corosync_take(file, texts[i].path, number)))
            cluster_set(texts[i].text, setting->value);
    for (size_t link = 0; link < CLUSTER_LINKS; link++) {
        char path[48];
        snprintf(path, sizeof(path), "nodelist/node/ring%zu_addr", link);
        if ((setting = corosync_take(file, path, number)))
            cluster_set(&node->addresses[link], setting->value);
    }
}

static void take_nodes(struct reader *reader)
{
    const char *transport = value_of(reader, "totem/transport", "knet");
    const char *version =
        value_of(reader, "totem/ip_version", strcmp(transport, "udp") != 0 ? "ipv6-4" : "ipv4");
    bool positive = !strcmp(value_of(reader, "totem/clear_node_high_bit", "no"), "yes");
    struct cluster_nodes nodes = {.family = strncmp(version, "ipv4", 4) != 0 ? AF_INET6 : AF_INET,
                                  .one_family = !strchr(version, '-')};
    if (!strncmp(transport, "udp", 3))
        nodes.id_mask = positive ? INT32_MAX : UINT32_MAX;
    for (size_t number = 1; number <= reader->file.nodes; number++)
        take_node(reader, &nodes, number);
    reader->votes = cluster_count_votes(&nodes);
    if (nodes.count)
        cluster_make_nodes(reader->import, &nodes);
    else if (corosync_section(&reader->file, "totem", 0))
        import_left(reader->import, reader->start,
                    "totem: there is no nodelist; write one with the name and the ring0_addr of "
                    "each node, and import again");
}

/*
 * Import a boolean setting of votequorum, which is written as a number.
 * @return 1 for on, 0 for off, or -1 if the setting is absent or invalid.
 */
static int take_switch(struct reader *reader, const char *path, const char *leaf)
{
    const struct corosync_setting *setting = corosync_take(&reader->file, path, 0);
    char *end;
    if (!setting)
        return -1;
    long number = strtol(setting->value, &end, 10);
    if (end == setting->value || *end || number < 0 || number > UINT8_MAX) {
        import_left(reader->import, setting->place, "%s %s: corosync refuses it; write 1 or 0",
                    setting->key, setting->value);
        return -1;
    }
    import_leaf(reader->import, setting->place, reader->top, leaf, number ? "true" : "false");
    return number != 0;
}

/* Normalise the value of "tls", for which corosync-qdevice accepts several words for on and off. */
static const char *tls_of(const char *value)
{
    static const char *const words[][2] = {
        {"on", "on"}, {"yes", "on"},           {"1", "on"}, {"off", "off"}, {"no", "off"},
        {"0", "off"}, {"required", "required"}};
    for (size_t i = 0; i < COUNT(words); i++)
        if (!strcasecmp(value, words[i][0]))
            return words[i][1];
    return value;
}

static void take_device(struct reader *reader)
{
    if (strcmp(value_of(reader, "quorum/device/model", ""), "net") != 0) {
        const struct corosync_setting *device = corosync_section(&reader->file, "quorum/device", 0);
        if (device)
            import_left(reader->import, device->place, "device: its model must be net");
        return;
    }
    const struct corosync_setting *tls = corosync_take(&reader->file, "quorum/device/net/tls", 0);
    import_container(reader->import, corosync_take(&reader->file, "quorum/device/model", 0)->place,
                     reader->top, "quorum/device");
    copy(reader, "quorum/device/net/host", "quorum/device/host");
    copy(reader, "quorum/device/net/port", "quorum/device/port");
    copy(reader, "quorum/device/net/algorithm", "quorum/device/algorithm");
    copy(reader, "quorum/device/net/tie_breaker", "quorum/device/tie-breaker");
    if (tls)
        import_leaf(reader->import, tls->place, reader->top, "quorum/device/tls",
                    tls_of(tls->value));
    bool last = !strcmp(value_of(reader, "quorum/device/net/algorithm", ""), "lms");
    long votes = last ? reader->votes - 1 : 1;
    accept_number(reader, "quorum/device/votes", votes);
    reader->votes += votes;
}

static void take_quorum(struct reader *reader)
{
    const struct corosync_setting *section = corosync_section(&reader->file, "quorum", 0);
    bool pair = take_switch(reader, "quorum/two_node", "quorum/two-node") > 0;
    if (take_switch(reader, "quorum/wait_for_all", "quorum/wait-for-all") < 0 && pair)
        import_leaf(reader->import, reader->start, reader->top, "quorum/wait-for-all", "true");
    take_switch(reader, "quorum/auto_tie_breaker", "quorum/auto-tie-breaker");
    take_switch(reader, "quorum/last_man_standing", "quorum/last-man-standing");
    take_device(reader);
    accept_number(reader, "quorum/expected_votes", reader->votes);
    const struct corosync_setting *provider = corosync_take(&reader->file, "quorum/provider", 0);
    if (provider ? strcmp(provider->value, "corosync_votequorum") != 0 : reader->file.nodes > 0)
        import_left(reader->import,
                    provider  ? provider->place
                    : section ? section->place
                              : reader->start,
                    "quorum: its provider becomes corosync_votequorum, so a part of the cluster "
                    "needs most of the votes");
}

void import_corosync(struct import *import, const char *text, const char *file)
{
    struct reader reader = {.import = import, .start = {import_file(import, file), 1}};
    corosync_file_open(&reader.file, import, text, file);
    const struct corosync_setting *totem = corosync_section(&reader.file, "totem", 0);
    reader.start = totem ? totem->place : reader.start;
    if (totem || reader.file.nodes || corosync_section(&reader.file, "quorum", 0)) {
        reader.top = cluster_top(import, reader.start);
        if (totem)
            take_totem(&reader);
        take_nodes(&reader);
        take_quorum(&reader);
    }
    for (size_t i = 0; i < COUNT(implied); i++)
        corosync_accept(&reader.file, implied[i][0], implied[i][1]);
    corosync_list_unread(&reader.file, explain);
    corosync_file_close(&reader.file);
}
