/*
 * noria top: show the busiest virtual servers, and refresh the display periodically.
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

#include "base/cleanup_tree.h"
#include "base/clock.h"
#include "cli/grammar/quantity.h"
#include "cli/look/display.h"
#include "view/data.h"

/* The pause between two polls is at least this many times as long as the last poll took. */
#define REST 4

struct top {
    const char *order; /* the path of the leaf to sort by */
    double delay;
    long rounds; /* number of polls; 0 means no limit */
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

static int compare(const void *one, const void *other, void *order)
{
    const struct view_row *a = one, *b = other;
    const uint64_t left = data_number(a->object, order), right = data_number(b->object, order);
    if (left == right)
        return a->place < b->place ? -1 : 1;
    return left < right ? 1 : -1;
}

/*
 * Print the virtual servers, busiest first.
 * @param lines The maximum number of rows. 0 means no limit.
 */
static void show_busiest(const struct lyd_node *servers, const struct view_status *node_status,
                         const char *order, size_t lines)
{
    static const struct view_column columns[] = {
        {"VIRTUAL SERVER", "{name}", .ink = INK_NAME, .shrinks = SHRINK_CUT},
        {"ADDRESS", "{#ADDRESS}", .shrinks = SHRINK_LATE},
        {"STATE", "{*}", .ink = INK_STATE},
        {"NEW/S", "{#NEW/S}|0", .right = true},
        {"IN/S", "{#IN/S}|0 B", .right = true},
        {"OUT/S", "{#OUT/S}|0 B", .right = true},
        {0}};
    struct view_rows rows = {0};
    view_rows_add(&rows, view_servers.tables, servers, node_status);
    if (rows.count)
        qsort_r(rows.list, rows.count, sizeof(*rows.list), compare, (void *)order);
    show_rows(columns, rows.list, lines && lines < rows.count ? lines : rows.count);
    free(rows.list);
}

/* Poll the agent once, and print the result. @return Whether the agent replied. */
static bool look_once(struct session *session, const struct top *top)
{
    AUTO_TREE struct lyd_node *data = NULL;
    struct look_node_status node_status;
    if (!look_node_status_read(session, &view_servers, &node_status))
        return false;
    const bool answered = look_read(session, view_servers.filter, &data);
    if (answered && !look_json(data)) {
        bool live = terminal.live && top->rounds != 1;
        if (live)
            fputs("\033[H\033[J", stdout);
        show_busiest(data_sibling(data, "virtual-servers"), &node_status.view, top->order,
                     live && terminal.height > 3 ? (size_t)terminal.height - 2 : 0);
    }
    fflush(stdout);
    look_node_status_free(&node_status);
    return answered;
}

/*
 * Wait until the next poll is due or a key is pressed.
 * @param taken How long the last poll took, in nanoseconds. A slow poll lengthens the pause: with
 *     many virtual servers a poll is costly, and the agent needs most of its time for other work.
 */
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

/*
 * Poll and print repeatedly, until the user quits or the requested number of polls is reached. On a
 * terminal, use the alternate screen and read keys without waiting for Enter.
 */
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
        terminal_begin(); /* the window may have been resized */
        int64_t begin = clock_now();
        answered = look_once(session, top);
        if (round == top->rounds)
            break;
        if (answered && !ended)
            wait_for_key(top, clock_since(begin));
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
    optind = 0; /* reset getopt's state */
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
