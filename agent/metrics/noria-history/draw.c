#include "agent/metrics/noria-history/draw.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PATH_SIZE 4096
#define ARGUMENTS_MAX (40 + LINES_MAX * 10)

/* The argument vector for rrd_graph_v(). */
struct arguments {
    char *words[ARGUMENTS_MAX + 1];
    int count;
};

/* A palette that suits people with red-green colour blindness (Okabe and Ito). */
static const char *const colours[LINES_MAX] = {"0072B2", "D55E00", "009E73", "CC79A7",
                                               "E69F00", "56B4E9", "000000", "A09000"};

static void add(struct arguments *arguments, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void add(struct arguments *arguments, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    if (arguments->count < ARGUMENTS_MAX)
        arguments->words[arguments->count++] = xvformat(format, args);
    va_end(args);
}

/* Escape colons and backslashes. An unescaped colon would end a field of an RRDtool argument. */
static char *escape(const char *text, char *to, size_t size)
{
    char *at = to;
    for (; *text && at < to + size - 3; text++) {
        if (*text == ':' || *text == '\\')
            *at++ = '\\';
        *at++ = *text;
    }
    *at = '\0';
    return to;
}

static void add_frame(struct arguments *arguments, const struct drawing *drawing)
{
    static const char *const settled[] = {"--slope-mode",
                                          "--border",
                                          "0",
                                          "--font",
                                          "TITLE:12:",
                                          "--font",
                                          "DEFAULT:9:",
                                          "--color",
                                          "BACK#FFFFFF",
                                          "--color",
                                          "CANVAS#FFFFFF",
                                          "--color",
                                          "GRID#00000014",
                                          "--color",
                                          "MGRID#0000002E",
                                          "--color",
                                          "FRAME#00000000",
                                          "--color",
                                          "AXIS#55606B",
                                          "--color",
                                          "FONT#16202B",
                                          "--color",
                                          "ARROW#00000000",
                                          "--disable-rrdtool-tag",
                                          NULL};
    add(arguments, "graph");
    add(arguments, "-");
    for (size_t i = 0; settled[i]; i++)
        add(arguments, "%s", settled[i]);
    add(arguments, "--imgformat=%s", drawing->format);
    add(arguments, "--width=%u", drawing->width);
    add(arguments, "--height=%u", drawing->height);
    add(arguments, "--start=%lld", (long long)drawing->start);
    add(arguments, "--end=%lld", (long long)drawing->end);
    add(arguments, "--title=%s", drawing->title);
    add(arguments, "--vertical-label=%s", drawing->unit);
    add(arguments, "--lower-limit=0");
    if (drawing->octets)
        add(arguments, "--base=1024");
}

static void add_line(struct arguments *arguments, const struct line *line, const char *path,
                     size_t i, bool alone)
{
    char file[2 * PATH_SIZE], padded[128], legend[256];
    escape(path, file, sizeof(file));
    snprintf(padded, sizeof(padded), "%-24.100s", line->legend);
    escape(padded, legend, sizeof(legend));
    add(arguments, "DEF:v%zu=%s:%s:AVERAGE", i, file, line->metric);
    if (alone)
        add(arguments, "AREA:v%zu#%s33", i, colours[i]);
    add(arguments, "LINE1.5:v%zu#%s:%s", i, colours[i], legend);
    add(arguments, "GPRINT:v%zu:LAST:last %%7.2lf%%s", i);
    add(arguments, "GPRINT:v%zu:AVERAGE:average %%7.2lf%%s", i);
    add(arguments, "GPRINT:v%zu:MAX:highest %%7.2lf%%s\\l", i);
}

static const char *run(struct arguments *arguments, struct text *image)
{
    rrd_clear_error();
    /*
     * The cast is needed because older RRDtool versions take char **, and newer ones const char **.
     */
    rrd_info_t *info = rrd_graph_v(arguments->count, (void *)arguments->words);
    for (const rrd_info_t *fact = info; fact; fact = fact->next)
        if (!strcmp(fact->key, "image"))
            text_add(image, (const char *)fact->value.u_blo.ptr, fact->value.u_blo.size);
    if (info)
        rrd_info_free(info);
    return image->length ? NULL : rrd_test_error() ? rrd_get_error() : "Nothing was drawn";
}

const char *draw(struct store *store, const struct drawing *drawing, struct text *image)
{
    struct arguments arguments = {0};
    const char *wrong = NULL;
    add_frame(&arguments, drawing);
    for (size_t i = 0; i < drawing->count && !wrong; i++) {
        const struct line *line = &drawing->lines[i];
        char path[PATH_SIZE];
        if (!store_file(store, line->kind, line->resource, path, sizeof(path)) ||
            access(path, F_OK))
            wrong = "Nothing is kept of this resource";
        else
            add_line(&arguments, line, path, i, drawing->count == 1);
    }
    if (!wrong)
        wrong = run(&arguments, image);
    while (arguments.count)
        free(arguments.words[--arguments.count]);
    return wrong;
}
