/*
 * noria status: show the node's status on one screen.
 *
 * The agent first reports how long its lists are. If there are many virtual servers, the command
 * does not read them all, but only those that have a fault.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/path_name.h"
#include "base/text.h"
#include "cli/grammar/capture.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "view/data.h"
#include "view/format.h"

#define SERVER_LIST "/noria-virtual-server:virtual-servers/virtual-server"
#define SERVERS_MOST 200 /* With more virtual servers than this, only the faulty ones are read. */
#define SECTIONS_MOST 16

static const char filter_agent[] =
    "<agent xmlns=\"urn:noria:yang:noria-agent\"><version/><start-time/><has-verdict/>"
    "<revision/>"
    "<last-commit-time/><unconfirmed-commit/><configured-list/><backend/></agent>";

static const char filter_editors[] =
    "<netconf-state xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring\"><datastores>"
    "<datastore><name>candidate</name></datastore></datastores></netconf-state>";

/* All data that 'noria status' has read from the agent. */
struct node_state {
    struct lyd_node *data, *servers, *conditions;
    const struct lyd_node *agent, *alarms;
    struct view_status node_status;
    /*
     * The node's status with all conditions (faults and notices) of the displayed objects. It is
     * used only if the agent has truncated the lists in `node_status`.
     */
    struct view_status uncut;
    uint64_t server_count;
};

/* Return the number of entries that the agent reports for the configured list with this path. */
static uint64_t length_of(const struct lyd_node *agent, const char *path)
{
    DATA_FOR(agent, "configured-list", list)
        if (data_is(list, "path", path))
            return data_number(list, "entries");
    return 0;
}

/*
 * Read the virtual servers with the most severe faults, but no more than fit in the table
 * (LINES_MOST).
 */
static bool read_faulty_servers(struct session *session, struct node_state *state)
{
    char *names[LINES_MOST];
    struct capture request;
    FILE *stream = capture_begin(&request);
    const size_t count = view_faulty_servers(&state->node_status, names, LINES_MOST);
    fputs(FILTER_SERVERS_BEGIN, stream);
    for (size_t i = 0; i < count; i++) {
        fputs("<virtual-server>", stream);
        format_element(stream, "name", names[i]);
        fputs(FILTER_SERVER "</virtual-server>", stream);
        free(names[i]);
    }
    fputs(FILTER_SERVERS_END, stream);
    AUTO_FREE char *filter = capture_end(&request);
    return !count || look_read(session, filter, &state->servers);
}

static bool has_all_servers(const struct node_state *state)
{
    return state->server_count && state->server_count <= SERVERS_MOST;
}

/*
 * If the agent has truncated the lists of conditions (faults and notices) in the node's status,
 * read all conditions of the sections that will be printed. If there are many virtual servers, skip
 * their section. Only faulty servers are then printed, and the truncated list already has the worst
 * condition of each of them.
 */
static bool read_uncut(struct session *session, struct node_state *state)
{
    const struct view_section *sections[SECTIONS_MOST + 1] = {0};
    size_t count = 0;
    if (!view_status_is_cut(state->node_status.node))
        return true;
    if (has_all_servers(state))
        sections[count++] = &view_servers;
    terminal.mute = true;
    for (size_t i = 0; view_registry[i] && count < SECTIONS_MOST; i++)
        if (show_section(view_registry[i], state->data, &state->node_status, true))
            sections[count++] = view_registry[i];
    terminal.mute = false;
    if (!count)
        return true;
    if (!look_read_conditions(session, sections, &state->conditions))
        return false;
    view_status_read(&state->uncut, state->node_status.node, state->conditions, NULL);
    return true;
}

static bool read_state(struct session *session, struct node_state *state)
{
    CLEANUP(text_free) struct text filter = {0}; /* Everything except the virtual servers. */
    text_printf(&filter, "%s%s%s%s%s", filter_agent, filter_editors, filter_node_status,
                filter_alarms, GROUP_FILTER);
    for (const struct view_section *const *section = view_registry; *section; section++) {
        const char *brief = terminal.json ? NULL : (*section)->brief_filter;
        text_add_string(&filter, brief ? brief : (*section)->filter);
    }
    if (!look_read(session, filter.data, &state->data))
        return false;
    state->agent = data_sibling(state->data, "agent");
    state->alarms = data_sibling(state->data, "alarms");
    state->server_count = length_of(state->agent, SERVER_LIST);
    view_status_read(&state->node_status, data_sibling(state->data, "verdict"), NULL,
                     state->alarms);
    if (!read_uncut(session, state))
        return false;
    return has_all_servers(state) ? look_read(session, view_servers.filter, &state->servers)
                                  : read_faulty_servers(session, state);
}

/* Wrap a line between words at the terminal's width. Output to a pipe is not wrapped. */
static void break_line(char *line)
{
    while (terminal.width && strlen(line) > (size_t)terminal.width) {
        char *space = memrchr(line, ' ', (size_t)terminal.width + 1);
        if (!space)
            return;
        *space = '\n';
        line = space + 1;
    }
}

