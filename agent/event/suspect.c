#include "agent/event/suspect.h"

#include <stdlib.h>
#include <uv.h>

#include "base/hash_table.h"

/* An outage that begins within this time after a commit may be the commit's effect. */
#define CLOSELY_MS 120000

/* An object that does not serve. Its outage stays the same if one fault replaces another. */
struct outage {
    uint64_t resource; /* The hash of the object's path. */
    int64_t since;
};

struct suspect {
    uv_mutex_t lock; /* Protects the other fields. */
    uint64_t revision;
    int64_t applied;
    struct outage *outages; /* Those of the last review, sorted by resource. Owned. */
    size_t count;
};

struct suspect *suspect_new(void)
{
    struct suspect *suspect = xcalloc(1, sizeof(*suspect));
    uv_mutex_init(&suspect->lock);
    return suspect;
}

void suspect_free(struct suspect *suspect)
{
    if (!suspect)
        return;
    uv_mutex_destroy(&suspect->lock);
    free(suspect->outages);
    free(suspect);
}

void suspect_note_commit(struct suspect *suspect, uint64_t revision, int64_t applied)
{
    if (!suspect)
        return;
    uv_mutex_lock(&suspect->lock);
    suspect->revision = revision;
    suspect->applied = applied;
    uv_mutex_unlock(&suspect->lock);
}

static int compare_outages(const void *a, const void *b)
{
    const struct outage *one = a, *other = b;
    return (one->resource > other->resource) - (one->resource < other->resource);
}

/* Return the known outage of a finding's object, or else a new one. */
static struct outage outage_of(const struct suspect *suspect, const struct finding *finding,
                               int64_t now)
{
    const struct outage fresh = {hash_text(0, finding->resource),
                                 finding->since ? finding->since : now};
    const struct outage *known = suspect->count ? bsearch(&fresh, suspect->outages, suspect->count,
                                                          sizeof(fresh), compare_outages)
                                                : NULL;
    return known ? *known : fresh;
}

uint64_t suspect_review(struct suspect *suspect, const struct findings *findings)
{
    if (!suspect)
        return 0;
    struct outage *outages = xcalloc(findings->reason_count, sizeof(*outages));
    size_t count = 0;
    uint64_t revision = 0;
    uv_mutex_lock(&suspect->lock);
    for (size_t i = 0; i < findings->reason_count; i++) {
        if (!finding_is_outage(findings, &findings->list[i]))
            continue;
        const struct outage outage = outage_of(suspect, &findings->list[i], findings->now);
        if (outage.since >= suspect->applied && outage.since <= suspect->applied + CLOSELY_MS)
            revision = suspect->revision;
        outages[count++] = outage;
    }
    qsort(outages, count, sizeof(*outages), compare_outages);
    free(suspect->outages);
    suspect->outages = outages;
    suspect->count = count;
    uv_mutex_unlock(&suspect->lock);
    return revision;
}
