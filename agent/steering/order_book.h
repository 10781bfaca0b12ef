/*
 * The order book records the operators' orders (temporary overrides, such as drains) that were
 * given on the members of a device group.
 *
 * The book has a page for each target, such as a real server or a tag. Each page has a slot for
 * each member, which holds that member's latest order or revocation. A new order or revocation
 * revokes exactly the orders that its member knew of. Books are merged slot by slot, and the result
 * does not depend on the sequence of merges. Among the orders that nobody has revoked, the most
 * recent one wins.
 *
 * The functions are pure. The owner of a book does any locking.
 */
#ifndef NORIA_STEERING_ORDER_BOOK_H
#define NORIA_STEERING_ORDER_BOOK_H

#include <jansson.h>

#include "agent/orders/orders.h"
#include "base/hash_table.h"

/**
 * The kinds of targets (target.h). Each has its own state file. Orders are applied in the sequence
 * of this enum. The values are part of the group protocol.
 */
enum order_scope {
    ORDER_ON_HOST, /**< The wide drain of a host. */
    ORDER_ON_REAL, /**< The order on the service of one real server. */
    ORDER_ON_MORE, /**< Weights, and the orders of tags and teams. Release 0.8.0 skips these. */
    ORDER_SCOPES,
};

/**
 * The state of an operator's order, such as a drain, in the device group. The state can only move
 * to a higher value. The values are part of the group protocol.
 */
enum order_fate {
    ORDER_LIVE,
    /**
     * The order has ended without an operator's word: it has expired, or a commit has deleted its
     * target. Each member ends it as soon as that member has the group's commits.
     */
    ORDER_LAPSED,
    ORDER_REVOKED, /**< Somebody has revoked the order, or given another one. */
};

/**
 * The latest operator's order (such as a drain) or revocation that was given on one group member
 * for one real server or host.
 */
struct order_slot {
    uint32_t member;
    /**
     * A version number, which is roughly a timestamp. It increases with each order or revocation
     * for the same real server or host.
     */
    int64_t stamp;
    enum order_fate fate;
    struct order order;
};

/**
 * The operators' orders, such as drains, for one real server or host, with one slot for each group
 * member.
 */
struct order_page {
    struct hash_link link;
    enum order_scope scope;
    struct order_slot *slots; /**< Owned. */
    size_t count;
    /** This node has applied the orders in `slots`. Any change of `slots` clears the flag. */
    bool settled;
    /**
     * The order that order_page_winner() selects is in force on this node. Any change of `slots`
     * clears the flag.
     */
    bool in_force;
    char target[];
};

/**
 * The operators' orders, such as drains, of all members of the device group, by real server or
 * host. {0} is an empty book.
 */
struct order_book {
    struct hash_table pages[ORDER_SCOPES];
};

/**
 * Return the page that holds the operators' orders for `target`, which is a real server or a host.
 * Return NULL if there is no such page.
 */
struct order_page *order_book_find(const struct order_book *book, enum order_scope scope,
                                   const char *target);

/**
 * Record that an operator has given an order, such as a drain, for `target` on the group member
 * `member`. The kind ORDER_NONE records a revocation.
 * @return The page with the target's orders.
 */
struct order_page *order_book_give(struct order_book *book, enum order_scope scope,
                                   const char *target, uint32_t member, const struct order *order);

/**
 * Among the members' orders for one real server or host, return the most recent one that is not
 * revoked. Return NULL if there is no such order.
 */
struct order_slot *order_page_winner(const struct order_page *page);

/** Return the element of page->slots with the highest `stamp`. A page has at least one. */
const struct order_slot *order_page_newest(const struct order_page *page);

/**
 * Serialise the recorded operators' orders of one page, or of the whole book, and append them to a
 * JSON array. Return false if out of memory.
 */
bool order_page_to_json(const struct order_page *page, json_t *array);
bool order_book_to_json(const struct order_book *book, json_t *array);

/**
 * Merge operators' orders from a JSON array, as order_book_to_json() writes it, into `book`.
 * @return false if an element was skipped, because it was invalid.
 */
bool order_book_merge(struct order_book *book, json_t *array);

/**
 * Drop the page of each real server or host that has no active operator's order, and whose latest
 * order or revocation is older than `before`.
 */
void order_book_prune(struct order_book *book, int64_t before);

/**
 * If the book has grown large, drop its oldest records of ended operators' orders, but no record
 * from the last week. Ended orders are kept as long as possible, because a member that is restored
 * from a snapshot would otherwise revive them.
 */
void order_book_trim(struct order_book *book, int64_t now);

/** Return the number of pages. */
[[nodiscard]] size_t order_book_size(const struct order_book *book);

/** Free what a book owns, and empty it. */
void order_book_clear(struct order_book *book);

#endif
