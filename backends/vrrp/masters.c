/*
 * Why an instance has become master, and what it cannot take: what keepalived's counters tell.
 *
 * The FIFO says that it is master, but not why. What has been counted since it was backup does: so
 * an account is asked for at both changes.
 */
#include <netpacket/packet.h>
#include <stdio.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/event/builder.h"
#include "backends/vrrp/links.h"
#include "backends/vrrp/vrrp.h"
#include "base/log.h"

/* A notice with what others know the instance by; NULL: it is not configured any more. */
static struct lyd_node *begin_notice(struct vrrp *vrrp, const char *name,
                                     const struct vrrp_item *item, struct node_addresses *links)
{
    static const char *const leaves[] = {"version", "address-family", "virtual-router-id",
                                         "interface"};
    const struct lyd_node *node = item->node;
    struct lyd_node *notice = node ? notice_new(vrrp->backend->agent, "noria-vrrp", name) : NULL;
    if (!notice)
        return NULL;
    notice_add(notice, "instance", item->name);
    for (size_t i = 0; i < COUNT(leaves); i++)
        notice_add(notice, leaves[i], leaf_value(node, leaves[i]));
    node_addresses_read(links);
    const struct sockaddr_ll *link =
        vrrp_links_find_hardware(links->list, leaf_value(node, "interface"));
    if (link)
        notice_add_number(notice, "if-index", (uint64_t)link->sll_ifindex);
    if (leaf_is(node, "mail", "none"))
        notice_add_flag(notice, "mail", false);
    return notice;
}

static void tell_master(struct vrrp *vrrp, const struct vrrp_item *item,
                        struct node_addresses *links)
{
    char text[INET6_ADDRSTRLEN];
    struct lyd_node *notice = begin_notice(vrrp, "vrrp-new-master", item, links);
    if (!notice)
        return;
    notice_add(notice, "master-address",
               vrrp_links_find_source(links, item->node, item->source, text));
    notice_add(notice, "new-master-reason", vrrp_reason_name(item->reason));
    event_emit(vrrp->backend->agent, notice);
}

static void tell_error(struct vrrp *vrrp, const struct vrrp_item *item,
                       struct node_addresses *links, const char *reason)
{
    struct lyd_node *notice = begin_notice(vrrp, "vrrp-protocol-error", item, links);
    notice_add(notice, "reason", reason);
    event_emit(vrrp->backend->agent, notice);
}

void vrrp_masters_changed(struct vrrp *vrrp, struct vrrp_item *item)
{
    item->reason_due = item->state == VRRP_MASTER;
    if (item->state != VRRP_INITIALIZE)
        vrrp_process_account_soon(&vrrp->process);
}

void vrrp_masters_counted(struct vrrp *vrrp, const struct vrrp_dumped *dumped,
                          const struct vrrp_counters *before, struct node_addresses *links)
{
    struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, dumped->name, false);
    if (!item)
        return;
    if (before && dumped->counters.ttl_errors > before->ttl_errors)
        tell_error(vrrp, item, links, "ip-ttl-error");
    if (item->state != VRRP_MASTER || dumped->state != VRRP_MASTER || !item->reason_due)
        return;
    uv_mutex_lock(&vrrp->states.lock);
    item->reason = vrrp_reason_of(dumped, before);
    item->reason_due = false;
    uv_mutex_unlock(&vrrp->states.lock);
    tell_master(vrrp, item, links);
}
