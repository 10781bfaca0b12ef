/*
 * The command "noria group" without a subcommand, which shows all members.
 */
#include <unistd.h>

#include "base/milliseconds.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/progress.h"
#include "view/data.h"

#define WHOLE_MS 30000
#define PAUSE_US 20000

const struct lyd_node *group_read_part(struct session *session, const char *part,
                                       struct lyd_node **data)
{
    struct error err = {0};
    AUTO_FREE char *filter =
        xformat("<device-group xmlns=\"" GROUP_NAMESPACE "\">%s</device-group>", part);
    if (session_get(session, filter, data, &err) != DONE) {
        command_failed(&err);
        return NULL;
    }
    const struct lyd_node *status = data_find(data_sibling(*data, "device-group"), "status");
    if (!status)
        terminal_error("%s has no device groups, or the user may not read them",
                       session_peer(session));
    return status;
}

const struct lyd_node *group_read(struct session *session, struct lyd_node **data)
{
    return group_read_part(session, "", data);
}

static bool has_member(const struct lyd_node *status, const char *state)
{
    DATA_FOR(status, "member", member)
        if (data_is(member, "state", state))
            return true;
    return false;
}

bool group_wait_until_whole(struct session *session, bool only_key)
{
    for (const int64_t deadline = milliseconds_now() + WHOLE_MS;; only_key = false) {
        struct lyd_node *data = NULL;
        const struct lyd_node *status = group_read(session, &data);
        const bool present = status && !has_member(status, "away");
        const bool whole = present && !has_member(status, "joining") &&
                           data_is(status, "ring-up", "true") &&
                           data_is(status, "key-change-pending", "false");
        const bool hopeless = !status || (only_key && !present) || data_find(status, "ring-fault");
        lyd_free_all(data);
        if (whole || hopeless || milliseconds_now() > deadline)
            return whole;
        progress_pause(PAUSE_US);
    }
}

void group_show_line(const struct lyd_node *data)
{
    const struct lyd_node *status = data_find(data_sibling(data, "device-group"), "status");
    const char *before = "Group: ";
    DATA_FOR(status, "member", member) {
        /*
         * Show a member's status only if the member is in sync or present. The last known status of
         * any other member may be out of date.
         */
        const bool in_sync = data_is(member, "state", "level");
        const bool told =
            data_find(member, "verdict") && (in_sync || data_is(member, "state", "present"));
        const char *word = told      ? data_text(member, "verdict")
                           : in_sync ? "in sync"
                                     : data_text(member, "state");
        terminal_print(PLAIN, "%s%s ", before, data_text(member, "name"));
        terminal_print(look_colour_of(view_tone(word)), "%s", word);
        terminal_print(PLAIN, "%s", data_next(member) ? "" : "\n");
        before = ", ";
    }
}

/* An engine reports the fault of a failing service, so the group's own status does not have it. */
static enum status judge_services(const struct lyd_node *status)
{
    bool fails = false, is_critical = false;
    DATA_FOR(status, "service", service)
        fails |= data_is(service, "state", "failing");
    DATA_FOR(status, "member", member)
        is_critical |= data_is(member, "verdict", "critical");
    return !fails ? STATUS_WELL : is_critical ? STATUS_CRITICAL : STATUS_WARNING;
}

enum status group_show(struct session *session, int argc, char **argv)
{
    struct lyd_node *data = NULL;
    const struct lyd_node *status = group_read(session, &data);
    const enum status own = status ? look_section(session, &view_group) : STATUS_UNKNOWN;
    const enum status services = judge_services(status);
    lyd_free_all(data);
    return own > services ? own : services;
}
