/*
 * The agent's own events. Each is declared here once, as a function that builds its YANG
 * notification and emits it (event.h). A protocol that has another form for an event, such as an
 * SNMP trap, subscribes and recognises the event by the name of its node.
 *
 * Any thread. If the event service is not running, as in unit tests, nothing is emitted.
 */
#ifndef NORIA_EVENT_NOTICES_H
#define NORIA_EVENT_NOTICES_H

#include "agent/core/origin.h"
#include "agent/datastore/snapshot.h"
#include "agent/event/event.h"

/**
 * The maximum number of edits that one netconf-config-change lists individually. Beyond this
 * number, the notification names only the container in which further edits were made.
 */
#define NOTICE_EDITS_MAX 200

/** What happens to a confirmed commit (RFC 6241, 8.4). */
enum confirmed_commit {
    CONFIRMED_COMMIT_START,
    CONFIRMED_COMMIT_CANCEL,
    CONFIRMED_COMMIT_TIMEOUT,
    CONFIRMED_COMMIT_EXTEND,
    CONFIRMED_COMMIT_COMPLETE,
};

/* The events of RFC 6470. */

/**
 * Emit netconf-config-change, which reports that a datastore has changed.
 * @param origin NULL if the agent itself made the change.
 * @param datastore "running" or "startup".
 * @param changes A change whose two entries differ in their keys is reported as a rename.
 */
void event_config_change(struct agent *agent, const struct origin *origin, const char *datastore,
                         const struct change_set *changes);

/** Emit the notification netconf-session-start. */
void event_session_start(struct agent *agent, const struct origin *origin);

/**
 * Emit the notification netconf-session-end.
 * @param reason One of the module's values: "closed", "killed", "dropped", "timeout", "bad-hello"
 *     or "other".
 * @param killed_by The session that has killed this session, or 0.
 */
void event_session_end(struct agent *agent, const struct origin *origin, const char *reason,
                       uint32_t killed_by);

/**
 * Emit the notification netconf-confirmed-commit.
 * @param origin Who caused the event. Ignored for CONFIRMED_COMMIT_TIMEOUT.
 * @param timeout Seconds until the timeout, for START and EXTEND.
 */
void event_confirmed_commit(struct agent *agent, enum confirmed_commit kind,
                            const struct origin *origin, uint32_t timeout);

/** A capability that was added, deleted or modified. */
struct capability_change {
    const char *kind; /**< "added-capability", "deleted-capability" or "modified-capability". */
    const char *capability; /**< The capability's URI; if it was modified, the new URI. */
};

/** Emit netconf-capability-change, with the server itself as the cause. */
void event_capability_change(struct agent *agent, const struct capability_change *changes,
                             size_t count);

/* The events of the module noria-agent. */

/**
 * Emit the notification backend-status-change.
 * @param reason Why the backend is down, or NULL.
 * @param planned See event_emit_planned().
 */
void event_backend_status(struct agent *agent, const char *name, bool up, const char *reason,
                          bool planned);

/** Emit the notification self-test. */
void event_self_test(struct agent *agent, const char *message);

/*
 * The following notifications are for a single subscriber, so they are returned instead of emitted.
 * The caller frees the result, which is NULL if out of memory.
 */

/** Build the notification events-lost. */
struct lyd_node *notice_events_lost(const struct ly_ctx *ctx, uint64_t count);

/**
 * Build replayComplete or notificationComplete of nc-notifications, as 'name' says (RFC 5277, 3.3
 * and 3.4).
 */
struct lyd_node *notice_complete(const struct ly_ctx *ctx, const char *name);

/* The following functions are defined in change.c. */

/** Add the list of edits to a netconf-config-change notification. */
void notice_add_edits(struct lyd_node *notification, const struct change_set *changes);

/**
 * Copy a netconf-config-change without its values and its comment, for a user who cannot read the
 * whole configuration. Any thread.
 * @return A tree that the caller frees, or NULL if out of memory.
 */
struct lyd_node *notice_without_values(const struct lyd_node *notification);

#endif
