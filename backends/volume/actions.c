/*
 * The table of all DRBD actions, and the actions on a whole resource. These change the resource's
 * role, or put an operator's order on it, such as "down" or "disconnect".
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/action.h"

/* Actions that give or cancel an operator's order, such as "down". */

/*
 * Return a volume whose primary has no up-to-date disk, and so depends on the other node's data.
 * The primary may be this node or a peer. Return NULL if there is no such volume.
 */
static const struct drbd_device *find_dependence(const struct drbd_resource *resource)
{
    for (size_t i = 0; resource && i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        const bool here = !strcmp(device->disk, "UpToDate"),
                   there = drbd_current_peer(resource, device->volume);
        if ((drbd_is_primary(resource) && !here && there) ||
            (drbd_has_primary_peer(resource) && here && !there))
            return device;
    }
    return NULL;
}

static void leave_peers(struct action *action, enum volume_order kind)
{
    const struct drbd_device *device = find_dependence(action->resource);
    if (device)
        action_refuse(action, TAG_IN_USE,
                      "The primary of %s has no current disk for volume %u, and works with the "
                      "data of its peer. Wait until its own disk is UpToDate.",
                      action->name, device->volume);
    else
        action_give(action, kind);
}

static void down(struct action *action)
{
    if (drbd_is_primary(action->resource))
        action_refuse(action, TAG_IN_USE,
                      "%s is primary on this node, and may be in use. Call %s first.", action->name,
                      leaf_value(action->node, "vrrp-instance") ? "fail-over of its VRRP instance"
                                                                : "secondary");
    else
        leave_peers(action, VOLUME_ORDER_DOWN);
}

static void answer_up(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    action_look(action);
    if (!fault && !leaf_flag(action->node, "enabled"))
        fault = "The resource stays down, as it is disabled. Set its leaf enabled to true.";
    CHILDREN(action->resource ? action->node : NULL, "volume", place) {
        const unsigned number = leaf_number(place, "number");
        const struct drbd_device *device = drbd_device_find(action->resource, number);
        const struct volume_disk *disk = volume_disk_find(action->runtime, number);
        const char *path = volume_on_node(place, action->volume->node, "disk");
        if (fault || !path || (device && strcmp(device->disk, "Diskless") != 0))
            continue;
        volume_fail(action->fault, "The resource is up, but %s is not attached. %s", path,
                    disk && disk->state != VOLUME_DISK_FINE ? disk->why : "'dmesg' says why.");
        fault = action->fault;
    }
    action_answer(action, name, fault);
}

static void up(struct action *action)
{
    action->reconciled = answer_up;
    action_take_back(action, VOLUME_ORDER_DOWN, action_reconcile);
}

static void disconnect(struct action *action)
{
    leave_peers(action, VOLUME_ORDER_DISCONNECT);
}

static void pause_sync(struct action *action)
{
    action_give(action, VOLUME_ORDER_PAUSE_SYNC);
}

static void resume_sync(struct action *action)
{
    action->runtime->may_be_paused = true; /* Somebody may also have paused the sync by hand. */
    action_take_back(action, VOLUME_ORDER_PAUSE_SYNC, action_reconcile);
}

/* Roles. */

/* The error-app-tag of a refusal by which the resource agent learns that it has no say. */
#define NOT_CLUSTERED "not-clustered"

static void refuse_for_instance(struct action *action)
{
    refuse(&action->call->error, TAG_OPERATION_FAILED, NULL,
           "%s follows the VRRP instance %s: call fail-over there.", action->name,
           leaf_value(action->node, "vrrp-instance"));
    error_set_app_tag(&action->call->error, NOT_CLUSTERED);
    action_end(action, REFUSED);
}

/*
 * The action "primary". With the input "confirm", it is allowed even if VRRP decides the role. The
 * reason is that only an operator can declare which node holds a new resource's first data.
 */
static void primary(struct action *action)
{
    const struct volume_callback callback = {.done = action_answer, .arg = action};
    char why[VOLUME_FAULT_SIZE];
    if (!action_is_up(action))
        return;
    struct volume_facts facts = volume_gather(action->volume, action->runtime, action->node);
    facts.asked = true;
    const bool allowed = volume_may_promote(action->volume, action->runtime, &facts, why);
    const bool confirmed = action_input(action, "confirm");
    if (!confirmed && leaf_value(action->node, "vrrp-instance") &&
        volume_wanted_role(action->volume, action->node) != STANDING_MASTER)
        refuse_for_instance(action);
    else if (!drbd_is_primary(action->resource) && drbd_has_primary_peer(action->resource) &&
             volume_has_file_system(action->node))
        action_refuse(action, TAG_IN_USE,
                      "%s is primary on its peer, and one node at a time can mount its file "
                      "systems. Call secondary there first.",
                      action->name);
    else if (!allowed && (!confirmed || facts.maintenance))
        action_refuse(action, TAG_OPERATION_FAILED, "%s", why);
    else
        volume_move(action->volume, action->name, confirmed ? VOLUME_FORCE : VOLUME_SERVE,
                    &callback);
}

