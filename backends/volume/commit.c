/*
 * Applies a transaction, or undoes it. Both directions take the same steps:
 *
 *     lock (turn.h) -> drbd.conf -> reconcile -> file systems and services of primaries -> reply
 *
 * A commit stops at its first fault and is undone. An undo or a rollback continues after any
 * failure, and reports what it could not restore. The agent then retries by itself.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/volume/volume.h"
#include "base/text.h"

/*
 * Warn about a DRBD port in the kernel's ephemeral range. At boot, an outgoing connection may take
 * the port before DRBD binds it.
 */
static void warn_of_ports(const struct change_set *changes)
{
    unsigned first = 0, last = 0;
    AUTO_FCLOSE FILE *file = fopen("/proc/sys/net/ipv4/ip_local_port_range", "re");
    bool known = file && fscanf(file, "%u %u", &first, &last) == 2;
    for (size_t i = 0; known && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        CHILDREN(change->after ? change->after->node : NULL, "node", node) {
            const unsigned number = leaf_number(node, "port");
            if (number >= first && number <= last)
                log_warning(AREA_VOLUME,
                            "port %u of %s is one that the kernel gives to connections (%u to %u): "
                            "at boot it may be taken before. Use another one, or add it to "
                            "net.ipv4.ip_local_reserved_ports",
                            number, leaf_value(change->after->node, "name"), first, last);
        }
    }
}

/*
 * Return the configuration that a changed resource has after the plan has run, or without `target`
 * the one that it has before. For an undo, the two sides of `change` are swapped. Return NULL if
 * the resource is not configured on that side.
 */
static const struct lyd_node *side_of(const struct volume_plan *plan, const struct change *change,
                                      bool target)
{
    const struct entry *entry = target != plan->undoing ? change->after : change->before;
    return entry ? entry->node : NULL;
}

static bool goes_back(const struct volume_plan *plan)
{
    return plan->undoing || plan->step->rollback;
}

/* Finishing or undoing the commit. */

static void finish(struct volume_plan *plan)
{
    struct backend_step *step = plan->step;
    enum outcome outcome = *plan->fault || (*plan->left && plan->reverts) ? FAILED : DONE;
    if (*plan->left)
        fail(&step->error, TAG_ROLLBACK_FAILED, VOLUME_TOP, "%s%s%s", plan->fault,
             *plan->fault ? " " : "", plan->left);
    else if (*plan->fault)
        fail(&step->error, TAG_OPERATION_FAILED, VOLUME_TOP, "%s", plan->fault);
    plan->applied = outcome == DONE && !goes_back(plan);
    volume_turn_end(&plan->turn);
    volume_watch(plan->volume);
    step_done(step, outcome);
}

static void apply_snapshot(struct volume_plan *plan);

static void undo(struct volume_plan *plan, const char *beginning, const char *name,
                 const char *fault)
{
    snprintf(plan->fault, sizeof(plan->fault), "%s%s: %s%s", beginning, name, fault,
             *fault && fault[strlen(fault) - 1] != '.' ? "." : "");
    plan->undoing = true;
    apply_snapshot(plan);
}

static void note_left(struct volume_plan *plan, const char *name, const char *fault)
{
    struct volume_runtime *runtime = volume_runtime_find(plan->volume, name);
    if (runtime)
        runtime->not_undone = true;
    if (!*plan->left)
        snprintf(plan->left, sizeof(plan->left),
                 "%s is not as it was before, and the agent tries again: %s", name, fault);
}

/* File systems and services. */

/*
 * Return the settings that decide a resource's mounts and services, as text for comparison. The
 * caller frees it.
 */
static char *describe_use(const struct lyd_node *node)
{
    struct ledger_mount mount;
    struct ledger_service service;
    struct text text = {0};

    CHILDREN(node, "volume", place) {
        ledger_mount_read(place, &mount);
        if (*mount.type)
            text_printf(&text, "%u %s %s %s\n", mount.minor, mount.type, mount.point,
                        mount.options);
    }
    EACH_OWN_SERVICE(node, entry) {
        ledger_service_read(entry, &service);
        text_printf(&text, "%s %s %s %s\n", service.name, service.unit, service.user,
                    service.start);
    }
    return text_take(&text);
}

/*
 * Return whether a change affects the mounts or services of a resource that is primary. Only such
 * changes are applied within the commit; volume_roles_follow() applies all others afterwards.
 */
