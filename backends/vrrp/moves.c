/*
 * Tells a planned move what the advertisements show. A VRRP backup sends no packets. So only the
 * new master's first advertisement proves that keepalived runs there, and that the port forwards.
 */
#include "backends/vrrp/moves.h"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/model/configured.h"
#include "base/milliseconds.h"

/* How much later than one interval an advertisement may be read, as on a busy node. */
#define SLACK_MS 3000

/* How old keepalived's state dump may be while an advertisement is overdue. */
#define DUMP_AGE_NS 1000000000

/* keepalived gives a notify command no timeout. This is systemd's for the start of a unit. */
#define NOTIFY_START_MS 90000

/* The priority that keepalived reports for an instance that is held. */
#define HELD_PRIORITY 1

int64_t vrrp_down_ms(const struct lyd_node *node)
{
    const uint64_t interval = vrrp_interval_ms(node);
    return (int64_t)MAX((leaf_number_or(node, "down-timer-advertisements", 3) + 1) * interval,
                        interval + SLACK_MS);
}

/* listener.c reads no packets with an authentication header. */
static bool can_hear(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    return !item->settings.has_header && !vrrp_listener_has_failed(vrrp);
}

static unsigned count_masters(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    return readiness_peers(vrrp->backend->agent, SERVICE_INSTANCE, item->name).serving;
}

/* Any socket answers the request. */
static bool has_carrier(const struct vrrp *vrrp, const struct lyd_node *node)
{
    struct ifreq request = {0};
    snprintf(request.ifr_name, sizeof(request.ifr_name), "%s",
             leaf_value_or(node, "interface", ""));
    return ioctl(vrrp->removals, SIOCGIFFLAGS, &request) || request.ifr_flags & IFF_RUNNING;
}

bool vrrp_hears_no_master(struct vrrp *vrrp, const char *name)
{
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    return item && item->node && item->state == VRRP_FAULT && can_hear(vrrp, item) &&
           milliseconds_now() - MAX(item->proven_at, (int64_t)vrrp->started) >
               item->settings.down_ms;
}

bool vrrp_is_cut_off(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    if (item->state != VRRP_BACKUP && !item->hold.isolation.active)
        return false;
    const int64_t heard_since = milliseconds_now() - item->settings.down_ms;
    /* For an older backup, keepalived's own counter decides (vrrp_is_stuck()). */
    const bool is_new = item->state == VRRP_BACKUP && item->changed_at > heard_since;
    return (is_new || (item->state == VRRP_MASTER && item->hold.isolation.active)) &&
           item->proven_at <= MAX(heard_since, 0) && can_hear(vrrp, item) &&
           count_masters(vrrp, item);
}

/*
 * Silence counts only while this node is awake, and has a carrier. The answer is ANSWER_FAILED once
 * the neighbours show that this node is not the deaf one.
 */
static struct answer watch_successor(struct vrrp *vrrp, struct vrrp_item *item,
                                     const struct lyd_node *node, int64_t awake_since,
                                     struct text *what)
{
    const struct agent *agent = vrrp->backend->agent;
    const int64_t now = milliseconds_now(), down_ms = item->settings.down_ms;
    const bool is_unplugged = !has_carrier(vrrp, node);
    if (is_unplugged)
        item->link_lost_at = now;
    if (!can_hear(vrrp, item) && count_masters(vrrp, item))
        item->proven_at = item->whole_at = now;
    if (item->link_lost_at > MAX(item->whole_at, now - SLOW_PORT_MS)) {
        text_printf(what, "%s has lost its link, so no master of %s can be heard",
                    leaf_value(node, "interface"), item->name);
        const int64_t since = MAX(MAX(item->whole_at, item->changed_at), awake_since);
        if (is_unplugged && now - since >= SLOW_PORT_MS)
            return (struct answer){ANSWER_UNKNOWN, VACANT_SERVICE, now, NULL};
        return (struct answer){ANSWER_STARTING, VACANT_SERVICE, item->link_lost_at + SLOW_PORT_MS,
                               NULL};
    }
    /* Only a state dump shows whether a script has failed here, too (vrrp_would_fail()). */
    if (now - MAX(item->whole_at, item->changed_at) > down_ms - SLACK_MS / 2) {
        vrrp_account_since(vrrp, uv_hrtime() - DUMP_AGE_NS);
        item->doubts_link = true;
    }
    if (item->whole_at > item->changed_at && now - item->whole_at < down_ms)
        return (struct answer){.state = ANSWER_WORKS};
    /* keepalived begins a backup's timer anew if its priority changes, as when a volume leaves. */
    const bool may_restart =
        vrrp_has_volume(agent->schema, agent->running, item->name) ||
        readiness_peers(vrrp->backend->agent, SERVICE_INSTANCE, item->name).ready;
    const int64_t first =
        item->changed_at + (may_restart ? 2 * (int64_t)item->settings.interval_ms : 0);
    const int64_t deadline = MAX(first, awake_since) + down_ms;
    if (item->proven_at > MAX(item->whole_at, item->changed_at))
        text_printf(what, "the new master of %s lacks some of its addresses", item->name);
    /* A link that has just begun to work again needs an interval to bring an advertisement. */
    const bool has_link =
        item->link_works_since &&
        now - item->link_works_since > (int64_t)item->settings.interval_ms + SLACK_MS / 2;
    return (struct answer){has_link && now >= deadline ? ANSWER_FAILED : ANSWER_STARTING,
                           VACANT_SERVICE, deadline, NULL};
}

