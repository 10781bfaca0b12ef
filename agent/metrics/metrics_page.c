/*
 * The page /metrics, for Prometheus.
 *
 * The text of a sample is generated once, and is shared by all clients that ask before the next
 * sample. An older text stays for as long as a client is still downloading it, or until that client
 * is disconnected.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/metrics/openmetrics.h"
#include "agent/metrics/pages.h"
#include "agent/metrics/sampler.h"
#include "base/file.h"
#include "base/log.h"

#define BLOCK 131072 /* the bytes that are written at once */
/* how long a generated page stays cached after its last use */
#define KEPT_NS UINT64_C(30000000000)

/* The cached text of the page in one format. */
struct written {
    /*
     * The sample from which the text was generated, with one reference. NULL if nothing is cached.
     */
    struct sample *sample;
    int file; /* The memory file that holds the text. Owned. */
    uint64_t length;
    uint64_t used; /* When it was last asked for (uv_hrtime()). */
};

/* The page's data. */
struct kept {
    struct written written[METRICS_FORMATS];
    char *block; /* A buffer of BLOCK bytes. Owned. */
};

static void forget(struct written *written)
{
    if (!written->sample)
        return;
    sample_unref(written->sample);
    close(written->file);
    *written = (struct written){0};
}

/* Render the metrics into a new memory file. On failure, log the reason and return false. */
static bool write_text(struct agent *agent, const struct kept *kept, enum metrics_format format,
                       struct written *written)
{
    struct error err = {0};
    struct collection *collection = NULL;
    int file = page_memory();
    uint64_t sum = 0;
    size_t length = 0;
    bool good = file >= 0 && collection_new(agent, &collection, &err) == DONE;
    struct metrics_writer writer = {.collection = collection, .format = format, .block = BLOCK};
    while (good && (length = metrics_writer_take(&writer, kept->block, BLOCK))) {
        good = file_write(file, kept->block, length);
        sum += length;
    }
    good = good && !writer.text.failed;
    if (good) {
        page_seal(file);
        *written = (struct written){
            .sample = sample_ref(collection_sample(collection)), .file = file, .length = sum};
    } else {
        log_warning(AREA_AGENT, "metrics cannot be served: %s",
                    err.outcome == DONE ? "there is no memory" : error_message(&err));
        if (file >= 0)
            close(file);
    }
    error_clear(&err);
    metrics_writer_free(&writer);
    collection_free(collection);
    return good;
}

static bool answer(const struct page_request *request, struct page_answer *answer)
{
    static const char *const types[METRICS_FORMATS] = {
        [METRICS_PROMETHEUS] = "text/plain; version=0.0.4; charset=utf-8",
        [METRICS_OPENMETRICS] = "application/openmetrics-text; version=1.0.0; charset=utf-8",
    };
    enum metrics_format format = strstr(request->accept, "application/openmetrics-text")
                                     ? METRICS_OPENMETRICS
                                     : METRICS_PROMETHEUS;
    struct kept *kept = request->data;
    struct written *written = &kept->written[format];
    struct sample *sample = sampler_last(request->agent->sampler);
    sample_unref(sample); /* the pointer is only compared, never dereferenced */
    if (!sample) {
        page_note(answer, 503, "The metrics are being read for the first time; try again soon.\n");
        return true;
    }
    if (sampler_hangs(request->agent->sampler)) {
        page_note(answer, 503, "The metrics are old: the agent waits for a disk or a file.\n");
        return true;
    }
    if (written->sample != sample) {
        forget(written);
        if (!write_text(request->agent, kept, format, written)) {
            page_note(answer, 500, "The metrics cannot be read; the agent's log says why.\n");
            return true;
        }
    }
    written->used = uv_hrtime();
    answer->file = dup(written->file);
    answer->length = written->length;
    page_header(answer, "Content-Type", types[format]);
    return answer->file >= 0;
}

/* The page. */

static void *begin(struct agent *agent, struct exchanges *exchanges)
{
    struct kept *kept = calloc(1, sizeof(*kept));
    if (kept && (kept->block = malloc(BLOCK)))
        return kept;
    free(kept);
    return NULL;
}

static void rest(void *data)
{
    struct kept *kept = data;
    uint64_t now = uv_hrtime();
    for (size_t i = 0; i < METRICS_FORMATS; i++)
        if (now - kept->written[i].used > KEPT_NS)
            forget(&kept->written[i]);
}

static void end(void *data)
{
    struct kept *kept = data;
    for (size_t i = 0; i < METRICS_FORMATS; i++)
        forget(&kept->written[i]);
    free(kept->block);
    free(kept);
}

const struct page metrics_page = {
    .path = "/metrics",
    .reader = PAGE_FOR_SCRAPERS,
    .answer = answer,
    .begin = begin,
    .rest = rest,
    .end = end,
};
