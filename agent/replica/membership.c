/*
 * Founding, joining and leaving a device group. Each is one transaction.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/core/origin.h"
#include "agent/datastore/journal.h"
#include "agent/datastore/member_rows.h"
#include "agent/replica/internal.h"
#include "agent/replica/visibility.h"
#include "agent/transaction/locks.h"
#include "base/log.h"
#include "base/memory.h"

/*
 * The retry interval for founding or leaving a group after a refusal, for example because of a
 * lock.
 */
#define RETRY_MS 1000

/* How long the result of a join's dry run is cached. A join that comes later computes it again. */
#define REHEARSAL_MS 30000

/* Functions that the agent calls while it starts. */

bool replica_has_confirmed(struct journal *journal)
{
    return delta_confirms(attachments_last(journal_attachments(journal)));
}

/*
 * Collect a snapshot's replicated entries, or its per-member overrides if `sharing` is NULL. Return
 * their number. The caller frees the array.
 */
static size_t pick(const struct snapshot *snapshot, const struct sharing *sharing,
                   struct entry ***entries)
{
    size_t count = 0;
    *entries = xcalloc(snapshot->count, sizeof(struct entry *));
    for (size_t i = 0; i < snapshot->count; i++)
        if (sharing ? sharing_shared(sharing, snapshot->entries[i]) != NULL
                    : member_row_unit(snapshot->entries[i]->unit))
            (*entries)[count++] = snapshot->entries[i];
    return count;
}

enum outcome replica_keep_shared(const struct schema *schema, struct journal *journal,
                                 const struct snapshot *running, struct snapshot **other,
                                 struct error *err)
{
    struct version_log log = {0};
    CLEANUP(sharing_clear) struct sharing sharing = {0};
    const bool grouped =
        version_log_apply(&log, attachments_all(journal_attachments(journal))) && log.vector.count;
    version_log_clear(&log);
    const enum outcome outcome = grouped ? sharing_init(&sharing, schema, err) : DONE;
    if (!grouped || outcome != DONE)
        return outcome;
    AUTO_FREE struct entry **puts = NULL;
    AUTO_FREE struct entry **dels = NULL;
    const size_t put_count = pick(running, &sharing, &puts),
                 del_count = pick(*other, &sharing, &dels);
    AUTO_SNAPSHOT struct snapshot *before = *other;
    *other = snapshot_with(before, puts, put_count, (const struct entry **)dels, del_count);
    log_notice(AREA_DATASTORE, "in a device group, startup gives the local entries alone");
    return DONE;
}

/* The transaction that changes the node's membership. */

static void prepared(struct transaction_gate *gate, struct transaction *transaction,
                     const struct change_set *changes, uint32_t common)
{
    ((struct membership_run *)gate)->transaction = transaction;
    transaction_apply(transaction, UINT32_MAX, 0);
}

static void applied(struct transaction_gate *gate)
{
    struct membership_run *run = (struct membership_run *)gate;
    transaction_store(run->transaction, run->deltas.data);
}

static void end_run(struct membership_run *run, enum outcome outcome, struct error *err)
{
    struct replica *replica = run->replica;
    struct group_step *step = run->step;
    if (outcome != DONE && !step && !replica->membership_retry)
        log_warning(AREA_COMMIT, "the configuration cannot follow the node's membership yet: %s",
                    error_message(err));
    replica->membership_retry =
        outcome != DONE && !step ? uv_now(&replica->agent->loop) + RETRY_MS : 0;
    snapshot_unref(run->request.base);
    snapshot_unref(run->request.target);
    text_free(&run->deltas);
    if (outcome == DONE && step && !step->dry_run && step->take == GROUP_TAKE_GROUP &&
        replica->orders)
        replica->orders->take(replica->agent, run->orders, ORDERS_DROP_OWN, run->request.user);
    free(run->orders);
    *run = (struct membership_run){.replica = replica};
    if (step) {
        error_move(&step->error, err);
        step->done(step, outcome);
    }
    replica_follow_members(replica);
}

static void finished(struct transaction_request *request, enum outcome outcome, bool stale,
                     struct error *err)
{
    struct membership_run *run = request->arg;
    if (stale)
        fail(err, TAG_IN_USE, NULL,
             "Another commit has come between: try again. 'noria history' shows that commit.");
    if (request->stored && !request->only_check &&
        !version_log_apply(&run->replica->log, run->deltas.data))
        outcome = fail_memory(err);
    end_run(run, outcome, err);
}

/*
 * Validate the target snapshot, and make it the request's target.
 * @param target The function takes over the reference.
 */
static enum outcome validate(struct membership_run *run, struct snapshot *target, struct error *err)
{
    const enum outcome outcome = transaction_validate(
        run->replica->agent->schema, run->request.base, target, &run->request.target, err);
    snapshot_unref(target);
    return outcome;
}

