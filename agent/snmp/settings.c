#include "agent/snmp/settings.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/mib/foreign_notification.h"
#include "base/ip_address.h"

#define TEXT_MAX 255
#define TOP "/noria-agent:snmp-agent"

/* The notifications of other MIBs; VRRP's are sent unless it is said otherwise. */
static unsigned foreign_of(const struct lyd_node *node)
{
    return (leaf_flag(node, "keepalived-notifications") ? SNMP_FOREIGN_KEEPALIVED : 0) |
           (leaf_flag(node, "pacemaker-notifications") ? SNMP_FOREIGN_PACEMAKER : 0) |
           (leaf_is(node, "vrrp-notifications", "false") ? 0 : SNMP_FOREIGN_VRRP);
}

/* A DisplayString has 255 octets at most (RFC 2579); YANG can count characters alone. */
static enum outcome check_text(const struct lyd_node *node, const char *name, struct error *err)
{
    const size_t length = strlen(leaf_value_or(node, name, ""));
    if (length <= TEXT_MAX)
        return DONE;
    char path[64];
    snprintf(path, sizeof(path), TOP "/%s", name);
    return refuse(err, TAG_INVALID_VALUE, path,
                  "The %s has %zu octets of UTF-8, SNMP takes %d: shorten it.", name, length,
                  TEXT_MAX);
}

static enum outcome set_general(struct snmp_settings *settings, const struct lyd_node *node,
                                struct error *err)
{
    if (check_text(node, "contact", err) != DONE || check_text(node, "location", err) != DONE)
        return REFUSED;
    settings->host_mibs = leaf_flag(node, "host-mibs");
    settings->rate = leaf_number_or(node, "notification-rate", 20);
    settings->foreign = foreign_of(node);
    settings->mode = leaf_is(node, "mode", "agentx") ? SNMP_AGENTX : SNMP_MASTER;
    if (leaf_is(node, "enabled", "false"))
        settings->mode = SNMP_OFF;
    settings->agentx_socket = xstrdup(leaf_value_or(node, "agentx-socket", "/var/agentx/master"));
    settings->agentx_writer = xstrdup(leaf_value(node, "agentx-write-as"));
    settings->contact = xstrdup(leaf_value(node, "contact"));
    settings->location = xstrdup(leaf_value(node, "location"));
    return DONE;
}

static enum outcome set_address(struct snmp_address *address, const struct entry *entry,
                                struct error *err)
{
    const char *text = leaf_value(entry->node, "address");
    const char *port = leaf_value_or(entry->node, "port", "161");
    bool v6 = text && strchr(text, ':');
    bool tcp = leaf_is(entry->node, "transport", "tcp");

    if (!text)
        return fail(err, TAG_OPERATION_FAILED, entry->unit->path, "an address is missing");
    socket_address_parse(text, (uint16_t)strtoul(port, NULL, 10), &address->socket);
    address->socktype = tcp ? SOCK_STREAM : SOCK_DGRAM;
    address->path = xformat("%s%s/address", entry->unit->path, entry->key);
    address->spec = xformat("%s%s:%s%s%s:%s", tcp ? "tcp" : "udp", v6 ? "6" : "", v6 ? "[" : "",
                            text, v6 ? "]" : "", port);
    return DONE;
}

static bool read_network(const char *text, struct snmp_network *network)
{
    char net[INET6_ADDRSTRLEN];
    size_t length = strcspn(text, "/");

    if (!text[length] || length >= sizeof(net))
        return false;
    memcpy(net, text, length);
    net[length] = '\0';
    network->prefix = (unsigned)strtoul(text + length + 1, NULL, 10);
    network->family = strchr(net, ':') ? AF_INET6 : AF_INET;
    return inet_pton(network->family, net, network->net) == 1;
}

static enum outcome set_community(struct snmp_community *community, const struct entry *entry,
                                  struct error *err)
{
    community->name = xstrdup(leaf_value_or(entry->node, "name", ""));
    community->length = strlen(community->name);
    community->writer = xstrdup(leaf_value(entry->node, "write-as"));
    community->view = xstrdup(leaf_value(entry->node, "view"));
    community->sources = xcalloc(lookup_count(entry->node, "source"), sizeof(*community->sources));
    CHILDREN(entry->node, "source", source)
        if (!read_network(lyd_get_value(source), &community->sources[community->source_count++]))
            return fail(err, TAG_OPERATION_FAILED, entry->unit->path, "%s is no prefix",
                        lyd_get_value(source));
    return DONE;
}

static void set_managers(struct snmp_settings *settings, const struct schema *schema,
                         const struct snapshot *snapshot)
{
    struct entry_list list = lookup_list(schema, snapshot, TOP "/user");

    settings->users = xcalloc(list.count, sizeof(*settings->users));
    for (size_t i = 0; i < list.count; i++)
        snmp_user_read(&settings->users[settings->user_count++], list.entries[i]->node);

    list = lookup_list(schema, snapshot, TOP "/target");
    settings->destinations = xcalloc(list.count, sizeof(*settings->destinations));
    for (size_t i = 0; i < list.count; i++)
        snmp_destination_read(&settings->destinations[settings->destination_count++],
                              list.entries[i]->node);

    list = lookup_list(schema, snapshot, TOP "/view");
    settings->views = xcalloc(list.count, sizeof(*settings->views));
    for (size_t i = 0; i < list.count; i++)
        snmp_view_read(&settings->views[settings->view_count++], list.entries[i]->node);
}

