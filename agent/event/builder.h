/*
 * Building the YANG notification of an event. Any thread.
 *
 *     struct lyd_node *notice = notice_new(agent, "noria-volume", "volume-verified");
 *     notice_add(notice, "resource", name);
 *     notice_add_number(notice, "volume", number);
 *     event_emit(agent, notice);
 *
 * No call needs a check: a NULL notice is legal everywhere. A leaf that cannot be added is left
 * out, since part of an event is better than none.
 */
#ifndef NORIA_EVENT_BUILDER_H
#define NORIA_EVENT_BUILDER_H

#include "agent/event/event.h"

/** Begin a notification. @return For event_emit(); NULL without the event service or memory. */
struct lyd_node *notice_new(const struct agent *agent, const char *module, const char *name);

/** The same for a notification that is sent to one session. @return To be freed, or NULL. */
struct lyd_node *notice_new_in(const struct ly_ctx *ctx, const char *module, const char *name);

/** Add a leaf. @param value NULL: the leaf is left out. */
void notice_add(struct lyd_node *notice, const char *leaf, const char *value);

/** Add a leaf unless its value is NULL or empty. */
void notice_add_nonempty(struct lyd_node *notice, const char *leaf, const char *value);

/** Add an unsigned leaf. */
void notice_add_number(struct lyd_node *notice, const char *leaf, uint64_t value);

/** Add a boolean leaf. */
void notice_add_flag(struct lyd_node *notice, const char *leaf, bool value);

/** Add a date-and-time. @param nanoseconds Since 1970 UTC; 0: the leaf is left out. */
void notice_add_time(struct lyd_node *notice, const char *leaf, int64_t nanoseconds);

#endif
