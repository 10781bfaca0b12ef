/*
 * Reading and drawing the history for NETCONF clients.
 */
#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "agent/access/access.h"
#include "agent/core/origin.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/metrics/history.h"
#include "agent/metrics/sources.h"
#include "agent/metrics/state.h"
#include "agent/metrics/threshold.h"
#include "base/clock.h"

#define LIMIT_MS 30000
#define DAY INT64_C(86400)
#define SECOND INT64_C(1000000000)

/* A metric that a client has asked for. */
struct asked {
    const char *name;
    const struct metric_source *source;
    const struct metric *metric;
};

static enum outcome match_metric(struct backend *backend, const struct metric_source *source,
                                 void *arg)
{
    struct asked *asked = arg;
    const int column = threshold_column(source, asked->name);
    if (column < 0)
        return DONE;
    asked->source = source;
    asked->metric = &source->metrics[column];
    return FAILED; /* not an error: this ends the search */
}

static enum outcome find_metric(struct agent *agent, const char *name, struct asked *asked,
                                struct error *err)
{
    *asked = (struct asked){.name = name};
    metric_sources_each(agent, match_metric, asked);
    return asked->metric ? DONE
                         : refuse(err, TAG_INVALID_VALUE, NULL,
                                  "There is no metric \"%s\": 'noria show metrics/metric' lists "
                                  "them.",
                                  name);
}

/* Check that the user may read the history. This needs the same right as reading the metrics. */
static enum outcome check_access(struct agent *agent, const struct backend_call *call,
                                 struct error *err)
{
    CLEANUP(access_end) struct access access = {0};
    enum outcome outcome = access_begin_for(agent, call->origin, &access, err);
    if (outcome == DONE && !metrics_are_readable(agent, &access))
        outcome = refuse(err, TAG_ACCESS_DENIED, NULL, "You may not read the metrics.");
    return outcome;
}

static enum outcome read_span(const struct lyd_node *request, int64_t *start, int64_t *end,
                              struct error *err)
{
    const char *from = leaf_value(request, "start"), *until = leaf_value(request, "end");
    *end = clock_now();
    if (until)
        clock_of_text(until, end);
    *end /= SECOND;
    *start = *end - DAY;
    if (from && clock_of_text(from, start))
        *start /= SECOND;
    return *start < *end ? DONE
                         : refuse(err, TAG_INVALID_VALUE, NULL, "The start is not before the end.");
}

/*
 * Append one tab-terminated field of a request to noria-history. Control characters such as tabs
 * and line feeds become spaces.
 */
static void add_word(struct text *text, const char *word)
{
    size_t begin = text->length;
    text_add_string(text, word);
    for (size_t i = begin; i < text->length && !text->failed; i++)
        if ((unsigned char)text->data[i] < ' ')
            text->data[i] = ' ';
    text_add_string(text, "\t");
}

/*
 * Append the three fields that identify a metric's values: kind of resource, resource and metric
 * name.
 */
static void add_place(struct text *text, const struct asked *asked, const char *resource)
{
    char name[HISTORY_METRIC_SIZE];
    add_word(text, asked->source->resource);
    history_add_resource(text, resource);
    text_add_string(text, "\t");
    add_word(text, history_metric_name(asked->metric->name, name));
}

/* Drop a request's final tab, send it to noria-history, and return the reply. */
static char *ask(struct agent *agent, struct history_client *client, struct text *request,
                 struct error *err)
{
    if (request->failed) {
        fail_memory(err);
        return NULL;
    }
    request->data[request->length - 1] = '\0';
    return history_client_open(agent, LIMIT_MS, client, err) == DONE
               ? history_client_ask(client, request->data, err)
               : NULL;
}

/* Reading. */

static void add_values(struct lyd_node *reply, char *answer, const struct asked *asked)
{
    int64_t start = strtoll(answer, &answer, 10), step = strtoll(answer, &answer, 10);
    size_t count = strtoull(answer, &answer, 10);
    char text[CLOCK_TEXT_SIZE], *rest, *word = strtok_r(answer, "\t ", &rest);
    state_add_number(reply, "resolution", (uint64_t)step);
    state_add(reply, "unit", asked->metric->unit);
    for (size_t i = 0; i < count && word; i++) {
        clock_text((start + (int64_t)(i + 1) * step) * SECOND, text);
        if (*word != 'U')
            state_add(state_add_row(reply, "value", text, NULL), "number", word);
        word = strtok_r(NULL, " ", &rest);
    }
}

