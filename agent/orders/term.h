/*
 * The term of an order, from its members since and until.
 *
 * An order ends after a duration, or at a time of day. A duration has whole seconds, and
 * order_of_call() sees to it that no time of day is whole seconds away. So files and messages need
 * no mark for it, and the orders of earlier releases count in the same way. Any thread.
 */
#ifndef NORIA_ORDERS_TERM_H
#define NORIA_ORDERS_TERM_H

#include <stdbool.h>
#include <stdint.h>

/** Whether the order ends after a duration. */
bool term_is_duration(int64_t since, int64_t until);

/** When the order ends, by the clock as it is set now; 0: never. At most its duration is left. */
int64_t term_end(int64_t since, int64_t until);

/** Nanoseconds until term_end(), at least 0; INT64_MAX if the order has no end. */
int64_t term_rest(int64_t since, int64_t until);

#endif
