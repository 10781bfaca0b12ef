#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/metrics/history.h"
#include "agent/metrics/history_settings.h"
#include "agent/metrics/number.h"

#define LIMIT_MS 60000 /* the time for the program to accept a sample, even on a slow disk */
#define SECOND INT64_C(1000000000)

/* Which metrics and files of one source are recorded. */
struct fed {
    size_t count, columns[METRICS_MAX];
    /* The resources' file names, each NUL-terminated; empty before the first sample. */
    struct text files;
    struct sample *of; /* The sample from which 'files' was made, with one reference, or NULL. */
};

struct history_feed {
    struct agent *agent;
    const struct history_settings *settings;
    uv_mutex_t lock; /* Guards the next two fields, and the closing of the connection. */
    bool cut;
    /*
     * Pending renames. Each is three NUL-terminated strings: a label, the old name and the new
     * name.
     */
    struct text renames;
    struct history_client client;
    struct fed *sources; /* In the order of a sample's sources. Owned. */
    size_t source_count;
    struct text text; /* The buffer for the text to send. */
};

struct history_feed *history_feed_new(struct agent *agent, const struct history_settings *settings)
{
    struct history_feed *feed = xcalloc(1, sizeof(*feed));
    feed->text.may_fail = true;
    uv_mutex_init(&feed->lock);
    feed->agent = agent;
    feed->settings = settings;
    feed->client.fd = -1;
    return feed;
}

/* Choosing which metrics of each source are recorded. */

static bool is_kept(const struct history_feed *feed, const struct metric_source *source,
                    const struct metric *metric)
{
    char name[256];
    const struct text *patterns = &feed->settings->patterns;
    snprintf(name, sizeof(name), "%s-%s", source->resource, metric->name);
    for (size_t at = 0; at < patterns->length && !metric->rate && metric_is_common(source, metric);
         at += strlen(patterns->data + at) + 1)
        if (!fnmatch(patterns->data + at, name, 0))
            return true;
    return false;
}

/*
 * Choose the metrics to record for each source, and announce them to noria-history in "group"
 * lines.
 */
static void define_groups(struct history_feed *feed, const struct sample *sample)
{
    feed->sources = xcalloc(sample->count, sizeof(*feed->sources));
    feed->source_count = sample->count;
    for (size_t i = 0; i < sample->count; i++) {
        const struct metric_source *source = sample->sources[i].source;
        struct fed *fed = &feed->sources[i];
        for (size_t column = 0; source->metrics[column].name; column++) {
            char name[HISTORY_METRIC_SIZE];
            if (!is_kept(feed, source, &source->metrics[column]))
                continue;
            if (!fed->count)
                text_printf(&feed->text, "group\t%zu\t%s\t", i, source->resource);
            text_printf(&feed->text, "%s%s", fed->count ? " " : "",
                        history_metric_name(source->metrics[column].name, name));
            fed->columns[fed->count++] = column;
        }
        if (fed->count)
            text_add_string(&feed->text, "\n");
    }
}

/* Values. */

/*
 * Compute the file names of a source's resources. They are cached for as long as the resources stay
 * the same.
 */
static void name_files(struct fed *fed, struct sample *sample, size_t source)
{
    const struct resource_names *names = sample->sources[source].names;
    if (fed->of && fed->of->sources[source].names == names)
        return;
    sample_unref(fed->of);
    fed->of = sample_ref(sample);
    fed->files.length = 0;
    for (size_t row = 0; row < names->count; row++) {
        history_add_resource(&fed->files, resource_name(names, row));
        text_add(&fed->files, "", 1);
    }
}

static void add_values(struct history_feed *feed, struct sample *sample, size_t source)
{
    const struct sampled_source *sampled = &sample->sources[source];
    struct fed *fed = &feed->sources[source];
    char head[40], number[NUMBER_SIZE];
    name_files(fed, sample, source);
    const char *file = fed->files.data;
    snprintf(head, sizeof(head), "put\t%zu\t", source);
    for (size_t row = 0; row < sampled->names->count; row++) {
        text_add_string(&feed->text, head);
        text_add_string(&feed->text, file);
        for (size_t i = 0; i < fed->count; i++) {
            size_t column = fed->columns[i];
            double value = sampled->source->metrics[column].kind == METRIC_COUNTER
                               ? sampled_rate(sampled, row, column)
                               : sampled_value(sampled, row, column);
            text_add(&feed->text, i ? " " : "\t", 1);
            if (isnan(value))
                text_add(&feed->text, "U", 1);
            else
                text_add(&feed->text, number, number_text(value, number));
        }
        text_add(&feed->text, "\n", 1);
        file += strlen(file) + 1;
    }
}