void history_run_read(struct backend *backend, struct backend_call *call)
{
    struct agent *agent = backend->agent;
    struct error *err = &call->error;
    CLEANUP(history_client_close) struct history_client client = {.fd = -1};
    CLEANUP(text_free) struct text request = {.may_fail = true};
    struct asked asked;
    int64_t start, end;
    bool highest = !strcmp(leaf_value(call->request, "function"), "highest");
    enum outcome outcome = check_access(agent, call, err);
    if (outcome == DONE)
        outcome = find_metric(agent, leaf_value(call->request, "metric"), &asked, err);
    if (outcome == DONE)
        outcome = read_span(call->request, &start, &end, err);
    if (outcome == DONE) {
        add_word(&request, "read");
        add_place(&request, &asked, leaf_value(call->request, "resource"));
        add_word(&request, highest ? "MAX" : "AVERAGE");
        text_printf(&request, "%lld\t%lld\t", (long long)start, (long long)end);
        add_word(&request, leaf_value(call->request, "resolution"));
        char *answer = ask(agent, &client, &request, err);
        if (answer)
            add_values(call->reply, answer, &asked);
        else
            outcome = err->outcome;
    }
    call_done(call, outcome);
}

/* Drawing. */

static enum outcome add_lines(struct agent *agent, const struct lyd_node *input,
                              const char *resource, struct text *request, struct error *err)
{
    CHILDREN(input, "metric", node) {
        struct asked asked;
        if (find_metric(agent, lyd_get_value(node), &asked, err) != DONE)
            return REFUSED;
        add_place(request, &asked, resource);
        add_word(request, asked.metric->name);
    }
    return DONE;
}

/* Append the graph's title, axis label and number base, which are taken from the first metric. */
static enum outcome add_frame(struct agent *agent, const struct lyd_node *input,
                              const char *resource, struct text *request, struct error *err)
{
    struct asked asked;
    enum outcome outcome = find_metric(agent, leaf_value(input, "metric"), &asked, err);
    if (outcome != DONE)
        return outcome;
    const char *unit = asked.metric->unit ? asked.metric->unit : "";
    char title[256], label[128];
    snprintf(title, sizeof(title), "%s%s%s", asked.source->resource, *resource ? " " : "",
             resource);
    snprintf(label, sizeof(label), "%s%s", unit,
             asked.metric->kind != METRIC_COUNTER ? ""
             : *unit                              ? " a second"
                                                  : "a second");
    add_word(request, title);
    add_word(request, label);
    add_word(request, !strcmp(unit, "bytes") ? "1024" : "1000");
    return DONE;
}

static enum outcome add_image(struct backend_call *call, struct history_client *client,
                              const char *answer)
{
    CLEANUP(text_free) struct text image = {.may_fail = true};
    enum outcome outcome =
        history_client_take(client, strtoull(answer, NULL, 10), &image, &call->error);
    char *base64 = outcome == DONE ? malloc(image.length / 3 * 4 + 8) : NULL;
    if (base64)
        EVP_EncodeBlock((unsigned char *)base64, (unsigned char *)image.data, (int)image.length);
    if (outcome == DONE && (!base64 || lyd_new_term(call->reply, NULL, "image", base64, 1, NULL)))
        outcome = fail_memory(&call->error);
    free(base64);
    return outcome;
}

void history_run_draw(struct backend *backend, struct backend_call *call)
{
    struct agent *agent = backend->agent;
    struct error *err = &call->error;
    CLEANUP(history_client_close) struct history_client client = {.fd = -1};
    CLEANUP(text_free) struct text request = {.may_fail = true};
    int64_t start, end;
    const char *resource = leaf_value(call->request, "resource");
    bool vector = !strcmp(leaf_value(call->request, "format"), "svg");
    enum outcome outcome = check_access(agent, call, err);
    if (outcome == DONE)
        outcome = read_span(call->request, &start, &end, err);
    if (outcome == DONE) {
        add_word(&request, "draw");
        add_word(&request, vector ? "SVG" : "PNG");
        add_word(&request, leaf_value(call->request, "width"));
        add_word(&request, leaf_value(call->request, "height"));
        text_printf(&request, "%lld\t%lld\t", (long long)start, (long long)end);
        outcome = add_frame(agent, call->request, resource, &request, err);
    }
    if (outcome == DONE)
        outcome = add_lines(agent, call->request, resource, &request, err);
    if (outcome == DONE) {
        const char *answer = ask(agent, &client, &request, err);
        outcome = answer ? add_image(call, &client, answer) : err->outcome;
    }
    call_done(call, outcome);
}