static void begin_run(struct replica *replica, enum membership_change change, const char *comment)
{
    struct membership_run *run = &replica->membership;
    run->active = true;
    run->deltas.may_fail = true;
    run->gate =
        (struct transaction_gate){.prepared = prepared, .applied = applied, .membership = change};
    const struct origin *origin = run->step ? run->step->origin : NULL;
    run->part = (struct confirmed_part){.confirmed = replica->agent->confirmed};
    run->request =
        (struct transaction_request){.base = transactions_newest(replica->agent->transactions),
                                     .user = origin ? origin->user : "-",
                                     .protocol = "group",
                                     .comment = comment,
                                     /*
                                      * This mode keeps the engines from destroying data when the
                                      * transaction removes configuration.
                                      */
                                     .rollback = ROLLBACK_EDITED,
                                     .gate = &run->gate,
                                     .finished = finished,
                                     .arg = run};
}

static void submit(struct membership_run *run, enum outcome outcome, struct error *err)
{
    if (outcome == DONE && run->deltas.failed)
        outcome = fail_memory(err);
    if (outcome == DONE)
        confirmed_govern(&run->part, &run->request);
    /* a dry run checks the engines too, since they may refuse */
    run->request.only_check = run->step && run->step->dry_run;
    if (outcome == DONE)
        transactions_enqueue(run->replica->agent->transactions, &run->request);
    else
        end_run(run, outcome, err);
    error_clear(err);
}

/* Founding and leaving. */

static void found(struct replica *replica)
{
    struct membership_run *run = &replica->membership;
    struct error error = {0};
    begin_run(replica, MEMBERSHIP_BEGINS, "the group is founded");
    run->request.target = snapshot_ref(run->request.base);
    delta_of_founding(&run->deltas, protocol_next_id(replica->protocol));
    submit(run, DONE, &error);
}

/*
 * Return this node's effective configuration: per-member overrides are applied, and the overrides
 * themselves are removed. The caller gets a reference.
 */
static struct snapshot *held_by_engines(const struct replica *replica)
{
    const struct snapshot *effective = replica->agent->intended;
    AUTO_FREE struct entry **rows = NULL;
    const size_t count = pick(effective, NULL, &rows);
    return snapshot_with(effective, NULL, 0, (const struct entry **)rows, count);
}

/*
 * Leave the group. The node's effective configuration, with its per-member overrides applied,
 * becomes its own configuration.
 */
static void leave(struct replica *replica)
{
    struct membership_run *run = &replica->membership;
    struct error error = {0};
    begin_run(replica, MEMBERSHIP_ENDS, "the node leaves its group");
    delta_of_log(&run->deltas, &(struct version_log){0}, NULL);
    submit(run, validate(run, held_by_engines(replica), &error), &error);
}

void replica_membership_advance(struct replica *replica)
{
    const struct agent *agent = replica->agent;
    const bool founds = replica->member_count == 1 && !replica->view->grouped && !replica->left;
    const bool leaves =
        !replica->member_count && replica->view->grouped && !group_is_unreadable(agent->group);
    if (replica->rehearsal.until && uv_now(&agent->loop) >= replica->rehearsal.until)
        replica_forget_rehearsal(replica);
    if (!founds && !leaves)
        replica->membership_retry = 0;
    if ((!founds && !leaves) || replica->membership.active || agent->ending ||
        uv_now(&agent->loop) < replica->membership_retry)
        return;
    if (replica->run.active || replica->asked || transactions_unsettled(agent->transactions))
        replica->membership_retry = uv_now(&agent->loop) + 1;
    else if (founds)
        found(replica);
    else
        leave(replica);
}

/* Joining. */

static enum outcome write_export(struct replica *replica, struct group_step *step)
{
    const struct entry_store store = entries_store(&replica->source);
    struct text package = {.may_fail = true};
    if (!replica->view->grouped)
        return fail(
            &step->error, TAG_IN_USE, NULL,
            "%s does not hold the group's configuration yet: 'noria group' there shows why.",
            replica->view->member);
    package_write(&package, &replica->log, &store, NULL);
    AUTO_FREE char *orders = replica->orders ? replica->orders->list(replica->agent) : NULL;
    wire_add_string(&package, orders);
    step->size = package.length;
    step->configuration = text_take(&package);
    return step->configuration ? DONE : fail_memory(&step->error);
}

static const struct snapshot *itself(void *snapshot)
{
    return snapshot;
}

/* Build the node's snapshot with the group's shared entries in place of its own. */
static enum outcome take_package(const struct replica *replica, const struct package *package,
                                 struct snapshot *own, struct snapshot **group, struct error *err)
{
    struct entry_source source = {replica->view, itself, own};
    const struct entry_store store = entries_store(&source);
    const struct version_log none = {0};
    /* Use an empty log, so that the node counts as having no changes that the group lacks. */
    CLEANUP(reconciliation_clear)
    struct reconciliation work = {.log = &none, .store = &store, .package = package};
    reconcile(&work);
    if (work.failed)
        return fail_memory(err);
    return entries_change(replica->view, own, text_string(&work.changes), group, err);
}

