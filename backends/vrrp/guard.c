/*
 * Registers the instances and sync groups that have the setting track-readiness with noria-guard.
 * That is a separate process, which gives up this node's services while the agent is dead or hangs
 * (agent/readiness/guard.h).
 *
 * noria-guard does what the agent does on a node that is not ready: it forces the instance into the
 * fault state briefly, and then gives it priority 1. With that priority, the instance can still
 * take over from a master that fails.
 */
#include "agent/readiness/guard.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/hold.h"
#include "backends/vrrp/model/area.h"
#include "backends/vrrp/model/configured.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/vrrp.h"

/*
 * Return whether `instance` is enabled, and is either `item` itself or a member of the sync group
 * `item`. The caller passes only two items that belong to the same sync group.
 */
static bool is_part(const struct vrrp_item *instance, const struct vrrp_item *item)
{
    return !instance->disabled && (item->group ? !instance->group : instance == item);
}

/*
 * noria-guard must not move the addresses of an instance that a DRBD resource follows, because only
 * the agent can demote the resource.
 */
static bool needs_guard(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    bool tracks = false;
    if (*item->member_of || item->filed_as == VRRP_ORDER_FAULT)
        return false;
    EACH_IN_SYNC_GROUP(item, part) {
        if (!is_part(part, item))
            continue;
        if (part->settings.priority == VRRP_PRIORITY_OWNER ||
            vrrp_has_volume(vrrp->backend->schema, vrrp->backend->agent->running, part->name))
            return false;
        tracks |= part->settings.tracks_readiness;
    }
    return tracks;
}

static const char *kind_of_file(const struct vrrp_item *item)
{
    return item->group ? VRRP_GROUP_ORDER : VRRP_ORDER;
}

static void add_item(const struct vrrp_item *item, struct guard_list *list)
{
    struct guard_item file = {.kind = GUARD_TRACKED};
    file.tracked.step_down = VRRP_ORDER_FAULT;
    file.tracked.give_up = VRRP_ORDER_HELD;
    file.tracked.take_back = item->filed_as;
    snprintf(file.tracked.path, sizeof(file.tracked.path), VRRP_BACKEND "/%s.%s",
             kind_of_file(item), item->name);
    EACH_IN_SYNC_GROUP(item, part)
        if (is_part(part, item))
            guard_list_service(list, SERVICE_INSTANCE, part->name);
    guard_list_item(list, &file);
}

static void list_tracked(void *arg, struct guard_list *list)
{
    const struct vrrp *vrrp = arg;
    const struct lyd_node *top = lookup_container(vrrp->backend->schema, vrrp->running, VRRP_TOP);
    list->seconds = top ? leaf_number(top, "agent-hold-time") : 10;
    for (size_t i = 0; i < vrrp->states.count; i++)
        if (needs_guard(vrrp, &vrrp->states.items[i]))
            add_item(&vrrp->states.items[i], list);
}

bool vrrp_guard_has_acted(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    return item->filed &&
           !vrrp_file_has(vrrp->folder, kind_of_file(item), item->name, item->filed_as);
}

/*
 * Called when noria-guard, which gives up instances while the agent hangs, has exited. An instance
 * that it gave up must first learn the new master's IPVS connections, because the sync daemons were
 * not switched during that failover.
 */
static void on_ended(void *arg)
{
    struct vrrp *vrrp = arg;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        if (!vrrp_guard_has_acted(vrrp, item))
            continue;
        log_notice(AREA_VRRP, "%s %s was left to another member while the agent hung",
                   item->group ? "group" : "instance", item->name);
        item->filed = false;
        EACH_IN_SYNC_GROUP(item, part)
            if (is_part(part, item))
                vrrp_hold_begin_learning(part);
    }
    vrrp_holds_write(vrrp);
}

static void on_commit(void *arg, const struct change_set *changes)
{
    const struct vrrp *vrrp = arg;
    if (changes && vrrp->states.count)
        guard_review(vrrp->guard);
}

void vrrp_guard_open(struct vrrp *vrrp)
{
    const struct guard_owner owner = {vrrp->backend->agent, list_tracked, on_ended, vrrp};
    vrrp->guard = guard_begin(&owner, "vrrp-guard");
    vrrp->commits = (struct transactions_follower){.ended = on_commit, .arg = vrrp};
    transactions_follow(owner.agent->transactions, &vrrp->commits);
}

void vrrp_guard_close(struct vrrp *vrrp)
{
    transactions_unfollow(vrrp->backend->agent->transactions, &vrrp->commits);
    guard_end(vrrp->guard, true);
}
