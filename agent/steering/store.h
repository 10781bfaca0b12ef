/*
 * The format of two files in the state folder: "orders" for operators' overrides such as drains
 * (agent/orders/orders.h), and "verdicts" for the health check results. They consist of these
 * lines:
 *
 *     order KIND WEIGHT MARKS SINCE UNTIL TARGET LENGTH OWNER LENGTH REASON
 *     verdict HEALTH WEIGHT MARKS SINCE TARGET
 *     lost LENGTH NAME              a virtual server whose quorum is lost
 *     otherwise-lost LENGTH NAME    a quorum that is lost, but not through configured checks
 *
 * A TARGET is a real server, written as PORT LENGTH ADDRESS LENGTH NAME.
 */
#ifndef NORIA_STEERING_STORE_H
#define NORIA_STEERING_STORE_H

#include <stdio.h>

#include "agent/orders/orders.h"
#include "agent/steering/table.h"

/** Buffers for the strings of a struct steering_key. */
struct steering_names {
    char address[STEERING_ADDRESS_SIZE];
    char service[256];
};

/**
 * Format a real server's key as the string under which operators' orders for it, such as drains,
 * are stored.
 */
void steering_target_of_key(const struct steering_key *key, char target[ORDER_TARGET_SIZE]);

/**
 * Parse a string from steering_target_of_key() back into a real server's key.
 * @param[out] key Its strings point into `names`.
 * @return false if `target` does not name a real server.
 */
bool steering_key_of_target(const char *target, struct steering_names *names,
                            struct steering_key *key);

/**
 * Print and parse an operator's order, such as a drain, as one line of the state file. These are
 * callbacks for struct orders_type.
 */
void steering_print_order(FILE *stream, const char *target, const struct order *order);
const char *steering_parse_order(const char *line, const char *end, char target[ORDER_TARGET_SIZE],
                                 struct order *order);

/** Print all check results and lost quorums. Return false if out of memory. */
bool steering_write_verdicts(FILE *stream, const struct steering_table *table);

/**
 * Parse stored check results, and add them to a table.
 * @return FAILED if a line is invalid. The lines before it stay in the table.
 */
enum outcome steering_read_verdicts(struct steering_table *table, const char *data, size_t size,
                                    struct error *err);

#endif
