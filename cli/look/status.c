/*
 * noria status: how the node is, on one screen.
 *
 * The agent says first how long its lists are. What is long is not read as a whole: of it, only the
 * virtual servers with an alarm are.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/path_name.h"
#include "cli/group/group.h"
#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

#define SERVERS_MOST 200 /* so many are read whole */

static const char filter_agent[] =
    "<agent xmlns=\"urn:noria:yang:noria-agent\"><version/><start-time/><has-verdict/>"
    "<revision/>"
    "<last-commit-time/><unconfirmed-commit/><configured-list/><backend/></agent>";

static const char filter_editors[] =
    "<netconf-state xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring\"><datastores>"
    "<datastore><name>candidate</name></datastore></datastores></netconf-state>";

/* What has been read. */
struct node_state {
    struct lyd_node *data, *servers;
    const struct lyd_node *agent, *alarms, *verdict;
    uint64_t server_count;
};

/* How many entries a list has. */
static uint64_t length_of(const struct lyd_node *agent, const char *path)
{
    DATA_FOR(agent, "configured-list", list)
        if (data_is(list, "path", path))
            return data_number(list, "entries");
    return 0;
}

/* Ask for the virtual servers that alarms name, as far as they are shown. */
static char *filter_of_alarms(const struct lyd_node *alarms)
{
    char *filter = NULL, *names[LINES_MOST];
    size_t size, count = 0;
    FILE *stream = open_memstream(&filter, &size);
    if (!stream)
        return NULL;
    fputs(FILTER_SERVERS_BEGIN, stream);
    DATA_FOR(data_find(alarms, "alarm-list"), "alarm", alarm) {
        char *resource = path_name(data_text(alarm, "resource"), true);
        const char *prefix = "virtual-server ";
        bool known = !resource || strncmp(resource, prefix, strlen(prefix)) != 0;
        char *name =
            known ? NULL
                  : strndup(resource + strlen(prefix), strcspn(resource + strlen(prefix), ","));
        free(resource);
        for (size_t i = 0; i < count && name; i++)
            known |= !strcmp(names[i], name);
        if (known || !name || count == LINES_MOST) {
            free(name);
            continue;
        }
        fprintf(stream, "<virtual-server><name>%s</name>%s</virtual-server>", name,
                FILTER_SERVER + strlen("<name/>"));
        names[count++] = name;
    }
    fputs(FILTER_SERVERS_END, stream);
    fclose(stream);
    while (count)
        free(names[--count]);
    return filter;
}

static bool read_servers(struct session *session, struct node_state *state)
{
    if (!state->server_count)
        return true;
    if (state->server_count <= SERVERS_MOST)
        return look_read(session,
                         FILTER_SERVERS_BEGIN "<virtual-server>" FILTER_SERVER
                                              "</virtual-server>" FILTER_SERVERS_END,
                         &state->servers);
    char *filter = filter_of_alarms(state->alarms);
    bool done = filter && (!strstr(filter, "<virtual-server>") ||
                           look_read(session, filter, &state->servers));
    free(filter);
    return done;
}

/* Ask for all but the virtual servers. @return To be freed; NULL for want of memory. */
static char *filter_of_node(void)
{
    char *filter = NULL;
    size_t size;
    FILE *stream = open_memstream(&filter, &size);
    if (!stream)
        return NULL;
    fprintf(stream, "%s%s%s%s%s", filter_agent, filter_editors, filter_verdict, filter_alarms,
            GROUP_FILTER);
    for (const struct look_section *const *section = look_registry; *section; section++)
        fputs((*section)->filter, stream);
    fclose(stream);
    return filter;
}

static bool read_state(struct session *session, struct node_state *state)
{
    char *filter = filter_of_node();
    bool done = filter && look_read(session, filter, &state->data);
    free(filter);
    if (!done)
        return false;
    state->agent = data_sibling(state->data, "agent");
    state->alarms = data_sibling(state->data, "alarms");
    state->verdict = data_sibling(state->data, "verdict");
    state->server_count = length_of(state->agent, SERVER_LIST);
    return read_servers(session, state);
}

/* Whether an alarm tells of an engine already. */
static bool has_alarm(const struct lyd_node *alarms, const char *engine)
{
    bool told = false;
    DATA_FOR(data_find(alarms, "alarm-list"), "alarm", alarm) {
        char *resource = path_name(data_text(alarm, "resource"), false);
        told |= resource && !strcmp(resource, engine);
        free(resource);
    }
    return told;
}