/* Renaming the history files of resources. */

void history_feed_rename(struct history_feed *feed, const char *label, const char *from,
                         const char *to)
{
    uv_mutex_lock(&feed->lock);
    text_add(&feed->renames, label, strlen(label) + 1);
    history_add_resource(&feed->renames, from);
    text_add(&feed->renames, "", 1);
    history_add_resource(&feed->renames, to);
    text_add(&feed->renames, "", 1);
    uv_mutex_unlock(&feed->lock);
}

static void add_renames(struct history_feed *feed, const struct sample *sample)
{
    uv_mutex_lock(&feed->lock);
    CLEANUP(text_free) struct text renames = feed->renames;
    feed->renames = (struct text){0};
    uv_mutex_unlock(&feed->lock);
    for (size_t at = 0; at < renames.length;) {
        const char *label = renames.data + at, *from = strchr(label, '\0') + 1;
        const char *to = strchr(from, '\0') + 1;
        for (size_t i = 0; i < sample->count; i++) {
            const struct metric_source *source = sample->sources[i].source;
            if (!*source->labels || strcmp(*source->labels, label) != 0)
                continue;
            text_printf(&feed->text, "rename\t%s\t%s\t%s\n", source->resource, from, to);
        }
        at = (size_t)(strchr(to, '\0') + 1 - renames.data);
    }
}

/* Sending. */

static bool send_text(struct history_feed *feed)
{
    size_t sent = 0;
    while (sent < feed->text.length && !feed->text.failed) {
        ssize_t size =
            send(feed->client.fd, feed->text.data + sent, feed->text.length - sent, MSG_NOSIGNAL);
        if (size <= 0)
            return false;
        sent += (size_t)size;
    }
    return !feed->text.failed;
}

static void forget_sources(struct history_feed *feed)
{
    for (size_t i = 0; i < feed->source_count; i++) {
        sample_unref(feed->sources[i].of);
        text_free(&feed->sources[i].files);
    }
    free(feed->sources);
    feed->sources = NULL;
    feed->source_count = 0;
}

/* Connect to noria-history, unless history_feed_cut() has been called. */
static bool begin(struct history_feed *feed)
{
    CLEANUP(error_clear) struct error err = {0};
    uv_mutex_lock(&feed->lock);
    bool begun =
        !feed->cut && history_client_open(feed->agent, LIMIT_MS, &feed->client, &err) == DONE;
    uv_mutex_unlock(&feed->lock);
    return begun;
}

void history_feed_cut(struct history_feed *feed)
{
    uv_mutex_lock(&feed->lock);
    feed->cut = true;
    if (feed->client.fd >= 0)
        shutdown(feed->client.fd, SHUT_RDWR);
    uv_mutex_unlock(&feed->lock);
}

/*
 * Close the connection after a failure, so that the next sample opens a new one.
 * @return Always false.
 */
static bool disconnect(struct history_feed *feed)
{
    text_free(&feed->text);
    uv_mutex_lock(&feed->lock);
    history_client_close(&feed->client);
    uv_mutex_unlock(&feed->lock);
    return false;
}

bool history_feed_send(struct history_feed *feed, struct sample *sample)
{
    feed->text.length = 0;
    if (feed->client.fd < 0) {
        forget_sources(feed);
        if (!begin(feed))
            return false;
        define_groups(feed, sample);
    }
    add_renames(feed, sample);
    text_printf(&feed->text, "at\t%lld\n", (long long)(sample->time / SECOND));
    for (size_t i = 0; i < sample->count; i++)
        if (feed->sources[i].count)
            add_values(feed, sample, i);
    text_add_string(&feed->text, "end\n");
    return send_text(feed) || disconnect(feed);
}

void history_feed_free(struct history_feed *feed)
{
    if (!feed)
        return;
    forget_sources(feed);
    history_client_close(&feed->client);
    text_free(&feed->text);
    text_free(&feed->renames);
    uv_mutex_destroy(&feed->lock);
    free(feed);
}
