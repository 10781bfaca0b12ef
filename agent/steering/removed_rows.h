/*
 * Builds the rows of removed servers in a virtual server's entry.
 *
 * A removed server is a real server or a backup that a commit has deleted or disabled, and that
 * still has clients. Its row has the state leaf "removal", and a real server's row is not enabled.
 * So only the code that asks steering_is_removed() treats it as a server. The functions are pure.
 * Any thread.
 */
#ifndef NORIA_STEERING_REMOVED_ROWS_H
#define NORIA_STEERING_REMOVED_ROWS_H

#include <jansson.h>

#include "agent/datastore/entry.h"

/** Return whether the virtual server `server` lacks the server of another tree, or has it disabled.
 */
[[nodiscard]] bool removed_from(const struct lyd_node *server, const struct lyd_node *node);

/** What removed_rows_add() adds. */
struct removed_rows {
    const struct lyd_node **nodes; /**< Servers of the former entry. */
    size_t count, room;
    json_t *texts; /**< An object with results of removed_row_text() as values, or nullptr. */
};

/**
 * Return a reference to a virtual server's entry with the rows of removed servers, or nullptr if
 * there is none. A server that `own` has enabled gets no row, and neither does a text that is not
 * understood. Each row keeps the checks that it has in `former`.
 */
[[nodiscard]] struct entry *removed_rows_add(const struct entry *own, const struct entry *former,
                                             const struct removed_rows *rows);

/**
 * Return a new JSON string with the XML of a row, for the state folder or for another member.
 * @param number The row's number that the text keeps, or 0.
 */
[[nodiscard]] json_t *removed_row_text(const struct lyd_node *node, uint32_t number);

/** Likewise, for a real server of which only the address and the port are known. */
[[nodiscard]] json_t *removed_row_bare_text(const char *address, uint16_t port);

#endif
