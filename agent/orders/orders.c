/*
 * The life cycle of operator orders (temporary overrides, such as a drain): how they are issued,
 * take effect, expire and are removed.
 */
#include "agent/orders/orders.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/event/agent_conditions.h"
#include "agent/orders/internal.h"
#include "agent/orders/term.h"
#include "base/milliseconds.h"

/*
 * The size limit of the state file in bytes, enough for several hundred thousand operator orders.
 */
#define FILE_MAX ((size_t)1 << 28)

/*
 * The longest timeout of the timer that expires operator orders. The limit ensures that a change of
 * the system clock is noticed.
 */
#define SLEEP_MS 60000

/* The retry interval if an engine has failed to undo an operator's order that has expired. */
#define AGAIN_MS 30000

/* How often to check whether the operator has removed an unreadable file of orders. */
#define LOSS_MS 2000

/*
 * The first line of a state file in text format, which holds the checksum. The line has the form of
 * an order, so earlier releases accept it as an order on a target that does not exist.
 */
#define FIRST_LINE "# crc32 " STATE_FILE_SUM "\t1\t0\t0\t0\t\t\n"

static const struct order none;

/* The table of targets, which are the objects that orders apply to. */

static struct order_target *find(const struct orders *orders, const char *name)
{
    return hash_table_find_text(&orders->targets, name);
}

static struct order_target *find_or_add(struct orders *orders, const char *name)
{
    struct order_target *target = find(orders, name);
    if (target)
        return target;
    target = xcalloc(1, sizeof(*target));
    target->name = xstrdup(name);
    target->number = ++orders->last;
    uv_mutex_lock(&orders->lock);
    hash_table_add_text(&orders->targets, &target->link, target->name);
    uv_mutex_unlock(&orders->lock);
    return target;
}

static void drop(struct orders *orders, struct order_target *target)
{
    uv_mutex_lock(&orders->lock);
    hash_table_remove(&orders->targets, &target->link);
    uv_mutex_unlock(&orders->lock);
    free(target->name);
    free(target->order);
    free(target);
}

/* Putting operator orders into effect. */

static void on_due(uv_timer_t *due);

/* Return when an order expires, on the clock of milliseconds_now(). */
static int64_t due_of(const struct order *order, int64_t now)
{
    const int64_t rest = term_rest(order->since, order->until);
    return rest ? now + rest / 1000000 + 2 : now; /* both clocks are rounded down */
}

/* Return when to end a target's order, by milliseconds_now(), or 0 if it does not expire. */
static int64_t end_of(const struct orders *orders, const struct order_target *target, int64_t now)
{
    const struct order *order = target->order;
    if (!order || !order->until || orders->type->kinds[order->kind].lasts)
        return 0;
    return target->due ? target->due : due_of(order, now);
}

static void expect_end(struct orders *orders, const struct order_target *target)
{
    const int64_t now = milliseconds_now(), end = end_of(orders, target, now);
    if (!end || (orders->next_end && orders->next_end <= end))
        return;
    const int64_t rest = end < now ? 0 : end - now > SLEEP_MS ? SLEEP_MS : end - now;
    orders->next_end = now + rest;
    uv_update_time(&orders->agent->loop);
    uv_timer_start(&orders->due, on_due, (uint64_t)rest, 0);
}

/*
 * Make `order` the order in force on a target, notify the engine, and take ownership of `order`.
 * @param order NULL removes the target's order. `over` is then reported in its place, and names the
 *     user who cancelled.
 */
static void hold(struct orders *orders, struct order_target *target, struct order *order,
                 const struct order *over, enum order_cause cause)
{
    const struct order *told = order ? order : over;
    struct order *before = target->order;
    uv_mutex_lock(&orders->lock);
    target->order = order;
    uv_mutex_unlock(&orders->lock);
    target->over = target->copied = false;
    target->due = order && term_is_duration(order->since, order->until)
                      ? due_of(order, milliseconds_now())
                      : 0;
    bool is_there = true;
    if (before || order) {
        is_there = orders->type->hold(orders->arg, target->name, told, cause);
        if ((orders->type->unit || orders->type->list) && is_there)
            orders_notify(orders, target->name, told, cause);
    }
    free(before);
    expect_end(orders, target);
    if (!is_there || (!order && !target->newest))
        drop(orders, target);
}

/*
 * Replace control characters with blanks, because the state file uses tabs and newlines as
 * separators.
 */
static void flatten(char *text)
{
    for (; *text; text++)
        if ((unsigned char)*text < ' ')
            *text = ' ';
}

static struct order *copy(const struct orders *orders, const struct order *order)
{
    struct order *made = xmemdup(order, sizeof(*order));
    if (!orders->type->print) {
        flatten(made->owner);
        flatten(made->reason);
    }
    orders_follow_boot(orders, made);
    return made;
}

