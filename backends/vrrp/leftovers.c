/*
 * The virtual addresses that stay on a node after its keepalived has ceased to be master.
 *
 * These addresses keep serving clients until another node becomes master. Then the agent removes
 * them, because two nodes with the same address would take each other's clients. From then on, the
 * other backends and the other group members treat the instance as being in the fault state.
 *
 * A dead or hung keepalived leaves its addresses on the link. In a planned move, keepalived deletes
 * them, while the backup still waits for its skew time (RFC 5798, 6.4.2). So the agent first copies
 * them to the loopback interface. The kernel deletes the copies if the agent dies meanwhile.
 */
#include <errno.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "agent/node/vrrp_addresses.h"
#include "backends/vrrp/judge.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/vrrp.h"
#include "base/address_link.h"
#include "base/array.h"
#include "base/clock.h"
#include "base/ip_address.h"
#include "privilege/address.h"
#include "privilege/privilege.h"

/* The longest time for which leftover addresses wait for a backup. */
#define SERVING_MAX_MS 10000

/* A planned move may take this much longer than the skew time, which is below one interval. */
#define MOVE_MARGIN_MS 500

/* Delete an address from its interface. Return 0 or an errno value. */
static int delete_address(const struct lyd_node *address, const struct ifaddrs *link)
{
    const struct ip_address found = ip_of_socket(link->ifa_addr);
    char interface[IF_NAMESIZE];
    struct privilege_address deleted = {.interface = interface,
                                        .family = found.family,
                                        .address = found.octets,
                                        .prefix_length =
                                            leaf_number_or(address, "prefix-length", found.length),
                                        .any_prefix = true};
    address_link_name(privilege_open_netlink(NULL, NETLINK_ROUTE, 0), link, interface);
    const int fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    if (fd < 0)
        return errno;
    const int error = privilege_delete_address(fd, NULL, &deleted);
    close(fd);
    return error;
}

/* Remove a leftover address if the node has it. Return whether the address is gone. */
static bool remove_address(const struct vrrp *vrrp, struct vrrp_item *item,
                           const struct node_addresses *links, const struct lyd_node *address)
{
    const struct ifaddrs *link = vrrp_find_on_shared_link(links, address);
    const char *text = leaf_value(address, "address");
    /*
     * Keep an address with the option no-track while keepalived only hangs, because keepalived
     * would not restore that address when it resumes.
     */
    if (!link || (vrrp->process.pid && leaf_flag(address, "no-track")))
        return !link;
    const int error = delete_address(address, link);
    if (error) { /* The alarm that two nodes hold the address then stays active. */
        log_debug(AREA_VRRP, "cannot remove %s: %s", text, strerror(error));
        return false;
    }
    log_warning(AREA_VRRP, "instance %s: removed %s, as keepalived %s and another node is master",
                item->name, text, vrrp->process.pid ? "hangs" : "has ended");
    item->due = true;
    item->stripped = vrrp->process.pid;
    return true;
}

static void remove_addresses(struct vrrp *vrrp, struct vrrp_item *item,
                             const struct node_addresses *links, const struct lyd_node *node)
{
    bool gone = true;
    EACH_VRRP_ADDRESS(node, address)
        gone &= remove_address(vrrp, item, links, address);
    if (gone && (item->stripped || item->abandoned)) {
        *item->rival = '\0';
        item->rival_since = 0;
        vrrp_tell_deposed(vrrp, item, true);
    }
    item->abandoned = false;
}

/*
 * Count the instance as master again (clear `item->deposed`) if one of its addresses is back. A
 * reload of keepalived may add the addresses again without a state change.
 */
static void check_return(struct vrrp *vrrp, struct vrrp_item *item,
                         const struct node_addresses *links)
{
    const struct lyd_node *node = item->node;
    CHILDREN(node, "virtual-address", address)
        if (item->deposed && vrrp_find_on_shared_link(links, address))
            vrrp_tell_deposed(vrrp, item, false);
}

