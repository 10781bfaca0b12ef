/*
 * Shares operators' orders, such as drains, between the members of a device group. The group
 * channel RING_ORDERS carries these messages, and those of questions.c:
 *
 *     {"slots": [...], "serial": N}   changed orders; without a serial, all that the sender has
 *     {"stored": N, "for": MEMBER}    the orders of message N are in force, and stored if possible
 *     {"progress": {...}}             the sender's unfinished drains (progress.c)
 *     {"released": N}                 an order of the sender is no longer under way (underway.h)
 *
 * The members' clocks may differ. So a slot with a duration also has "rest", the nanoseconds that
 * are left. The sender's own live slots have "age", the nanoseconds since the order.
 *
 * The book alone decides which orders hold. A member that sees an order end writes that into the
 * book, and sends it. A catch-up or a member's own clock shows no end of another member's order.
 */
#include "agent/steering/shared.h"

#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/group/group.h"
#include "agent/orders/term.h"
#include "agent/replica/peers.h"
#include "agent/steering/book_files.h"
#include "agent/steering/internal.h"
#include "agent/steering/questions.h"
#include "agent/steering/underway.h"
#include "base/clock.h"
#include "base/timer.h"

#define RETRY_MS 100 /* while the end of an order waits for the group's commits */

/*
 * Records of ended operators' orders are pruned only after all members have been present for this
 * long.
 */
#define TOGETHER_MS 60000
#define PRUNE_MS 3600000

/* An operator's call, such as a drain, that waits for the other members' acknowledgements. */
struct sharing {
    struct state_file_waiter waiter; /* Must be the first field. */
    struct sharing *next;
    struct shared_orders *shared;
    const struct order_edits *edits;
    struct lyd_node *reply;
    void (*done)(void *arg);
    void *arg;
    json_int_t serial;
    uint64_t due; /* The deadline, on the clock of uv_now(). */
    bool stored;
    uint32_t holders[GROUP_MEMBERS_MAX];
    size_t holder_count;
};

/*
 * The pending acknowledgement of operators' orders that another member has sent. It is sent once
 * the orders have been written to stable storage.
 */
struct receipt {
    struct state_file_waiter waiter; /* Must be the first field. */
    struct shared_orders *shared;
    uint32_t sender;
    json_int_t serial;
    size_t waiting;
    bool failed;
};

struct shared_orders {
    struct steering *steering;
    struct order_book book;
    struct book_files *files;
    /* The node is in a group, and its local operators' orders have been added to `book`. */
    bool member;
    bool waiting; /* Some orders in `book` could not be applied on this node yet. */
    bool retry;   /* A transaction has ended since the last attempt to apply the waiting orders. */
    json_t *lapses; /* The slots of orders that have ended here, until they are sent. Owned. */
    json_int_t serial;
    struct sharing *sharings; /* The waiting calls, oldest first. */
    struct transactions_follower follower;
    uv_timer_t *answer, *prune, *again;
};

static int64_t number_in(const json_t *slot, const char *key)
{
    return json_integer_value(json_object_get(slot, key));
}

/* Add the time that is left, and the age, to the slots that the member `self` sends. */
static void add_spans(json_t *slots, uint32_t self)
{
    for (size_t i = 0; i < json_array_size(slots); i++) {
        json_t *slot = json_array_get(slots, i);
        const int64_t since = number_in(slot, "since"), until = number_in(slot, "until");
        if (term_is_duration(since, until))
            json_object_set_new(slot, "rest", json_integer(term_rest(since, until)));
        if (number_in(slot, "member") == self && number_in(slot, "fate") == ORDER_LIVE)
            json_object_set_new(slot, "age", json_integer(clock_since(since)));
    }
}

/* Restate the end of each received slot by this node's clock. */
static void adopt_rests(json_t *slots)
{
    for (size_t i = 0; i < json_array_size(slots); i++) {
        const json_t *slot = json_array_get(slots, i);
        if (json_object_get(slot, "rest"))
            json_integer_set(json_object_get(slot, "until"),
                             term_adopt(number_in(slot, "since"), number_in(slot, "until"),
                                        number_in(slot, "rest")));
    }
}