void orders_forget(struct orders *orders, const char *name)
{
    struct order_target *target = find(orders, name);
    if (!target)
        return;
    drop(orders, target);
    state_file_changed(orders->file);
}

void orders_read(struct orders *orders, const char *name, struct order *order)
{
    uv_mutex_lock(&orders->lock);
    const struct order_target *target = find(orders, name);
    *order = target && target->order ? *target->order : none;
    uv_mutex_unlock(&orders->lock);
}

unsigned orders_coming_kind(const struct orders *orders, const char *name)
{
    const struct order_target *target = find(orders, name);
    return target && target->newest ? target->newest->order->kind : ORDER_NONE;
}

void orders_read_coming(struct orders *orders, const char *name, struct order *order)
{
    const struct order_target *target = find(orders, name);
    if (target && target->newest)
        *order = *target->newest->order;
    else
        orders_read(orders, name, order);
}

void orders_each(const struct orders *orders, void (*function)(void *arg, const char *target),
                 void *arg)
{
    for (const struct order_target *target = NULL;
         (target = hash_table_next(&orders->targets, target));)
        if (target->order)
            function(arg, target->name);
}

bool orders_is_over(const struct orders *orders, const char *name)
{
    const struct order_target *target = find(orders, name);
    return target && target->over;
}

/* Operator orders that could not be written to disk. */

static void note_unstored(struct orders *orders, const char *why)
{
    if (*orders->unstored)
        return;
    snprintf(orders->unstored, sizeof(orders->unstored), "%s", why);
    agent_fault_begins(
        orders->agent, AGENT_STORAGE_FAILED, AGENT_RESOURCE, orders->type->file,
        "The latest orders hold, but will not outlast a restart until they can be stored: %s.",
        why);
}

static void note_stored(void *arg)
{
    struct orders *orders = arg;
    *orders->unstored = '\0';
    agent_fault_ends(orders->agent, AGENT_STORAGE_FAILED, AGENT_RESOURCE, orders->type->file, NULL);
}

const char *orders_why_unstored(const struct orders *orders)
{
    return *orders->unstored ? orders->unstored : NULL;
}

/* Issuing operator orders. */

/*
 * Put an order into effect after its write. The caller has checked that the target has no newer
 * order in force.
 */
static void apply_stored(struct orders *orders, struct order_target *target,
                         struct order_giving *giving)
{
    struct order *order = giving->order->kind ? giving->order : NULL;
    const struct order *over = order ? NULL : giving->order;
    if (order)
        giving->order = NULL; /* the target takes ownership */
    target->number = giving->number;
    hold(orders, target, order, over, ORDER_GIVEN);
}

static void stored(struct state_file_waiter *waiter, enum outcome outcome, struct error *err)
{
    struct order_giving *giving = (struct order_giving *)waiter;
    struct orders *orders = giving->orders;
    struct order_target *target = giving->order ? find(orders, giving->target) : NULL;
    CLEANUP(error_clear) struct error error = {0};
    if (outcome != DONE && !orders->type->only_stored) {
        note_unstored(orders, error_message(err));
        outcome = DONE;
    }
    if (outcome != DONE)
        fail(&error, err->tag, NULL,
             giving->order ? "The order cannot be stored, so it was not taken: %s."
                           : "The order holds, but cannot be stored: %s. A restart forgets it.",
             error_message(err));
    if (target && target->newest == giving)
        target->newest = NULL;
    if (target && outcome == DONE && target->number < giving->number)
        apply_stored(orders, target, giving);
    else if (target && !target->order && !target->newest)
        drop(orders, target);
    if (giving->done)
        giving->done(giving->arg, outcome, &error);
    free(giving->target);
    free(giving->order);
    free(giving);
}

/*
 * Allocate the record that tracks the write of an operator's order to disk.
 * @param order NULL if the order is already in force.
 */
static struct order_giving *
begin_giving(struct orders *orders, const char *name, const struct order *order,
             void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    struct order_giving *giving = xmalloc(sizeof(*giving));
    *giving = (struct order_giving){.waiter.stored = stored,
                                    .orders = orders,
                                    .number = ++orders->last,
                                    .target = xstrdup(name),
                                    .order = order ? copy(orders, order) : NULL,
                                    .done = done,
                                    .arg = arg};
    return giving;
}

/*
 * Refuse a target name that is too long for a line of the state file, or that has control
 * characters, which would break the line.
 */
static enum outcome check_name(const char *name, struct error *err)
{
    const char *at = name;
    while ((unsigned char)*at >= ' ')
        at++;
    if (!*at && at - name < ORDER_TARGET_SIZE)
        return DONE;
    return refuse(err, TAG_INVALID_VALUE, NULL,
                  "Orders can be given on names of at most %d octets without control characters: "
                  "give it another name.",
                  ORDER_TARGET_SIZE - 1);
}

