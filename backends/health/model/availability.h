/*
 * How long a service was not available in the last hour, day and month, in little memory.
 *
 * Outages are added up in buckets of a minute, an hour and a day, the oldest of which are dropped.
 * Pure functions of values; times are milliseconds of a clock that never jumps (health_time()).
 */
#ifndef NORIA_HEALTH_AVAILABILITY_H
#define NORIA_HEALTH_AVAILABILITY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Windows of time. */
enum availability_window {
    AVAILABILITY_HOUR,
    AVAILABILITY_DAY,
    AVAILABILITY_MONTH, /**< 30 days. */
    AVAILABILITY_WINDOWS,
};

/** Buckets of all windows: 60 minutes, 24 hours, 30 days. */
#define AVAILABILITY_BUCKETS (60 + 24 + 30)

/** The outages of a service. */
struct availability {
    uint64_t since; /**< When it was first looked at. */
    uint64_t at;    /**< Up to when outages are in the buckets. */
    bool out;       /**< It has been out since then. */
    uint32_t buckets[AVAILABILITY_BUCKETS];
};

/** Pauses that are remembered. */
#define AVAILABILITY_PAUSES 16

/** Times when nobody looked, since the node was off: they do not count. {0}: none. */
struct availability_pauses {
    size_t count;
    struct availability_pause {
        uint64_t begin, end;
    } pauses[AVAILABILITY_PAUSES]; /**< The oldest first. */
};

/** Add a pause, the latest one; the oldest is dropped for it if need be. */
void availability_pause(struct availability_pauses *pauses, uint64_t begin, uint64_t end);

/** Begin with a service that has been out, or not, since it was first looked at. */
void availability_begin(struct availability *availability, const struct availability_pauses *pauses,
                        uint64_t since, bool out);

/** Note that a service is out from now on, or not any more. */
void availability_note(struct availability *availability, uint64_t now, bool out);

/** The share of a window, or of the time since the first look, in which it was available. */
double availability_share(const struct availability *availability,
                          const struct availability_pauses *pauses, enum availability_window window,
                          uint64_t now);

#endif
