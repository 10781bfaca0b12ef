/*
 * The command 'noria graph', which draws the history of metrics in the terminal or into an image
 * file.
 */
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/cleanup_tree.h"
#include "base/clock.h"
#include "base/string_match.h"
#include "cli/grammar/capture.h"
#include "cli/grammar/quantity.h"
#include "cli/look/display.h"
#include "view/chart.h"
#include "view/data.h"
#include "view/format.h"

#define SECOND INT64_C(1000000000)
#define METRICS_MAX 8
#define ROWS 8           /* The height of the graph in the terminal. */
#define STEPS 8          /* The number of bar heights that one character can show. */
#define MARGIN 11        /* The width of the scale at the left, in columns. */
#define COLUMNS_USUAL 80 /* The width if there is no terminal. */

/* The request on the command line. */
struct graph {
    const char *resource, *file, *span;
    const char *metrics[METRICS_MAX];
    size_t count;
    int64_t seconds;
};

/* The command line. */

/*
 * Convert a duration such as "90s", "30m", "2h", "7d", "4w" or "1y" to seconds. Return 0 if it is
 * invalid.
 */
static int64_t read_span(const char *text)
{
    char seconds[QUANTITY_SIZE];
    return quantity_read(text, "seconds", 0, seconds) == QUANTITY_EXACT ? strtoll(seconds, NULL, 10)
                                                                        : 0;
}

static bool read_line(int argc, char **argv, struct graph *graph)
{
    static const struct option names[] = {{"last", required_argument, NULL, 'l'},
                                          {"metric", required_argument, NULL, 'm'},
                                          {"output", required_argument, NULL, 'o'},
                                          {NULL, 0, NULL, 0}};
    int option;
    optind = 0; /* Reset getopt_long(). */
    while ((option = getopt_long(argc, argv, ":m:o:", names, NULL)) != -1) {
        if (option == 'l')
            graph->span = optarg;
        else if (option == 'o')
            graph->file = optarg;
        else if (option == 'm' && graph->count < METRICS_MAX)
            graph->metrics[graph->count++] = optarg;
        else if (option == 'm')
            return command_usage(argv[0], "a graph has at most %d metrics", METRICS_MAX), false;
        else
            return command_option(option, argv), false;
    }
    if (argc > optind + 1)
        return command_usage(argv[0], "unexpected argument '%s'", argv[optind + 1]), false;
    graph->resource = optind < argc ? argv[optind] : "";
    if (!graph->count)
        graph->metrics[graph->count++] =
            *graph->resource ? "virtual-server-connections" : "node-load1";
    graph->seconds = read_span(graph->span);
    if (!graph->seconds)
        return command_usage(argv[0], "'%s' is not a time: write 90m, 12h, 1d, 4w or 1y",
                             graph->span),
               false;
    if (!graph->file && graph->count > 1)
        return command_usage(argv[0], "several metrics need a file: -o FILE"), false;
    return true;
}

/* Requests. */

static FILE *begin_request(const struct graph *graph, const char *operation,
                           struct capture *request)
{
    char start[CLOCK_TEXT_SIZE];
    FILE *stream = capture_begin(request);
    fprintf(stream, "<%s xmlns=\"urn:noria:yang:noria-metrics-history\">", operation);
    for (size_t i = 0; i < graph->count; i++)
        format_element(stream, "metric", graph->metrics[i]);
    format_element(stream, "resource", graph->resource);
    format_element(stream, "start", clock_text(clock_now() - graph->seconds * SECOND, start));
    return stream;
}

static enum status call(struct session *session, const char *operation, struct capture *request,
                        struct lyd_node **reply)
{
    struct error err = {0};
    fprintf(request->out, "</%s>", operation);
    AUTO_FREE char *xml = capture_end(request);
    return session_call(session, xml, reply, &err) == DONE ? STATUS_WELL : command_failed(&err);
}

/* Drawing into an image file. */

/* Decode Base64 (RFC 4648) into a file. Characters outside its alphabet are skipped. */
static void write_base64(FILE *file, const char *text)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    unsigned bits = 0, count = 0;
    for (; *text && *text != '='; text++) {
        const char *letter = strchr(letters, *text);
        if (!letter)
            continue;
        bits = bits << 6 | (unsigned)(letter - letters);
        count += 6;
        if (count < 8)
            continue;
        count -= 8;
        fputc((int)(bits >> count & 0xff), file);
    }
}

static enum status write_image(const struct graph *graph, const char *base64)
{
    bool plain = !strcmp(graph->file, "-");
    FILE *file = plain ? stdout : fopen(graph->file, "w");
    if (file)
        write_base64(file, base64);
    if (file && !ferror(file) && !(plain ? fflush(file) : fclose(file)))
        return STATUS_WELL;
    terminal_error("cannot write %s: %s", graph->file, strerror(errno));
    return STATUS_UNKNOWN;
}

