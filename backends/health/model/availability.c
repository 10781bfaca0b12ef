#include "backends/health/model/availability.h"

#include <string.h>

#define MINUTE UINT64_C(60000)

static const struct {
    size_t first; /* the index of the window's first bucket */
    uint64_t count, width;
} windows[AVAILABILITY_WINDOWS] = {
    [AVAILABILITY_HOUR] = {0, 60, MINUTE},
    [AVAILABILITY_DAY] = {60, 24, 60 * MINUTE},
    [AVAILABILITY_MONTH] = {60 + 24, 30, 24 * (60 * MINUTE)},
};

/* Advance a window's buckets to `now`: clear those that are reused, and add any ongoing outage. */
static void advance(struct availability *availability, enum availability_window window,
                    uint64_t now)
{
    uint64_t width = windows[window].width, count = windows[window].count;
    uint64_t number = availability->at / width, last = now / width;
    if (last - number >= count)
        number = last - count;
    for (; number <= last; number++) {
        uint64_t start = number * width, end = start + width;
        uint32_t *bucket = &availability->buckets[windows[window].first + number % count];
        if (start > availability->at)
            *bucket = 0;
        else
            start = availability->at;
        if (availability->out && start < end)
            *bucket += (uint32_t)((end < now ? end : now) - start);
    }
}

void availability_pause(struct availability_pauses *pauses, uint64_t begin, uint64_t end)
{
    if (pauses->count == AVAILABILITY_PAUSES)
        memmove(pauses->pauses, pauses->pauses + 1, --pauses->count * sizeof(*pauses->pauses));
    pauses->pauses[pauses->count++] = (struct availability_pause){begin, end};
}

void availability_begin(struct availability *availability, const struct availability_pauses *pauses,
                        uint64_t since, bool out)
{
    *availability = (struct availability){.since = since, .at = since, .out = out};
    for (size_t i = 0; i < pauses->count; i++) {
        if (pauses->pauses[i].begin < since)
            continue;
        availability_note(availability, pauses->pauses[i].begin, false);
        availability_note(availability, pauses->pauses[i].end, out);
    }
}

/* Return for how long the node has been off since the time `since`. */
static uint64_t paused_since(const struct availability_pauses *pauses, uint64_t since)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < pauses->count; i++) {
        uint64_t begin = pauses->pauses[i].begin, end = pauses->pauses[i].end;
        if (end > since)
            sum += end - (begin > since ? begin : since);
    }
    return sum;
}

void availability_note(struct availability *availability, uint64_t now, bool out)
{
    for (int i = 0; i < AVAILABILITY_WINDOWS; i++)
        advance(availability, (enum availability_window)i, now);
    availability->at = now;
    availability->out = out;
}

double availability_share(const struct availability *availability,
                          const struct availability_pauses *pauses, enum availability_window window,
                          uint64_t now)
{
    struct availability copy = *availability;
    uint64_t width = windows[window].width, count = windows[window].count, out = 0;
    uint64_t seen = now - availability->since, whole = (count - 1) * width + now % width;
    advance(&copy, window, now);
    for (uint64_t i = 0; i < count; i++)
        out += copy.buckets[windows[window].first + i];
    uint64_t time = seen < whole ? seen : whole;
    time -= paused_since(pauses, now - time);
    return !time || out >= time ? (double)(out == 0) : 1 - (double)out / (double)time;
}
