/*
 * What others read of the states, on any thread.
 */
#include <arpa/inet.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/vrrp/keepalived/states.h"
#include "backends/vrrp/links.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/objects.h"

static void add_counters(struct lyd_node *node, const struct vrrp_counters *counters)
{
    const struct {
        const char *leaf;
        unsigned long long value;
    } leaves[] = {
        {"statistics/master-transitions", counters->became_master},
        {"statistics/advertisements-received", counters->advertisements_received},
        {"statistics/advertisements-sent", counters->advertisements_sent},
        {"statistics/interval-errors", counters->interval_errors},
        {"statistics/packet-length-errors", counters->packet_length_errors},
        {"statistics/ttl-errors", counters->ttl_errors},
        {"statistics/address-list-errors", counters->address_list_errors},
        {"statistics/invalid-types", counters->invalid_types},
        {"statistics/authentication-errors", counters->invalid_authentication_types +
                                                 counters->authentication_mismatches +
                                                 counters->authentication_failures},
        {"statistics/invalid-authentication-types", counters->invalid_authentication_types},
        {"statistics/authentication-mismatches", counters->authentication_mismatches},
        {"statistics/authentication-failures", counters->authentication_failures},
        {"statistics/priority-zero-received", counters->priority_zero_received},
        {"statistics/priority-zero-sent", counters->priority_zero_sent},
    };
    for (size_t i = 0; i < COUNT(leaves); i++)
        state_add_number(node, leaves[i].leaf, leaves[i].value);
}

/* Whether a text is an address of the instance's family that a router can have. */
static bool is_router(const char *text, bool ipv6)
{
    struct in6_addr wide;
    struct in_addr narrow;
    return ipv6 ? inet_pton(AF_INET6, text, &wide) == 1 && !IN6_IS_ADDR_MULTICAST(&wide)
                : inet_pton(AF_INET, text, &narrow) == 1;
}

static void add_role(struct lyd_node *node, const struct vrrp_states *states,
                     const struct vrrp_item *item, const struct entry_choice *choice)
{
    if (vrrp_is_wanted(choice, node, "addresses-placed"))
        state_add_flag(node, "addresses-placed", item->placed);
    if (item->wanted && vrrp_is_wanted(choice, node, "wanted-state"))
        state_add(node, "wanted-state", vrrp_state_name(item->wanted));
    if ((item->state != VRRP_MASTER || item->reason) &&
        vrrp_is_wanted(choice, node, "new-master-reason"))
        state_add(node, "new-master-reason", vrrp_reason_name(item->reason));
    const char *own = leaf_value(node, "primary-address");
    const bool ipv6 = leaf_is(node, "address-family", "ipv6");
    const char *master = item->state == VRRP_MASTER   ? own
                         : item->state == VRRP_BACKUP ? item->master
                                                      : NULL;
    if (master && is_router(master, ipv6))
        state_add(node, "master-address", master);
    if (*item->member_of)
        state_add(node, "member-of", item->member_of);
    if (vrrp_is_wanted(choice, node, "up-since"))
        state_add_time(node, "up-since", item->up_since);
    const char *address = leaf_value_or(node, "multicast-destination", states->groups[ipv6]);
    if (*address && !child_node(node, "unicast-peer") &&
        vrrp_is_wanted(choice, node, "group-address"))
        state_add(node, "group-address", address);
}

static void add_instance(struct lyd_node *node, const struct vrrp_states *states,
                         const struct vrrp_item *item, const struct entry_choice *choice)
{
    add_role(node, states, item, choice);
    if (item->priority >= 0 && item->state != VRRP_INITIALIZE &&
        vrrp_is_wanted(choice, node, "effective-priority"))
        state_add_number(node, "effective-priority", (uint64_t)item->priority);
    if (vrrp_is_wanted(choice, node, "master-transitions"))
        state_add_number(node, "master-transitions", item->to_master);
    if (item->counted && vrrp_is_wanted(choice, node, "statistics")) {
        state_add_time(node, "statistics/discontinuity-time", states->running_since);
        add_counters(node, &item->counters);
    }
    if (item->order.kind == VRRP_ORDER_FAIL_OVER && *item->successor)
        state_add(node, "order/successor", item->successor);
    vrrp_order_add(&item->order, node);
}

static void add_item(struct vrrp_states *states, bool group, struct lyd_node *node,
                     const struct entry_choice *choice)
{
    static const struct vrrp_item nothing = {.state = VRRP_INITIALIZE, .priority = -1};
    const struct vrrp_item *found =
        vrrp_states_find(states, group, leaf_value(node, "name"), false);
    const struct vrrp_item *item = found ? found : &nothing;
    struct vrrp_item corrected;
    if (item->deposed && item->state == VRRP_MASTER) {
        corrected = *item;
        corrected.state = VRRP_FAULT;
        corrected.reason = VRRP_NOT_MASTER;
        corrected.placed = false;
        item = &corrected;
    }
    state_add(node, "state", vrrp_state_name(item->state));
    if (vrrp_is_wanted(choice, node, "last-change"))
        state_add_time(node, "last-change", item->last_change);
    vrrp_links_add(&states->links, node, item->source, choice);
    if (!group)
        add_instance(node, states, item, choice);
}

void vrrp_states_add(struct vrrp_states *states, const struct state_request *request)
{
    uv_mutex_lock(&states->lock);
    if (states->links_since < request->begun) { /* Otherwise this is a later batch of a read. */
        node_addresses_clear(&states->links);
        states->links_since = uv_hrtime();
    }
    for (size_t i = 0; i < request->count; i++) {
        const struct entry *entry = request->entries[i];
        struct lyd_node *node = request->nodes[i];
        const struct entry_choice *choice = &request->choices[entry->unit->rank];
        bool group = !strcmp(entry->unit->path, VRRP_GROUP);
        bool instance = !strcmp(entry->unit->path, VRRP_INSTANCE);
        if (!strcmp(entry->unit->path, VRRP_TOP)) {
            state_add_number(node, "restarts", states->restarts);
            state_add_time(node, "running-since", states->running_since);
        }
        if (instance && vrrp_is_wanted(choice, node, "number"))
            state_add_number(node, "number", entry->number);
        if (instance || group)
            add_item(states, group, node, choice);
        else
            vrrp_objects_add(states, entry, node);
        if (strstr(entry->unit->path, "/static-"))
            vrrp_links_add(&states->links, node, (struct ip_address){0}, choice);
    }
    uv_mutex_unlock(&states->lock);
}