/* Send a message to the group. Takes ownership of the message. */
static bool send_json(struct shared_orders *shared, json_t *message)
{
    struct group *group = shared->steering->agent->group;
    add_spans(json_object_get(message, "slots"), group ? group_self(group) : 0);
    return group_send_json(group, RING_ORDERS, message);
}

/* Applying the group's operators' orders on this node. */

static void receipt_stored(void *arg, enum outcome outcome, struct error *err)
{
    struct receipt *receipt = arg;
    receipt->failed = receipt->failed || outcome != DONE;
    if (--receipt->waiting)
        return;
    if (!receipt->failed)
        send_json(receipt->shared, json_pack("{sI sI}", "stored", receipt->serial, "for",
                                             (json_int_t)receipt->sender));
    free(receipt);
}

static enum shared_result put(struct shared_orders *shared, const struct order_page *page,
                              const struct order *order, struct receipt *receipt)
{
    if (receipt)
        receipt->waiting++;
    const enum shared_result result = shared_put(shared->steering, page->scope, page->target, order,
                                                 receipt ? receipt_stored : NULL, receipt);
    if (receipt && result != SHARED_HELD)
        receipt->waiting--;
    return result;
}

static void log_rivals(const struct order_page *page, const struct order_slot *winner)
{
    for (size_t i = 0; i < page->count; i++)
        if (&page->slots[i] != winner && page->slots[i].fate == ORDER_LIVE)
            log_notice(AREA_STEERING,
                       "%s and %s gave orders on one target while their members were apart: the "
                       "later one, of %s, holds",
                       page->slots[i].order.owner, winner->order.owner, winner->order.owner);
}

static void lapse(struct shared_orders *shared, struct order_page *page, struct order_slot *slot)
{
    slot->fate = ORDER_LAPSED;
    order_page_to_json(page, shared->lapses);
    book_files_note(shared->files, page);
    steering_soon(shared->steering);
}

static bool is_own(const struct shared_orders *shared, const struct order_slot *slot)
{
    struct group *group = shared->steering->agent->group;
    return group && slot->member == group_self(group);
}

/* Whether this member has each commit that can have ended an order, so that no gap opens. */
static bool has_all_commits(struct agent *agent)
{
    return !transactions_unsettled(agent->transactions) && replica_is_level(agent);
}

static void on_again(uv_timer_t *timer)
{
    struct shared_orders *shared = timer->data;
    shared->retry = true;
    if (has_all_commits(shared->steering->agent))
        steering_soon(shared->steering);
    else
        uv_timer_start(timer, on_again, RETRY_MS, 0);
}

/*
 * Apply on this node the operator's order, such as a drain, that the group has recorded in `page`
 * for one real server or host. If no recorded order is valid any more, end the local order.
 * @param receipt The acknowledgement that must wait until the result is stored, or NULL.
 */
static void settle(struct shared_orders *shared, struct order_page *page, struct receipt *receipt)
{
    struct order_slot *winner = order_page_winner(page);
    struct order held;
    const bool holds = shared_held(shared->steering, page->scope, page->target, &held);
    page->settled = true;
    page->in_force =
        holds && winner && held.since == winner->order.since && held.marks == winner->order.marks;
    if (page->in_force && winner->fate == ORDER_LIVE)
        return;
    if (page->in_force && !has_all_commits(shared->steering->agent)) {
        page->settled = false;
        shared->waiting = true;
        uv_timer_start(shared->again, on_again, RETRY_MS, 0);
        return;
    }
    page->in_force = false;
    if (winner && winner->fate == ORDER_LIVE) {
        const enum shared_result result = put(shared, page, &winner->order, receipt);
        page->in_force = result == SHARED_HELD;
        page->settled = result != SHARED_LATER;
        shared->waiting = shared->waiting || !page->settled;
        if (result == SHARED_HELD)
            log_rivals(page, winner);
        if (result == SHARED_HELD || result == SHARED_LATER)
            return;
        if (result == SHARED_INVALID || is_own(shared, winner))
            lapse(shared, page, winner);
    }
    if (holds) {
        struct order end = {.since = clock_now()};
        memcpy(end.owner, order_page_newest(page)->order.owner, sizeof(end.owner));
        put(shared, page, &end, receipt);
    }
}

