/*
 * Computes when an order expires, from its fields since and until.
 *
 * An order ends either after a duration or at a wall-clock time. A duration is a whole number of
 * seconds, and order_of_call() ensures that a wall-clock end is never a whole number of seconds
 * after since. So files and messages need no flag to distinguish the two, and orders from earlier
 * releases follow the same rule. Any thread.
 */
#ifndef NORIA_ORDERS_TERM_H
#define NORIA_ORDERS_TERM_H

#include <stdbool.h>
#include <stdint.h>

/** Whether the order ends after a duration. */
bool term_is_duration(int64_t since, int64_t until);

/**
 * Return when the order ends by the current setting of the clock, or 0 for never. For a duration,
 * the time left never exceeds that duration.
 */
int64_t term_end(int64_t since, int64_t until);

/** Nanoseconds until term_end(), at least 0; INT64_MAX if the order has no end. */
int64_t term_rest(int64_t since, int64_t until);

#endif