/*
 * Write the changes that a join makes to this node's commit log: the group's log, plus one commit
 * with the configuration and per-member overrides that the node contributes.
 */
static void write_deltas(struct replica *replica, const struct package *package,
                         const struct snapshot *group)
{
    struct membership_run *run = &replica->membership;
    CLEANUP(shared_changes_clear) struct shared_changes changes = {0};
    text_add_string(&run->deltas, package->delta);
    if (!shared_changes_find(replica->view, group, run->request.target, &changes))
        run->deltas.failed = true;
    if (changes.count)
        delta_of_commit(&run->deltas, &package->log, DELTA_APPEND,
                        protocol_next_id(replica->protocol), "a node that has joined", changes.list,
                        changes.count);
}

/*
 * Check the joined configuration against the backends' rules. The other members will check it too,
 * and if they refused it then, the node would be left half joined.
 */
static enum outcome check_rules(const struct replica *replica, const struct snapshot *target,
                                struct error *err)
{
    struct transactions *probe = NULL;
    const enum outcome outcome = transactions_new(replica->agent, target, &probe, err);
    transactions_free(probe);
    return outcome;
}

/*
 * Return the configuration that the node joins with. Even outside a group, running can contain
 * per-member overrides, if a member's configuration was loaded or restored. They are applied first,
 * unless the node's configuration is to replace the group's.
 */
static struct snapshot *joiner_configuration(const struct replica *replica, enum group_take take)
{
    struct snapshot *running = replica->membership.request.base;
    return take != GROUP_TAKE_NODE && member_rows_exist(replica->view->schema, running)
               ? held_by_engines(replica)
               : snapshot_ref(running);
}

/*
 * Prepare a join: compute the target snapshot and the changes to the commit log in
 * replica->membership, and list the differences in step->lines.
 */
static enum outcome plan_entry(struct replica *replica, struct group_step *step, struct error *err)
{
    struct membership_run *run = &replica->membership;
    struct snapshot *own = joiner_configuration(replica, step->take), *group = NULL, *target = NULL;
    CLEANUP(error_clear) struct error cause = {0};
    struct package package;
    enum outcome outcome = DONE;
    step->lines.may_fail = true;
    if (!package_open(&package, step->configuration, step->size) || !package.whole ||
        !package.log.vector.count)
        outcome = refuse(err, TAG_INVALID_VALUE, NULL,
                         "This node cannot read the group's configuration. If the members run a "
                         "newer version of Noria, upgrade this node.");
    if (outcome == DONE)
        outcome = take_package(replica, &package, own, &group, err);
    if (outcome == DONE)
        outcome = replica_differences_keep(replica->view, own, group, step->take, &target,
                                           &step->lines, err);
    if (outcome == DONE)
        outcome = replica_differences_own_address(replica, step->take, &target, &step->lines, err);
    /*
     * Only `group` lacks the node's own entries, and only `target` has the overrides that the join
     * creates. So both are compared.
     */
    step->only_adds = outcome == DONE && step->take != GROUP_TAKE_NODE &&
                      replica_only_adds(replica->view->schema, own, group) &&
                      replica_only_adds(replica->view->schema, own, target);
    if (outcome == DONE &&
        (validate(run, target, &cause) != DONE ||
         (step->lines.length && check_rules(replica, run->request.target, &cause) != DONE)))
        outcome = refuse(err, cause.tag, cause.path,
                         "This node's configuration and the group's are not valid together: %s "
                         "Change one of them.",
                         error_message(&cause));
    if (outcome == DONE)
        write_deltas(replica, &package, group);
    const char *orders = wire_string(&package.reader);
    run->orders = strdup(orders ? orders : ORDERS_NONE);
    if (outcome == DONE && !run->orders)
        outcome = fail_memory(err);
    snapshot_unref(own);
    snapshot_unref(group);
    package_close(&package);
    return outcome;
}

void replica_forget_rehearsal(struct replica *replica)
{
    struct rehearsal *rehearsal = &replica->rehearsal;
    const size_t count = rehearsal->target ? rehearsal->target->count : 0;
    free(rehearsal->configuration);
    free(rehearsal->orders);
    snapshot_unref(rehearsal->base);
    snapshot_unref(rehearsal->target);
    text_free(&rehearsal->deltas);
    text_free(&rehearsal->lines);
    *rehearsal = (struct rehearsal){0};
    memory_freed(count);
}

