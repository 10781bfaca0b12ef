/*
 * The single code path that makes a resource primary or secondary, with its file systems and
 * services. The request comes from an operator, a commit, the resource's VRRP instance, or the
 * device group.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/datastore/lookup.h"
#include "agent/replica/peers.h"
#include "backends/volume/volume.h"

/*
 * The delay before a role change is retried grows by AGAIN_MS with each failure, up to
 * AGAIN_MOST_MS.
 */
#define AGAIN_MS 1000
#define AGAIN_MOST_MS 5000

/*
 * When a resource's services have failed FAILURES_MOST times, each within FAILURES_MS of the
 * previous failure, the node yields its role for YIELD_MS, if policy_may_yield() agrees.
 */
#define FAILURES_MOST 3
#define FAILURES_MS 600000
#define YIELD_MS 60000

/*
 * The maximum number of attempts to reconnect a peer that DRBD 9 has refused. The attempts are
 * AGAIN_MOST_MS apart.
 */
#define RECONNECTS_MOST 3

/* A change of role in progress. */
struct move {
    struct volume_job job; /* Must be first, for the cast from a job. */
    struct volume_waiter waiter;
    /* A reference to the configuration, which keeps the pointers in `use` valid. */
    struct snapshot *running;
    char name[DRBD_NAME_SIZE];
    enum volume_move kind;
    struct volume_callback callback;
    struct use use;
    bool done;
};

void volume_use_of(const struct volume *volume, const struct volume_runtime *runtime,
                   const struct lyd_node *node, struct use *use)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    const size_t count = resource ? resource->device_count : 0;
    *use = (struct use){.ledger = runtime->ledger,
                        .node = node,
                        .version = volume->version,
                        .primary = drbd_is_primary(resource),
                        .peer_primary = resource && drbd_has_primary_peer(resource),
                        .volumes = xcalloc(count, sizeof(*use->volumes))};
    for (size_t i = 0; i < count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        const struct volume_disk *disk = volume_disk_find(runtime, device->volume);
        const struct lyd_node *place = volume_place_of(node, device->volume);
        use->volumes[use->count++] =
            (struct use_volume){.number = device->volume,
                                .minor = device->minor,
                                .current = drbd_has_current(resource, device),
                                .erased = disk && disk->erased,
                                .used = !disk || disk->used,
                                .leaves = !place || leaf_number(place, "minor") != device->minor};
    }
}

void volume_set_on_trial(struct volume *volume, struct volume_runtime *runtime, bool on_trial)
{
    uv_mutex_lock(&volume->lock);
    runtime->on_trial = on_trial;
    uv_mutex_unlock(&volume->lock);
}

void volume_service_failed(struct volume *volume, struct volume_runtime *runtime, const char *fault)
{
    const uint64_t now = uv_now(volume->backend->loop);
    const bool is_new = now - runtime->failed_at >= FAILURES_MS;
    runtime->failures = is_new ? 1 : runtime->failures + 1;
    runtime->yield.gave_up = runtime->yield.gave_up && !is_new;
    runtime->failed_at = now;
    runtime->settled = false;
    runtime->move_again = now + AGAIN_MOST_MS;
    volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_ROLE, fault);
    const struct volume_facts facts =
        volume_gather(volume, runtime, volume_node_of(volume, runtime->name));
    if (runtime->failures < FAILURES_MOST || !policy_may_yield(&facts))
        return;
    log_warning(AREA_VOLUME, "%s: its services have failed %u times: the peer is to take over",
                runtime->name, runtime->failures);
    runtime->failures = 0;
    runtime->yields_until = now + YIELD_MS;
}

static bool has_checks(const struct ledger *ledger)
{
    for (size_t i = 0; i < ledger->service_count; i++)
        if (ledger_service_has_check(&ledger->services[i]))
            return true;
    return false;
}

