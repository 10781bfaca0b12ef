/*
 * The command 'noria log', which shows past events and can follow new ones.
 */
#include <ctype.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/clock.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/quantity.h"
#include "cli/look/display.h"
#include "cli/look/sentence.h"
#include "view/data.h"
#include "view/format.h"

#define SECOND INT64_C(1000000000)

/* How often to check whether the reader of the output, such as a pipe, is still there. */
#define LOOK_MS 500

/* The width of the time column. An event's text stays to the right of it. */
#define INDENT 21

#define XMLNS_AGENT "xmlns=\"urn:noria:yang:noria-agent\""

/* Beyond so many events, the whole log is replayed. */
#define TAIL_MAX 10000

/* The same after so many trials. A trial that finds too few events adds to the cost. */
#define TRIALS 2

/* A past event that waits for the end of the replay. It owns its members. */
struct held {
    char *line;
    char *sentence;          /* The text in which names are searched, or NULL. */
    struct lyd_node *rename; /* A copy of the event if it renames an entry, or NULL. */
    bool chosen;
};

/* The selection of events to show. */
struct choice {
    bool all;
    /* Show only events that mention one of these names. Without names, show all. */
    char *const *names;
    size_t name_count;
    size_t last; /* The number of past events to show, or SIZE_MAX for all. */
    /*
     * Whether past events are buffered until the replay ends. That is needed to show only the last
     * ones, and to learn the former names of an entry.
     */
    bool holds;
    struct held *held;
    size_t count, room;
    size_t taken; /* How many events were no noise. */
};

/*
 * Print a line. If it is too wide for the terminal, it is wrapped and indented past the time
 * column.
 */
static void show_line(const char *line)
{
    int column = 0;
    if (terminal.json || !terminal.width) {
        puts(line);
        return;
    }
    for (const char *at = line; *at;) {
        size_t spaces = strspn(at, " "), length = spaces + strcspn(at + spaces, " ");
        AUTO_FREE char *word = xstrndup(at, length);
        int width = terminal_columns(word);
        bool breaks = column > INDENT && column + width > terminal.width;
        if (breaks)
            printf("\n%*s", INDENT, "");
        fputs(word + (breaks ? spaces : 0), stdout);
        column = breaks ? INDENT + width - (int)spaces : column + width;
        at += length;
    }
    putchar('\n');
}

/* Format an event as a line that is safe for a terminal. The caller frees it. */
static char *make_line(const char *when, const struct lyd_node *event, bool whole)
{
    if (terminal.json) {
        AUTO_FREE char *json = NULL;
        lyd_print_mem(&json, event, LYD_JSON, LYD_PRINT_SHRINK);
        return xformat("{\"time\":\"%s\",\"event\":%s}", when, json ? json : "{}");
    }
    AUTO_FREE char *sentence = sentence_of_event(event, whole), *text = terminal_text(sentence);
    return xformat("%s  %s", format_moment(when).text, text);
}

/*
 * Return whether the character next to a match makes the match part of a longer name, address or
 * number.
 */
static bool goes_on(const char *at, int step)
{
    return isalnum((unsigned char)*at) || *at == '-' || *at == '_' ||
           (*at == '.' && (step < 0 || isalnum((unsigned char)at[1])));
}

static bool has_word(const char *text, const char *word)
{
    for (const char *at = text; *word && (at = strcasestr(at, word)); at++)
        if ((at == text || !goes_on(at - 1, -1)) && !goes_on(at + strlen(word), 1))
            return true;
    return false;
}

/*
 * Return whether an event is left out without --all. In JSON, which is for programs, only the
 * events about NETCONF sessions count as noise, including those about this session. The text output
 * also leaves out events that repeat another event.
 */
static bool is_noise(const struct lyd_node *event)
{
    return terminal.json ? starts_with(LYD_NAME(event), "netconf-session-")
                         : sentence_is_noise(event);
}

