#include "agent/metrics/history_settings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/history.h"

#define HISTORY "/noria-metrics-history:metrics-history"
#define ROWS_MOST 1000000 /* the maximum number of rows in an RRD archive */
#define WORDS_MOST 64

/*
 * The default RRD archives, used if none is configured. Each is a pair of a resolution in seconds
 * and a number of rows.
 */
static const unsigned usual[][2] = {{10, 360}, {60, 1440}, {600, 1440}, {7200, 4800}};

/* Append a formatted word, including its terminating NUL. */
static void add(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void add(struct text *text, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    text_vprintf(text, format, args);
    va_end(args);
    text_add(text, "", 1);
}

/*
 * Add a command-line argument for each RRD archive, from the finest resolution to the coarsest. The
 * configuration sorts the archives' keys as text, so they must be put in numeric order here.
 */
static enum outcome add_archives(struct agent *agent, const struct snapshot *running,
                                 struct text *words, struct error *err)
{
    const struct entry_list list = lookup_list(agent->schema, running, HISTORY "/archive");
    unsigned finest = 0, last = 0;
    for (size_t i = 0; !list.count && i < COUNT(usual); i++)
        add(words, "--archive=%u:%u", usual[i][0], usual[i][1]);
    for (size_t turn = 0; turn < list.count; turn++) {
        const struct lyd_node *next = NULL;
        for (size_t i = 0; i < list.count; i++) {
            const struct lyd_node *node = list.entries[i]->node;
            if (leaf_number(node, "resolution") > last &&
                (!next || leaf_number(node, "resolution") < leaf_number(next, "resolution")))
                next = node;
        }
        last = leaf_number(next, "resolution");
        finest = finest ? finest : last;
        unsigned rows = leaf_number(next, "period") / last;
        char path[128];
        snprintf(path, sizeof(path), HISTORY "/archive[resolution='%u']", last);
        if (last % finest)
            return refuse(err, TAG_INVALID_VALUE, path,
                          "%u seconds are no multiple of %u, the finest resolution.", last, finest);
        if (!rows || rows > ROWS_MOST)
            return refuse(err, TAG_INVALID_VALUE, path,
                          "The period has %u values of %u seconds: 1 to %u can be kept.", rows,
                          last, ROWS_MOST);
        add(words, "--archive=%u:%u", last, rows);
    }
    return DONE;
}

static void add_container(struct agent *agent, const struct lyd_node *container,
                          struct history_settings *settings)
{
    const struct lyd_node *node;
    const char *rrdcached = leaf_value(container, "rrdcached");
    char path[108];
    settings->enabled = leaf_flag(container, "enabled");
    LY_LIST_FOR(lyd_child(container), node)
    {
        if (!strcmp(LYD_NAME(node), "metric"))
            add(&settings->patterns, "%s", lyd_get_value(node));
    }
    history_socket(agent, path, sizeof(path));
    add(&settings->words, "--socket=%s", path);
    add(&settings->words, "--folder=%s/metrics-history", agent->options.state_dir);
    add(&settings->words, "--size=%llu",
        (unsigned long long)leaf_number(container, "size-limit") << 20);
    if (rrdcached)
        add(&settings->words, "--rrdcached=%s", rrdcached);
}

enum outcome history_settings_new(struct agent *agent, const struct snapshot *running,
                                  struct history_settings **made, struct error *err)
{
    const struct lyd_node *top = lookup_container(agent->schema, running, HISTORY);
    struct history_settings *settings = xcalloc(1, sizeof(*settings));
    enum outcome outcome = DONE;
    if (top) {
        add_container(agent, top, settings);
        outcome = add_archives(agent, running, &settings->words, err);
    }
    if (outcome == DONE)
        *made = settings;
    else
        history_settings_free(settings);
    return outcome;
}

static bool same_text(const struct text *a, const struct text *b)
{
    return a->length == b->length && (!a->length || !memcmp(a->data, b->data, a->length));
}

bool history_settings_same(const struct history_settings *a, const struct history_settings *b)
{
    return a->enabled == b->enabled && same_text(&a->patterns, &b->patterns) &&
           same_text(&a->words, &b->words);
}

char **history_settings_arguments(const struct history_settings *settings, char *program)
{
    char **arguments = xcalloc(WORDS_MOST, sizeof(*arguments));
    size_t count = 0;
    arguments[count++] = program;
    for (size_t at = 0; at < settings->words.length && count < WORDS_MOST - 1;
         at += strlen(settings->words.data + at) + 1)
        arguments[count++] = settings->words.data + at;
    return arguments;
}

void history_settings_free(struct history_settings *settings)
{
    if (!settings)
        return;
    text_free(&settings->patterns);
    text_free(&settings->words);
    free(settings);
}
