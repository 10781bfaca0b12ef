/*
 * Makes sure that the agent's table of DRBD state is current. The kernel's state is read once into
 * a second table. Callers then wait until the long-running `drbdsetup events2` has brought the main
 * table to the same state. Only that long-running process updates the main table, so no change is
 * reported twice or out of order.
 */
#include <stdio.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/volume/volume.h"

/*
 * The kernel's state is read again at this interval, because it may change while the tables are
 * compared.
 */
#define AGAIN_MS 100

/*
 * How long the agent's state table may differ from the kernel's state before the table is rebuilt.
 * This is also the timeout for filling the table at first.
 */
#define PATIENCE_MS 5000

/* The overall timeout of a wait, for a node that is too busy to read the state. */
#define LIMIT_MS 30000

#define LINE_MAX_SIZE 4096

/*
 * Return whether `resource` has a connection like `one`, in the same state. A missing connection
 * matches a StandAlone one, because DRBD does not always list StandAlone connections.
 */
static bool has_connection(const struct drbd_resource *resource, const struct drbd_connection *one)
{
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_connection *other = &resource->connections[i];
        if (strcmp(other->name, one->name) != 0)
            continue;
        bool same = !strcmp(other->state, one->state) &&
                    (!drbd_is_connected(one) || !strcmp(other->role, one->role));
        for (size_t j = 0; same && drbd_is_connected(one) && j < one->count; j++) {
            const struct drbd_peer_device *peer = &one->devices[j],
                                          *twin = drbd_peer_device_find(other, peer->volume);
            same = twin && !strcmp(twin->disk, peer->disk) &&
                   !strcmp(twin->replication, peer->replication);
        }
        return same;
    }
    return !strcmp(one->state, "StandAlone");
}

/*
 * Return whether `other` has the role of `one`, and all its devices and connections in the same
 * states.
 */
static bool is_within(const struct drbd_resource *one, const struct drbd_resource *other)
{
    if (!one || !other)
        return !one;
    bool same = !strcmp(one->role, other->role) && one->suspended == other->suspended;
    for (size_t i = 0; same && i < one->device_count; i++) {
        const struct drbd_device *device = &one->devices[i],
                                 *twin = drbd_device_find(other, device->volume);
        same = twin && twin->minor == device->minor && !strcmp(twin->disk, device->disk);
    }
    for (size_t i = 0; same && i < one->connection_count; i++)
        same = has_connection(other, &one->connections[i]);
    return same;
}

static bool agrees(const struct volume *volume)
{
    const struct drbd_table *seen = &volume->refresh.seen;
    bool same = seen->complete && volume->table.complete;
    for (size_t i = 0; same && i < volume->runtime_count; i++) {
        const char *name = volume->runtimes[i].name;
        const struct drbd_resource *one = drbd_resource_find(seen, name),
                                   *other = drbd_resource_find(&volume->table, name);
        same = is_within(one, other) && is_within(other, one);
    }
    return same;
}

static void on_line(void *arg, const char *line)
{
    struct volume *volume = arg;
    struct drbd_event event;
    char copy[LINE_MAX_SIZE + 1];
    snprintf(copy, sizeof(copy), "%s", line);
    if (!volume->refresh.seen.complete && drbd_event_read(copy, &event))
        drbd_table_take(&volume->refresh.seen, &event, 0, NULL);
    if (volume->refresh.seen.complete)
        volume_refresh_wake(volume);
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct volume *volume = arg;
    volume->refresh.program = NULL;
}

static void forget_look(struct volume_refresh *refresh)
{
    program_cancel(refresh->program);
    refresh->program = NULL;
    drbd_table_clear(&refresh->seen);
}

static void look(struct volume *volume)
{
    char *arguments[] = {"drbdsetup", "events2", "--now", NULL};
    const struct program_options options = {.arguments = arguments,
                                            .output_max = LINE_MAX_SIZE,
                                            .line = on_line,
                                            .done = on_ended,
                                            .arg = volume};
    forget_look(&volume->refresh);
    volume->refresh.looked = uv_now(volume->backend->loop);
    volume->refresh.program = program_start(volume->backend->loop, &options);
}

static void on_timer(uv_timer_t *timer);

static void begin(struct volume *volume)
{
    struct volume_refresh *refresh = &volume->refresh;
    refresh->served = refresh->next;
    refresh->next = NULL;
    refresh->began = uv_now(volume->backend->loop);
    refresh->compared = 0;
    refresh->anew = false;
    look(volume);
    uv_timer_start(refresh->timer, on_timer, AGAIN_MS, AGAIN_MS);
}

static void wake_waiters(struct volume_waiter *waiters)
{
    for (struct volume_waiter *next; waiters; waiters = next) {
        next = waiters->next;
        waiters->fresh(waiters);
    }
}

static void finish(struct volume *volume)
{
    struct volume_refresh *refresh = &volume->refresh;
    struct volume_waiter *waiters = refresh->served;
    refresh->served = NULL;
    uv_timer_stop(refresh->timer);
    forget_look(refresh);
    if (refresh->next)
        begin(volume);
    wake_waiters(waiters);
}

static void on_timer(uv_timer_t *timer)
{
    struct volume *volume = timer->data;
    struct volume_refresh *refresh = &volume->refresh;
    const uint64_t now = uv_now(timer->loop);
    if (refresh->seen.complete && !refresh->compared)
        refresh->compared = now;
    if (!volume->events || agrees(volume) || now - refresh->began >= LIMIT_MS ||
        (refresh->anew ? volume->table.complete
                       : !volume->table.complete && now - refresh->began >= PATIENCE_MS)) {
        finish(volume);
    } else if (refresh->anew) {
        return;
    } else if (refresh->seen.complete && now - refresh->compared >= PATIENCE_MS) {
        log_warning(AREA_VOLUME, "the state is read anew: drbdsetup events2 lags behind");
        refresh->anew = true;
        volume_watch_anew(volume);
    } else if ((refresh->seen.complete || !refresh->program) && volume->table.complete &&
               now - refresh->looked >= AGAIN_MS) {
        look(volume);
    }
}

void volume_refresh(struct volume *volume, struct volume_waiter *waiter)
{
    struct volume_waiter **link = &volume->refresh.next;
    if (!volume->events) {
        waiter->fresh(waiter);
        return;
    }
    while (*link)
        link = &(*link)->next;
    *link = waiter;
    waiter->next = NULL;
    if (!volume->refresh.served)
        begin(volume);
}

void volume_refresh_wake(struct volume *volume)
{
    if (volume->refresh.served)
        uv_timer_start(volume->refresh.timer, on_timer, 0, AGAIN_MS);
}

void volume_refresh_end(struct volume *volume)
{
    struct volume_waiter *later = volume->refresh.next;
    volume->refresh.next = NULL;
    finish(volume);
    wake_waiters(later);
}
