/*
 * Helpers that write many leaves of operational state without an error check after each.
 *
 * Any write can run out of memory. The writer keeps the first error and ignores all later writes,
 * so the caller checks the outcome only at the end. After an error it is safe to pass a NULL node.
 *
 *     struct state_writer writer = {.err = err};
 *     struct lyd_node *row = state_write_row(&writer, status, "node", name, NULL);
 *     state_write(&writer, row, "address", address);
 *     return writer.outcome;
 */
#ifndef NORIA_STATE_WRITER_H
#define NORIA_STATE_WRITER_H

#include "agent/core/backend.h"

/** Holds the first error of a series of writes. It belongs to one thread. */
struct state_writer {
    enum outcome outcome;
    struct error *err; /**< Borrowed. */
};

/** Add a leaf with state_add(). If the value is NULL, nothing is written. */
void state_write(struct state_writer *writer, struct lyd_node *node, const char *name,
                 const char *value);

/** Add a leaf with the value "true" or "false". */
void state_write_flag(struct state_writer *writer, struct lyd_node *node, const char *name,
                      bool value);

/** Add an integer leaf with state_add_number(). */
void state_write_number(struct state_writer *writer, struct lyd_node *node, const char *name,
                        uint64_t value);

/** Add a time leaf with state_add_time(). If the time is 0, nothing is written. */
void state_write_time(struct state_writer *writer, struct lyd_node *node, const char *name,
                      int64_t nanoseconds);

/**
 * Add a row to a list.
 * @param key,second The values of the list's keys. Pass NULL for a key that the list does not have.
 * @return The row, or NULL after an error.
 */
struct lyd_node *state_write_row(struct state_writer *writer, struct lyd_node *parent,
                                 const char *list, const char *key, const char *second);

/** Add a container. @return The container, or NULL after an error. */
struct lyd_node *state_write_container(struct state_writer *writer, struct lyd_node *parent,
                                       const char *name);

#endif
