/*
 * Sets up a transaction. It computes the changes of the running configuration, both with and
 * without this node's per-member overrides. It then checks the constraints between configuration
 * entries, and gives each backend the changes that concern it.
 */
#include <string.h>
#include <sys/utsname.h>

#include "agent/datastore/member_rows.h"
#include "agent/transaction/internal.h"
#include "agent/transaction/named_files.h"
#include "base/clock.h"
#include "base/log.h"

/* The indexes that enforce uniqueness and valid references across configuration entries. */

enum outcome indexes_change(struct entry_indexes *indexes, const struct schema *schema,
                            const struct change_set *changes, struct error *err)
{
    enum outcome outcome = unique_apply(&indexes->unique, changes, err);
    if (outcome != DONE)
        return outcome;
    outcome = references_apply(&indexes->references, schema, changes, err);
    if (outcome != DONE)
        unique_revert(&indexes->unique, changes);
    return outcome;
}

static void unindex_changes(struct entry_indexes *indexes, const struct schema *schema,
                            const struct change_set *changes)
{
    unique_revert(&indexes->unique, changes);
    references_revert(&indexes->references, schema, changes);
}

enum outcome indexes_build(struct entry_indexes *indexes, const struct schema *schema,
                           const struct snapshot *snapshot, struct error *err)
{
    AUTO_SNAPSHOT struct snapshot *nothing = NULL;
    CLEANUP(change_set_free) struct change_set all = {0};
    enum outcome outcome = snapshot_new_empty(schema, &nothing, err);
    if (outcome == DONE) {
        change_set_make(nothing, snapshot, &all);
        outcome = indexes_change(indexes, schema, &all, err);
    }
    indexes->built = outcome == DONE;
    return outcome;
}

void indexes_free(struct entry_indexes *indexes)
{
    unique_free(&indexes->unique);
    references_free(&indexes->references);
}

/*
 * Apply a transaction to both sets of constraint indexes: those of the running configuration, and
 * those of the intended configuration, which has this node's overrides. The second set is built
 * only when the two configurations first differ.
 */
static enum outcome index_both(struct transaction *transaction, struct error *err)
{
    struct transactions *queue = transaction->queue;
    const struct schema *schema = queue->agent->schema;
    struct entry_indexes *intended = &queue->intended_indexes;
    enum outcome outcome = indexes_change(&queue->indexes, schema, &transaction->changes, err);
    if (outcome != DONE)
        return outcome;
    if (!intended->built && transaction->intended != transaction->after)
        outcome = indexes_build(intended, schema, queue->newest_intended, err);
    if (outcome == DONE && intended->built)
        outcome = indexes_change(intended, schema, &transaction->intents, err);
    if (outcome != DONE)
        unindex_changes(&queue->indexes, schema, &transaction->changes);
    transaction->indexed = outcome == DONE;
    return outcome;
}

void transaction_unindex(struct transaction *transaction)
{
    struct transactions *queue = transaction->queue;
    unindex_changes(&queue->indexes, queue->agent->schema, &transaction->changes);
    if (queue->intended_indexes.built)
        unindex_changes(&queue->intended_indexes, queue->agent->schema, &transaction->intents);
}

/* The start of the agent. */

enum outcome transactions_begin(struct transactions *queue, bool grouped, const char *member,
                                struct error *err)
{
    struct agent *agent = queue->agent;
    const struct change_set none = {.before = agent->configured, .after = agent->configured};
    struct utsname node;
    CLEANUP(error_clear) struct error cause = {0};
    if (member)
        snprintf(queue->member, sizeof(queue->member), "%s", member);
    else if (!uname(&node))
        memcpy(queue->member, node.nodename, sizeof(queue->member) - 1);
    queue->view.grouped = grouped;
    enum outcome outcome = sharing_init(&queue->sharing, agent->schema, err);
    if (outcome != DONE)
        return outcome;
    /*
     * The per-member overrides were validated for the node's previous name. The agent must still
     * start if the node has been renamed and the overrides for the new name are invalid.
     */
    if (effective_follow(&queue->view, &none, agent->configured, true, &agent->running, &cause) !=
        DONE) {
        log_error(AREA_DATASTORE, "the member values of %s are left out, as they are not valid: %s",
                  queue->member, error_message(&cause));
        agent->running = snapshot_ref(agent->configured);
    }
    agent->intended = snapshot_ref(agent->running);
    transactions_set_newest(queue, queue->newest, agent->intended, agent->running);
    return DONE;
}

bool transactions_rename(struct transactions *queue, const char *member)
{
    if (queue->view.grouped || member_rows_exist(queue->agent->schema, queue->newest))
        return false;
    snprintf(queue->member, sizeof(queue->member), "%s", member);
    return true;
}

/* One transaction. */