static void held_clear(struct held *held)
{
    free(held->line);
    free(held->sentence);
    lyd_free_all(held->rename);
}

static void take_event(struct choice *choice, const char *when, const struct lyd_node *event)
{
    if (!choice->all && is_noise(event))
        return;
    choice->taken++;
    struct held one = {.line = make_line(when, event, choice->all),
                       .sentence = choice->name_count ? sentence_of_event(event, true) : NULL,
                       .chosen = !choice->name_count};
    for (size_t i = 0; i < choice->name_count; i++)
        one.chosen |=
            !strcmp(choice->names[i], LYD_NAME(event)) || has_word(one.sentence, choice->names[i]);
    DATA_FOR(event, "reached", reached)
        for (size_t i = 0; i < choice->name_count; i++)
            one.chosen |= data_is(reached, "", choice->names[i]);
    if (choice->holds) {
        if (sentence_former_name(event, NULL))
            lyd_dup_single(event, NULL, LYD_DUP_RECURSIVE, &one.rename);
        ARRAY_APPEND(choice->held, choice->count, choice->room, one);
        return;
    }
    if (one.chosen)
        show_line(one.line);
    held_clear(&one);
}

/* Go back in time, and also choose the events that mention an entry by its name of that time. */
static void choose_former(struct choice *choice, const char *name)
{
    const char *former = NULL;
    for (size_t i = choice->count; i--;) {
        struct held *held = &choice->held[i];
        const char *earlier = sentence_former_name(held->rename, former ? former : name);
        held->chosen |= former && held->sentence && has_word(held->sentence, former);
        former = earlier ? earlier : former;
    }
}

/* End the replay: print the final `choice->last` chosen lines, and stop buffering. */
static void show_held(struct choice *choice)
{
    size_t left = 0;
    for (size_t i = 0; i < choice->name_count; i++)
        choose_former(choice, choice->names[i]);
    for (size_t i = 0; i < choice->count; i++)
        left += choice->held[i].chosen;
    for (size_t i = 0; i < choice->count; i++) {
        if (choice->held[i].chosen && left-- <= choice->last)
            show_line(choice->held[i].line);
        held_clear(&choice->held[i]);
    }
    free(choice->held);
    choice->held = NULL;
    choice->count = choice->room = 0;
    choice->holds = false;
}

/*
 * Read events until the agent reports the end of the subscription, which never happens with
 * --follow.
 */
static enum status read_events(struct session *session, struct choice *choice)
{
    for (;;) {
        AUTO_TREE struct lyd_node *event = NULL;
        struct error err = {0};
        AUTO_FREE char *when = NULL;
        if (session_notification(session, LOOK_MS, &when, &event, &err) != DONE) {
            show_held(choice);
            command_failed(&err);
            return STATUS_UNKNOWN;
        }
        bool last = event && !strcmp(LYD_NAME(event), "notificationComplete");
        if (last || (event && !strcmp(LYD_NAME(event), "replayComplete")))
            show_held(choice);
        else if (event)
            take_event(choice, when ? when : "", event);
        fflush(stdout);
        if (last || ferror(stdout) || terminal_is_left())
            return show_held(choice), STATUS_WELL;
    }
}

/* Subscribe, and read the events. @param tail How many of the newest to replay, or 0 for all. */
static enum status replay(struct session *session, struct choice *choice, const char *start,
                          bool follow, size_t tail)
{
    char now[CLOCK_TEXT_SIZE];
    struct error err = {0};
    struct capture request;
    FILE *out = capture_begin(&request);
    fputs("<create-subscription xmlns=\"urn:ietf:params:xml:ns:netconf:notification:1.0\">", out);
    format_element(out, "startTime", start);
    format_element(out, "stopTime", follow ? NULL : clock_text(clock_now(), now));
    if (tail)
        fprintf(out, "<replay-last " XMLNS_AGENT ">%zu</replay-last>", tail);
    for (size_t i = 0; tail && !terminal.json && sentence_repeated_alarms[i]; i++)
        format_element(out, "replay-without-alarm " XMLNS_AGENT, sentence_repeated_alarms[i]);
    fputs("</create-subscription>", out);
    AUTO_FREE char *xml = capture_end(&request);
    if (session_call(session, xml, NULL, &err) != DONE)
        return command_failed(&err), STATUS_UNKNOWN;
    return read_events(session, choice);
}