static enum status show_engines(const struct node_state *state)
{
    enum status status = STATUS_WELL;
    DATA_FOR(state->agent, "backend", backend) {
        const char *name = data_text(backend, "name");
        if (!data_is(backend, "oper-status", "down"))
            continue;
        if (!has_alarm(state->alarms, name))
            terminal_print(BAD, "%s is down: %s\n", name, data_text(backend, "reason"));
        status = STATUS_WARNING;
    }
    return status;
}

/* The first line has to say all: it is what Nagios and its friends show. */
static void show_headline(const struct node_state *state, enum status status)
{
    static const char *const words[] = {"All is well", "Something is down",
                                        "Something does not serve",
                                        "It is not known whether all is well"};
    const struct lyd_node *worst = worst_alarm(state->alarms);
    size_t alarms = data_count(data_find(state->alarms, "alarm-list"), "alarm");
    const char *summary = data_text(state->verdict, "summary");
    const bool agreed = *summary && verdict_status(state->verdict) == status;
    const int length = (int)strcspn(summary, ":");
    if (agreed) {
        terminal_print(look_colour(status), "%.*s", length, summary);
        terminal_print(PLAIN, "%s", summary + length);
    } else {
        terminal_print(look_colour(status), "%s", words[status]);
    }
    if (worst && !agreed) {
        char *resource = path_name(data_text(worst, "resource"), false);
        terminal_print(PLAIN, ": %s (%s)", resource ? resource : "",
                       data_identity(worst, "alarm-type-id"));
        free(resource);
    }
    if (alarms)
        terminal_print(PLAIN, ", %zu %s", alarms, alarms == 1 ? "alarm" : "alarms");
    if (state->server_count)
        terminal_print(PLAIN, ", %llu virtual %s", (unsigned long long)state->server_count,
                       state->server_count == 1 ? "server" : "servers");
    terminal_print(PLAIN, "\n");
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

/* A commit that waits to be confirmed: whose it is, how long it lasts, and what keeps it. */
static void show_unconfirmed(const struct lyd_node *agent)
{
    const struct lyd_node *commit = data_find(agent, "unconfirmed-commit");
    const char *user = data_text(commit, "user"), *session = data_text(commit, "session-id");
    if (!commit)
        return;
    terminal_print(WARNING, "The last commit is on trial: it is taken back in %s unless %s ",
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

/* Call a part of the screen, with an empty line before it if it has something to show. */
#define PART(THERE, CALL)                                                                          \
    do {                                                                                           \
        if (THERE) {                                                                               \
            terminal_print(PLAIN, "\n");                                                           \
            status = look_worse(status, CALL);                                                     \
        }                                                                                          \
    } while (0)

/* What the tables show is not all that can be wrong. */
static enum status print_hidden_verdict(void)
{
    terminal_print(BAD, "The verdict is hidden from you: access control has to permit reading "
                        "noria-alarms.\n");
    return STATUS_UNKNOWN;
}

static enum status show_state(const struct node_state *state)
{
    const struct lyd_node *servers = data_sibling(state->servers, "virtual-servers");
    enum status status = look_worse(verdict_status(state->verdict), show_engines(state));
    PART(data_find(state->alarms, "alarm-list/alarm") ||
             !data_find(state->alarms, "alarm-list/number-of-alarms"),
         show_alarms(state->alarms, LINES_MOST));
    PART(verdict_has_findings(state->verdict), show_findings(state->verdict, LINES_MOST));
    PART(data_find(servers, "virtual-server"), show_servers(servers, state->verdict, LINES_MOST));
    for (const struct look_section *const *section = look_registry; *section; section++) {
        const struct lyd_node *container = data_sibling(state->data, (*section)->container);
        PART((*section)->has_content(container), (*section)->show(container));
    }
    PART(status == STATUS_WELL && data_is(state->agent, "has-verdict", "true") &&
             !data_find(state->verdict, "status"),
         print_hidden_verdict());
    return status;
}

/* With --json, all that was read as one document. */
static bool write_json(struct node_state *state)
{
    if (terminal.json && state->servers)
        lyd_insert_sibling(state->data, state->servers, &state->data);
    return look_json(state->data);
}

enum status look_status(struct session *session, int argc, char **argv)
{
    struct node_state state = {0};
    if (!read_state(session, &state)) {
        lyd_free_all(state.data);
        return STATUS_UNKNOWN;
    }
    /* The headline is known when all else is: look first, then write. */
    terminal.mute = true;
    enum status status = show_state(&state);
    terminal.mute = false;
    if (!write_json(&state)) {
        show_headline(&state, status);
        show_agent(state.agent);
        group_show_line(state.data);
        show_unconfirmed(state.agent);
        show_uncommitted(state.data);
        show_state(&state);
        lyd_free_all(state.servers);
    }
    lyd_free_all(state.data);
    return status;
}