static void queue(struct orders *orders, const char *name, const struct order *order,
                  void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    struct order_target *target = find_or_add(orders, name);
    target->newest = begin_giving(orders, name, order, done, arg);
    state_file_store(orders->file, &target->newest->waiter);
}

void orders_give(struct orders *orders, const char *name, const struct order *order,
                 void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    CLEANUP(error_clear) struct error error = {0};
    if (check_name(name, &error) == DONE)
        queue(orders, name, order, done, arg);
    else
        done(arg, error.outcome, &error);
}

void orders_give_all(struct orders *orders, json_t *targets, const struct order *order,
                     void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    size_t left = json_object_size(targets);
    json_t *value;
    const char *name;
    json_object_foreach(targets, name, value)
    {
        /* One write stores all, and its waiters are served in the order of their arrival. */
        queue(orders, name, order, --left ? NULL : done, arg);
    }
}

void orders_set(struct orders *orders, const char *name, const struct order *order,
                void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    struct order_giving *giving = done ? begin_giving(orders, name, NULL, done, arg) : NULL;
    struct order_target *target = find_or_add(orders, name);
    /* This order supersedes any order that is still waiting to be written. */
    target->newest = NULL;
    target->number = ++orders->last;
    hold(orders, target, order->kind ? copy(orders, order) : NULL, order, ORDER_GIVEN);
    if (giving)
        state_file_store(orders->file, &giving->waiter);
    else
        state_file_changed(orders->file);
}

/* Expiry of orders. */

static void end_order(struct orders *orders, struct order_target *target)
{
    hold(orders, target, NULL, &none, ORDER_ENDED);
    state_file_changed(orders->file);
}

void orders_ended(struct orders *orders, const char *name)
{
    struct order_target *target = find(orders, name);
    if (target && target->over)
        end_order(orders, target);
}

/*
 * End an operator's order that has expired. If the engine has a callback end(), ask the engine to
 * do so.
 */
static void begin_end(struct orders *orders, struct order_target *target, int64_t now)
{
    if (!orders->type->end) {
        end_order(orders, target);
        return;
    }
    target->over = true;
    target->due = now + AGAIN_MS;
    expect_end(orders, target);
    orders->type->end(orders->arg, target->name);
}

/* End the expired orders, and set the timer for the next one. */
static void on_due(uv_timer_t *due)
{
    struct orders *orders = due->data;
    struct order_target *target = hash_table_next(&orders->targets, NULL), *next;
    int64_t now = milliseconds_now();
    orders->next_end = 0;
    for (; target; target = next) {
        int64_t end = end_of(orders, target, now);
        next = hash_table_next(&orders->targets, target); /* the current target may be freed */
        if (end && end <= now)
            begin_end(orders, target, now);
        else
            expect_end(orders, target);
    }
}

/* Handling of targets that are renamed or deleted. */

void orders_copy(struct orders *orders, const char *from, const char *to)
{
    const struct order_target *source = find(orders, from);
    if (!source || !source->order || find(orders, to))
        return;
    struct order *made = copy(orders, source->order);
    struct order_target *target = find_or_add(orders, to);
    uv_mutex_lock(&orders->lock);
    target->order = made;
    uv_mutex_unlock(&orders->lock);
    target->due = source->due;
    target->copied = true;
    orders->type->hold(orders->arg, target->name, made, ORDER_STORED);
    state_file_changed(orders->file);
}

void orders_update_copy(struct orders *orders, const char *from, const char *to)
{
    const struct order_target *target = find(orders, to);
    struct order wanted, held;
    orders_read(orders, from, &wanted);
    orders_read(orders, to, &held);
    if ((!target || target->copied) && (wanted.kind != held.kind || wanted.since != held.since))
        orders_set(orders, to, &wanted, NULL, NULL);
}

/*
 * Discard the operator's order on a target that a commit has deleted. The engine's hold() is also
 * called to clear the order, because the engine may already have a new target with the same name.
 */
static void forget_entry(struct orders *orders, const char *name)
{
    if (!find(orders, name))
        return;
    orders_forget(orders, name);
    orders->type->hold(orders->arg, name, &none, ORDER_GIVEN);
}

static void on_rename(void *arg, const struct rename *rename)
{
    struct orders *orders = arg;
    if (strcmp(rename->unit->path, orders->type->unit) != 0)
        return;
    if (rename->phase == RENAME_PLANNED)
        orders_copy(orders, rename->from, rename->to);
    else if (rename->phase == RENAME_STORED)
        orders_update_copy(orders, rename->from, rename->to);
    else if (rename->phase == RENAME_DROPPED)
        forget_entry(orders, rename->to);
}