static void note_result(struct volume *volume, struct volume_runtime *runtime,
                        const struct move *move)
{
    for (size_t i = 0; i < move->use.count; i++) {
        struct volume_disk *disk = volume_disk_find(runtime, move->use.volumes[i].number);
        if (disk && !disk->used && move->use.volumes[i].used) {
            disk->used = true;
            state_file_changed(volume->stored_state);
        }
    }
    runtime->releasing = false;
    runtime->release_failed = !move->done && move->kind == VOLUME_RELEASE;
    /* After a failed demotion, a disk failure does not make the primary try to step down again. */
    if (runtime->release_failed)
        runtime->succession.was_fit = false;
    runtime->settled = move->done && move->kind != VOLUME_RELEASE;
    runtime->attempts = move->done ? 0 : runtime->attempts + 1;
    const uint64_t rest = (uint64_t)runtime->attempts * AGAIN_MS;
    runtime->moved_at = uv_now(volume->backend->loop);
    runtime->move_again = runtime->moved_at + (rest < AGAIN_MOST_MS ? rest : AGAIN_MOST_MS);
    /* The cluster has promoted this node despite its low score, and the services work again. */
    if (runtime->settled && move->kind != VOLUME_ADAPT &&
        volume_is_clustered(volume_node_of(volume, runtime->name)))
        runtime->yields_until = 0;
    if (move->done && !has_checks(runtime->ledger))
        volume_set_on_trial(volume, runtime, false);
    if (!move->done && ledger_find_failed(runtime->ledger))
        volume_service_failed(volume, runtime, move->use.fault);
    else
        volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_ROLE,
                                 move->done ? NULL : move->use.fault);
}

static void on_fresh(struct volume_waiter *waiter)
{
    struct move *move = (struct move *)((char *)waiter - offsetof(struct move, waiter));
    struct volume *volume = move->job.volume;
    const bool fine = move->done || (move->kind == VOLUME_ADAPT && move->use.first_mount);
    note_result(volume, volume_runtime_find(volume, move->name), move);
    move->callback.done(move->callback.arg, fine ? NULL : move->name,
                        fine ? NULL : move->use.fault);
    snapshot_unref(move->running);
    free(move->use.volumes);
    free(move);
}

static void run(struct volume_job *job)
{
    struct move *move = (struct move *)job;
    move->done = move->kind == VOLUME_RELEASE ? use_end(&move->use) : use_begin(&move->use);
}

static void on_run(struct volume_job *job)
{
    struct move *move = (struct move *)job;
    if (!job->ran)
        volume_fail(move->use.fault, VOLUME_NOT_RUN);
    volume_refresh(job->volume, &move->waiter);
}

void volume_move(struct volume *volume, const char *name, enum volume_move kind,
                 const struct volume_callback *callback)
{
    struct volume_runtime *runtime = volume_runtime_find(volume, name);
    struct move *move = xcalloc(1, sizeof(*move));

    volume_use_of(volume, runtime, volume_node_of(volume, name), &move->use);
    move->job = (struct volume_job){.run = run, .done = on_run};
    move->waiter.fresh = on_fresh;
    move->running = snapshot_ref(volume->running);
    snprintf(move->name, sizeof(move->name), "%s", name);
    move->kind = kind == VOLUME_COMPEL ? VOLUME_RELEASE : kind;
    move->callback = *callback;
    move->use.whole = true;
    move->use.compelled = kind == VOLUME_COMPEL;
    move->use.without_quorum =
        kind == VOLUME_FORCE &&
        volume_facts_of(drbd_resource_find(&volume->table, name)).quorum_lost;
    runtime->releasing = move->kind == VOLUME_RELEASE;
    for (size_t i = 0; kind == VOLUME_FORCE && i < move->use.count; i++)
        move->use.volumes[i].forced = !move->use.volumes[i].current;
    volume_job_start(volume, &move->job);
}

/* Automatic changes of role. */