static bool is_to_adapt(const struct volume_plan *plan, const struct change *change)
{
    const char *name = volume_change_name(change);
    const struct lyd_node *node = name ? side_of(plan, change, true) : NULL;
    if (!node || !drbd_is_primary(drbd_resource_find(&plan->volume->table, name)) ||
        volume_wanted_role(plan->volume, node) == STANDING_BACKUP)
        return false;
    AUTO_FREE char *one = describe_use(node);
    AUTO_FREE char *other = describe_use(side_of(plan, change, false));
    return strcmp(one, other) != 0;
}

static void adapt_next(struct volume_plan *plan);

static void on_adapted(void *arg, const char *name, const char *fault)
{
    struct volume_plan *plan = arg;
    if (fault && !goes_back(plan)) {
        undo(plan,
             "The file systems and services cannot be changed, and the attempt may have "
             "interrupted them, on the volume ",
             name, fault);
        return;
    }
    if (fault && !plan->unwell[plan->at])
        note_left(plan, name, fault);
    plan->at++;
    adapt_next(plan);
}

static void adapt_next(struct volume_plan *plan)
{
    const struct change_set *changes = plan->step->changes;
    const struct volume_callback callback = {.done = on_adapted, .arg = plan};
    while (plan->at < changes->count && !is_to_adapt(plan, &changes->changes[plan->at]))
        plan->at++;
    if (plan->at == changes->count)
        finish(plan);
    else
        volume_move(plan->volume, volume_change_name(&changes->changes[plan->at]),
                    goes_back(plan) ? VOLUME_SERVE : VOLUME_ADAPT, &callback);
}

/* Reconciling DRBD. */

static void on_reconciled(void *arg, const char *name, const char *fault)
{
    struct volume_plan *plan = arg;
    const struct change_set *changes = plan->step->changes;
    if (fault && !goes_back(plan)) {
        undo(plan, "DRBD does not take ", name, fault);
        return;
    }
    for (size_t i = 0; fault && i < changes->count; i++) {
        const char *one = volume_change_name(&changes->changes[i]);
        const struct volume_runtime *runtime = one ? volume_runtime_find(plan->volume, one) : NULL;
        if (runtime && runtime->faults[VOLUME_FAULT_SETTINGS] &&
            (!plan->unwell[i] || !runtime->configured))
            note_left(plan, one, runtime->faults[VOLUME_FAULT_SETTINGS]);
    }
    plan->at = 0;
    adapt_next(plan);
}

/*
 * Mark the disks that a change adds or replaces. Such a disk must exist, unless it is a logical
 * volume, which the same commit may create after this backend has run.
 */
static void mark_disks(const struct volume_plan *plan, const struct change *change,
                       struct volume_runtime *runtime)
{
    struct volume *volume = plan->volume;
    const struct lyd_node *node = side_of(plan, change, true);
    const struct drbd_resource *resource = drbd_resource_find(&volume->table, runtime->name);
    for (size_t i = 0; node && i < runtime->disk_count; i++) {
        struct volume_disk *disk = &runtime->disks[i];
        const struct lyd_node *place = volume_place_of(node, disk->number),
                              *former = volume_place_of(side_of(plan, change, false), disk->number);
        const struct drbd_place where = volume_disk_place(volume, place);
        if (!where.disk || !volume_disks_differ(former, place, volume->node))
            continue;
        /*
         * Do not mark the disk as changed if the commit merely adopts a volume that is already
         * running.
         */
        disk->changed = former || !resource || !drbd_device_find(resource, disk->number);
        disk->fresh = disk->fresh || (!former && disk->changed && !goes_back(plan));
        disk->required = !goes_back(plan) &&
                         !volume_is_logical(volume->backend->schema, volume->running, where.disk) &&
                         !(where.meta &&
                           volume_is_logical(volume->backend->schema, volume->running, where.meta));
    }
}

