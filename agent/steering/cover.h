/*
 * Finds all orders that cover a server, and keeps each server's order in force up to date.
 *
 * An order is stored once, under its target. What holds for a server is derived from those and from
 * the server's node. steering_record.order has that result for the running configuration, together
 * with the progress of the drain. No function here fails.
 */
#ifndef NORIA_STEERING_COVER_H
#define NORIA_STEERING_COVER_H

#include "agent/steering/order_in_force.h"
#include "agent/steering/table.h"
#include "agent/steering/target.h"

struct steering;
struct text;

/** The orders that cover one server. {0} is empty. It is valid until an order changes. */
struct cover {
    const struct steering_order **orders; /**< The array is owned. */
    const char **tags; /**< For each order, its tag or nullptr. The array is owned. */
    size_t count, room, tag_room;
    const struct steering_record *record;   /**< May be nullptr. */
    struct steering_order setting, removal; /**< The room for the orders that a node has. */
};

/**
 * Fill a cover, which may have been filled before. Call it on the core thread, or with
 * steering->lock held.
 * @param node The real or sorry server, in any configuration. nullptr stands for a deleted one.
 */
void cover_read(const struct steering *steering, struct steering_key key,
                const struct lyd_node *node, struct cover *cover);

/** Return whether this node has any order at all. Core thread. */
[[nodiscard]] bool cover_has_orders(const struct steering *steering);

/** Return order_in_force() of a cover. */
[[nodiscard]] struct order_in_force cover_decide(const struct cover *cover);

/**
 * Add words such as "the drain of the tag blue from alice (release 7)" for an order of a cover.
 * @param address That of the covered server.
 */
void cover_describe(struct text *text, const struct steering_order *order, const char *tag,
                    const char *address);

/** Free what a cover owns. */
void cover_clear(struct cover *cover);

/**
 * Return the order in force on a server with steering_takes_part(), and the weight. Call it like
 * cover_read().
 * @param cover Working memory, which a caller with many servers keeps.
 */
[[nodiscard]] struct steering_effect cover_effect(const struct steering *steering,
                                                  const struct steering_key *key,
                                                  const struct lyd_node *node, struct cover *cover);

/* The following functions derive steering_record.order anew. Core thread. */

/**
 * Follow the orders of one server.
 * @param fresh The order that has just been given, or nullptr. A server that comes under any other
 *     drain gets that drain's whole time from now on.
 */
void cover_follow_server(struct steering *steering, const struct steering_key *key,
                         const struct steering_order *fresh);

/**
 * Follow the orders of each server of a tag or a host.
 * @param[out] reached Gets the names of their virtual servers as its keys.
 */
void cover_follow_target(struct steering *steering, const struct steering_target *target,
                         const struct steering_order *fresh, json_t *reached);

/** Follow the orders of each server that a virtual server has, or has had. */
void cover_follow_virtual(struct steering *steering, const char *name);

#endif
