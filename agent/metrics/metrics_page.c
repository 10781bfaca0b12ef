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
#include "base/log.h"

/* how long a generated page stays cached after its last use */
#define KEPT_NS UINT64_C(30000000000)

#define KEPT_TEXTS 16

/* The cached text of one kind in one format. The page's data are an array of KEPT_TEXTS. */
struct written {
    /*
     * The sample from which the text was generated, with one reference. NULL if nothing is cached.
     */
    struct sample *sample;
    enum metrics_format format;
    char *kind; /* Owned. */
    int file;   /* The memory file that holds the text. Owned. */
    uint64_t length;
    uint64_t used; /* When it was last asked for (uv_hrtime()). */
};

static void forget(struct written *written)
{
    if (!written->sample)
        return;
    sample_unref(written->sample);
    free(written->kind);
    close(written->file);
    *written = (struct written){0};
}

/* Return the cached text of a kind and a format, or else the place with the shortest text. */
static struct written *find_place(struct written *kept, enum metrics_format format,
                                  const char *kind)
{
    struct written *shortest = kept;
    for (struct written *written = kept; written < kept + KEPT_TEXTS; written++) {
        if (written->sample && written->format == format && !strcmp(written->kind, kind))
            return written;
        if (written->length < shortest->length)
            shortest = written;
    }
    forget(shortest);
    return shortest;
}

/* Render the metrics into a new memory file. On failure, log the reason and return false. */
static bool write_text(struct sample *sample, enum metrics_format format, const char *kind,
                       struct written *written)
{
    const int file = page_memory();
    if (file < 0 || !openmetrics_write(sample, format, kind, file)) {
        log_warning(AREA_AGENT, "metrics cannot be served: there is no memory");
        if (file >= 0)
            close(file);
        return false;
    }
    page_seal(file);
    *written = (struct written){.sample = sample_ref(sample),
                                .format = format,
                                .kind = xstrdup(kind),
                                .file = file,
                                .length = (uint64_t)lseek(file, 0, SEEK_CUR)};
    return true;
}

static void release_sample(struct sample *const *sample)
{
    sample_unref(*sample);
}

static bool answer(const struct page_request *request, struct page_answer *answer)
{
    static const char *const types[] = {
        [METRICS_PROMETHEUS] = "text/plain; version=0.0.4; charset=utf-8",
        [METRICS_OPENMETRICS] = "application/openmetrics-text; version=1.0.0; charset=utf-8",
    };
    enum metrics_format format = strstr(request->accept, "application/openmetrics-text")
                                     ? METRICS_OPENMETRICS
                                     : METRICS_PROMETHEUS;
    struct written *written = find_place(request->data, format, request->kind);
    CLEANUP(release_sample) struct sample *sample = sampler_last(request->agent->sampler);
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
        if (!write_text(sample, format, request->kind, written)) {
            page_note(answer, 500, "The metrics cannot be read; the agent's log says why.\n");
            return true;
        }
    }
    written->used = uv_hrtime();
    page_header(answer, "Content-Type", types[format]);
    if (!written->length) /* noria-http cannot map an empty file */
        return true;
    answer->file = dup(written->file);
    answer->length = written->length;
    return answer->file >= 0;
}

/* The page. */

static void rest(void *data)
{
    struct written *kept = data;
    uint64_t now = uv_hrtime();
    for (size_t i = 0; i < KEPT_TEXTS; i++)
        if (now - kept[i].used > KEPT_NS)
            forget(&kept[i]);
}

static void end(void *data)
{
    struct written *kept = data;
    for (size_t i = 0; i < KEPT_TEXTS; i++)
        forget(&kept[i]);
}

const struct page metrics_page = {
    .path = "/metrics",
    .reader = PAGE_FOR_SCRAPERS,
    .answer = answer,
    .data_size = KEPT_TEXTS * sizeof(struct written),
    .rest = rest,
    .end = end,
};
