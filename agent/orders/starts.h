/*
 * Remembers when the duration of an order began on this node, if the order's date is in the future.
 * Such a date comes from a clock that is or was ahead. It cannot be corrected, because it
 * identifies and ranks the order in a device group. Core thread, unless stated otherwise.
 */
#ifndef NORIA_ORDERS_STARTS_H
#define NORIA_ORDERS_STARTS_H

#include <stdint.h>
#include <uv.h>

/** Read the stored starts from the state folder. Call it before the orders are read. */
void order_starts_open(uv_loop_t *loop, const char *folder);

/**
 * Return when an order's duration began, by the present clock. That is its date, or the time of the
 * first call for the order if the date was in the future then. Any thread.
 */
int64_t order_start(int64_t since, int64_t until);

/** Store the starts if there are new ones. */
void order_starts_save(void);

/** Store the starts, and close their file. */
void order_starts_close(void);

#endif
