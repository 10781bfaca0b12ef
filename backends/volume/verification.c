/*
 * Verifications: what they found, which outlives the agent, and those that are due.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"
#include "base/array.h"
#include "base/clock.h"

#define HOUR (3600 * INT64_C(1000000000))

/* Until one that could not begin is tried again. */
#define AGAIN_MS 60000

#define CHECKS_MAX ((size_t)1 << 24)

static const char *const results[] = {"none", "running", "equal", "different", "interrupted", NULL};

static struct volume_check *check_of(struct volume_item *item, unsigned number)
{
    for (size_t i = 0; i < item->check_count; i++)
        if (item->checks[i].volume == number)
            return &item->checks[i];
    if (!array_grow(&item->checks, item->check_count, &item->check_room, sizeof(*item->checks)))
        return NULL;
    item->checks[item->check_count] = (struct volume_check){.volume = number, .noted = clock_now()};
    return &item->checks[item->check_count++];
}

/* Following them. */

static void begin_check(struct volume_check *check, const struct drbd_peer_device *device)
{
    check->started = clock_now();
    check->ended = 0;
    check->result = VOLUME_RUNNING;
    check->before = device->out_of_sync;
    check->differences = 0;
}

/* What differs is out of sync from then on. @param whole Whether it has looked at all blocks. */
static void end_check(struct volume_check *check, const char *name, uint64_t out_of_sync,
                      bool whole)
{
    check->ended = clock_now();
    check->differences = out_of_sync > check->before ? out_of_sync - check->before : 0;
    check->result = check->differences ? VOLUME_DIFFERENT
                    : whole            ? VOLUME_EQUAL
                                       : VOLUME_INTERRUPTED;
    log_notice(AREA_VOLUME, "%s/%u: verification %s, %" PRIu64 " KiB differ", name, check->volume,
               whole ? "done" : "interrupted", check->differences);
}

void volume_check_follow(struct volume *volume, const struct drbd_change *change)
{
    struct volume_item *item = volume_item_find(volume, change->resource->name);
    const struct drbd_peer_device *device =
        drbd_peer_device_find(change->connection, change->volume);
    const bool begins = drbd_is_verifying(change->after), ends = drbd_is_verifying(change->before);
    const bool whole = !strcmp(change->after, "Established");
    struct volume_check *check =
        item && device && (begins || ends) ? check_of(item, change->volume) : NULL;
    if (check && begins) {
        begin_check(check, device);
    } else if (check && check->started) {
        end_check(check, item->name, device->out_of_sync, whole);
        if (whole)
            volume_tell_verified(volume, change, check->differences);
    }
    if (check)
        state_file_changed(volume->checks);
}

/* The peer's device that a volume is verified with; else one of the volume, or NULL. */
static const struct drbd_peer_device *find_peer_device(const struct drbd_resource *resource,
                                                       unsigned number)
{
    const struct drbd_peer_device *found = NULL;
    for (size_t i = 0; resource && i < resource->connection_count; i++) {
        const struct drbd_peer_device *device =
            drbd_peer_device_find(&resource->connections[i], number);
        if (device && (!found || drbd_is_verifying(device->replication)))
            found = device;
    }
    return found;
}

static bool is_verified(const struct drbd_resource *resource, unsigned number)
{
    const struct drbd_peer_device *device = find_peer_device(resource, number);
    return device && drbd_is_verifying(device->replication);
}

static void renew(struct volume_item *item, const struct drbd_resource *resource)
{
    for (size_t i = 0; i < item->check_count; i++) {
        struct volume_check *check = &item->checks[i];
        const struct drbd_peer_device *device = find_peer_device(resource, check->volume);
        if (check->result == VOLUME_RUNNING && !is_verified(resource, check->volume))
            end_check(check, item->name, device ? device->out_of_sync : 0, false);
    }
    for (size_t i = 0; resource && i < resource->device_count; i++) {
        const unsigned number = resource->devices[i].volume;
        struct volume_check *check = is_verified(resource, number) ? check_of(item, number) : NULL;
        if (check && check->result != VOLUME_RUNNING)
            begin_check(check, find_peer_device(resource, number));
    }
}

void volume_checks_renew(struct volume *volume)
{
    for (size_t i = 0; i < volume->item_count; i++)
        renew(&volume->items[i], drbd_resource_find(&volume->table, volume->items[i].name));
    state_file_changed(volume->checks);
}

const char *volume_result_name(enum volume_result result)
{
    return result == VOLUME_NEVER ? NULL : results[result];
}

/* Beginning them. */

/* Of two nodes with one schedule, the primary begins; if that is both or none, the first by name.
 */