enum standing_role volume_wanted_role(const struct volume *volume, const struct lyd_node *node)
{
    const char *instance = leaf_value(node, "vrrp-instance");
    const struct volume_runtime *runtime = volume_runtime_find(volume, leaf_value(node, "name"));
    if (runtime && runtime->electing)
        return STANDING_UNKNOWN;
    if (instance)
        return standing_get(volume->backend->agent, STANDING_INSTANCE, instance, STANDING_UNKNOWN);
    return drbd_is_primary(drbd_resource_find(&volume->table, leaf_value(node, "name")))
               ? STANDING_MASTER
               : STANDING_BACKUP;
}

/* The next action that a resource needs. */
enum need {
    NEEDS_NOTHING,
    NEEDS_OUTDATING,
    NEEDS_SERVING,
    NEEDS_RELEASING,
    NEEDS_GUARDING, /* Turn auto-promote off. */
    NEEDS_UNGUARDING,
    NEEDS_RECONNECTING,
};

static bool has_mounts_or_services(const struct lyd_node *node,
                                   const struct volume_runtime *runtime)
{
    return runtime->disk_count != 1 || child_node(node, "service") ||
           child_node(child_node(node, "volume"), "file-system") ||
           !ledger_is_empty(runtime->ledger);
}

/*
 * Return whether a secondary can become primary now. If an obstacle prevents it, record that as the
 * resource's fault.
 */
static bool can_promote(struct volume *volume, struct volume_runtime *runtime,
                        const struct volume_facts *facts)
{
    char why[VOLUME_FAULT_SIZE];
    /* A peer that is still primary is not a fault: that happens briefly in every hand-over. */
    const bool barred = !facts->peers.primary && !volume_may_promote(volume, runtime, facts, why);
    /*
     * Just after its start, this node may not have heard yet from the group which node is primary.
     */
    const bool uninformed =
        !facts->peers.replicating && replica_may_be_stale(volume->backend->agent);
    volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_ROLE, barred ? why : NULL);
    return !barred && !uninformed && !facts->peers.primary && !runtime->address.waits;
}

static enum standing_role next_role(const struct volume *volume,
                                    const struct volume_runtime *runtime,
                                    const struct lyd_node *node)
{
    if (runtime->succession.leaves)
        return STANDING_BACKUP;
    if (runtime->reclaims && !leaf_value(node, "vrrp-instance") && !volume_is_clustered(node))
        return STANDING_MASTER;
    return runtime->succession.takes ? STANDING_MASTER : volume_wanted_role(volume, node);
}

static enum need find_role_need(struct volume *volume, struct volume_runtime *runtime,
                                const struct lyd_node *node, const struct volume_facts *facts)
{
    const enum standing_role wanted = next_role(volume, runtime, node);
    if (facts->primary ? wanted == STANDING_BACKUP : !ledger_is_empty(runtime->ledger))
        return NEEDS_RELEASING;
    if (facts->up && wanted == STANDING_MASTER && volume_is_to_be_up(node, runtime)) {
        if (!facts->primary)
            return can_promote(volume, runtime, facts) ? NEEDS_SERVING : NEEDS_NOTHING;
        /* The resource agent reports the failure, and the cluster manager decides what follows. */
        if (facts->clustered && ledger_find_failed(runtime->ledger))
            return NEEDS_NOTHING;
        runtime->settled = runtime->settled || !has_mounts_or_services(node, runtime);
        if (!runtime->settled)
            return NEEDS_SERVING;
    }
    runtime->attempts = 0;
    runtime->release_failed = false;
    runtime->move_again = 0;
    runtime->not_undone = runtime->not_undone && runtime->needs_reconcile;
    volume_runtime_set_fault(volume, runtime, VOLUME_FAULT_ROLE, NULL);
    return NEEDS_NOTHING;
}

/*
 * Return whether DRBD 9's option auto-promote must be turned off, or on again. With auto-promote,
 * an open(2) of the device promotes the node, even if the agent knows a reason against it, such as
 * maintenance or stale data.
 */
