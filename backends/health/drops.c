#include "backends/health/drops.h"

#include <stdlib.h>
#include <string.h>

#include "agent/node/shortage.h"
#include "backends/health/io/timers.h"

/* How long a reading of a kernel table is cached, since thousands of checks may fail at once. */
#define SHARED (20 * HEALTH_MS)

/*
 * If a kernel table was full at its previous reading, new drops are still attributed to it for this
 * long after that reading.
 */
#define RECENT (30 * HEALTH_SECOND)

/*
 * The fill level in per cent at which a table counts as dropping, if the kernel has no drop
 * counter.
 */
#define FULL 99

/* The last reading of one kernel table, as an element of a linked list. */
struct health_drops {
    struct health_drops *next;
    int family; /* the family of a neighbour table, or AF_UNSPEC for conntrack */
    struct shortage_level level;
    uint64_t read_at;
    uint64_t dropped_at; /* when a reading last showed new drops, or 0 */
    char namespace[];    /* "" for the agent's own network namespace */
};

static struct health_drops *find_table(struct health_drops **at, int family, const char *namespace)
{
    const size_t size = strlen(namespace) + 1;
    while (*at && ((*at)->family != family || strcmp((*at)->namespace, namespace) != 0))
        at = &(*at)->next;
    if (!*at) {
        *at = xcalloc(1, sizeof **at + size);
        (*at)->family = family;
        memcpy((*at)->namespace, namespace, size);
    }
    return *at;
}

/*
 * Read a kernel table's statistics. Record that it has dropped packets only if it is nearly full
 * and its drop counter has risen. Neither is enough alone: during a SYN flood a full conntrack
 * table evicts entries and drops nothing, and its drop counter also counts other causes.
 */
static void read_table(struct health_drops *table, uint64_t now)
{
    const struct shortage_level level =
        table->family != AF_UNSPEC
            ? shortage_read_neighbours(table->family)
            : shortage_read_conntrack(*table->namespace ? table->namespace : NULL);
    const unsigned share = level.counts_drops ? SHORTAGE_LOW : FULL;
    const bool crowded = shortage_reaches(&level, share) ||
                         (shortage_reaches(&table->level, share) && now - table->read_at < RECENT);
    if (crowded && (!level.counts_drops || level.drops != table->level.drops))
        table->dropped_at = now;
    table->level = level;
    table->read_at = now;
}

static bool has_dropped(struct health_drops *table, uint64_t started)
{
    const uint64_t now = uv_hrtime();
    if (now - table->read_at >= SHARED)
        read_table(table, now);
    return table->dropped_at && table->dropped_at + SHARED >= started;
}

static const char *find_cause(struct health_drops **drops, const struct check_target *target,
                              uint64_t started)
{
    const int family = check_destination(target)->any.sa_family;
    if (has_dropped(find_table(drops, AF_UNSPEC, target->director ? target->director : ""),
                    started))
        return "this node's conntrack is full, and drops packets";
    if (has_dropped(find_table(drops, family, ""), started))
        return "this node's neighbour table is full, and drops packets";
    return NULL;
}

/*
 * Return whether packets dropped by this node could explain a check's result. Even a pass can be
 * explained, since a UDP check may pass when no reply comes. An external command does not say why
 * it has failed, so any failure of a command check counts.
 */
static bool may_have_lost_packets(const struct check_job *job, const struct probe_result *result)
{
    const bool timed_out = result->latency >= job->timeout * HEALTH_MS / 10 * 9;
    if (result->ending == CHECK_PASSED)
        return timed_out && result->silence == PROBE_SILENT;
    return result->ending == CHECK_FAILED &&
           (timed_out || result->silence == PROBE_SILENT || job->checker->alone);
}

void health_drops_excuse(struct health_drops **drops, const struct check_job *job, uint64_t started,
                         struct probe_result *result)
{
    const char *cause =
        may_have_lost_packets(job, result) ? find_cause(drops, job->target, started) : NULL;
    if (cause) {
        result->ending = CHECK_UNABLE;
        result->error = cause;
    }
}

void health_drops_free(struct health_drops *drops)
{
    for (struct health_drops *next; drops; drops = next) {
        next = drops->next;
        free(drops);
    }
}
