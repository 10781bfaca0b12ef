/*
 * noria top: the busiest virtual servers, again and again.
 */
#include <errno.h>
#include <getopt.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/clock.h"
#include "cli/grammar/quantity.h"
#include "cli/look/look.h"
#include "view/data.h"
#include "view/format.h"

#define REST 4 /* times as long as a look took, the next one waits at least */

struct top {
    const char *order; /* the leaf by which is sorted */
    double delay;
    long rounds; /* 0: until somebody ends it */
};

static volatile sig_atomic_t ended;

static void end(int number)
{
    ended = 1;
}

static const char *order_of(char letter)
{
    return letter == 'i'   ? "statistics/in-byte-rate"
           : letter == 'o' ? "statistics/out-byte-rate"
           : letter == 'n' ? "statistics/connection-rate"
                           : NULL;
}

/* A virtual server and what it is sorted by. */
struct entry {
    const struct lyd_node *server;
    uint64_t rate;
    size_t place; /* in the list, which keeps those of one rate where they are */
};

static int compare(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;
    if (a->rate == b->rate)
        return a->place < b->place ? -1 : 1;
    return a->rate < b->rate ? 1 : -1;
}

static void add_row(struct table *table, const struct lyd_node *server)
{
    const char *word;
    enum status status = judge_server(server, NULL, &word);
    table_cell(table, STRONG, "%s", data_text(server, "name"));
    table_cell(table, PLAIN, "%s", format_service(server).text);
    table_cell(table, look_colour(status), "%s", word);
    for (const char *letter = "nio"; *letter; letter++) {
        uint64_t rate = data_number(server, order_of(*letter));
        table_cell(table, PLAIN, "%s",
                   *letter == 'n' ? format_amount(rate).text : format_octets(rate).text);
    }
}

/* @param lines How many there is room for; 0: all. */
static void show_busiest(const struct lyd_node *servers, const char *order, size_t lines)
{
    static const struct column columns[] = {{"VIRTUAL SERVER", false, SHRINK_CUT},
                                            {"ADDRESS", false, SHRINK_LATE},
                                            {"STATE", false, SHRINK_NOT},
                                            {"NEW/S", true, SHRINK_NOT},
                                            {"IN/S", true, SHRINK_NOT},
                                            {"OUT/S", true, SHRINK_NOT},
                                            {NULL, false, SHRINK_NOT}};
    struct entry *entries = calloc(data_count(servers, "virtual-server") + 1, sizeof(*entries));
    struct table *table = table_new(columns);
    size_t count = 0;
    if (entries)
        DATA_FOR(servers, "virtual-server", server) {
            entries[count] = (struct entry){server, data_number(server, order), count};
            count++;
        }
    if (count)
        qsort(entries, count, sizeof(*entries), compare);
    for (size_t i = 0; i < count && (!lines || i < lines); i++)
        add_row(table, entries[i].server);
    table_show(table, 0);
    free(entries);
}

/* One look. @return Whether the agent answered. */
static bool look_once(struct session *session, const struct top *top)
{
    struct lyd_node *data;
    if (!look_read(session,
                   FILTER_SERVERS_BEGIN "<virtual-server>" FILTER_SERVER
                                        "</virtual-server>" FILTER_SERVERS_END,
                   &data))
        return false;
    if (!look_json(data)) {
        bool live = terminal.live && top->rounds != 1;
        if (live)
            fputs("\033[H\033[J", stdout);
        show_busiest(data_sibling(data, "virtual-servers"), top->order,
                     live && terminal.height > 3 ? (size_t)terminal.height - 2 : 0);
    }
    fflush(stdout);
    lyd_free_all(data);
    return true;
}

/* Wait for the next look, or a key. @param taken Nanoseconds of the last look: with many virtual
 * servers it costs the agent something, which shall have most of its time for others. */
static void wait_for_key(struct top *top, int64_t taken)
{
    double least = (double)taken * REST / 1e9, delay = top->delay > least ? top->delay : least;
    struct pollfd input = {.fd = terminal.live ? STDIN_FILENO : -1, .events = POLLIN};
    char key;
    if (poll(&input, 1, (int)(delay * 1000)) <= 0 || !(input.revents & (POLLIN | POLLHUP)))
        return;
    if (read(STDIN_FILENO, &key, 1) != 1 || key == 'q')
        ended = 1;
    else if (order_of(key))
        top->order = order_of(key);
}

/* Until it is ended; on a terminal in a screen of its own, with keys that count at once. */
static enum status look_again(struct session *session, struct top *top)
{
    struct termios before, raw;
    bool keys = terminal.live && tcgetattr(STDIN_FILENO, &before) == 0;
    bool answered = true;
    signal(SIGINT, end);
    signal(SIGTERM, end);
    if (keys) {
        raw = before;
        raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
        tcsetattr(STDIN_FILENO, TCSANOW, &raw);
    }
    if (terminal.live)
        fputs("\033[?1049h\033[?25l", stdout);
    for (long round = 1; answered && !ended; round++) {
        terminal_begin(); /* its size may be another one */
        int64_t begin = clock_now();
        answered = look_once(session, top);
        if (round == top->rounds)
            break;
        if (answered && !ended)
            wait_for_key(top, clock_now() - begin);
    }
    if (terminal.live)
        fputs("\033[?25h\033[?1049l", stdout);
    fflush(stdout);
    if (keys)
        tcsetattr(STDIN_FILENO, TCSANOW, &before);
    return answered ? STATUS_WELL : STATUS_UNKNOWN;
}

enum status look_top(struct session *session, int argc, char **argv)
{
    struct top top = {order_of('n'), 2, terminal.live && !terminal.json ? 0 : 1};
    int option;
    optind = 0; /* getopt_long() begins anew */
    while ((option = getopt(argc, argv, ":d:n:s:")) != -1) {
        char *rest = "";
        if (option == 'd')
            rest = quantity_seconds(optarg, 6, &top.delay) ? "" : "?";
        else if (option == 'n')
            top.rounds = strtol(optarg, &rest, 10);
        else if (option != 's')
            return command_option(option, argv);
        else if (!(top.order = order_of(*optarg)))
            return command_usage(argv[0], "cannot sort by '%s': there are new, in and out", optarg);
        if (*rest || !(top.delay >= 0.1 && top.delay <= 3600) || top.rounds < 0)
            return command_usage(
                argv[0], "'%s' is out of range: -d takes 0.1 to 3600 seconds, -n a number", optarg);
    }
    if (argc > optind)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind]);
    return top.rounds == 1 ? (look_once(session, &top) ? STATUS_WELL : STATUS_UNKNOWN)
                           : look_again(session, &top);
}