static void share_out(struct transaction *transaction)
{
    struct agent *agent = transaction->queue->agent;
    const struct transaction_request *request = transaction->request;
    const struct change_set *all = &transaction->effects;
    transaction->parts = xcalloc(agent->backend_count, sizeof(*transaction->parts));
    for (size_t b = 0; b < agent->backend_count; b++) {
        struct transaction_part *part = &transaction->parts[b];
        struct change_set *own = &part->changes;
        size_t count = 0;
        part->step = (struct backend_step){.backend = &agent->backends[b],
                                           .changes = own,
                                           .rollback = request->rollback >= ROLLBACK_REVISION,
                                           .ends_unconfirmed = request->rollback == ROLLBACK_TRIAL,
                                           .keeps_data = request->rollback != ROLLBACK_NONE,
                                           .unconfirmed = request->unconfirmed,
                                           .only_check = request->only_check,
                                           .done = transaction_step_ended,
                                           .transaction = transaction};
        for (size_t i = 0; i < all->count; i++)
            count += agent_concerns(agent, &agent->backends[b], all->changes[i].unit);
        *own = (struct change_set){.before = all->before,
                                   .after = all->after,
                                   .changes = xcalloc(count, sizeof(*own->changes))};
        for (size_t i = 0; i < all->count && count; i++) {
            if (!agent_concerns(agent, &agent->backends[b], all->changes[i].unit))
                continue;
            own->changes[own->count++] = all->changes[i];
            part->common |= transaction->queue->sharing.rules[all->changes[i].unit->rank]->common;
        }
    }
}

/*
 * Reject a change that destroys data if it comes from replaying missed commits or from a merge.
 * This member may have written to those data while it was cut off from the group.
 */
static enum outcome refuse_late_loss(const struct transaction *transaction, struct error *err)
{
    for (size_t i = 0; i < transaction->effects.count; i++) {
        const struct change *change = &transaction->effects.changes[i];
        const struct sharing_rule *rule = transaction->queue->sharing.rules[change->unit->rank];
        const struct entry *entry = change->after ? change->after : change->before;
        if (!rule->destroys || (change->after && !rule->destroys(change)))
            continue;
        refuse(err, TAG_OPERATION_FAILED, NULL,
               "The group has %s %s %s, whose data this member may have changed since. %s on this "
               "member agrees to that.",
               change->after ? "overwritten or destroyed data of" : "removed",
               LYD_NAME(entry->node),
               entry->unit->list ? lyd_get_value(lyd_child(entry->node)) : "", GATE_ACCEPT_COMMAND);
        error_set_app_tag(err, STEP_NEEDS_CONSENT);
        return REFUSED;
    }
    return DONE;
}

static enum outcome find_effects(struct transaction *transaction, struct error *err)
{
    struct transactions *queue = transaction->queue;
    const struct transaction_gate *gate = transaction->request->gate;
    const enum membership_change membership = gate ? gate->membership : MEMBERSHIP_STAYS;
    struct effective_view view = queue->view;
    view.grouped = membership == MEMBERSHIP_STAYS ? view.grouped : membership == MEMBERSHIP_BEGINS;
    transaction->replaced = snapshot_ref(queue->newest_effective);
    transaction->former_intended = snapshot_ref(queue->newest_intended);
    const enum outcome outcome =
        effective_follow(&view, &transaction->changes, transaction->former_intended,
                         membership != MEMBERSHIP_STAYS, &transaction->intended, err);
    if (outcome != DONE)
        return outcome;
    change_set_make(transaction->former_intended, transaction->intended, &transaction->intents);
    transaction->effective =
        added_rows_follow(queue, &transaction->intents, transaction->request->only_check);
    change_set_make(transaction->replaced, transaction->effective, &transaction->effects);
    return DONE;
}

void transaction_set_up_refresh(struct transaction *transaction)
{
    const struct transactions *queue = transaction->queue;
    transaction->replaced = snapshot_ref(queue->newest_effective);
    transaction->effective = added_rows_renew(queue, transaction->request->refreshes);
    change_set_make(transaction->replaced, transaction->effective, &transaction->effects);
    share_out(transaction);
}

enum outcome transaction_set_up(struct transaction *transaction, struct error *err)
{
    struct transaction_request *request = transaction->request;
    transaction->after = snapshot_own(request->target);
    transaction->after->revision = request->base->revision + 1;
    transaction->after->committed = clock_now();
    change_set_make(request->base, transaction->after, &transaction->changes);
    transaction->changes.note = (struct commit_note){.user = request->user,
                                                     .protocol = request->protocol,
                                                     .host = request->host,
                                                     .comment = request->comment};
    if (!transaction->changes.count && !request->gate && !request->has_remark)
        return DONE;
    enum outcome outcome = find_effects(transaction, err);
    if (outcome == DONE && request->rollback < ROLLBACK_REVISION)
        outcome = named_files_check(&transaction->intents, err);
    if (outcome == DONE && request->gate && request->gate->late)
        outcome = refuse_late_loss(transaction, err);
    if (outcome == DONE)
        outcome = index_both(transaction, err);
    if (outcome != DONE)
        return outcome;
    share_out(transaction);
    renames_join(&transaction->effects, &transaction->joined);
    return DONE;
}

/* This node's version of a new entry has the number of the shared one. */
static void copy_numbers(const struct snapshot *running, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        struct entry *own = (struct entry *)changes->changes[i].after;
        const struct entry *shared =
            own && !own->number ? snapshot_find(running, own->unit, own->key) : NULL;
        if (shared)
            own->number = shared->number;
    }
}

void transaction_number(struct transaction *transaction)
{
    journal_number(transaction->queue->agent->journal, &transaction->changes);
    copy_numbers(transaction->after, &transaction->intents);
    copy_numbers(transaction->after, &transaction->effects);
}
