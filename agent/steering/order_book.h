/*
 * The order book: what the members of a device group have ordered for real servers and hosts.
 *
 * For each target it has a slot for each member: that member's last word. A new word ends all
 * others that its giver knew of, and no more. Books merge slot by slot, in any order, to the same
 * result. Of the orders that nobody has ended, the one given last holds.
 *
 * Pure functions; whoever has a book guards it.
 */
#ifndef NORIA_STEERING_ORDER_BOOK_H
#define NORIA_STEERING_ORDER_BOOK_H

#include <jansson.h>

#include "agent/orders/orders.h"
#include "base/hash_table.h"

/** Kinds of targets, in the order in which they are brought about. Part of the protocol. */
enum order_scope { ORDER_ON_HOST, ORDER_ON_REAL, ORDER_SCOPES };

/** What became of an order. States only rise. Part of the protocol. */
enum order_fate {
    ORDER_LIVE,
    /** On some member its time is over, or a commit or an order for its host has replaced it. A
     * member that holds it finds that out by itself; no other one begins to hold it. */
    ORDER_LAPSED,
    ORDER_REVOKED, /**< Somebody has taken it back, or given another one. */
};

/** A member's last word on a target. */
struct order_slot {
    uint32_t member;
    int64_t stamp; /**< Rises with each word on the target; about its time. */
    enum order_fate fate;
    struct order order;
};

/** A target. */
struct order_page {
    struct hash_link link;
    enum order_scope scope;
    struct order_slot *slots; /**< Owned. */
    size_t count;
    bool settled;  /**< This node has done what the slots say. A change of them resets it. */
    bool in_force; /**< This node holds the winner. Likewise. */
    char target[];
};

/** A book; {0} is empty. */
struct order_book {
    struct hash_table pages[ORDER_SCOPES];
};

/** The page of a target; NULL: there is none. */
struct order_page *order_book_find(const struct order_book *book, enum order_scope scope,
                                   const char *target);

/** Note an order, or its end with kind ORDER_NONE. @return Its page; NULL for want of memory. */
struct order_page *order_book_give(struct order_book *book, enum order_scope scope,
                                   const char *target, uint32_t member, const struct order *order);

/** The order that is not revoked and was given last; NULL: there is none. */
struct order_slot *order_page_winner(const struct order_page *page);

/** The word with the highest stamp; NULL: the page is empty. */
const struct order_slot *order_page_newest(const struct order_page *page);

/** Append the slots of a page, or of all pages, to a JSON array. @return false: no memory. */
bool order_page_to_json(const struct order_page *page, json_t *array);
bool order_book_to_json(const struct order_book *book, json_t *array);

/** Merge such an array. @return false: a slot was not understood or had no memory, and is left out.
 */
bool order_book_merge(struct order_book *book, json_t *array);

/** Drop the pages without a live winner whose last word is older than a time. */
void order_book_prune(struct order_book *book, int64_t before);

/**
 * Prune the oldest pages of a book that has grown large, but none of the last week. Ended orders
 * are kept as long as possible: a member that is put back to a snapshot would bring them back.
 */
void order_book_trim(struct order_book *book, int64_t now);

/** Free what a book owns, and empty it. */
void order_book_clear(struct order_book *book);

#endif
