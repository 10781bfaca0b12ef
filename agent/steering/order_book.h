/*
 * The order book records the orders that the members of a device group have given for real servers
 * and hosts.
 *
 * The book has a page for each target, and each page has a slot for each member, which holds that
 * member's latest order or revocation. A new order or revocation revokes exactly the orders that
 * its member knew of. Books are merged slot by slot, and the result does not depend on the sequence
 * of merges. Among the orders that nobody has revoked, the most recent one wins.
 *
 * The functions are pure. The owner of a book does any locking.
 */
#ifndef NORIA_STEERING_ORDER_BOOK_H
#define NORIA_STEERING_ORDER_BOOK_H

#include <jansson.h>

#include "agent/orders/orders.h"
#include "base/hash_table.h"

/**
 * The kinds of target, in the sequence in which their orders are applied. The values are part of
 * the group protocol.
 */
enum order_scope { ORDER_ON_HOST, ORDER_ON_REAL, ORDER_SCOPES };

/**
 * The state of an order, which can only move to a higher value. The values are part of the group
 * protocol.
 */
enum order_fate {
    ORDER_LIVE,
    /**
     * On some member, the order has expired, or a commit or a host order has replaced it. A member
     * that has the order in force will find that out by itself. No other member puts it into force.
     */
    ORDER_LAPSED,
    ORDER_REVOKED, /**< Somebody has revoked the order, or given another one. */
};

/** A member's latest order or revocation for a target. */
struct order_slot {
    uint32_t member;
    /** Increases with each order or revocation for the target, and is roughly its time. */
    int64_t stamp;
    enum order_fate fate;
    struct order order;
};

/** The slots of all members for one target. */
struct order_page {
    struct hash_link link;
    enum order_scope scope;
    struct order_slot *slots; /**< Owned. */
    size_t count;
    /** This node has applied what the slots say. Any change of the slots clears the flag. */
    bool settled;
    /** The winning order is in force on this node. Any change of the slots clears the flag. */
    bool in_force;
    char target[];
};

/** An order book. {0} is an empty book. */
struct order_book {
    struct hash_table pages[ORDER_SCOPES];
};

/** Return the page of a target, or NULL if there is none. */
struct order_page *order_book_find(const struct order_book *book, enum order_scope scope,
                                   const char *target);

/**
 * Record a member's order, or a revocation if the order's kind is ORDER_NONE.
 * @return The target's page, or NULL if out of memory.
 */
struct order_page *order_book_give(struct order_book *book, enum order_scope scope,
                                   const char *target, uint32_t member, const struct order *order);

/** Return the slot with the most recent order that is not revoked, or NULL if there is none. */
struct order_slot *order_page_winner(const struct order_page *page);

/** Return the slot with the highest stamp, or NULL if the page is empty. */
const struct order_slot *order_page_newest(const struct order_page *page);

/** Append the slots of a page, or of all pages, to a JSON array. Return false if out of memory. */
bool order_page_to_json(const struct order_page *page, json_t *array);
bool order_book_to_json(const struct order_book *book, json_t *array);

/**
 * Merge a JSON array of slots, as order_book_to_json() writes it, into a book.
 * @return false if a slot was skipped, because it was invalid or memory ran out.
 */
bool order_book_merge(struct order_book *book, json_t *array);

/**
 * Drop the pages that have no live winning order, and whose newest stamp is older than `before`.
 */
void order_book_prune(struct order_book *book, int64_t before);

/**
 * Prune the oldest pages of a book that has grown large, but none from the last week. Ended orders
 * are kept as long as possible, because a member that is restored from a snapshot would otherwise
 * revive them.
 */
void order_book_trim(struct order_book *book, int64_t now);

/** Free what a book owns, and empty it. */
void order_book_clear(struct order_book *book);

#endif