static enum outcome fill(struct snmp_settings *settings, const struct schema *schema,
                         const struct snapshot *snapshot, struct error *err)
{
    if (set_general(settings, lookup_container(schema, snapshot, TOP), err) != DONE)
        return FAILED;

    struct entry_list list = lookup_list(schema, snapshot, TOP "/listen");
    settings->addresses = xcalloc(list.count, sizeof(*settings->addresses));
    for (size_t i = 0; i < list.count; i++) {
        struct snmp_address *address = &settings->addresses[settings->address_count++];
        if (set_address(address, list.entries[i], err) != DONE)
            return FAILED;
    }

    list = lookup_list(schema, snapshot, TOP "/community");
    settings->communities = xcalloc(list.count, sizeof(*settings->communities));
    for (size_t i = 0; i < list.count; i++) {
        struct snmp_community *community = &settings->communities[settings->community_count++];
        if (set_community(community, list.entries[i], err) != DONE)
            return FAILED;
    }
    set_managers(settings, schema, snapshot);
    return DONE;
}

enum outcome snmp_settings_new(const struct schema *schema, const struct snapshot *snapshot,
                               struct snmp_settings **settings, struct error *err)
{
    struct snmp_settings *made = xcalloc(1, sizeof(*made));

    if (fill(made, schema, snapshot, err) != DONE) {
        snmp_settings_free(made);
        return FAILED;
    }
    *settings = made;
    return DONE;
}

void snmp_settings_free(struct snmp_settings *settings)
{
    if (!settings)
        return;
    for (size_t i = 0; i < settings->address_count; i++) {
        free(settings->addresses[i].path);
        free(settings->addresses[i].spec);
    }
    for (size_t i = 0; i < settings->community_count; i++) {
        free(settings->communities[i].name);
        free(settings->communities[i].writer);
        free(settings->communities[i].view);
        free(settings->communities[i].sources);
    }
    for (size_t i = 0; i < settings->user_count; i++)
        snmp_user_clear(&settings->users[i]);
    for (size_t i = 0; i < settings->view_count; i++)
        snmp_view_clear(&settings->views[i]);
    for (size_t i = 0; i < settings->destination_count; i++)
        snmp_destination_clear(&settings->destinations[i]);
    free(settings->destinations);
    free(settings->users);
    free(settings->views);
    free(settings->agentx_writer);
    free(settings->contact);
    free(settings->location);
    free(settings->addresses);
    free(settings->communities);
    free(settings->agentx_socket);
    free(settings);
}

bool snmp_settings_have(const struct snmp_settings *settings, const char *spec)
{
    for (size_t i = 0; settings && i < settings->address_count; i++) {
        if (!strcmp(settings->addresses[i].spec, spec))
            return true;
    }
    return false;
}

/* --- who may read --- */

static bool is_in_prefix(const unsigned char *address, const unsigned char *net, unsigned prefix)
{
    unsigned octets = prefix / 8, bits = prefix % 8;

    if (memcmp(address, net, octets))
        return false;
    return !bits || !((address[octets] ^ net[octets]) >> (8 - bits));
}

static bool is_in_network(const struct snmp_network *network, const struct sockaddr *from)
{
    if (from->sa_family == AF_INET)
        return network->family == AF_INET &&
               is_in_prefix((const void *)&((const struct sockaddr_in *)from)->sin_addr,
                            network->net, network->prefix);
    if (from->sa_family != AF_INET6)
        return false;

    const struct in6_addr *six = &((const struct sockaddr_in6 *)from)->sin6_addr;
    if (network->family == AF_INET)
        return IN6_IS_ADDR_V4MAPPED(six) &&
               is_in_prefix(six->s6_addr + 12, network->net, network->prefix);
    return is_in_prefix(six->s6_addr, network->net, network->prefix);
}

static bool is_from(const struct snmp_community *community, const struct sockaddr *from)
{
    for (size_t i = 0; from && i < community->source_count; i++)
        if (is_in_network(&community->sources[i], from))
            return true;
    return !community->source_count;
}

const struct snmp_community *snmp_settings_admit(const struct snmp_settings *settings,
                                                 const unsigned char *community, size_t length,
                                                 const struct sockaddr *from)
{
    for (size_t i = 0; i < settings->community_count; i++) {
        const struct snmp_community *own = &settings->communities[i];
        if (own->length == length && !memcmp(own->name, community, length) && is_from(own, from))
            return own;
    }
    return NULL;
}

const struct snmp_user *snmp_settings_user(const struct snmp_settings *settings, const char *name,
                                           size_t length)
{
    for (size_t i = 0; i < settings->user_count; i++) {
        const struct snmp_user *user = &settings->users[i];
        if (strlen(user->name) == length && !memcmp(user->name, name, length))
            return user;
    }
    return NULL;
}

const struct snmp_view *snmp_settings_view(const struct snmp_settings *settings, const char *name)
{
    static const struct snmp_view empty = {0};
    for (size_t i = 0; name && i < settings->view_count; i++) {
        if (!strcmp(settings->views[i].name, name))
            return &settings->views[i];
    }
    return name ? &empty : NULL;
}
