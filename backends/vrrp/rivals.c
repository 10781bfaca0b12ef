/*
 * Split brain: two masters of one virtual router, that hear each other again or in one direction.
 */
#include <stdio.h>

#include "agent/core/agent.h"
#include "agent/event/alarms.h"
#include "backends/vrrp/configuration/area.h"
#include "backends/vrrp/vrrp.h"

#define TYPE "vrrp-split-brain"

/* Two masters that hear each other settle it within an advertisement: the alarm stays for longer,
 * so that it is seen. */
#define OVER_MS 10000
#define LOOK_MS 1000

static void identify(struct alarm_id *id, char *resource, size_t room, const char *instance)
{
    snprintf(resource, room, VRRP_INSTANCE "[name='%s']", instance);
    *id = (struct alarm_id){.resource = resource, .type = TYPE};
}

static void on_look(uv_timer_t *timer)
{
    struct vrrp *vrrp = timer->data;
    uint64_t now = uv_now(vrrp->backend->loop);
    bool any = false;
    for (size_t i = 0; i < vrrp->states.count; i++) {
        struct vrrp_item *item = &vrrp->states.items[i];
        struct alarm_id id;
        char resource[160];
        if (item->rival_heard && now - item->rival_heard >= OVER_MS) {
            item->rival_heard = item->rival_since = 0;
            identify(&id, resource, sizeof(resource), item->name);
            alarm_clear(vrrp->backend->agent, &id, "No other master is heard any more.");
        }
        any = any || item->rival_heard;
    }
    if (!any)
        uv_timer_stop(timer);
}

/* What an agent before this one has raised is over where no other master was heard since. */
static void on_begun(uv_timer_t *timer)
{
    const struct vrrp *vrrp = timer->data;
    alarm_clear_left(vrrp->backend->agent, TYPE);
    uv_timer_start(timer, on_look, 0, LOOK_MS);
}

void vrrp_rivals_open(struct vrrp *vrrp)
{
    uv_timer_init(vrrp->backend->loop, &vrrp->rival_over);
    vrrp->rival_over.data = vrrp;
    uv_timer_start(&vrrp->rival_over, on_begun, OVER_MS, 0);
}

static void raise_alarm(struct vrrp *vrrp, struct vrrp_item *item, const char *text)
{
    struct alarm_id id;
    char resource[160];
    if (!item->rival_heard)
        log_warning(AREA_VRRP, "instance %s: another node is master, too", item->name);
    item->rival_heard = uv_now(vrrp->backend->loop);
    identify(&id, resource, sizeof(resource), item->name);
    alarm_raise(vrrp->backend->agent, &id, ALARM_CRITICAL, "%s", text);
    if (!uv_is_active((uv_handle_t *)&vrrp->rival_over))
        uv_timer_start(&vrrp->rival_over, on_look, LOOK_MS, LOOK_MS);
}

void vrrp_rival_heard(struct vrrp *vrrp, const char *instance)
{
    struct vrrp_item *item = vrrp_states_find(&vrrp->states, false, instance, false);
    if (item)
        raise_alarm(vrrp, item,
                    "Another node of lower priority was master at the same time: the nodes did not "
                    "hear each other. Look at the links and filters between them.");
}

void vrrp_rival_overheard(struct vrrp *vrrp, struct vrrp_item *item, const char *rival,
                          const char *cause)
{
    char text[320];
    snprintf(text, sizeof(text), "%s holds an address of this instance, too. %s", rival, cause);
    raise_alarm(vrrp, item, text);
}
