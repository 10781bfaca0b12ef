/*
 * Writes corosync.conf(5), with each brace and each setting on a line of its own.
 */
#include "backends/cluster/pacemaker/corosync_conf.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/model/paths.h"
#include "base/text.h"

const struct lyd_node *corosync_conf_top(const struct schema *schema,
                                         const struct snapshot *snapshot)
{
    return lookup_container(schema, snapshot, CLUSTER_TOP);
}

size_t corosync_conf_node_count(const struct schema *schema, const struct snapshot *snapshot)
{
    return lookup_list(schema, snapshot, CLUSTER_TOP "/node").count;
}

static void put_totem(struct text *out, const struct lyd_node *top, const char *key_file)
{
    bool encrypted = leaf_value(top, "totem/key");
    const char *cipher = leaf_value(top, "totem/cipher");
    text_printf(out,
                "totem {\n  version: 2\n  cluster_name: %s\n  transport: knet\n  token: %s\n"
                "  crypto_cipher: %s\n  crypto_hash: %s\n",
                leaf_value(top, "name"), leaf_value(top, "totem/token"),
                encrypted ? cipher : "none", encrypted ? "sha256" : "none");
    if (encrypted && key_file)
        text_printf(out, "  keyfile: %s\n", key_file);
    text_add_string(out, "}\n");
}

static void put_node(struct text *out, const struct lyd_node *node)
{
    text_printf(out, "  node {\n    name: %s\n    nodeid: %s\n    quorum_votes: %s\n",
                leaf_value(node, "name"), leaf_value(node, "id"), leaf_value(node, "votes"));
    CHILDREN(node, "link", link)
        text_printf(out, "    ring%s_addr: %s\n", leaf_value(link, "number"),
                    leaf_value(link, "address"));
    text_add_string(out, "  }\n");
}

const struct lyd_node *corosync_conf_device(const struct lyd_node *top)
{
    return child_node(child_node(top, "quorum"), "device");
}

/*
 * Write the quorum device's section, with the number of votes that corosync-qdevice(8) requires for
 * the algorithm.
 */
static void put_device(struct text *out, const struct lyd_node *device)
{
    static const char *const names[][2] = {{"host", "host"},
                                           {"port", "port"},
                                           {"tls", "tls"},
                                           {"algorithm", "algorithm"},
                                           {"tie-breaker", "tie_breaker"}};
    bool halves = !strcmp(leaf_value(device, "algorithm"), "ffsplit");
    text_printf(out, "  device {\n    model: net\n%s    net {\n", halves ? "    votes: 1\n" : "");
    for (size_t i = 0; i < COUNT(names); i++)
        text_printf(out, "      %s: %s\n", names[i][1], leaf_value(device, names[i][0]));
    text_add_string(out, "    }\n  }\n");
}

bool corosync_conf_waits(const struct lyd_node *top)
{
    /* two_node implies wait_for_all (see votequorum(5)). */
    return leaf_is(
        top, leaf_value(top, "quorum/wait-for-all") ? "quorum/wait-for-all" : "quorum/two-node",
        "true");
}

void corosync_conf_drop_implied(char *text)
{
    static const char *const pairs[] = {"two_node: 0\n  wait_for_all: 0\n",
                                        "two_node: 1\n  wait_for_all: 1\n"};
    for (size_t i = 0; i < COUNT(pairs); i++) {
        char *found = strstr(text, pairs[i]);
        const char *rest = found ? found + strlen(pairs[i]) : NULL;
        if (found)
            memmove(strchr(found, '\n') + 1, rest, strlen(rest) + 1);
    }
}

/* A running corosync changes wait_for_all along with two_node, but only if its file is silent. */
static void put_quorum(struct text *out, const struct lyd_node *top)
{
    text_printf(out, "quorum {\n  provider: corosync_votequorum\n  two_node: %d\n",
                leaf_is(top, "quorum/two-node", "true"));
    if (leaf_value(top, "quorum/wait-for-all"))
        text_printf(out, "  wait_for_all: %d\n", corosync_conf_waits(top));
    text_printf(out, "  auto_tie_breaker: %d\n  last_man_standing: %d\n",
                leaf_is(top, "quorum/auto-tie-breaker", "true"),
                leaf_is(top, "quorum/last-man-standing", "true"));
    if (corosync_conf_device(top))
        put_device(out, corosync_conf_device(top));
    text_add_string(out, "}\n");
}

char *corosync_conf_make(const struct schema *schema, const struct snapshot *snapshot,
                         const char *key_file)
{
    const struct lyd_node *top = corosync_conf_top(schema, snapshot);
    struct text out = {0};
    if (!top)
        return NULL;
    text_add_string(&out, COROSYNC_CONF_MARK ": the next commit writes it anew.\n");
    put_totem(&out, top, key_file);
    text_add_string(&out, "nodelist {\n");
    EACH_ENTRY(schema, snapshot, CLUSTER_TOP "/node", entry)
        put_node(&out, entry->node);
    text_add_string(&out, "}\n");
    put_quorum(&out, top);
    text_add_string(&out, "logging {\n  to_syslog: yes\n}\n");
    return text_take(&out);
}
