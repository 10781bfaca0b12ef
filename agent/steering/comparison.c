/*
 * Compares the operators' orders (temporary overrides, such as drains) on this node with those on
 * another member of the device group. This happens when a member joins the group or is
 * synchronised. Each member's list of orders is held in a struct order_book, with a single slot for
 * each real server or host.
 */
#include <stdio.h>

#include "agent/steering/internal.h"
#include "agent/steering/shared.h"
#include "base/clock.h"

/*
 * A dummy member ID. order_book_give() needs the member that gave an order, but the lists that are
 * compared here do not record it.
 */
#define ANY_MEMBER 1

struct listing {
    struct steering *steering;
    struct order_book book;
    enum order_scope scope;
};

struct comparison {
    struct steering *steering;
    enum orders_rule rule;
    /* Receives a description of the differences. If NULL, the differences are applied instead. */
    struct text *lines;
    const char *user;
};

static void add(struct listing *listing, const char *target, const struct order *order)
{
    order_book_give(&listing->book, listing->scope, target, ANY_MEMBER, order);
}

static void add_held(void *arg, const char *target)
{
    struct listing *listing = arg;
    struct order order;
    if (shared_held(listing->steering, listing->scope, target, &order))
        add(listing, target, &order);
}

/*
 * List the operators' orders that are in force on this node, and those that wait because their real
 * server is not in the datastore yet.
 */
static void list_own(struct listing *listing)
{
    const struct order_book *book = shared_orders_book(listing->steering);
    for (enum order_scope scope = 0; scope < ORDER_SCOPES; scope++) {
        listing->scope = scope;
        for (const struct order_page *page = NULL;
             (page = hash_table_next(&book->pages[scope], page));) {
            const struct order_slot *winner = order_page_winner(page);
            if (!page->settled && winner && winner->fate == ORDER_LIVE)
                add(listing, page->target, &winner->order);
        }
        shared_each(listing->steering, scope, add_held, listing);
    }
}

static char *write_list(struct agent *agent)
{
    struct listing own = {.steering = agent->steering};
    json_auto_t *slots = json_array();
    list_own(&own);
    char *text = order_book_to_json(&own.book, slots) ? json_dumps(slots, JSON_COMPACT) : NULL;
    order_book_clear(&own.book);
    return text;
}

static void describe(struct text *lines, const struct order_page *page, const struct order *order,
                     const char *result)
{
    struct steering_target target;
    struct target_words words;
    if (!target_parse(page->scope, page->target, &words, &target))
        return;
    text_printf(lines, "The order %s by %s on the ",
                steering_order_name(steering_own_order(page->scope, order).kind), order->owner);
    if (target_selects(&target))
        text_printf(lines, "%s %s", steering_source_name(target.source), target.word);
    else
        text_printf(lines, "real server %s port %u", target.word, (unsigned)target.port);
    if (target.virtual_server)
        text_printf(lines, " of %s", target.virtual_server);
    text_printf(lines, " %s.\n", result);
}

/*
 * Compare the operator's order that this node has for a real server or host (`own`) with the other
 * member's (`theirs`), and describe or apply the difference. Either may be NULL.
 */
static void compare_orders(const struct comparison *comparison, const struct order_page *page,
                           const struct order *own, const struct order *theirs)
{
    if (own && theirs && own->since == theirs->since)
        return;
    const bool stays =
        own && comparison->rule == ORDERS_UNITE && (!theirs || own->since > theirs->since);
    if (comparison->lines) {
        if (own)
            describe(comparison->lines, page, own,
                     stays ? "is only here: it will hold on all members" : "is only here: it ends");
        if (theirs)
            describe(comparison->lines, page, theirs,
                     stays ? "is not here: it ends on all members"
                           : "is not here: this node gets it");
    } else if (theirs && comparison->rule == ORDERS_REPLACE) {
        shared_orders_impose(comparison->steering, page->scope, page->target, theirs);
    } else if (own && !stays) {
        struct order end = {.since = clock_now()};
        snprintf(end.owner, sizeof(end.owner), "%s", comparison->user);
        shared_orders_impose(comparison->steering, page->scope, page->target, &end);
    }
}

static const struct order *order_of(const struct order_page *page)
{
    const struct order_slot *winner = page ? order_page_winner(page) : NULL;
    return winner ? &winner->order : NULL;
}

static void compare_lists(const struct comparison *comparison, const char *list)
{
    struct listing own = {.steering = comparison->steering};
    CLEANUP(order_book_clear) struct order_book theirs = {0};
    json_auto_t *slots = json_loads(list, 0, NULL);
    list_own(&own);
    const bool whole = order_book_merge(&theirs, slots);
    if (!whole && comparison->lines)
        text_add_string(comparison->lines, "The orders cannot be compared: all of them stay.\n");
    for (enum order_scope scope = 0; whole && scope < ORDER_SCOPES; scope++) {
        const struct order_page *page = NULL;
        while ((page = hash_table_next(&own.book.pages[scope], page)))
            compare_orders(comparison, page, order_of(page),
                           order_of(order_book_find(&theirs, scope, page->target)));
        while ((page = hash_table_next(&theirs.pages[scope], page)))
            if (!order_book_find(&own.book, scope, page->target))
                compare_orders(comparison, page, NULL, order_of(page));
    }
    order_book_clear(&own.book);
}

static void compare(struct agent *agent, const char *list, enum orders_rule rule,
                    struct text *lines)
{
    compare_lists(&(struct comparison){agent->steering, rule, lines, ""}, list);
}

static void take(struct agent *agent, const char *list, enum orders_rule rule, const char *user)
{
    compare_lists(&(struct comparison){agent->steering, rule, NULL, user}, list);
}

const struct replica_orders shared_comparison = {write_list, compare, take};
