/*
 * Interfaces of instances and groups.
 */
#include "backends/vrrp/links.h"

#include <net/if.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "backends/vrrp/model/source.h"
#include "base/string_match.h"

const struct ifaddrs *vrrp_links_find(const struct ifaddrs *links, const char *name)
{
    for (; name && links; links = links->ifa_next)
        if (!strcmp(links->ifa_name, name) &&
            (!links->ifa_addr || links->ifa_addr->sa_family == AF_PACKET))
            return links;
    return NULL;
}

const struct sockaddr_ll *vrrp_links_find_hardware(const struct ifaddrs *links, const char *name)
{
    const struct ifaddrs *link = vrrp_links_find(links, name);
    return link ? (const struct sockaddr_ll *)link->ifa_addr : NULL;
}

static void add_index(const struct ifaddrs *links, struct lyd_node *node, const char *name)
{
    const struct sockaddr_ll *link = vrrp_links_find_hardware(links, name);
    if (link)
        state_add_number(node, "if-index", (uint64_t)link->sll_ifindex);
}

/* keepalived chooses the name of an interface with a MAC of its own: "vrrp.5", "vrrp6.5", ... */
static const struct sockaddr_ll *find_virtual(const struct ifaddrs *links,
                                              const struct lyd_node *instance)
{
    const char *family = leaf_value(instance, "address-family");
    int router = atoi(leaf_value(instance, "virtual-router-id"));
    uint8_t mac[6] = {0, 0, 0x5e, 0, family && !strcmp(family, "ipv6") ? 2 : 1, (uint8_t)router};
    const char *address = leaf_value(instance, "virtual-mac/address");
    if (address)
        sscanf(address, "%hhx:%hhx:%hhx:%hhx:%hhx:%hhx", &mac[0], &mac[1], &mac[2], &mac[3],
               &mac[4], &mac[5]);
    for (; links; links = links->ifa_next) {
        const struct sockaddr_ll *link = (const struct sockaddr_ll *)links->ifa_addr;
        if (link && link->sll_family == AF_PACKET && link->sll_halen == sizeof(mac) &&
            !memcmp(link->sll_addr, mac, sizeof(mac)))
            return link;
    }
    return NULL;
}

/* Of the interface that has the addresses. */
static void add_hardware(const struct ifaddrs *links, struct lyd_node *node)
{
    char text[3 * sizeof(((struct sockaddr_ll *)0)->sll_addr) + 1] = "";
    const char *own = leaf_value(node, "virtual-mac/interface");
    const struct sockaddr_ll *link =
        child_node(node, "virtual-mac") && !own
            ? find_virtual(links, node)
            : vrrp_links_find_hardware(links, own ? own : leaf_value(node, "interface"));
    if (!link || !link->sll_halen || link->sll_halen > sizeof(link->sll_addr))
        return;
    for (size_t i = 0; i < link->sll_halen; i++)
        snprintf(text + 3 * i, 4, "%02x:", link->sll_addr[i]);
    text[3 * link->sll_halen - 1] = '\0';
    state_add(node, "phys-address", text);
}

const char *vrrp_links_find_source(const struct node_addresses *links,
                                   const struct lyd_node *instance, struct ip_address last,
                                   char text[INET6_ADDRSTRLEN])
{
    const struct vrrp_source_facts facts = {links, .last = last, .keeps_last = true};
    const struct ifaddrs *entry = vrrp_source_find(instance, &facts).entry;
    return entry ? ip_text(ip_of_socket(entry->ifa_addr), text)
                 : leaf_value(instance, "source-address");
}

static bool has_index(const struct lyd_node *node)
{
    return node->schema && node->schema->nodetype == LYS_LIST &&
           lys_find_child(node->schema, node->schema->module, "if-index", 0, LYS_LEAF, 0);
}

/* The interface that something has; addresses have the instance's unless they say so. */
static void add_one(const struct ifaddrs *links, struct lyd_node *node, const char *inherited)
{
    const char *own = leaf_value(node, "interface");
    bool inherits = strstr(node->schema->name, "-address") != NULL;
    add_index(links, node, own || !inherits ? own : inherited);
}

static void add_named(struct node_addresses *addresses, struct lyd_node *node,
                      const struct entry_choice *choice)
{
    struct lyd_node *child;
    LY_LIST_FOR(lyd_child(node), child)
    {
        if (!has_index(child) || !entry_choice_wants(choice, child->schema))
            continue;
        if (vrrp_is_wanted(choice, child, "if-index")) {
            node_addresses_read(addresses);
            add_one(addresses->list, child, leaf_value(node, "interface"));
        }
        add_named(addresses, child, choice); /* the next hops of a route */
    }
}

bool vrrp_is_wanted(const struct entry_choice *choice, const struct lyd_node *node,
                    const char *child)
{
    /* A reader names few parts, but lys_find_child() would search all children of the schema. */
    for (size_t i = 0; i < choice->part_count; i++)
        for (const struct lysc_node *part = choice->parts[i]; part; part = part->parent)
            if (lysc_data_parent(part) == node->schema && !strcmp(part->name, child))
                return true;
    return entry_choice_is_whole(choice, node->schema);
}

void vrrp_links_add(struct node_addresses *addresses, struct lyd_node *node,
                    struct ip_address source, const struct entry_choice *choice)
{
    const bool is_instance = !strcmp(node->schema->name, "instance");
    const bool wants_index = is_instance
                                 ? vrrp_is_wanted(choice, node, "if-index")
                                 : starts_with(node->schema->name, "static-") && has_index(node);
    const bool wants_hardware = is_instance && vrrp_is_wanted(choice, node, "phys-address");
    /* A master's master-address is its primary-address. */
    const bool wants_source = is_instance && (vrrp_is_wanted(choice, node, "primary-address") ||
                                              vrrp_is_wanted(choice, node, "master-address"));
    add_named(addresses, node, choice);
    if (wants_index || wants_hardware || wants_source)
        node_addresses_read(addresses);
    if (wants_index)
        add_index(addresses->list, node, leaf_value(node, "interface"));
    if (wants_hardware)
        add_hardware(addresses->list, node);
    char text[INET6_ADDRSTRLEN];
    if (wants_source)
        state_add(node, "primary-address", vrrp_links_find_source(addresses, node, source, text));
}
