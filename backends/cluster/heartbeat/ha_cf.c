/*
 * Generates ha.cf and authkeys, as ha.cf(5) and authkeys(5) describe them.
 */
#include <ifaddrs.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>

#include "agent/datastore/lookup.h"
#include "backends/cluster/heartbeat/directives.h"
#include "backends/cluster/heartbeat/files.h"
#include "backends/cluster/model/node_list.h"
#include "backends/cluster/model/paths.h"
#include "base/ip_address.h"
#include "base/text.h"

/*
 * Check only that an option is known, and that its value is a single word. settings.c checks the
 * value itself.
 */
static enum outcome check_option(const struct lyd_node *option, struct error *err)
{
    const char *name = leaf_value(option, "name"), *value = leaf_value(option, "value");
    if (!heartbeat_is_option(name))
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, CLUSTER_TOP "/option",
                      "%s is no directive of ha.cf that can be set as an option.", name);
    if (!*value || strpbrk(value, " \t\r\n#"))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/option",
                      "The value of %s is to be one word without \"#\".", name);
    return DONE;
}

/*
 * Write the options and timeouts. They must precede the links, because udpport applies only to the
 * links after it.
 */
static enum outcome put_settings(const struct schema *schema, const struct snapshot *snapshot,
                                 const struct lyd_node *top, struct text *out, struct error *err)
{
    unsigned long dead = leaf_number(top, "totem/token");
    struct {
        const char *name;
        unsigned long value;
    } times[] = {{"keepalive", dead / 5},
                 {"warntime", dead / 2},
                 {"initdead", dead * 2 < 10000 ? 10000 : dead * 2}};
    EACH_ENTRY(schema, snapshot, CLUSTER_TOP "/option", entry) {
        const struct lyd_node *option = entry->node;
        if (check_option(option, err) != DONE)
            return REFUSED;
        text_printf(out, "%s %s\n", leaf_value(option, "name"), leaf_value(option, "value"));
    }
    text_printf(out, "cluster %s\ndeadtime %lums\n", leaf_value(top, "name"), dead);
    for (size_t i = 0; i < COUNT(times); i++)
        if (!lookup_entry(schema, snapshot, CLUSTER_TOP "/option", times[i].name))
            text_printf(out, "%s %lums\n", times[i].name, times[i].value);
    /*
     * This line allows noria-heartbeat to send Heartbeat messages, by which the nodes exchange
     * checksums of their files.
     */
    text_add_string(out, "apiauth noria uid=root\n");
    if (!lookup_entry(schema, snapshot, CLUSTER_TOP "/option", "logfacility"))
        text_add_string(out, "logfacility daemon\n");
    if (!lookup_entry(schema, snapshot, CLUSTER_TOP "/option", "auto_failback"))
        text_add_string(out, "auto_failback on\n");
    return DONE;
}

/*
 * Find the name of this node's interface that has the given address. Return whether there is one.
 */
static bool find_interface(const char *address, char name[64])
{
    struct ifaddrs *all = NULL;
    struct ip_address wanted;
    bool found = false;
    if (!ip_parse(address, &wanted) || getifaddrs(&all))
        return false;
    for (struct ifaddrs *one = all; one && !found; one = one->ifa_next) {
        found = ip_equal(ip_of_socket(one->ifa_addr), wanted);
        if (found)
            snprintf(name, 64, "%s", one->ifa_name);
    }
    freeifaddrs(all);
    return found;
}

/*
 * Write a ucast line for each link, from the interface with this node's address to the other node's
 * address.
 */
static enum outcome put_links(const struct lyd_node *here, const struct lyd_node *other,
                              struct text *out, struct error *err)
{
    char interface[64];
    CHILDREN(other, "link", link) {
        const char *number = leaf_value(link, "number"), *to = leaf_value(link, "address");
        const char *from = cluster_link_address(here, number);
        if (!from)
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node",
                          "Both nodes need an address on link %s.", number);
        if (!find_interface(from, interface))
            return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node",
                          "No interface of this node has the address %s of link %s.", from, number);
        text_printf(out, "ucast%s %s %s\n", strchr(to, ':') ? "6" : "", interface, to);
    }
    return DONE;
}

static enum outcome put_nodes(const struct schema *schema, const struct snapshot *snapshot,
                              struct text *out, struct error *err)
{
    const struct entry_list list = lookup_list(schema, snapshot, CLUSTER_TOP "/node");
    const struct lyd_node *here = NULL, *other = NULL;
    struct utsname own;
    if (list.count != 2)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node",
                      "Heartbeat moves resources between two nodes, and %zu are configured.",
                      list.count);
    uname(&own);
    for (size_t i = 0; i < list.count; i++) {
        const struct lyd_node *node = list.entries[i]->node;
        if (!strcasecmp(leaf_value(node, "name"), own.nodename))
            here = node;
        else
            other = node;
        if (strcmp(leaf_value(node, "votes"), "1") != 0)
            return refuse(err, TAG_OPERATION_NOT_SUPPORTED, CLUSTER_TOP "/node/votes",
                          "Heartbeat counts no votes: leave them out.");
        text_printf(out, "node %s\n", leaf_value(node, "name"));
    }
    if (!here || !other)
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node",
                      "This node, %s, is none of them: give the nodes their host names.",
                      own.nodename);
    return put_links(here, other, out, err);
}

enum outcome heartbeat_make_ha_cf(const struct schema *schema, const struct snapshot *snapshot,
                                  char **text, struct error *err)
{
    const struct lyd_node *top = lookup_container(schema, snapshot, CLUSTER_TOP);
    struct text out = {0};
    text_add_string(&out, HEARTBEAT_MARK);
    enum outcome outcome = put_settings(schema, snapshot, top, &out, err);
    if (outcome == DONE)
        outcome = put_nodes(schema, snapshot, &out, err);
    *text = text_take(&out);
    return outcome;
}

/*
 * A secret in authkeys must be a single word of limited length, so the SHA-512 of the key is used.
 */
enum outcome heartbeat_make_authkeys(const struct lyd_node *top, char **text, struct error *err)
{
    const struct lyd_node *key = child_node(child_node(top, "totem"), "key");
    unsigned char digest[EVP_MAX_MD_SIZE];
    char secret[2 * EVP_MAX_MD_SIZE + 1] = "";
    struct lyd_value_binary *value;
    unsigned length = 0;
    if (key && strcmp(leaf_value(top, "totem/cipher"), "none") != 0)
        return refuse(err, TAG_OPERATION_NOT_SUPPORTED, CLUSTER_TOP "/totem/cipher",
                      "Heartbeat signs packets with the key, and does not encrypt them: set cipher "
                      "to none.");
    if (key) {
        LYD_VALUE_GET(&((const struct lyd_node_term *)key)->value, value);
        if (EVP_Digest(value->data, value->size, digest, &length, EVP_sha512(), NULL) != 1)
            return fail_memory(err);
    }
    for (unsigned i = 0; i < length; i++)
        snprintf(secret + 2 * (size_t)i, 3, "%02x", digest[i]);
    *text = xformat("%sauth 1\n1 %s%s\n", HEARTBEAT_MARK, key ? "sha1 " : "crc", secret);
    explicit_bzero(secret, sizeof(secret));
    explicit_bzero(digest, sizeof(digest));
    return DONE;
}
