/*
 * Actions on the devices of a resource that is up: resize and resume-io. drbdadm reports success
 * even if nothing changes, so each action checks DRBD's state afterwards.
 */
#include <inttypes.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/action.h"

/*
 * How long to wait for the new size. DRBD 8.4 exchanges the sizes with the peer only after the
 * command has ended.
 */
#define RESIZE_SECONDS 10

static void run_one(struct action *action, const char *verb, void (*then)(struct action *action))
{
    struct command_queue *commands = command_queue_new();
    volume_drbdadm(action->volume, commands, verb, NULL, action->target);
    action_run(action, commands, then);
}

static void on_resumed(struct action *action)
{
    const bool waits = action->resource && action->resource->suspended;
    action_answer(action, action->name,
                  waits ? "Reads and writes still wait. The alarm volume-io-frozen says why."
                        : NULL);
}

void action_resume_io(struct action *action)
{
    if (action_is_up(action))
        run_one(action, "resume-io", on_resumed);
}

static bool has_grown(struct action *action)
{
    atomic_store(&action->volume->wanted, true);
    const uint64_t size = action_read_size(action->place);
    if (size <= action->former_size)
        return volume_fail(action->fault,
                           "The volume keeps its %" PRIu64 " KiB: that is all that fits on its "
                           "smallest disk. Enlarge the disks of all nodes first.",
                           size >> 10);
    return (action->device && action->device->size == size >> 10) ||
           volume_fail(action->fault, "The volume has grown, but DRBD does not report its size.");
}

static void on_resized(struct action *action)
{
    action_await(action, RESIZE_SECONDS, has_grown);
}

void action_resize(struct action *action)
{
    const char *own = action->volume->node;
    if (!action_is_up(action))
        return;
    CHILDREN(action->node, "node", node) {
        const char *name = leaf_value(node, "name");
        const struct drbd_connection *link =
            volume_connection_to(action->resource, action->node, own, name);
        if (!strcmp(name, own) || !volume_on_node(action->place, name, "disk") ||
            (link && drbd_is_connected(link)))
            continue;
        action_refuse(
            action, TAG_OPERATION_FAILED,
            "%s is not connected, and %s grows only on all nodes at once. Bring %s back first.",
            name, action->target, name);
        return;
    }
    action->former_size = action_read_size(action->place);
    run_one(action, "resize", on_resized);
}