static void on_transaction(void *arg, const struct change_set *changes)
{
    struct orders *orders = arg;
    for (size_t i = 0; changes && i < changes->count; i++) {
        const struct change *change = &changes->changes[i];
        if (!change->after && !strcmp(change->unit->path, orders->type->unit))
            forget_entry(orders, leaf_value(change->before->node, "name"));
    }
}

static bool is_configured(const struct orders *orders, const char *name)
{
    return lookup_entry(orders->agent->schema, orders->agent->running, orders->type->unit, name);
}

/* Opening and closing. */

void orders_recall(struct orders *orders, const char *name, struct order *order)
{
    orders->outdated |= orders_follow_boot(orders, order);
    if (!order->kind || (orders->type->unit && !is_configured(orders, name)))
        return;
    struct order_target *target = find_or_add(orders, name);
    if (term_rest(order->since, order->until) || orders->type->kinds[order->kind].lasts) {
        hold(orders, target, copy(orders, order), NULL, ORDER_STORED);
        orders->outdated |= !find(orders, name);
        return;
    }
    /*
     * An order that has expired is not put into effect again. It ends in the first pass of the
     * event loop.
     */
    target->order = copy(orders, order);
    expect_end(orders, target);
}

static void on_loss_timer(uv_timer_t *timer)
{
    struct orders *orders = timer->data;
    if (state_file_damaged(orders->file))
        return;
    uv_timer_stop(timer);
    /* Rewrite the state file, or the next start would find it damaged again. */
    state_file_changed(orders->file);
    agent_fault_ends(orders->agent, AGENT_ORDERS_LOST, AGENT_RESOURCE, orders->type->file, NULL);
}

static void judge_loss(struct orders *orders)
{
    const char *name = orders->type->file, *damaged = state_file_damaged(orders->file);
    if (!damaged) {
        agent_fault_ends(orders->agent, AGENT_ORDERS_LOST, AGENT_RESOURCE, name, NULL);
        return;
    }
    agent_fault_begins(orders->agent, AGENT_ORDERS_LOST, AGENT_RESOURCE, name,
                       "The file '%s' was unreadable at a start, so its orders may no longer hold. "
                       "Give the missing orders again, then remove %s/%s.",
                       name, orders->agent->options.state_dir, damaged);
    uv_timer_start(&orders->loss, on_loss_timer, LOSS_MS, LOSS_MS);
}

struct orders *orders_open(const struct orders_type *type, struct agent *agent, void *arg)
{
    struct orders *orders = xcalloc(1, sizeof(*orders));
    uv_mutex_init(&orders->lock);
    orders->type = type;
    orders->agent = agent;
    orders->arg = arg;
    orders->boot = type->clustered ? orders_read_boot() : 0;
    orders->file_type = (struct state_file_type){.name = type->file,
                                                 .what = "orders",
                                                 .advice = "Look at what holds, and give those "
                                                           "orders again that are missing.",
                                                 .area = type->area,
                                                 .limit = FILE_MAX,
                                                 .text = type->text ? FIRST_LINE : NULL,
                                                 .write = orders_write,
                                                 .read = orders_read_file,
                                                 .recovered = note_stored};
    note_stored(orders); /* clear any alarm left from an earlier run */
    uv_timer_init(&agent->loop, &orders->due);
    uv_timer_init(&agent->loop, &orders->loss);
    orders->due.data = orders->loss.data = orders;
    orders->file =
        state_file_open(&orders->file_type, &agent->loop, agent->options.state_dir, orders);
    if (orders->outdated)
        state_file_changed(orders->file);
    orders_list(orders);
    orders->follower = (struct transactions_follower){.ended = on_transaction, .arg = orders};
    orders->renames = (struct rename_follower){.told = on_rename, .arg = orders};
    if (type->unit) {
        transactions_follow(agent->transactions, &orders->follower);
        renames_follow(agent->transactions, &orders->renames);
    }
    judge_loss(orders);
    return orders;
}

static void on_closed(uv_handle_t *timer)
{
    struct orders *orders = timer->data;
    timer->data = NULL;
    if (orders->due.data || orders->loss.data)
        return;
    uv_mutex_destroy(&orders->lock);
    free(orders);
}

void orders_close(struct orders *orders)
{
    if (!orders)
        return;
    orders_unlist(orders);
    state_file_close(orders->file);
    if (orders->type->unit) {
        transactions_unfollow(orders->agent->transactions, &orders->follower);
        renames_unfollow(orders->agent->transactions, &orders->renames);
    }
    struct order_target *target;
    while ((target = hash_table_next(&orders->targets, NULL)))
        drop(orders, target);
    hash_table_clear(&orders->targets);
    uv_close((uv_handle_t *)&orders->due, on_closed);
    uv_close((uv_handle_t *)&orders->loss, on_closed);
}
