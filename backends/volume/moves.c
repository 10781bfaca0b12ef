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

/* Return the peer whose note on a volume has one of the bits `work`, or NULL. */
static const char *find_working(const struct volume *volume, const char *name, unsigned work)
{
    CHILDREN(volume_node_of(volume, name), "node", node) {
        const char *member = leaf_value(node, "name");
        if (readiness_member_note(volume->backend->agent, member, SERVICE_VOLUME, name) & work)
            return member;
    }
    return NULL;
}

unsigned volume_find_failed_release(const struct volume *volume,
                                    const struct volume_runtime *runtime)
{
    if (!runtime->release_failed || !runtime->faults[VOLUME_FAULT_ROLE] ||
        !drbd_is_primary(drbd_resource_find(&volume->table, runtime->name)))
        return 0;
    const bool is_due =
        runtime->releasing || uv_now(volume->backend->loop) < runtime->move_again + TRY_MS;
    return runtime->attempts < RELEASE_TRIES && is_due ? WORK_RETRIES : WORK_STUCK;
}

struct answer volume_watch_move(void *arg, const struct move_query *query, struct text *what)
{
    struct volume *volume = arg;
    const char *name = query->name;
    const struct volume_runtime *runtime = volume_runtime_find(volume, name);
    if (!runtime)
        return (struct answer){.state = ANSWER_WORKS};
    const unsigned failure = volume_find_failed_release(volume, runtime);
    const char *why = runtime->faults[VOLUME_FAULT_ROLE];
    const char *stuck = find_working(volume, name, WORK_STUCK);
    const char *giver = find_working(volume, name, WORK_RELEASE | WORK_RETRIES);
    if (failure)
        text_printf(what, "on %s: %s cannot be released: %.*s", volume->node, name,
                    (int)(strlen(why) - ends_with(why, ".")), why);
    else if (stuck)
        text_printf(what, "%s cannot release the volume %s: 'noria' there says why", stuck, name);
    else if (giver || runtime->releasing)
        text_printf(what, "%s still releases the volume %s", giver ? giver : volume->node, name);
    else
        return (struct answer){.state = ANSWER_WORKS};
    const bool has_failed = failure ? failure == WORK_STUCK : stuck != NULL;
    return (struct answer){has_failed ? ANSWER_FAILED : ANSWER_STARTING, VACANT_SERVICE,
                           has_failed ? 0 : ENGINE_DECIDES, NULL};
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