static void write_headline(FILE *out, const struct node_state *state, enum tone tone)
{
    const size_t alarms = data_count(data_find(state->alarms, "alarm-list"), "alarm");
    fputs(view_headline(&state->node_status, tone), out);
    if (!state->node_status.node && state->node_status.count) {
        AUTO_FREE char *resource = path_name(state->node_status.conditions->resource, false);
        fprintf(out, ": %s (%s)", resource, state->node_status.conditions->kind);
    }
    if (alarms)
        fprintf(out, ", %zu %s", alarms, alarms == 1 ? "alarm" : "alarms");
    if (state->server_count)
        fprintf(out, ", %llu virtual %s", (unsigned long long)state->server_count,
                state->server_count == 1 ? "server" : "servers");
}

/*
 * Print the first line. It must sum up the whole status, because Nagios and similar tools show only
 * this line.
 */
static void show_headline(const struct node_state *state, enum tone tone)
{
    char line[1024] = "";
    FILE *out = allocated(fmemopen(line, sizeof(line) - 1, "w"));
    write_headline(out, state, tone);
    fclose(out);
    break_line(line);
    const int length = (int)strcspn(line, ":;,");
    terminal_print(look_colour(look_status_of(tone)), "%.*s", length, line);
    terminal_print(PLAIN, "%s\n", line + length);
}

static void show_agent(const struct lyd_node *agent)
{
    if (!agent)
        return;
    const char *commit = data_text(agent, "last-commit-time");
    terminal_print(FAINT, "noriad %s, running for %s; revision %s", data_text(agent, "version"),
                   format_age(data_text(agent, "start-time")).text, data_text(agent, "revision"));
    if (*commit)
        terminal_print(FAINT, ", committed %s ago", format_age(commit).text);
    terminal_print(PLAIN, "\n");
}

/*
 * If there is an unconfirmed commit, print who made it, when it will be rolled back, and how to
 * confirm it.
 */
static void show_unconfirmed(const struct lyd_node *agent)
{
    const struct lyd_node *commit = data_find(agent, "unconfirmed-commit");
    const char *user = data_text(commit, "user"), *session = data_text(commit, "session-id");
    if (!commit)
        return;
    if (data_is(commit, "watched", "true")) {
        terminal_print(WARNING, "The agent watches the last commit, by %s, and may roll it back.\n",
                       user);
        return;
    }
    terminal_print(WARNING, "The last commit is not confirmed: it is taken back in %s unless %s ",
                   format_rest(data_text(commit, "expires")).text, *user ? user : "its user");
    if (*session)
        terminal_print(WARNING, "confirms it in session %s.\n", session);
    else
        terminal_print(WARNING, "confirms it by 'noria commit'.\n");
}

static void show_uncommitted(const struct lyd_node *data)
{
    const struct lyd_node *candidate =
        data_find(data_sibling(data, "netconf-state"), "datastores/datastore");
    if (!data_find(candidate, "editor"))
        return;
    terminal_print(WARNING, "Changes by");
    DATA_FOR(candidate, "editor", editor)
        terminal_print(WARNING, " %s%s", data_text(editor, "user"), data_next(editor) ? "," : "");
    terminal_print(WARNING, " are not committed: see 'noria compare'.\n");
}

static void show_state(const struct node_state *state, enum tone tone)
{
    const struct view_status *node_status = &state->node_status;
    const struct view_status *uncut = state->conditions ? &state->uncut : node_status;
    if (data_find(state->alarms, "alarm-list/alarm") ||
        !data_find(state->alarms, "alarm-list/number-of-alarms"))
        terminal_print(PLAIN, "\n");
    show_alarms(state->alarms, LINES_MOST);
    show_conditions(node_status, &(struct look_choice){0});
    show_section(&view_servers, state->servers, has_all_servers(state) ? uncut : node_status, true);
    for (const struct view_section *const *section = view_registry; *section; section++)
        show_section(*section, state->data, uncut, true);
    show_missing_reasons(node_status, tone);
}

/*
 * With --json, print everything that was read as one JSON document. Return whether --json was
 * given.
 */
static bool write_json(struct node_state *state)
{
    if (terminal.json && state->servers) {
        lyd_insert_sibling(state->data, state->servers, &state->data);
        state->servers = NULL;
    }
    return look_json(state->data);
}

enum status look_status(struct session *session, int argc, char **argv)
{
    struct node_state state = {0};
    const bool read = read_state(session, &state);
    const enum tone tone = read ? view_node_tone(&state.node_status, state.alarms) : TONE_NONE;
    if (read && !write_json(&state)) {
        show_headline(&state, tone);
        show_agent(state.agent);
        group_show_line(state.data);
        show_unconfirmed(state.agent);
        show_uncommitted(state.data);
        show_state(&state, tone);
    }
    view_status_free(&state.uncut);
    view_status_free(&state.node_status);
    lyd_free_all(state.conditions);
    lyd_free_all(state.servers);
    lyd_free_all(state.data);
    return look_status_of(tone);
}