static void settle_all(struct shared_orders *shared, struct receipt *receipt)
{
    shared->waiting = shared->retry = false;
    for (size_t scope = 0; scope < ORDER_SCOPES; scope++)
        for (struct order_page *page = NULL;
             (page = hash_table_next(&shared->book.pages[scope], page));)
            if (!page->settled)
                settle(shared, page, receipt);
}

static void on_transaction(void *arg, const struct change_set *changes)
{
    struct shared_orders *shared = arg;
    shared->retry = true;
    if (shared->waiting)
        steering_soon(shared->steering);
}

void shared_orders_turn(struct steering *steering)
{
    struct shared_orders *shared = steering->shared;
    if (!shared)
        return;
    if (shared->waiting && shared->retry)
        settle_all(shared, NULL);
    if (json_array_size(shared->lapses))
        send_json(shared, json_pack("{sO}", "slots", shared->lapses));
    json_array_clear(shared->lapses);
    json_t *report = progress_turn(steering);
    if (report)
        send_json(shared, json_pack("{sO}", "progress", report));
}

/* Adding this node's operators' orders to the group's record of orders. */

void shared_orders_note_end(struct steering *steering, enum order_scope scope, const char *target,
                            bool is_sure)
{
    struct shared_orders *shared = steering->shared;
    struct order_page *page = shared ? order_book_find(&shared->book, scope, target) : NULL;
    struct order_slot *winner = page && page->in_force ? order_page_winner(page) : NULL;
    if (!winner)
        return;
    page->in_force = false;
    if (winner->fate == ORDER_LIVE && (is_sure || is_own(shared, winner)))
        lapse(shared, page, winner);
}

void shared_orders_forget(struct steering *steering, enum order_scope scope, const char *target,
                          bool is_elsewhere)
{
    struct shared_orders *shared = steering->shared;
    struct order_page *page = shared ? order_book_find(&shared->book, scope, target) : NULL;
    if (!page)
        return;
    if (!is_elsewhere)
        shared_orders_note_end(steering, scope, target, !replica_catches_up(steering->agent));
    page->in_force = page->settled = false;
    shared->waiting = true;
}

/* Enter an order of this member into the book. */
static struct order_page *enter(struct shared_orders *shared, enum order_scope scope,
                                const char *target, const struct order *order)
{
    struct order_page *page =
        order_book_give(&shared->book, scope, target, steering_self(shared->steering), order);
    book_files_note(shared->files, page);
    return page;
}

struct importing {
    struct shared_orders *shared;
    enum order_scope scope;
};

/*
 * Add the local operator's order for `target`, such as a drain, to the group's record
 * (shared->book) if it is missing there. It is missing if it was given before the node joined the
 * group, or if the agent crashed before the record was stored.
 */
static void import(void *arg, const char *target)
{
    const struct importing *importing = arg;
    struct shared_orders *shared = importing->shared;
    const struct order_page *page = order_book_find(&shared->book, importing->scope, target);
    struct order held;
    if (!shared_held(shared->steering, importing->scope, target, &held) ||
        (page && order_page_newest(page)->stamp >= held.since))
        return;
    enter(shared, importing->scope, target, &held);
}

/*
 * After a virtual server has been renamed, record an operator's order in it
 * under the new identifier `target`.
 *
 * An existing record for `target` normally stems from an earlier virtual server with the same name,
 * and is overridden. A member that is catching up on missed commits keeps a newer record, however,
 * because that record may say that the order has since ended.
 */
static void adopt(struct shared_orders *shared, enum order_scope scope, const char *target)
{
    const struct order_page *page = order_book_find(&shared->book, scope, target);
    const struct order_slot *winner = page ? order_page_winner(page) : NULL;
    struct agent *agent = shared->steering->agent;
    struct order held;
    if (replica_catches_up(agent)) {
        import(&(struct importing){shared, scope}, target);
    } else if (shared_held(shared->steering, scope, target, &held) &&
               !(winner && winner->fate == ORDER_LIVE && winner->order.since >= held.since)) {
        enter(shared, scope, target, &held);
    }
}