static void on_restored(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    action_end(action,
               fail(&action->call->error, TAG_OPERATION_FAILED, NULL, "%s: %s%s%s", action->name,
                    action->fault, fault ? " It does not serve as before, either: " : "",
                    fault ? fault : ""));
}

/*
 * If the demotion has failed and the resource is still primary, restore its file systems and
 * services.
 */
static void on_released(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    action_look(action);
    if (!fault || !drbd_is_primary(action->resource)) {
        action_answer(action, name, fault);
        return;
    }
    volume_fail(action->fault, "%s", fault);
    volume_move(action->volume, action->name, VOLUME_SERVE,
                &(struct volume_callback){.done = on_restored, .arg = action});
}

static void on_deposed(void *arg, const char *name, const char *fault)
{
    struct action *action = arg;
    action_look(action);
    action->runtime->deposed = !fault;
    on_released(arg, name, fault);
}

static void refuse_cluster(struct action *action)
{
    refuse(&action->call->error, TAG_OPERATION_FAILED, NULL,
           "A rollback has taken %s from the cluster, so its primary stays. To demote it, call "
           "secondary without confirm.",
           action->name);
    error_set_app_tag(&action->call->error, NOT_CLUSTERED);
    action_end(action, REFUSED);
}

/* A cluster manager always confirms. */
static void secondary(struct action *action)
{
    struct agent *agent = action->volume->backend->agent;
    const bool confirmed = action_input(action, "confirm");
    if (!action_is_up(action))
        return;
    const bool primary = drbd_is_primary(action->resource);
    if (!confirmed)
        standing_set(agent, STANDING_RETURNED, action->name, 0);
    if (leaf_value(action->node, "vrrp-instance"))
        refuse_for_instance(action);
    else if (standing_get(agent, STANDING_RETURNED, action->name, 0))
        refuse_cluster(action);
    else if (volume_is_clustered(action->node) && primary && !confirmed)
        action_refuse(action, TAG_OPERATION_FAILED,
                      "pacemaker decides the role of %s, and would take this for a failure. Move "
                      "or stop its resource in the cluster. If it has none, or pacemaker does not "
                      "run here, call secondary with confirm bypass-cluster.",
                      action->name);
    else
        volume_move(action->volume, action->name, confirmed ? VOLUME_COMPEL : VOLUME_RELEASE,
                    &(struct volume_callback){
                        .done = confirmed && primary ? on_deposed : on_released, .arg = action});
}

/* The table of actions. */

/*
 * Define begin_FUNCTION(), the callback for volume_operations[] that starts an action with
 * action_begin().
 */
#define BEGIN(function)                                                                            \
    static void begin_##function(struct backend *backend, struct backend_call *call)               \
    {                                                                                              \
        action_begin(backend, call, function);                                                     \
    }

BEGIN(down)
BEGIN(up)
BEGIN(disconnect)
BEGIN(action_connect)
BEGIN(pause_sync)
BEGIN(resume_sync)
BEGIN(action_resume_io)
BEGIN(primary)
BEGIN(secondary)
BEGIN(action_discard_my_data)
BEGIN(action_create_metadata)
BEGIN(action_convert_metadata)
BEGIN(action_attach)
BEGIN(action_verify)
BEGIN(action_invalidate)
BEGIN(action_resize)

const struct backend_operation volume_operations[] = {
    {.path = VOLUME_RESOURCE "/down", .run = begin_down},
    {.path = VOLUME_RESOURCE "/up", .run = begin_up},
    {.path = VOLUME_RESOURCE "/disconnect", .run = begin_disconnect},
    {.path = VOLUME_RESOURCE "/connect", .run = begin_action_connect},
    {.path = VOLUME_RESOURCE "/pause-sync", .run = begin_pause_sync},
    {.path = VOLUME_RESOURCE "/resume-sync", .run = begin_resume_sync},
    {.path = VOLUME_RESOURCE "/resume-io", .run = begin_action_resume_io},
    {.path = VOLUME_RESOURCE "/primary", .run = begin_primary},
    {.path = VOLUME_RESOURCE "/secondary", .run = begin_secondary},
    {.path = VOLUME_RESOURCE "/discard-my-data", .run = begin_action_discard_my_data},
    {.path = VOLUME_RESOURCE "/volume/create-metadata", .run = begin_action_create_metadata},
    {.path = VOLUME_RESOURCE "/volume/convert-metadata", .run = begin_action_convert_metadata},
    {.path = VOLUME_RESOURCE "/volume/attach", .run = begin_action_attach},
    {.path = VOLUME_RESOURCE "/volume/verify", .run = begin_action_verify},
    {.path = VOLUME_RESOURCE "/volume/invalidate", .run = begin_action_invalidate},
    {.path = VOLUME_RESOURCE "/volume/resize", .run = begin_action_resize},
    {0},
};
