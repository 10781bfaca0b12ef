/*
 * Builds the YANG notification of an event. Any thread.
 *
 *     struct lyd_node *notice = notice_new(agent, "noria-volume", "volume-verified");
 *     notice_add(notice, "resource", name);
 *     notice_add_number(notice, "volume", number);
 *     event_emit(agent, notice);
 *
 * No call needs an error check, because every function accepts a NULL notice. A leaf that cannot be
 * added is left out, since part of an event is better than none.
 */
#ifndef NORIA_EVENT_BUILDER_H
#define NORIA_EVENT_BUILDER_H

#include "agent/event/event.h"

/**
 * Create an empty notification, to be filled in and passed to event_emit().
 * @return NULL if the event service is not running, or if out of memory.
 */
struct lyd_node *notice_new(const struct agent *agent, const char *module, const char *name);

/**
 * Like notice_new(), for a notification that is sent to a single session. @return A tree that the
 * caller frees, or NULL.
 */
struct lyd_node *notice_new_in(const struct ly_ctx *ctx, const char *module, const char *name);

/** Add a leaf. If the value is NULL, the leaf is left out. */
void notice_add(struct lyd_node *notice, const char *leaf, const char *value);

/** Add a leaf unless its value is NULL or empty. */
void notice_add_nonempty(struct lyd_node *notice, const char *leaf, const char *value);

/** Add an unsigned leaf. */
void notice_add_number(struct lyd_node *notice, const char *leaf, uint64_t value);

/** Add a boolean leaf. */
void notice_add_flag(struct lyd_node *notice, const char *leaf, bool value);

/**
 * Add a date-and-time leaf.
 * @param nanoseconds The time since 1970 UTC. If it is 0, the leaf is left out.
 */
void notice_add_time(struct lyd_node *notice, const char *leaf, int64_t nanoseconds);

#endif