void shared_orders_adopt(struct steering *steering, enum order_scope scope, const char *target)
{
    struct shared_orders *shared = steering->shared;
    if (!shared || !shared->member)
        return;
    adopt(shared, scope, target);
    struct order_page *page = order_book_find(&shared->book, scope, target);
    if (!page)
        return;
    json_auto_t *slots = json_array();
    settle(shared, page, NULL);
    if (order_page_to_json(page, slots))
        send_json(shared, json_pack("{sO}", "slots", slots));
}

static void follow_membership(struct shared_orders *shared)
{
    const bool member = group_self(shared->steering->agent->group);
    if (!member && order_book_size(&shared->book)) {
        order_book_clear(&shared->book);
        book_files_note_all(shared->files);
    }
    if (member && !shared->member) {
        for (enum order_scope scope = 0; scope < ORDER_SCOPES; scope++)
            shared_each(shared->steering, scope, import, &(struct importing){shared, scope});
        settle_all(shared, NULL);
    }
    shared->member = member;
}

/* Operators' calls that wait for the other members. */

static bool is_among(const uint32_t *members, size_t count, uint32_t member)
{
    for (size_t i = 0; i < count; i++)
        if (members[i] == member)
            return true;
    return false;
}

static bool is_holder(const struct sharing *sharing, uint32_t member)
{
    return is_among(sharing->holders, sharing->holder_count, member);
}

/*
 * Complete an operator's call, unless it must still wait for the group's orders to be written to
 * disk, or for other members' acknowledgements. Return whether the call was completed.
 */
static bool try_to_answer(struct sharing *sharing)
{
    struct agent *agent = sharing->shared->steering->agent;
    struct group_member members[GROUP_MEMBERS_MAX];
    const size_t count = agent->group ? group_members(agent->group, members) : 0;
    if (!sharing->stored)
        return false;
    for (size_t i = 0; i < count; i++)
        if (members[i].present && !is_holder(sharing, members[i].id) &&
            !is_among(sharing->edits->excused, sharing->edits->excused_count, members[i].id) &&
            uv_now(&agent->loop) < sharing->due)
            return false;
    for (size_t i = 0; i < count; i++)
        if (!is_holder(sharing, members[i].id))
            state_add(sharing->reply, "lacking-member", members[i].name);
    sharing->done(sharing->arg);
    return true;
}

static void answer_calls(uv_timer_t *timer)
{
    struct shared_orders *shared = timer->data;
    const uint64_t now = uv_now(timer->loop);
    uv_timer_stop(timer);
    for (struct sharing **place = &shared->sharings, *sharing; (sharing = *place);) {
        if (try_to_answer(sharing)) {
            *place = sharing->next;
            free(sharing);
            continue;
        }
        if (sharing->due > now && !uv_is_active((uv_handle_t *)timer))
            uv_timer_start(timer, answer_calls, sharing->due - now, 0);
        place = &sharing->next;
    }
}

/*
 * Called when the group's record of operators' orders has been written. A failure is ignored: the
 * order itself is already stored in another file, and the next start adds it to the record again.
 */
static void sharing_stored(struct state_file_waiter *waiter, enum outcome outcome,
                           struct error *err)
{
    struct sharing *sharing = (struct sharing *)waiter;
    sharing->stored = true;
    answer_calls(sharing->shared->answer);
}

/* Enter an order and apply it. Add its page to `slots`, and return false if out of memory. */
static bool enter_and_settle(struct shared_orders *shared, enum order_scope scope,
                             const char *target, const struct order *order, json_t *slots)
{
    struct order_page *page = enter(shared, scope, target, order);
    const bool whole = order_page_to_json(page, slots);
    settle(shared, page, NULL);
    return whole;
}

static bool send_slots(struct shared_orders *shared, json_t *slots)
{
    return send_json(shared, json_pack("{sO sI}", "slots", slots, "serial", ++shared->serial));
}