/*
 * Return whether another node is master, as shown by a recent advertisement. If the local
 * keepalived has exited, a group member's report that it is master also counts. If the local
 * keepalived only hangs, such a report is not enough, because that member's keepalived may hang
 * too.
 */
static bool has_other_master(const struct vrrp *vrrp, const struct vrrp_item *item,
                             const struct lyd_node *node)
{
    const uint64_t heard = item->state == VRRP_MASTER ? item->rival_heard : item->heard_at;
    if (heard && item->heard_priority &&
        uv_now(vrrp->backend->loop) - heard < VRRP_SETTLED_MS + vrrp_interval_ms(node))
        return true;
    return !vrrp->process.pid &&
           readiness_peers(vrrp->backend->agent, SERVICE_INSTANCE, item->name).serving;
}

/*
 * Instances with priority 255 are skipped, because an address owner's addresses belong to the node
 * itself.
 */
void vrrp_leftovers_remove(struct vrrp *vrrp)
{
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    const bool hangs = vrrp_hangs(vrrp);
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->deposed && item->state == VRRP_MASTER && node_addresses_read(&links))
            check_return(vrrp, item, &links);
        if (item->group || item->deposed ||
            !(item->abandoned || (hangs && item->state == VRRP_MASTER)))
            continue;
        const struct lyd_node *node = item->node;
        if (!node || leaf_number(node, "priority") == VRRP_PRIORITY_OWNER ||
            !has_other_master(vrrp, item, node) || !node_addresses_read(&links))
            continue;
        remove_addresses(vrrp, item, &links, node);
    }
    if (links.list)
        vrrp_observe(vrrp);
}

/* Whether a backup may still be waiting for the end of the master's advertisements. */
static bool awaits_successor(const struct vrrp_item *item, const struct lyd_node *node)
{
    const uint64_t intervals = leaf_number(node, "down-timer-advertisements") + 1;
    const uint64_t limit_ms = MIN(intervals * vrrp_interval_ms(node), SERVING_MAX_MS);
    return leaf_number(node, "priority") != VRRP_PRIORITY_OWNER &&
           (uint64_t)llabs(clock_since(item->last_change)) / 1000000 < limit_ms;
}

bool vrrp_leftovers_serve(const struct vrrp *vrrp)
{
    CLEANUP(node_addresses_clear) struct node_addresses links = {0};
    bool serves = false;
    for (size_t i = 0; i < vrrp->states.count && !serves; i++) {
        const struct vrrp_item *item = &vrrp->states.items[i];
        const struct lyd_node *node = item->abandoned && !item->group ? item->node : NULL;
        if (!node || !awaits_successor(item, node) || !node_addresses_read(&links))
            continue;
        EACH_VRRP_ADDRESS(node, address)
            serves = serves || vrrp_find_on_shared_link(&links, address);
    }
    return serves;
}

/* Planned moves. */

static uint64_t find_move_limit_ms(const struct vrrp_item *item)
{
    return MIN(item->settings.interval_ms + MOVE_MARGIN_MS, SERVING_MAX_MS);
}

/*
 * Return whether the addresses alone let a node serve an instance or a sync group that is in the
 * fault state. In that state, keepalived has removed its routes, rules and packet filter. A volume
 * has to stop, and a notify command may have stopped the service.
 */
static bool can_serve_on(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    const struct agent *agent = vrrp->backend->agent;
    const struct lyd_node *node = item->node;
    if (!node || leaf_value(node, "notify-fault") || leaf_value(node, "notify-any"))
        return false;
    return item->group || (leaf_flag(node, "accept-mode") && !child_node(node, "virtual-route") &&
                           !child_node(node, "virtual-rule") &&
                           leaf_number(node, "priority") != VRRP_PRIORITY_OWNER &&
                           !vrrp_has_volume(agent->schema, agent->running, item->name));
}