static enum need find_guard_need(const struct volume *volume, const struct volume_runtime *runtime,
                                 const struct lyd_node *node, const struct volume_facts *facts)
{
    if (volume->version != DRBD_9 || !facts->up || !volume_auto_promotes(node))
        return NEEDS_NOTHING;
    const enum volume_obstacle obstacle = policy_obstacle(facts);
    if (obstacle == OBSTACLE_MAINTENANCE || obstacle == OBSTACLE_OTHER_PRIMARY ||
        obstacle == OBSTACLE_STALE)
        return runtime->guarded && runtime->guard_turn == runtime->turns ? NEEDS_NOTHING
                                                                         : NEEDS_GUARDING;
    return runtime->guarded ? NEEDS_UNGUARDING : NEEDS_NOTHING;
}

/*
 * Return whether to retry a connection that DRBD 9 has refused. The cause may be temporary: DRBD 9
 * refuses a former primary until it is demoted. Another attempt cannot harm any data.
 */
static bool needs_reconnecting(struct volume_runtime *runtime, const struct volume_facts *facts)
{
    if (facts->peers.replicating == facts->peers.all)
        runtime->reconnects = 0;
    if (!facts->peers.refused || (facts->primary && facts->frozen))
        runtime->reconnect_again = facts->now + AGAIN_MOST_MS;
    return facts->now >= runtime->reconnect_again && runtime->reconnects < RECONNECTS_MOST &&
           !runtime->split_brain && runtime->order.kind != VOLUME_ORDER_DISCONNECT;
}

static enum need find_need(struct volume *volume, struct volume_runtime *runtime)
{
    const struct lyd_node *node = volume_node_of(volume, runtime->name);
    if (!node || !volume->table.complete)
        return NEEDS_NOTHING;
    const struct volume_facts facts = volume_gather(volume, runtime, node);
    runtime->deposed &= !facts.primary && !facts.peers.primary;
    runtime->reclaims = runtime->deposed &&
                        (runtime->reclaims ||
                         standing_get(volume->backend->agent, STANDING_RETURNED, runtime->name, 0));
    if (runtime->to_outdate)
        return NEEDS_OUTDATING;
    if (needs_reconnecting(runtime, &facts))
        return NEEDS_RECONNECTING;
    const enum need need = find_role_need(volume, runtime, node, &facts);
    return need != NEEDS_NOTHING ? need : find_guard_need(volume, runtime, node, &facts);
}

static void on_commands_done(void *arg, const struct command_fault *fault)
{
    volume_log_failure(NULL, fault);
    volume_turn_free(arg, NULL, NULL);
}

static void add_reconnects(struct volume *volume, struct volume_runtime *runtime,
                           struct command_queue *commands)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    char target[2 * DRBD_NAME_SIZE];
    runtime->reconnects++;
    runtime->reconnect_again = uv_now(volume->backend->loop) + AGAIN_MOST_MS;
    for (size_t i = 0; i < resource->connection_count; i++) {
        if (!resource->connections[i].refused)
            continue;
        snprintf(target, sizeof(target), "%s:%s", runtime->name, resource->connections[i].name);
        log_notice(AREA_VOLUME, "%s: connecting again after a refusal", target);
        volume_drbdadm(volume, commands, "connect", NULL, target);
    }
}

/*
 * Queue the commands that outdate a resource. With DRBD 9, call drbdsetup directly: some versions
 * of drbdadm run "drbdsetup outdate NAME MINOR", which fails.
 */
static void add_outdating(struct volume *volume, const char *name, struct command_queue *commands)
{
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, name);
    if (volume->version != DRBD_9) {
        volume_drbdadm(volume, commands, "outdate", NULL, name);
        return;
    }
    for (size_t i = 0; resource && i < resource->device_count; i++) {
        const struct drbd_device *device = &resource->devices[i];
        char minor[16];
        snprintf(minor, sizeof(minor), "%u", device->minor);
        if (!strcmp(device->disk, "UpToDate") || !strcmp(device->disk, "Consistent"))
            command_queue_add(commands, name, ARGUMENTS("drbdsetup", "outdate", minor));
    }
}

/*
 * Return the commands for an action that does not change the role: outdating, reconnecting, or
 * switching auto-promote.
 */