static bool is_ours(const struct volume *volume, const struct drbd_resource *resource,
                    const struct lyd_node *node)
{
    const struct drbd_connection *peer = resource->connections;
    bool primary = !strcmp(resource->role, "Primary"), other = !strcmp(peer->role, "Primary");
    return primary != other
               ? primary
               : strcmp(volume->node, volume_peer_name(node, volume->node, peer->name)) < 0;
}

static bool can_begin(const struct drbd_resource *resource, unsigned number)
{
    const struct drbd_device *device = drbd_device_find(resource, number);
    if (!device || strcmp(device->disk, "UpToDate") != 0 || !resource->connection_count)
        return false;
    for (size_t i = 0; i < resource->connection_count; i++) {
        const struct drbd_peer_device *peer =
            drbd_peer_device_find(&resource->connections[i], number);
        if (!peer || strcmp(peer->replication, "Established") != 0 ||
            strcmp(peer->disk, "UpToDate") != 0)
            return false;
    }
    return true;
}

static void on_begun(void *arg, const struct command_fault *fault)
{
    if (fault)
        log_warning(AREA_VOLUME, "%s cannot be verified: %s", fault->subject, fault->text);
}

static void begin_if_due(struct volume *volume, struct volume_item *item,
                         const struct lyd_node *node, const struct lyd_node *place)
{
    const char *interval = leaf_value(place, "verify-interval");
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, item->name);
    unsigned number = leaf_number(place, "number");
    uv_mutex_lock(&volume->lock);
    struct volume_check *check = interval && resource ? check_of(item, number) : NULL;
    uv_mutex_unlock(&volume->lock);
    if (!check)
        return;
    int64_t last = check->started ? check->started : check->noted;
    if (clock_now() - last < strtoll(interval, NULL, 10) * HOUR || !can_begin(resource, number) ||
        !is_ours(volume, resource, node))
        return;
    const struct command_callbacks callbacks = {.done = on_begun, .arg = volume};
    struct command_queue *commands = command_queue_new();
    char target[DRBD_NAME_SIZE + 8];
    snprintf(target, sizeof(target), "%s/%u", item->name, number);
    item->verify_again = uv_now(volume->backend->loop) + AGAIN_MS;
    volume_drbdadm(volume, commands, "verify", NULL, target);
    command_queue_run(&volume->runner, commands, &callbacks);
}

void volume_checks_begin(struct volume *volume)
{
    uint64_t now = uv_now(volume->backend->loop);
    for (size_t i = 0; i < volume->item_count; i++) {
        struct volume_item *item = &volume->items[i];
        const struct lyd_node *place, *node = volume_node_of(volume, item->name);
        LY_LIST_FOR(node && now >= item->verify_again ? lyd_child(node) : NULL, place)
        {
            if (!strcmp(LYD_NAME(place), "volume"))
                begin_if_due(volume, item, node, place);
        }
    }
}

/* Storing them. */

static bool write_checks(FILE *stream, const void *arg)
{
    const struct volume *volume = arg;
    for (size_t i = 0; i < volume->item_count; i++)
        for (size_t j = 0; j < volume->items[i].check_count; j++) {
            const struct volume_check *check = &volume->items[i].checks[j];
            fprintf(stream, "%s %u %" PRId64 " %" PRId64 " %" PRId64 " %s %" PRIu64 "\n",
                    volume->items[i].name, check->volume, check->noted, check->started,
                    check->ended, results[check->result], check->differences);
        }
    return true;
}

static enum outcome read_checks(void *arg, char *data, size_t size, struct error *err)
{
    char *rest = NULL, name[DRBD_NAME_SIZE], result[16];
    struct volume_check read;
    for (char *line = strtok_r(data, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        unsigned known = 0;
        if (sscanf(line, "%64s %u %" SCNd64 " %" SCNd64 " %" SCNd64 " %15s %" SCNu64, name,
                   &read.volume, &read.noted, &read.started, &read.ended, result,
                   &read.differences) != 7)
            return fail(err, TAG_OPERATION_FAILED, NULL, "A line of it is not understood.");
        while (results[known] && strcmp(results[known], result) != 0)
            known++;
        struct volume_item *item = volume_item_find(arg, name);
        struct volume_check *check = item && results[known] ? check_of(item, read.volume) : NULL;
        read.result = (enum volume_result)known;
        read.before = 0;
        if (check)
            *check = read;
    }
    return DONE;
}

static const struct state_file_type type = {
    .name = "volume-verifications",
    .what = "results of verifications",
    .area = AREA_VOLUME,
    .limit = CHECKS_MAX,
    .delay_ms = 2000,
    .write = write_checks,
    .read = read_checks,
};

bool volume_checks_open(struct volume *volume)
{
    const struct agent *agent = volume->backend->agent;
    volume->checks =
        state_file_open(&type, volume->backend->loop, agent->options.state_dir, volume);
    return volume->checks;
}
