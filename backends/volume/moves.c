#include "backends/volume/moves.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/notes.h"
#include "backends/volume/judge.h"
#include "backends/volume/volume.h"
#include "base/string_match.h"

/* Return the node that is stopping a volume's services or unmounting it, or NULL. */
static const char *find_giver(const struct volume *volume, const struct volume_runtime *runtime)
{
    CHILDREN(volume_node_of(volume, runtime->name), "node", node) {
        const char *member = leaf_value(node, "name");
        if (readiness_member_note(volume->backend->agent, member, SERVICE_VOLUME, runtime->name) &
            WORK_RELEASE)
            return member;
    }
    return runtime->releasing ? volume->node : NULL;
}

enum move_progress volume_watch_move(void *arg, const char *name, bool returns, struct text *what)
{
    struct volume *volume = arg;
    const struct volume_runtime *runtime = volume_runtime_find(volume, name);
    if (!runtime)
        return MOVE_ARRIVED;
    const char *why = runtime->faults[VOLUME_FAULT_ROLE], *giver = find_giver(volume, runtime);
    if (runtime->release_failed && why &&
        drbd_is_primary(drbd_resource_find(&volume->table, name))) {
        text_printf(what, "on %s: %s cannot be released: %.*s", volume->node, name,
                    (int)(strlen(why) - ends_with(why, ".")), why);
        return MOVE_STUCK;
    }
    if (!giver)
        return MOVE_ARRIVED;
    text_printf(what, "%s still releases the volume %s", giver, name);
    return MOVE_BUSY;
}
