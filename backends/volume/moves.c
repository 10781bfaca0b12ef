#include "backends/volume/moves.h"

#include <string.h>
#include <sys/param.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/notes.h"
#include "backends/volume/judge.h"
#include "backends/volume/volume.h"
#include "base/string_match.h"

/* A program may use a file system only for a moment, so an unmount gets further tries. */
#define RELEASE_TRIES 3

/* How long after its time a further try may begin. A cluster manager makes none. */
#define TRY_MS 1000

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

struct answer volume_watch_move(void *arg, const struct move_query *query, struct text *what)
{
    struct volume *volume = arg;
    const char *name = query->name;
    const struct volume_runtime *runtime = volume_runtime_find(volume, name);
    if (!runtime)
        return (struct answer){.state = ANSWER_WORKS};
    const char *why = runtime->faults[VOLUME_FAULT_ROLE], *giver = find_giver(volume, runtime);
    if (runtime->release_failed && why &&
        drbd_is_primary(drbd_resource_find(&volume->table, name))) {
        text_printf(what, "on %s: %s cannot be released: %.*s", volume->node, name,
                    (int)(strlen(why) - ends_with(why, ".")), why);
        return (struct answer){
            runtime->attempts < RELEASE_TRIES ? ANSWER_STARTING : ANSWER_FAILED, FAULTS_VACANT,
            runtime->releasing ? ENGINE_DECIDES : (int64_t)runtime->move_again + TRY_MS, NULL};
    }
    if (!giver)
        return (struct answer){.state = ANSWER_WORKS};
    text_printf(what, "%s still releases the volume %s", giver, name);
    return (struct answer){ANSWER_STARTING, FAULTS_VACANT, ENGINE_DECIDES, NULL};
}

/* The start of a unit may end long before its database listens, so the start's timeout counts. */
int64_t volume_start_ms(void *arg, const char *name)
{
    uint64_t seconds = 0;
    CHILDREN(volume_node_of(arg, name), "service", service) {
        seconds = MAX(seconds, leaf_number(service, "start-timeout"));
        seconds = MAX(seconds, leaf_number(service, "check/start-period"));
    }
    return (int64_t)seconds * 1000;
}