void shared_orders_give(struct steering *steering, const struct order_edits *edits,
                        struct lyd_node *reply, void (*done)(void *arg), void *arg)
{
    struct shared_orders *shared = steering->shared;
    if (!shared || !shared->member || !steering->agent->group || !edits->count) {
        done(arg);
        return;
    }
    json_auto_t *slots = json_array();
    bool whole = true;
    for (const struct order_edit *at = edits->all; at < edits->all + edits->count; at++)
        whole = enter_and_settle(shared, at->scope, at->name, &at->order, slots) && whole;
    const bool sent = whole && send_slots(shared, slots);
    struct sharing *sharing = xmalloc(sizeof(*sharing)), **last = &shared->sharings;
    *sharing = (struct sharing){.waiter.stored = sharing_stored,
                                .shared = shared,
                                .edits = edits,
                                .reply = reply,
                                .done = done,
                                .arg = arg,
                                .serial = shared->serial,
                                .due = sent ? uv_now(&steering->agent->loop) + MEMBER_ANSWER_MS : 0,
                                .holders = {group_self(steering->agent->group)},
                                .holder_count = 1};
    while (*last)
        last = &(*last)->next;
    *last = sharing;
    book_files_store(shared->files, &sharing->waiter);
}

const struct order_book *shared_orders_book(const struct steering *steering)
{
    return &steering->shared->book;
}

void shared_orders_impose(struct steering *steering, enum order_scope scope, const char *target,
                          const struct order *order)
{
    struct shared_orders *shared = steering->shared;
    json_auto_t *slots = json_array();
    if (!shared || !shared->member)
        shared_put(steering, scope, target, order, NULL, NULL);
    else if (enter_and_settle(shared, scope, target, order, slots))
        send_slots(shared, slots);
}

bool shared_orders_is_older(struct group *group, uint32_t member)
{
    const char *version = group_member_last_version(group, member);
    return version && strverscmp(version, "0.9.0") < 0;
}

const char *shared_orders_find_older(const struct steering *steering)
{
    for (size_t i = 0; steering->agent->group && i < steering->progress.peer_count; i++)
        if (shared_orders_is_older(steering->agent->group, steering->progress.peers[i].member.id))
            return steering->progress.peers[i].member.name;
    return NULL;
}

/* Messages from the group. */

static void book_stored(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    /* Ignore a failed write: the operators' orders are in force anyway. */
    receipt_stored(waiter, DONE, err);
}

/*
 * Of two orders that were given apart, the later date wins. If a merged slot wins only by its
 * member's clock, give this node's younger order again, which revokes the other one.
 */
static void renew_if_younger(struct shared_orders *shared, const struct order_page *page,
                             const json_t *slot)
{
    const struct order_slot *winner = order_page_winner(page);
    const uint32_t self = group_self(shared->steering->agent->group);
    if (!winner || winner->member == self || winner->order.since != number_in(slot, "since"))
        return;
    for (size_t i = 0; i < page->count; i++) {
        const struct order_slot own = page->slots[i]; /* Giving overwrites the element. */
        const int64_t age = clock_since(own.order.since);
        if (own.member == self && own.fate == ORDER_LIVE && age >= 0 &&
            age < number_in(slot, "age"))
            shared_orders_impose(shared->steering, page->scope, page->target, &own.order);
    }
}

/* Return the page into which a slot was merged, or NULL if the slot is not understood. */
static struct order_page *page_of(const struct shared_orders *shared, const json_t *slot)
{
    const int64_t scope = number_in(slot, "scope");
    const char *target = json_string_value(json_object_get(slot, "target"));
    return target && scope >= 0 && scope < ORDER_SCOPES
               ? order_book_find(&shared->book, (enum order_scope)scope, target)
               : NULL;
}

static void take_pages(struct shared_orders *shared, uint32_t sender, json_t *message)
{
    const json_int_t serial = json_integer_value(json_object_get(message, "serial"));
    json_t *slots = json_object_get(message, "slots");
    adopt_rests(slots);
    const bool whole = order_book_merge(&shared->book, slots);
    struct receipt *receipt = serial && whole ? xmalloc(sizeof(*receipt)) : NULL;
    if (!whole)
        log_warning(AREA_STEERING, "some orders of another member are not understood here");
    if (receipt)
        *receipt = (struct receipt){{.stored = book_stored}, shared, sender, serial, 1, false};
    for (size_t i = 0; whole && i < json_array_size(slots); i++)
        renew_if_younger(shared, page_of(shared, json_array_get(slots, i)),
                         json_array_get(slots, i));
    for (size_t i = 0; i < json_array_size(slots); i++) {
        struct order_page *page = page_of(shared, json_array_get(slots, i));
        if (!page || page->settled)
            continue;
        book_files_note(shared->files, page);
        settle(shared, page, receipt);
    }
    if (receipt)
        book_files_store(shared->files, &receipt->waiter);
}