static void cache_dry_run(struct replica *replica, struct group_step *step)
{
    struct membership_run *run = &replica->membership;
    struct rehearsal *rehearsal = &replica->rehearsal;
    uv_update_time(&replica->agent->loop);
    *rehearsal = (struct rehearsal){.configuration = step->configuration,
                                    .size = step->size,
                                    .take = step->take,
                                    .base = snapshot_ref(run->request.base),
                                    .target = snapshot_ref(run->request.target),
                                    .deltas = run->deltas,
                                    .lines.may_fail = true,
                                    .orders = strdup(run->orders),
                                    .only_adds = step->only_adds,
                                    .until = uv_now(&replica->agent->loop) + REHEARSAL_MS};
    step->configuration = NULL;
    run->deltas = (struct text){.failed = run->deltas.failed};
    text_add(&rehearsal->lines, step->lines.data, step->lines.length);
}

/*
 * Reuse the cached dry run for this join. Return false if there is none, or if the node's or the
 * group's configuration has changed since.
 */
static bool take_rehearsal(struct replica *replica, struct group_step *step)
{
    struct membership_run *run = &replica->membership;
    struct rehearsal *rehearsal = &replica->rehearsal;
    if (rehearsal->base != run->request.base || rehearsal->take != step->take ||
        !rehearsal->orders || !step->configuration || rehearsal->size != step->size ||
        memcmp(rehearsal->configuration, step->configuration, step->size) != 0)
        return false;
    run->request.target = rehearsal->target;
    run->deltas = rehearsal->deltas;
    step->lines = rehearsal->lines;
    step->only_adds = rehearsal->only_adds;
    run->orders = rehearsal->orders;
    rehearsal->orders = NULL;
    rehearsal->target = NULL;
    rehearsal->deltas = rehearsal->lines = (struct text){0};
    return true;
}

static void enter(struct replica *replica, struct group_step *step)
{
    struct error error = {0};
    begin_run(replica, MEMBERSHIP_BEGINS, "the node joins a group");
    const bool rehearsed = take_rehearsal(replica, step);
    replica_forget_rehearsal(replica);
    const enum outcome outcome = rehearsed ? DONE : plan_entry(replica, step, &error);
    if (outcome == DONE && step->dry_run)
        cache_dry_run(replica, step);
    if (outcome == DONE && replica->orders)
        replica->orders->compare(replica->agent, replica->membership.orders,
                                 step->take == GROUP_TAKE_GROUP ? ORDERS_DROP_OWN : ORDERS_UNITE,
                                 &step->lines);
    step->only_adds = step->only_adds && replica_has_no_orders(replica);
    replica_hide_differences(replica->agent, step->origin, &step->lines);
    submit(&replica->membership, outcome, &error);
}

/* Handling the requests of agent/group to found, join or leave a group. */

static enum outcome refuse_busy(struct replica *replica, struct error *err)
{
    uint32_t session;
    int64_t since;
    if (locks_holder(replica->agent->locks, DATASTORE_RUNNING, &session, &since))
        return refuse(err, TAG_IN_USE, NULL,
                      "A session has locked running: try again when that has ended. 'noria call "
                      "kill-session session-id %u' on %s ends it.",
                      (unsigned)session, replica->view->member);
    if (replica_local(replica).unconfirmed)
        return refuse(err, TAG_IN_USE, NULL,
                      "A confirmed commit is pending: try again when that has ended. 'noria commit "
                      "--cancel' on %s ends it.",
                      replica->view->member);
    if (replica->membership.active || replica->run.active || replica->asked ||
        transactions_unsettled(replica->agent->transactions))
        return refuse(err, TAG_IN_USE, NULL,
                      "A commit is under way: try again. 'noria status' shows an engine or a "
                      "member that hangs.");
    return DONE;
}

void replica_membership_step(void *arg, struct group_step *step)
{
    struct replica *replica = arg;
    const bool grouped = replica->view->grouped;
    enum outcome outcome = DONE;
    if (step->kind == GROUP_EXPORT)
        outcome = write_export(replica, step);
    else if (step->kind != GROUP_LEAVE || grouped)
        outcome = refuse_busy(replica, &step->error);
    if (outcome == DONE && step->kind == GROUP_ENTER && grouped)
        outcome = refuse(
            &step->error, TAG_IN_USE, NULL,
            "The node is still leaving a group: try again. 'noria group' shows what keeps it.");
    if (outcome == DONE && step->kind != GROUP_EXPORT && !step->dry_run)
        replica->left = step->kind == GROUP_LEAVE;
    if (outcome != DONE || step->kind == GROUP_EXPORT || (step->kind == GROUP_LEAVE) != grouped) {
        step->done(step, outcome);
        return;
    }
    replica->membership.step = step;
    if (step->kind == GROUP_ENTER)
        enter(replica, step);
    else if (step->kind == GROUP_FOUND)
        found(replica);
    else
        leave(replica);
}