static bool will_be_master(const struct vrrp *vrrp, const struct vrrp_item *item)
{
    const uint64_t silence = uv_now(vrrp->backend->loop) - MAX(item->heard_at, vrrp->started);
    const bool preempts = item->settings.preempts;
    if (item->state != VRRP_BACKUP)
        return false;
    /* If the master's priority cannot be read, only an election shows who wins. */
    if (silence > (uint64_t)item->settings.down_ms)
        return !count_masters(vrrp, item) ||
               (preempts && milliseconds_now() - item->changed_at < item->settings.down_ms);
    /* The hold of a node that is ready ends soon. */
    const int priority = item->priority > HELD_PRIORITY ? item->priority : item->settings.priority;
    return preempts && priority > item->heard_priority;
}

struct answer vrrp_watch_move(void *arg, const struct move_query *query, struct text *what)
{
    struct vrrp *vrrp = arg;
    struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, query->name, false);
    const struct lyd_node *node = item ? item->node : NULL;
    if (!node)
        return (struct answer){.state = ANSWER_WORKS};
    if (!query->returns)
        return watch_successor(vrrp, item, node, query->awake_since, what);
    text_printf(what, "the VRRP instance %s has not come back", query->name);
    return (struct answer){.state = will_be_master(vrrp, item) ? ANSWER_UNKNOWN : ANSWER_WORKS};
}

int64_t vrrp_start_ms(void *arg, const char *name)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *instance = vrrp_states_find(&vrrp->states, false, name, false);
    return instance && instance[instance->to_group].notifies ? NOTIFY_START_MS : 0;
}

bool vrrp_tracks_program(void *arg, const char *name)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    return item && item->settings.tracks_program;
}

int64_t vrrp_election_ms(void *arg, const char *name)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    return item ? item->settings.down_ms + 2 * (int64_t)item->settings.interval_ms
                : vrrp_down_ms(NULL);
}

bool vrrp_leads_volume(struct vrrp *vrrp, const struct vrrp_item *instance)
{
    const struct agent *agent = vrrp->backend->agent;
    EACH_ENTRY(agent->schema, agent->running, "/noria-volume:volumes/resource", entry) {
        const struct vrrp_item *leader = vrrp_states_find(
            &vrrp->states, false, leaf_value_or(entry->node, "vrrp-instance", ""), false);
        if (instance && leader && leader + leader->to_group == instance + instance->to_group)
            return true;
    }
    return false;
}

/* A script with a weight may fail only because the service that it checks runs on the master. */
bool vrrp_would_fail(void *arg, const char *name, bool is_served)
{
    struct vrrp *vrrp = arg;
    const struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, name, false);
    return item && (item->has_tracked_fault ||
                    (item->has_tracked_failure && is_served && !vrrp_start_ms(vrrp, name) &&
                     !vrrp_leads_volume(vrrp, item)));
}