/* Add a copy for some seconds, or delete it if `seconds` is 0. Return whether that was done. */
static bool change_copy(struct vrrp_kept *kept, const struct vrrp_address_copy *copy,
                        unsigned seconds)
{
    const struct privilege_address address = {.interface = "lo",
                                              .family = copy->address.family,
                                              .address = copy->address.octets,
                                              .prefix_length = copy->address.length};
    char text[INET6_ADDRSTRLEN];
    if (kept->fd < 0)
        kept->fd = privilege_open_netlink(NULL, NETLINK_ROUTE, 0);
    int error = errno;
    if (kept->fd >= 0)
        error = seconds ? privilege_add_expiring_address(kept->fd, &address, seconds)
                        : privilege_delete_address(kept->fd, NULL, &address);
    /* A real server with direct routing has the address for good. A copy may have expired. */
    if (error && error != EEXIST && error != EADDRNOTAVAIL)
        log_warning(AREA_VRRP, "instance %s: cannot %s the copy of %s on lo: %s", copy->instance,
                    seconds ? "add" : "remove", ip_text(copy->address, text), strerror(error));
    return !error;
}

static void add_copies(struct vrrp *vrrp, struct vrrp_item *item)
{
    const struct lyd_node *node = item->node;
    struct vrrp_kept *kept = &vrrp->kept;
    struct vrrp_address_copy copy;
    snprintf(copy.instance, sizeof(copy.instance), "%s", item->name);
    EACH_VRRP_ADDRESS(node, address)
        if (ip_parse(leaf_value(address, "address"), &copy.address) &&
            change_copy(kept, &copy, find_move_limit_ms(item) / 1000 + 1))
            ARRAY_APPEND(kept->copies, kept->count, kept->room, copy);
    uv_update_time(vrrp->backend->loop);
    item->kept_since = uv_now(vrrp->backend->loop);
}

void vrrp_leftovers_keep(struct vrrp *vrrp, struct vrrp_item *instance)
{
    if (instance->state != VRRP_MASTER || instance->deposed || instance->kept_since)
        return;
    EACH_IN_SYNC_GROUP(instance, item)
        if (!item->disabled && !can_serve_on(vrrp, item))
            return;
    EACH_IN_SYNC_GROUP(instance, item)
        if (!item->group && item->state == VRRP_MASTER)
            add_copies(vrrp, item);
    vrrp_listener_wake(vrrp);
}

static bool is_move_over(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    return item->heard_at > item->kept_since ||
           uv_now(vrrp->backend->loop) - item->kept_since >= find_move_limit_ms(item);
}

/* Remove the copies whose instance has moved, or has left the configuration. */
static void remove_unused_copies(struct vrrp *vrrp)
{
    struct vrrp_kept *kept = &vrrp->kept;
    for (size_t i = kept->count; i-- > 0;) {
        const struct vrrp_item *item =
            vrrp_states_find(&vrrp->states, false, kept->copies[i].instance, false);
        if (item && item->kept_since)
            continue;
        change_copy(kept, &kept->copies[i], 0);
        kept->copies[i] = kept->copies[--kept->count];
    }
}

bool vrrp_leftovers_release(struct vrrp *vrrp)
{
    bool moving = false;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (item->kept_since && is_move_over(vrrp, item)) {
            item->kept_since = 0;
            vrrp_tell_deposed(vrrp, item, item->deposed); /* Announces the new role. */
        }
        moving = moving || item->kept_since;
    }
    remove_unused_copies(vrrp);
    if (!moving)
        vrrp_leftovers_close(vrrp);
    return moving;
}

void vrrp_leftovers_close(struct vrrp *vrrp)
{
    for (size_t i = 0; i < vrrp->kept.count; i++)
        change_copy(&vrrp->kept, &vrrp->kept.copies[i], 0);
    free(vrrp->kept.copies);
    if (vrrp->kept.fd >= 0)
        close(vrrp->kept.fd);
    vrrp->kept = (struct vrrp_kept){.fd = -1};
}
