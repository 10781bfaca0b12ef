/*
 * The command 'noria alarms', which shows the active alarms.
 */
#include <string.h>

#include "base/cleanup_tree.h"
#include "base/path_name.h"
#include "cli/look/display.h"
#include "view/data.h"
#include "view/format.h"

const char filter_alarms[] =
    "<alarms xmlns=\"urn:ietf:params:xml:ns:yang:ietf-alarms\"><alarm-list><alarm>"
    "<is-cleared>false</is-cleared><resource/><alarm-type-id/><alarm-type-qualifier/>"
    "<perceived-severity/><last-raised/><alarm-text/></alarm><number-of-alarms/></alarm-list>"
    "</alarms>";

static const char *const severities[] = {"critical", "major", "minor", "warning", NULL};

static int severity_of(const struct lyd_node *alarm)
{
    int severity = 0;
    while (severities[severity] && !data_is(alarm, "perceived-severity", severities[severity]))
        severity++;
    return severity;
}

static void add_alarm(struct table *table, const struct lyd_node *alarm, int severity)
{
    AUTO_FREE char *resource = path_name(data_text(alarm, "resource"), false);
    table_cell(table, severity ? WARNING : BAD, "%s", data_text(alarm, "perceived-severity"));
    table_cell(table, PLAIN, "%s", format_age(data_text(alarm, "last-raised")).text);
    table_cell(table, STRONG, "%s", resource);
    table_cell(table, PLAIN, "%s", data_identity(alarm, "alarm-type-id"));
    table_cell(table, PLAIN, "%s", data_text(alarm, "alarm-text"));
}

enum status show_alarms(const struct lyd_node *alarms, size_t most)
{
    static const struct column columns[] = {
        {"SEVERITY", false, SHRINK_NOT}, {"SINCE", true, SHRINK_NOT}, {"WHAT", false, SHRINK_CUT},
        {"ALARM", false, SHRINK_NOT},    {"WHY", false, SHRINK_WRAP}, {NULL, false, SHRINK_NOT}};
    struct table *table = table_new(columns);
    const struct lyd_node *list = data_find(alarms, "alarm-list");
    size_t count = 0;
    enum status status = STATUS_WELL;
    for (int severity = 0; severity <= 4; severity++)
        DATA_FOR(list, "alarm", alarm) {
            if (severity_of(alarm) != severity || !data_is(alarm, "is-cleared", "false"))
                continue;
            status = look_worse(status, severity ? STATUS_WARNING : STATUS_CRITICAL);
            if (!most || count < most)
                add_alarm(table, alarm, severity);
            count++;
        }
    table_show(table, 0);
    /* number-of-alarms exists even if it is 0, so only access control can hide it. */
    if (!data_find(list, "number-of-alarms")) {
        terminal_print(BAD, "Alarms are hidden from you: access control has to permit reading "
                            "ietf-alarms.\n");
        return STATUS_UNKNOWN;
    }
    if (most && count > most)
        terminal_print(FAINT, "and %zu more: noria alarms\n", count - most);
    return status;
}

void look_warn_of_unstored_orders(struct session *session)
{
    AUTO_TREE struct lyd_node *data = NULL;
    if (!session_is_open(session) || session_get(session, filter_alarms, &data, NULL) != DONE)
        return;
    DATA_FOR(data_find(data_sibling(data, "alarms"), "alarm-list"), "alarm", alarm) {
        if (!strcmp(data_identity(alarm, "alarm-type-id"), "storage-failed") &&
            *data_text(alarm, "alarm-type-qualifier") && data_is(alarm, "is-cleared", "false"))
            terminal_error("%s", data_text(alarm, "alarm-text"));
    }
}

/*
 * Report that there are no alarms. The node may still be unhealthy: some faults raise their alarm
 * only after a delay, and others raise no alarm at all.
 */
static void show_no_alarms(struct session *session)
{
    struct look_node_status node_status;
    if (!look_node_status_read(session, NULL, &node_status))
        return;
    if (view_area_tone(&node_status.view, NULL) >= TONE_WARNING)
        terminal_print(WARNING,
                       "No alarm is raised, but the node is not well: 'noria' says why.\n");
    else
        terminal_print(node_status.view.node ? GOOD : PLAIN, "No alarms.\n");
    look_node_status_free(&node_status);
}

static enum status show_all(const struct lyd_node *data, void *session)
{
    enum status status = show_alarms(data_sibling(data, "alarms"), 0);
    if (status == STATUS_WELL && !terminal.json)
        show_no_alarms(session);
    return status;
}

enum status look_alarms(struct session *session, int argc, char **argv)
{
    return look_at(session, filter_alarms, show_all, session);
}
