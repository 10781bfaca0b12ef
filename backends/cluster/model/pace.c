#include "backends/cluster/model/pace.h"

#include "base/milliseconds.h"

/* A pause lasts this many times as long as the query before it, up to PAUSE_MAX_MS. */
#define PAUSE_FACTOR 4
#define PAUSE_MAX_MS 3000

void pace_begin(struct pace *pace)
{
    pace->began = milliseconds_now();
}

void pace_end(struct pace *pace)
{
    const uint64_t now = milliseconds_now(), pause = (now - pace->began) * PAUSE_FACTOR;
    pace->rested = now + (pause < PAUSE_MAX_MS ? pause : PAUSE_MAX_MS);
}

uint64_t pace_wait(const struct pace *pace, uint64_t least_ms)
{
    const uint64_t now = milliseconds_now();
    return pace->rested > now + least_ms ? pace->rested - now : least_ms;
}
