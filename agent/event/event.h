/*
 * Events report what has happened, as YANG notifications. They are delivered to subscribers, and
 * kept for a while for replay.
 *
 * Any part of the agent can emit an event, and the protocol servers (NETCONF, SNMP) subscribe. This
 * code knows no protocol. An event is immutable and reference-counted. It is put into every
 * subscriber's bounded queue at once. A subscriber that does not keep up loses events and learns
 * how many, but delays nobody else. A helper thread writes the events to the replay log, and syncs
 * the log at most about once a second.
 *
 * Events are not transactional: a power failure may lose those of the last second.
 */
#ifndef NORIA_EVENT_EVENT_H
#define NORIA_EVENT_EVENT_H

#include <jansson.h>
#include <libyang/libyang.h>
#include <stdatomic.h>
#include <stdint.h>

#include "base/outcome.h"

struct agent;
struct events;
struct event_subscriber;
struct event_replay;

/**
 * The limits of one subscriber's queue: the number of events, and the size of their XML in bytes.
 */
#define EVENT_QUEUE_MAX 4096
#define EVENT_QUEUE_BYTES ((size_t)2 << 20)

/** An event. Other code may read the fields, but must not change them. */
struct event {
    atomic_uint refs;
    uint64_t number; /**< Increases with each event, even across restarts. */
    int64_t time;    /**< Nanoseconds since 1970 UTC, in whole milliseconds. */
    struct lyd_node
        *tree; /**< The notification, or the data tree around it (RFC 7950, 7.16). Owned. */
    const struct lyd_node *node; /**< The notification's node. */
    char *xml;                   /**< The tree as text. Owned. */
    size_t length;               /**< The length of 'xml'. */
    bool planned;                /**< See event_emit_planned(). A replay lacks this flag. */
    struct event *next;          /**< Private to the thread that writes the replay log. */
};

/**
 * Open the replay log and start the helper thread. Sets agent->events.
 * @return FAILED if the log cannot be used.
 */
enum outcome events_start(struct agent *agent, struct error *err);

/**
 * Write the remaining events to the replay log, and stop the event service. Call it after all
 * emitters and subscribers have stopped.
 */
void events_stop(struct agent *agent);

/**
 * Emit an event. Any thread. The call only prints the tree and queues it.
 * @param notification The top of the notification's tree: the notification itself, or, if it
 *     belongs to a data node, the top of that data tree. The function takes ownership. Nothing
 *     happens if it is NULL, or if the event service is not running (unit tests).
 */
void event_emit(struct agent *agent, struct lyd_node *notification);

/**
 * Like event_emit().
 * @param planned The event only follows from an operator's work, such as a reboot during a
 *     maintenance. It reaches subscribers and the logs, but causes no trap and no e-mail.
 */
void event_emit_planned(struct agent *agent, struct lyd_node *notification, bool planned);

/** Return the number of the newest event. Any thread. */
uint64_t events_last_number(const struct agent *agent);

/** Take another reference to an event, and return the event. */
struct event *event_ref(struct event *event);

/** Release a reference. The argument may be NULL. */
void event_unref(struct event *event);

/**
 * Subscribe to all future events.
 * @param name The subscriber's name, for the log. It is copied.
 * @param wake An eventfd(2) that is written to when event_take() has something to return.
 * @return The subscription, to be ended with event_unsubscribe().
 */
struct event_subscriber *event_subscribe(struct agent *agent, const char *name, int wake);

/** End a subscription. The argument may be NULL. */
void event_unsubscribe(struct event_subscriber *subscriber);

/**
 * Take the next item from a subscriber's queue: an event, or a count of lost events. Call it on the
 * subscriber's thread.
 * @param[out] event Gets a reference to the event, or NULL if events were lost at this point.
 * @param[out] lost The number of events lost at this point, or 0.
 * @return false if the queue is empty.
 */
bool event_take(struct event_subscriber *subscriber, struct event **event, uint64_t *lost);

/**
 * Start replaying the events that were emitted before a subscription began. The subscription itself
 * delivers all later events. This may wait briefly for the thread that writes the replay log.
 * @return The replay, to be freed with event_replay_free(), or NULL if the log cannot be opened.
 */
struct event_replay *event_replay_new(const struct event_subscriber *subscriber);

/**
 * Make a new replay skip old events, without parsing them.
 * @param start The time of the oldest event that is wanted, in nanoseconds since 1970 UTC.
 * @param last How many of the newest events are wanted, or 0 for all. Events about sessions are
 *     counted apart.
 * @param skipped Its keys are types of alarms, without a prefix, whose events are neither
 *     wanted nor counted. The replay takes a reference of its own. May be NULL.
 */
void event_replay_narrow(struct event_replay *replay, int64_t start, size_t last, json_t *skipped);

/**
 * Read the next event of a replay.
 * @param[out] event Gets a reference to the event, or NULL if events are missing at this point.
 * @param[out] lost The number of events that could not be read at this point, or 0.
 * @return false at the end.
 */
bool event_replay_next(struct event_replay *replay, struct event **event, uint64_t *lost);

/** Free a replay. The argument may be NULL. */
void event_replay_free(struct event_replay *replay);

/**
 * Build the list of event streams for the operational state of nc-notifications (RFC 5277,
 * 3.2.5.1).
 * @return A tree that the caller frees, or NULL if out of memory.
 */
struct lyd_node *event_streams(struct agent *agent);

#endif
