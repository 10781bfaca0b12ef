#include "agent/group/stability.h"

#include <string.h>

#define MINUTE 60000

/*
 * After the corosync ring has broken this many times in a minute, a node that is cut off suspends
 * its corosync. The pause doubles each time.
 */
#define BREAKS_TO_REST 3
/*
 * The number of consecutive failed merges after which a lone node in a group of two suspends its
 * corosync.
 */
#define FAILED_MERGES_TO_REST 5
#define REST_MS 30000
#define REST_MAX_MS 300000

static bool has_broken(const struct group_stability *stability, size_t times, int64_t now)
{
    return stability->breaks[times - 1] && now - stability->breaks[times - 1] < MINUTE;
}

static bool has_rested_lately(const struct group_stability *stability, int64_t now)
{
    return stability->rest_ms && now - stability->rest_end < MINUTE;
}

bool group_note_ring(struct group_stability *stability, size_t size, size_t members,
                     bool reaches_outside, int64_t now)
{
    const bool grown = size > stability->size, shrunk = size < stability->size;
    stability->size = size;
    stability->failed_merges = grown || shrunk ? 0 : stability->failed_merges + 1;
    if (size == members || !has_rested_lately(stability, now))
        stability->rest_ms = 0;
    if (grown)
        return false;
    memmove(stability->breaks + 1, stability->breaks, sizeof(stability->breaks) - sizeof(int64_t));
    stability->breaks[0] = now;
    const bool left_out = 2 * size < members
                              ? stability->failed_merges > 0
                              : size == 1 && stability->failed_merges >= FAILED_MERGES_TO_REST;
    if (!left_out || !reaches_outside || !has_broken(stability, BREAKS_TO_REST, now))
        return false;
    stability->rest_ms = stability->rest_ms ? 2 * stability->rest_ms : REST_MS;
    if (stability->rest_ms > REST_MAX_MS)
        stability->rest_ms = REST_MAX_MS;
    stability->rest_end = now + stability->rest_ms;
    return true;
}

bool group_is_unstable(const struct group_stability *stability, int64_t now)
{
    return has_broken(stability, GROUP_BREAKS_UNSTABLE, now) || has_rested_lately(stability, now);
}
