/*
 * Detects virtual addresses that other programs remove from a master. keepalived then leaves the
 * master state and becomes master again, without saying why.
 *
 * The kernel reports each removal, and who requested it, by netlink. The same socket tells
 * interfaces.c of any change of an interface or an address. The agent reads it twice a second, and
 * when a state changes.
 */
#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/owners.h"
#include "backends/vrrp/vrrp.h"
#include "base/clock.h"
#include "base/ip_address.h"
#include "base/process.h"
#include "privilege/privilege.h"

void vrrp_removals_open(struct vrrp *vrrp)
{
    vrrp->removals = privilege_open_netlink(NULL, NETLINK_ROUTE,
                                            RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR);
    if (vrrp->removals < 0)
        log_warning(AREA_VRRP, "cannot listen for removed addresses: %s", strerror(errno));
}

void vrrp_removals_close(struct vrrp *vrrp)
{
    if (vrrp->removals >= 0)
        close(vrrp->removals);
    vrrp->removals = -1;
}

/*
 * Return whether a netlink port ID belongs to a program other than keepalived. The port ID of a
 * process's first netlink socket is its PID. keepalived sends its commands from its second socket,
 * whose port ID is above all PIDs.
 */
static bool is_foreign(uint32_t port)
{
    /*
     * A process that has already exited counts as foreign, since it cannot be the keepalived
     * daemon.
     */
    return port && port <= INT32_MAX && strcmp(process_read((pid_t)port).name, "keepalived") != 0;
}

static void note(struct vrrp *vrrp, const char *address)
{
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        const struct lyd_node *instance =
            item->group || !item->told_master || item->stripped ? NULL : item->node;
        if (!instance || !vrrp_find_address(instance, address))
            continue;
        item->removed_at = clock_now();
        snprintf(item->removed, sizeof(item->removed), "%s", address);
    }
}

/* An interface can return with its old index, as from another namespace. */
static void note_deleted(struct vrrp *vrrp, struct nlmsghdr *message)
{
    const struct ifinfomsg *link = nlmsg_data(message);
    const struct nlattr *name = nlmsg_find_attr(message, sizeof(*link), IFLA_IFNAME);
    if (!name || link->ifi_family != AF_UNSPEC) /* A bridge reports the loss of a port alike. */
        return;
    EACH_ENTRY(vrrp->backend->schema, vrrp->running, VRRP_INSTANCE, entry)
        vrrp->interface_deleted |= leaf_is(entry->node, "interface", nla_get_string(name));
}

/* Such an address makes no subnet. So keepalived's file depends on it only as a unicast source. */
static bool is_about_host_address(const struct nlmsghdr *message)
{
    const struct ifaddrmsg *about = NLMSG_DATA(message);
    return (message->nlmsg_type == RTM_NEWADDR || message->nlmsg_type == RTM_DELADDR) &&
           about->ifa_prefixlen == (about->ifa_family == AF_INET ? 32 : 128);
}

static void take(struct vrrp *vrrp, struct nlmsghdr *message)
{
    const struct ifaddrmsg *about = NLMSG_DATA(message);
    const void *found = NULL;
    char text[INET6_ADDRSTRLEN];
    ssize_t left = IFA_PAYLOAD(message);
    vrrp->interfaces_changed |= vrrp->has_unicast || !is_about_host_address(message);
    if (message->nlmsg_type == RTM_DELLINK)
        note_deleted(vrrp, message);
    if (message->nlmsg_type != RTM_DELADDR || !is_foreign(message->nlmsg_pid))
        return;
    for (const struct rtattr *at = IFA_RTA(about); RTA_OK(at, left); at = RTA_NEXT(at, left))
        if (RTA_PAYLOAD(at) >= (about->ifa_family == AF_INET ? 4 : 16) &&
            (at->rta_type == IFA_LOCAL || (at->rta_type == IFA_ADDRESS && !found)))
            found = RTA_DATA(at);
    if (found && *ip_text(ip_of_octets(about->ifa_family, found), text))
        note(vrrp, text);
}

void vrrp_removals_take(struct vrrp *vrrp)
{
    alignas(struct nlmsghdr) char buffer[8192];
    ssize_t size;
    while (vrrp->removals >= 0 && ((size = recv(vrrp->removals, buffer, sizeof(buffer), 0)) >= 0 ||
                                   errno == EINTR || errno == ENOBUFS))
        for (struct nlmsghdr *at = (void *)buffer; size > 0 && NLMSG_OK(at, size);
             at = NLMSG_NEXT(at, size))
            take(vrrp, at);
}
