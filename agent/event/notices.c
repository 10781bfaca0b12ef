/*
 * The agent's own events.
 */
#include "agent/event/notices.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "agent/core/agent.h"
#include "agent/core/state.h"
#include "agent/event/builder.h"

/* Who it was. A host that YANG has no type for is left out. */
static void add_origin(struct lyd_node *parent, const struct origin *origin)
{
    notice_add(parent, "username", origin->user ? origin->user : "");
    notice_add_number(parent, "session-id", origin->session);
    notice_add(parent, "source-host", origin->host);
}

static void add_revision(struct lyd_node *notification, const struct change_set *changes)
{
    const struct lys_module *module =
        ly_ctx_get_module_implemented(LYD_CTX(notification), "noria-agent");
    const char *comment = changes->note.comment;
    char number[24];
    snprintf(number, sizeof(number), "%" PRIu64, changes->after->revision);
    lyd_new_term(notification, module, "revision", number, 0, NULL);
    if (comment && *comment)
        lyd_new_term(notification, module, "comment", comment, 0, NULL);
}

void event_config_change(struct agent *agent, const struct origin *origin, const char *datastore,
                         const struct change_set *changes)
{
    struct lyd_node *notice =
        notice_new(agent, "ietf-netconf-notifications", "netconf-config-change");
    if (!notice)
        return;
    struct lyd_node *by = state_add_container(notice, "changed-by");
    if (origin)
        add_origin(by, origin);
    else
        notice_add(by, "server", "");
    notice_add(notice, "datastore", datastore);
    notice_add_edits(notice, changes);
    if (changes->after && !strcmp(datastore, "running"))
        add_revision(notice, changes);
    event_emit(agent, notice);
}

void event_capability_change(struct agent *agent, const struct capability_change *changes,
                             size_t count)
{
    struct lyd_node *notice =
        notice_new(agent, "ietf-netconf-notifications", "netconf-capability-change");
    if (!notice)
        return;
    struct lyd_node *by = state_add_container(notice, "changed-by");
    notice_add(by, "server", "");
    for (size_t i = 0; i < count; i++)
        notice_add(notice, changes[i].kind, changes[i].capability);
    event_emit(agent, notice);
}

void event_session_start(struct agent *agent, const struct origin *origin)
{
    struct lyd_node *notice =
        notice_new(agent, "ietf-netconf-notifications", "netconf-session-start");
    add_origin(notice, origin);
    event_emit(agent, notice);
}

void event_session_end(struct agent *agent, const struct origin *origin, const char *reason,
                       uint32_t killed_by)
{
    struct lyd_node *notice =
        notice_new(agent, "ietf-netconf-notifications", "netconf-session-end");
    add_origin(notice, origin);
    if (killed_by)
        notice_add_number(notice, "killed-by", killed_by);
    notice_add(notice, "termination-reason", reason);
    event_emit(agent, notice);
}

void event_confirmed_commit(struct agent *agent, enum confirmed_commit kind,
                            const struct origin *origin, uint32_t timeout)
{
    static const char *const names[] = {
        [CONFIRMED_COMMIT_START] = "start",       [CONFIRMED_COMMIT_CANCEL] = "cancel",
        [CONFIRMED_COMMIT_TIMEOUT] = "timeout",   [CONFIRMED_COMMIT_EXTEND] = "extend",
        [CONFIRMED_COMMIT_COMPLETE] = "complete",
    };
    struct lyd_node *notice =
        notice_new(agent, "ietf-netconf-notifications", "netconf-confirmed-commit");
    if (kind != CONFIRMED_COMMIT_TIMEOUT)
        add_origin(notice, origin);
    notice_add(notice, "confirm-event", names[kind]);
    if (kind == CONFIRMED_COMMIT_START || kind == CONFIRMED_COMMIT_EXTEND)
        notice_add_number(notice, "timeout", timeout);
    event_emit(agent, notice);
}

void event_backend_status(struct agent *agent, const char *name, bool up, const char *reason,
                          bool planned)
{
    struct lyd_node *notice = notice_new(agent, "noria-agent", "backend-status-change");
    notice_add(notice, "name", name);
    notice_add(notice, "oper-status", up ? "up" : "down");
    notice_add(notice, "reason", reason);
    event_emit_planned(agent, notice, planned);
}

void event_self_test(struct agent *agent, const char *message)
{
    struct lyd_node *notice = notice_new(agent, "noria-agent", "self-test");
    notice_add(notice, "message", message ? message : "");
    event_emit(agent, notice);
}

struct lyd_node *notice_events_lost(const struct ly_ctx *ctx, uint64_t count)
{
    struct lyd_node *notice = notice_new_in(ctx, "noria-agent", "events-lost");
    notice_add_number(notice, "count", count);
    return notice;
}

struct lyd_node *notice_complete(const struct ly_ctx *ctx, const char *name)
{
    return notice_new_in(ctx, "nc-notifications", name);
}