static struct command_queue *plan_commands(struct volume *volume, struct volume_runtime *runtime,
                                           enum need need)
{
    struct command_queue *commands = command_queue_new();
    /* Do not retry a failed outdate: the agent's own record still marks the data as stale. */
    if (need == NEEDS_OUTDATING) {
        runtime->to_outdate = false;
        add_outdating(volume, runtime->name, commands);
    } else if (need == NEEDS_RECONNECTING) {
        add_reconnects(volume, runtime, commands);
    } else {
        runtime->guarded = need == NEEDS_GUARDING;
        runtime->guard_turn = runtime->turns;
        state_file_changed(volume->stored_state);
        command_queue_add(commands, runtime->name,
                          ARGUMENTS("drbdsetup", "resource-options", runtime->name,
                                    runtime->guarded ? "--auto-promote=no" : "--auto-promote=yes"));
    }
    return commands;
}

/*
 * Carry out the action that a resource needs, now that the resource is locked. Determine the action
 * again, because the state may have changed during the wait for the lock.
 */
static void follow(void *arg)
{
    struct volume_turn *turn = arg;
    struct volume *volume = turn->volume;
    struct volume_runtime *runtime = volume_runtime_find(volume, turn->names[0]);
    const struct volume_callback callback = {.done = volume_turn_free, .arg = turn};
    const enum need need = runtime ? find_need(volume, runtime) : NEEDS_NOTHING;
    if (need == NEEDS_SERVING || need == NEEDS_RELEASING)
        volume_move(volume, runtime->name, need == NEEDS_SERVING ? VOLUME_SERVE : VOLUME_RELEASE,
                    &callback);
    else if (need != NEEDS_NOTHING)
        command_queue_run(&volume->runner, plan_commands(volume, runtime, need),
                          &(struct command_callbacks){.done = on_commands_done, .arg = turn});
    else
        volume_turn_free(turn, NULL, NULL);
}

/*
 * Force a demotion that is stuck because DRBD has suspended I/O, which blocks stopping services and
 * unmounting. The forced demotion fails the suspended requests, which were never acknowledged. This
 * function does not take the resource's lock (turn.h), because the blocked job holds that lock.
 */
static void break_frozen_io(struct volume *volume, struct volume_runtime *runtime)
{
    const struct volume_facts facts =
        volume_facts_of(drbd_resource_find(&volume->table, runtime->name));
    const uint64_t now = uv_now(volume->backend->loop);
    if (volume->version != DRBD_9 || !facts.primary || !facts.frozen || now < runtime->force_again)
        return;
    const struct lyd_node *node = volume_node_of(volume, runtime->name);
    if (!runtime->releasing && (!node || next_role(volume, runtime, node) != STANDING_BACKUP))
        return;
    struct command_queue *commands = command_queue_new();
    runtime->force_again = now + AGAIN_MOST_MS;
    log_warning(AREA_VOLUME, "%s: I/O is frozen, so the demotion is forced", runtime->name);
    command_queue_add(commands, runtime->name,
                      ARGUMENTS("drbdsetup", "secondary", runtime->name, "--force"));
    command_queue_run(&volume->runner, commands,
                      &(struct command_callbacks){.done = volume_log_failure});
}

void volume_roles_follow(struct volume *volume, const char *name)
{
    for (size_t i = 0; i < volume->runtime_count; i++) {
        struct volume_runtime *runtime = &volume->runtimes[i];
        if (name && strcmp(runtime->name, name) != 0)
            continue;
        if (volume_is_busy(volume, runtime->name)) {
            break_frozen_io(volume, runtime);
            continue;
        }
        if (find_need(volume, runtime) == NEEDS_NOTHING ||
            uv_now(volume->backend->loop) < runtime->move_again)
            continue;
        struct volume_turn *turn = xcalloc(1, sizeof(*turn));
        volume_turn_add(turn, runtime->name);
        volume_turn_take(volume, turn, follow, turn);
    }
}
