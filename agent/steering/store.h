/*
 * What the files of steering hold: "orders" (agent/orders/orders.h) and "verdicts" in the state
 * folder. Both are lines,
 *
 *     order KIND WEIGHT MARKS SINCE UNTIL TARGET LENGTH OWNER LENGTH REASON
 *     check result HEALTH WEIGHT MARKS SINCE TARGET
 *     lost LENGTH NAME              a virtual server whose quorum is lost
 *     otherwise-lost LENGTH NAME    the same, not by checks that are configured
 *
 * where a TARGET is a real server: PORT LENGTH ADDRESS LENGTH NAME.
 */
#ifndef NORIA_STEERING_STORE_H
#define NORIA_STEERING_STORE_H

#include <stdio.h>

#include "agent/orders/orders.h"
#include "agent/steering/table.h"

/** Room for the names of a key. */
struct steering_names {
    char address[STEERING_ADDRESS_SIZE];
    char service[256];
};

/** A real server as the target of an order. */
void steering_target_of_key(const struct steering_key *key, char target[ORDER_TARGET_SIZE]);

/** The real server that a target is. @param[out] key Borrows from names. @return false: none. */
bool steering_key_of_target(const char *target, struct steering_names *names,
                            struct steering_key *key);

/** An order as a line: struct orders_type. */
void steering_print_order(FILE *stream, const char *target, const struct order *order);
const char *steering_parse_order(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                                 struct order *order);

/** Print all check results and lost quorums. @return false for want of memory. */
bool steering_write_verdicts(FILE *stream, const struct steering_table *table);

/**
 * Add what the lines of check results say to a table.
 * @return FAILED if one is not understood; what was read until then is in the table.
 */
enum outcome steering_read_verdicts(struct steering_table *table, const char *data, size_t size,
                                    struct error *err);

#endif