/* Show the events. If only the last ones are wanted, first try how far back those lie. */
static enum status show_events(struct session *session, struct choice *choice, const char *start,
                               bool follow)
{
    const bool tries = choice->last < TAIL_MAX && !choice->all && !choice->name_count;
    for (size_t tail = 2 * choice->last + 10, round = 0; tries && round < TRIALS && tail < TAIL_MAX;
         tail *= 8, round++) {
        struct choice trial = {.holds = true, .last = 0};
        const enum status status = replay(session, &trial, start, false, tail);
        if (status != STATUS_WELL || terminal_is_left())
            return status;
        if (trial.taken >= choice->last) /* Twice as many, as further events may come meanwhile. */
            return replay(session, choice, start, follow, 2 * tail);
    }
    return replay(session, choice, start, follow, 0);
}

/*
 * Convert an age such as "2h", a timestamp, or "all" to a NETCONF start time. Return false if the
 * text is none of these.
 */
static bool read_since(const char *text, char start[CLOCK_TEXT_SIZE])
{
    char seconds[QUANTITY_SIZE];
    int64_t when = 0;
    if (!strchr(text, ':') && quantity_read(text, "seconds", 0, seconds) == QUANTITY_EXACT) {
        long long ago = strtoll(seconds, NULL, 10);
        when = ago < clock_now() / SECOND ? clock_now() - ago * SECOND : 0;
    } else if (strcmp(text, "all") != 0 && !clock_of_text(text, &when)) {
        return false;
    }
    clock_text(when > 0 ? when : 0, start);
    return true;
}

enum status look_log(struct session *session, int argc, char **argv)
{
    static const struct option names[] = {{"all", no_argument, NULL, 'a'},
                                          {"follow", no_argument, NULL, 'f'},
                                          {"lines", required_argument, NULL, 'n'},
                                          {"since", required_argument, NULL, 's'},
                                          {NULL, 0, NULL, 0}};
    char start[CLOCK_TEXT_SIZE];
    struct choice choice = {.last = SIZE_MAX};
    bool follow = false;
    const char *since = NULL;
    int option;
    optind = 0; /* Reset getopt_long(). */
    while ((option = getopt_long(argc, argv, ":afn:", names, NULL)) != -1) {
        if (option == 'a')
            choice.all = true;
        else if (option == 'f')
            follow = true;
        else if (option == 's')
            since = optarg;
        else if (option != 'n')
            return command_option(option, argv);
        else if (!*optarg || strlen(optarg) > 9 || optarg[strspn(optarg, "0123456789")])
            return command_usage(argv[0], "'%s' is not a number of events", optarg);
        else
            choice.last = strtoul(optarg, NULL, 10);
    }
    choice.names = argv + optind;
    choice.name_count = (size_t)(argc - optind);
    choice.holds = choice.name_count || choice.last != SIZE_MAX;
    struct format name; /* Events carry a virtual server's name, not its address. */
    if (choice.name_count == 1 && strchr(*choice.names, ':') &&
        look_entry_name(session, NC_DATASTORE_RUNNING, "virtual-server", argv[optind], &name) ==
            name.text)
        argv[optind] = name.text;
    if (!since)
        since = choice.last == SIZE_MAX ? "1d" : "all";
    if (!read_since(since, start))
        return command_usage(
            argv[0], "'%s' is not a time: write 30m, 2h, 7d, or 2026-12-22T08:00:00Z", since);
    return show_events(session, &choice, start, follow);
}