static void take_answer(struct shared_orders *shared, uint32_t sender, json_t *message)
{
    const json_int_t serial = json_integer_value(json_object_get(message, "stored"));
    for (struct sharing *sharing = shared->sharings; sharing; sharing = sharing->next)
        if (sharing->serial == serial && sharing->holder_count < GROUP_MEMBERS_MAX)
            sharing->holders[sharing->holder_count++] = sender;
    answer_calls(shared->answer);
}

static void on_message(void *arg, uint32_t sender, const void *data, size_t size)
{
    struct shared_orders *shared = arg;
    const uint32_t self = group_self(shared->steering->agent->group);
    /* Of its own messages, a member needs only the questions that it still waits for. */
    const bool is_needed = sender != self || shared->steering->questions;
    json_auto_t *message = is_needed ? json_loadb(data, size, 0, NULL) : NULL;
    const json_t *released = json_object_get(message, "released");
    if (questions_take(shared->steering, sender, message) || sender == self)
        return;
    if (released)
        underway_release(shared->steering, sender, json_integer_value(released));
    else if (json_object_get(message, "slots"))
        take_pages(shared, sender, message);
    else if (json_object_get(message, "progress"))
        progress_take(shared->steering, sender, json_object_get(message, "progress"));
    else if (json_integer_value(json_object_get(message, "for")) == self)
        take_answer(shared, sender, message);
}

static void prune(uv_timer_t *timer)
{
    struct shared_orders *shared = timer->data;
    const size_t size = order_book_size(&shared->book);
    order_book_trim(&shared->book, clock_now());
    if (order_book_size(&shared->book) < size)
        book_files_note_all(shared->files);
}

static void on_changed(void *arg, const uint32_t *present, size_t count)
{
    struct shared_orders *shared = arg;
    struct group_member members[GROUP_MEMBERS_MAX];
    json_auto_t *slots = json_array();
    follow_membership(shared);
    if (count > 1 && order_book_to_json(&shared->book, slots) && json_array_size(slots))
        send_json(shared, json_pack("{sO}", "slots", slots));
    progress_meet(shared->steering);
    if (count && count == group_members(shared->steering->agent->group, members))
        uv_timer_start(shared->prune, prune, TOGETHER_MS, PRUNE_MS);
    else
        uv_timer_stop(shared->prune);
    questions_review(shared->steering);
    answer_calls(shared->answer);
}

/* Starting and stopping. */

void shared_orders_open(struct steering *steering)
{
    struct agent *agent = steering->agent;
    struct shared_orders *shared = xmalloc(sizeof(*shared));
    /*
     * Start the serial numbers from the clock, so that an acknowledgement from before a restart
     * cannot match a new call.
     */
    *shared = (struct shared_orders){.steering = steering, .serial = clock_now()};
    shared->files = book_files_open(&shared->book, &agent->loop, agent->options.state_dir);
    shared->answer = timer_new(&agent->loop, shared);
    shared->prune = timer_new(&agent->loop, shared);
    shared->again = timer_new(&agent->loop, shared);
    shared->lapses = json_array();
    steering->shared = shared;
    shared->follower = (struct transactions_follower){.ended = on_transaction, .arg = shared};
    replica_set_orders(agent->replica, &shared_comparison);
    transactions_follow(agent->transactions, &shared->follower);
    group_listen(agent->group, RING_ORDERS,
                 &(struct ring_listener){on_message, on_changed, shared});
    follow_membership(shared);
}

void shared_orders_close(struct steering *steering)
{
    struct shared_orders *shared = steering->shared;
    if (!shared)
        return;
    replica_set_orders(steering->agent->replica, NULL);
    steering->shared = NULL;
    book_files_close(shared->files);
    answer_calls(shared->answer); /* The group has stopped, so no call has to wait any more. */
    transactions_unfollow(steering->agent->transactions, &shared->follower);
    timer_free(shared->answer);
    timer_free(shared->prune);
    timer_free(shared->again);
    json_decref(shared->lapses);
    order_book_clear(&shared->book);
    free(shared);
}