static enum status draw_file(struct session *session, const struct graph *graph)
{
    static const char operation[] = "draw-metrics-history";
    const bool vector = strlen(graph->file) > 4 && ends_with(graph->file, ".svg");
    AUTO_TREE struct lyd_node *reply = NULL;
    struct capture request;
    FILE *stream = begin_request(graph, operation, &request);
    format_element(stream, "format", vector ? "svg" : "png");
    enum status status = call(session, operation, &request, &reply);
    if (status == STATUS_WELL)
        status = write_image(graph, data_text(reply, "image"));
    return status;
}

/* Drawing in the terminal. */

static void fill_chart(struct chart *chart, const struct lyd_node *reply)
{
    int64_t end;
    DATA_FOR(reply, "value", value)
        if (clock_of_text(data_text(value, "time"), &end))
            chart_add(chart, end / SECOND, (int64_t)data_number(reply, "resolution"),
                      strtod(data_text(value, "number"), NULL));
}

static void show_chart(const struct chart *chart, bool octets)
{
    static const char *const blocks[STEPS + 1] = {" ",
                                                  "\342\226\201",
                                                  "\342\226\202",
                                                  "\342\226\203",
                                                  "\342\226\204",
                                                  "\342\226\205",
                                                  "\342\226\206",
                                                  "\342\226\207",
                                                  "\342\226\210"};
    char line[CHART_COLUMNS_MAX * 3 + 1];
    for (int row = ROWS - 1; row >= 0; row--) {
        char *at = line;
        for (int i = 0; i < chart->width; i++) {
            double height = chart->peak > 0 ? chart->values[i] / chart->peak * ROWS * STEPS : 0;
            int step = (int)(height + 0.5) - row * STEPS;
            if (!row && chart->values[i] >= 0 && step < 1)
                step = 1;
            at = stpcpy(at, blocks[step < 0 ? 0 : step > STEPS ? STEPS : step]);
        }
        bool marked = row == ROWS - 1 || row == ROWS / 2 - 1 || !row;
        double value = row == ROWS - 1 ? chart->peak : row ? chart->peak / 2 : 0;
        terminal_print(FAINT, "%*s ", MARGIN - 1, marked ? chart_label(value, octets).text : "");
        terminal_print(PLAIN, "%s\n", line);
    }
}

static void show_span(const struct chart *chart)
{
    char start[CLOCK_TEXT_SIZE], end[CLOCK_TEXT_SIZE];
    clock_text(chart->start * SECOND, start);
    clock_text((chart->start + chart->seconds) * SECOND, end);
    struct format from = format_moment(start), until = format_moment(end);
    int room = chart->width - (int)strlen(from.text);
    terminal_print(FAINT, "%*s%s%*s\n", MARGIN, "", from.text, room > 0 ? room : 0, until.text);
}

static enum status draw_terminal(struct session *session, const struct graph *graph)
{
    static const char operation[] = "read-metrics-history";
    const int width = (terminal.width ? terminal.width : COLUMNS_USUAL) - MARGIN;
    struct chart chart = chart_new(clock_now() / SECOND - graph->seconds, graph->seconds,
                                   MIN(MAX(width, 10), CHART_COLUMNS_MAX));
    AUTO_TREE struct lyd_node *reply = NULL;
    struct capture request;
    char resolution[24];
    FILE *stream = begin_request(graph, operation, &request);
    int64_t column = graph->seconds / chart.width + 1;
    snprintf(resolution, sizeof(resolution), "%lld", (long long)column);
    format_element(stream, "resolution", resolution);
    enum status status = call(session, operation, &request, &reply);
    if (status == STATUS_WELL && !look_json(reply)) {
        const char *unit = data_text(reply, "unit");
        fill_chart(&chart, reply);
        terminal_print(STRONG, "%s%s%s", graph->metrics[0], *graph->resource ? " of " : "",
                       graph->resource);
        terminal_print(FAINT, "%s%s\n", *unit ? ", " : "", unit);
        if (data_find(reply, "value"))
            show_chart(&chart, !strcmp(unit, "bytes"));
        else
            terminal_print(PLAIN, "Nothing is known of this time yet.\n");
        show_span(&chart);
    }
    return status;
}

enum status look_graph(struct session *session, int argc, char **argv)
{
    struct graph graph = {.span = "1d"};
    if (!read_line(argc, argv, &graph))
        return STATUS_UNKNOWN;
    struct format name;
    if (!strncmp(*graph.metrics, "virtual-server-", 15) &&
        !(graph.resource = look_server_name(session, argv[0], graph.resource, &name)))
        return STATUS_UNKNOWN;
    return graph.file ? draw_file(session, &graph) : draw_terminal(session, &graph);
}
