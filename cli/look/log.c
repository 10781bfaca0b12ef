/*
 * noria log: what has happened, and what happens.
 */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/path_name.h"
#include "cli/data.h"
#include "cli/format.h"
#include "cli/look/look.h"

#define SECOND INT64_C(1000000000)

/* So often it is looked whether anybody still reads. */
#define LOOK_MS 500

/* Columns of the time, to the right of which all of an event stands. */
#define INDENT 21

/* Write a name and a value, in the next line if a terminal has no room for them in this one. */
static void show_field(const char *name, const char *value, int *column)
{
    int width = 3 + terminal_columns(name) + terminal_columns(value);
    if (terminal.width && *column > INDENT && *column + width > terminal.width) {
        terminal_print(PLAIN, "\n%*s", INDENT - 2, "");
        *column = INDENT - 2;
    }
    terminal_print(FAINT, "  %s ", name);
    terminal_print(PLAIN, "%s", value);
    *column += width;
}

/* Write the leaves of a notification, one behind the other. */
static void show_leaves(const struct lyd_node *node, int *column)
{
    for (; node; node = node->next) {
        const char *value = lyd_get_value(node);
        if (lyd_child(node)) {
            show_leaves(lyd_child(node), column);
        } else if (value && *value) {
            char *text = *value == '/' ? path_name(value, true) : terminal_text(value);
            show_field(LYD_NAME(node), text ? text : "", column);
            free(text);
        }
    }
}

static void show_event(const char *when, const struct lyd_node *event)
{
    if (terminal.json) {
        char *json = NULL;
        lyd_print_mem(&json, event, LYD_JSON, LYD_PRINT_SHRINK);
        printf("{\"time\":\"%s\",\"event\":%s}\n", when, json ? json : "{}");
        free(json);
        return;
    }
    terminal_print(PLAIN, "%s  ", format_moment(when).text);
    terminal_print(STRONG, "%s", LYD_NAME(event));
    int column = INDENT + terminal_columns(LYD_NAME(event));
    show_leaves(lyd_child(event), &column);
    terminal_print(PLAIN, "\n");
}

/* Sessions come and go all the time, this one as well. */
static bool is_noise(const char *name)
{
    return !strncmp(name, "netconf-session-", strlen("netconf-session-"));
}

/* Read events until the agent says that these were all, or for ever. */
static enum status read_events(struct session *session, bool all)
{
    for (;;) {
        struct lyd_node *event;
        struct error err = {0};
        char *when;
        if (session_notification(session, LOOK_MS, &when, &event, &err) != DONE) {
            command_failed(&err);
            return STATUS_UNKNOWN;
        }
        bool last = event && !strcmp(LYD_NAME(event), "notificationComplete");
        if (event && !last && strcmp(LYD_NAME(event), "replayComplete") != 0 &&
            (all || !is_noise(LYD_NAME(event))))
            show_event(when ? when : "", event);
        fflush(stdout);
        free(when);
        lyd_free_all(event);
        if (last || ferror(stdout) || terminal_is_left())
            return STATUS_WELL;
    }
}

/* "2h" ago, a time, or "all", as a time of NETCONF. @return Whether it is one of these. */
static bool read_since(const char *text, char start[CLOCK_TEXT_SIZE])
{
    static const struct {
        char letter;
        long seconds;
    } units[] = {{'s', 1}, {'m', 60}, {'h', 3600}, {'d', 86400}};
    char *rest;
    long count = strtol(text, &rest, 10);
    int64_t when = 0;
    bool known = !strcmp(text, "all") || clock_of_text(text, &when);
    for (size_t i = 0; i < sizeof(units) / sizeof(*units) && !known; i++)
        if (rest != text && count >= 0 && count < 10000 && *rest == units[i].letter && !rest[1]) {
            when = clock_now() - count * units[i].seconds * SECOND;
            known = true;
        }
    if (known)
        clock_text(when > 0 ? when : 0, start);
    return known;
}

enum status look_log(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"all", no_argument, NULL, 'a'},
                                          {"follow", no_argument, NULL, 'f'},
                                          {"since", required_argument, NULL, 's'},
                                          {NULL, 0, NULL, 0}};
    char start[CLOCK_TEXT_SIZE], now[CLOCK_TEXT_SIZE];
    bool all = false, follow = false;
    const char *since = "1d";
    int option;
    struct error err = {0};
    optind = 0; /* getopt_long() begins anew */
    while ((option = getopt_long(argc, argv, ":af", names, NULL)) != -1) {
        if (option == 'a')
            all = true;
        else if (option == 'f')
            follow = true;
        else if (option == 's')
            since = optarg;
        else
            return command_option(option, argv);
    }
    if (argc > optind)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind]);
    if (!read_since(since, start))
        return command_usage(
            argv[0], "'%s' is not a time: write 30m, 2h, 7d, or 2026-12-22T08:00:00Z", since);
    clock_text(clock_now(), now);
    if (!session_schema(session, &err) ||
        session_send(session,
                     nc_rpc_subscribe(NULL, NULL, start, follow ? NULL : now, NC_PARAMTYPE_CONST),
                     NULL, &err) != DONE)
        return command_failed(&err), STATUS_UNKNOWN;
    return read_events(session, all);
}
