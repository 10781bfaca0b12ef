/*
 * Drains the real servers that are on this node while it is in maintenance.
 *
 * The member orders a drain of the host for each of its addresses that a real server has. Such an
 * order is stored and shared like an operator's, so it holds while the member is off. It has no
 * deadline, and so ends no connection. A mark and the member's name in the reason tell it from an
 * operator's order, which is never replaced or ended here.
 *
 * Core thread.
 */
#ifndef NORIA_STEERING_MEMBER_DRAIN_H
#define NORIA_STEERING_MEMBER_DRAIN_H

struct agent;
struct lyd_node;
struct steering;
struct steering_order;

/** Follow this member's maintenance from now on, and set steering->member_drain. */
void member_drain_open(struct steering *steering);

/** Stop following, and free steering->member_drain. The drains stay. */
void member_drain_close(struct steering *steering);

/** Look at the drains again soon, because the order of a host has changed. */
void member_drain_review(struct steering *steering);

/** Return the name of the member whose maintenance has given an order. It borrows from the order.
 */
[[nodiscard]] const char *member_drain_member_of(const struct steering_order *order);

/**
 * Return whether the drain of a host outlasts resume-host, because the maintenance of a present
 * member would order it again. If so, name that member in `reply`.
 */
bool member_drain_outlasts(const struct steering *steering, const char *address,
                           struct lyd_node *reply);

#endif