static void reconcile(struct volume_waiter *waiter)
{
    struct volume_plan *plan = (struct volume_plan *)waiter;
    const struct change_set *changes = plan->step->changes;
    const struct volume_callback callback = {
        .done = on_reconciled, .arg = plan, .stops = !goes_back(plan)};
    for (size_t i = 0; i < changes->count; i++) {
        const char *name = volume_change_name(&changes->changes[i]);
        struct volume_runtime *runtime = name ? volume_runtime_find(plan->volume, name) : NULL;
        if (!runtime)
            continue;
        runtime->settled = false;
        runtime->move_again = 0;
        mark_disks(plan, &changes->changes[i], runtime);
        /* Record whether the resource was up before the commit. */
        if (plan->volume->table.complete)
            volume_staleness_update(plan->volume, runtime, volume_node_of(plan->volume, name));
        volume_observe(plan->volume, name); /* A new resource's start-up time counts from here. */
    }
    volume_reconcile(&plan->turn, &callback);
}

static void set_running(struct volume *volume, const struct snapshot *running)
{
    struct snapshot *before = volume->running;
    volume->running = snapshot_ref(running);
    snapshot_unref(before);
}

static void apply_snapshot(struct volume_plan *plan)
{
    struct volume *volume = plan->volume;
    const struct change_set *changes = plan->step->changes;
    set_running(volume, plan->undoing ? changes->before : changes->after);
    /*
     * An undo continues even if drbd.conf cannot be written, because new resources can be taken
     * down without the file.
     */
    if (!volume_file_put(volume, plan->undoing ? NULL : plan->text) && !goes_back(plan)) {
        volume_fail(plan->fault, "Cannot write %s: %s.", volume->file, strerror(errno));
        set_running(volume, changes->before);
        finish(plan);
        return;
    }
    volume_runtimes_set(volume, goes_back(plan));
    volume_watch(volume);
    plan->waiter.fresh = reconcile;
    if (volume->table.complete)
        reconcile(&plan->waiter);
    else
        volume_refresh(volume, &plan->waiter);
}

/*
 * Build the messages that tell the user which resources a rollback takes down. Return a string that
 * the caller frees, or NULL.
 */
static char *describe_removals(const struct volume_plan *plan)
{
    const struct change_set *changes = plan->step->changes;
    struct text notes = {0};
    for (size_t i = 0; i < changes->count; i++) {
        const char *name =
            changes->changes[i].after ? NULL : volume_change_name(&changes->changes[i]);
        const struct drbd_resource *resource =
            name ? drbd_resource_find(&plan->volume->table, name) : NULL;
        if (resource)
            text_printf(&notes,
                        "The replicated resource %s%s is taken down. Its data stay on its disks.\n",
                        name, drbd_is_primary(resource) ? ", which was primary," : "");
    }
    return notes.length ? text_take(&notes) : NULL;
}

/*
 * Start applying or undoing the transaction, once its resources are locked. Check again that no
 * resource in use is affected, because a role may have changed since the transaction was prepared.
 */
static void begin(void *arg)
{
    struct volume_plan *plan = arg;
    struct backend_step *step = plan->step;
    if (!goes_back(plan) && volume_check_use(plan->volume, step->changes, &step->error) != DONE) {
        volume_turn_end(&plan->turn);
        step_done(step, FAILED);
        return;
    }
    for (size_t i = 0; !plan->undoing && i < step->changes->count; i++) {
        const char *name = volume_change_name(&step->changes->changes[i]);
        const struct volume_runtime *runtime =
            name ? volume_runtime_find(plan->volume, name) : NULL;
        plan->unwell[i] =
            runtime && !step->rollback &&
            (runtime->faults[VOLUME_FAULT_SETTINGS] || runtime->faults[VOLUME_FAULT_ROLE]);
    }
    if (step->rollback && !plan->undoing && !step->notes)
        step->notes = describe_removals(plan);
    apply_snapshot(plan);
}

static void take_turn(struct backend_step *step, bool reverts)
{
    struct volume_plan *plan = step->plan;
    plan->step = step;
    plan->undoing = plan->reverts = reverts;
    plan->applied = false;
    *plan->left = 0;
    if (!volume_is_concerned(step->changes)) {
        set_running(plan->volume, reverts ? step->changes->before : step->changes->after);
        step_done(step, DONE);
        return;
    }
    for (size_t i = 0; i < step->changes->count; i++) {
        const char *name = volume_change_name(&step->changes->changes[i]);
        if (name)
            volume_turn_add(&plan->turn, name);
    }
    volume_turn_take(plan->volume, &plan->turn, begin, plan);
}

void volume_apply(struct backend *backend, struct backend_step *step)
{
    warn_of_ports(step->changes);
    take_turn(step, false);
}

void volume_revert(struct backend *backend, struct backend_step *step)
{
    take_turn(step, true);
}
