/*
 * Keeps each removed server in the effective configuration until its clients have left.
 *
 * This is the source of the added rows (agent/transaction/added_rows.h). A row begins with the
 * commit that removes a server with clients, or when another member reports such a server. Its
 * removal is an order (cover.h), so the forwarding engine counts its connections. The row ends a
 * few seconds after that order has finished, so that a waiting call still sees the result.
 *
 * The file "removed-servers" keeps the rows over a restart. No function here fails. Core thread.
 */
#ifndef NORIA_STEERING_REMOVED_H
#define NORIA_STEERING_REMOVED_H

#include <jansson.h>

#include "agent/steering/steering.h"

struct backend;
struct backend_step;

/** Read the stored rows, and add them. Call it after drains_open(), and before the backends start.
 */
void removed_open(struct steering *steering);

/** Store the rows, and free steering->removed. */
void removed_close(struct steering *steering);

/** Name the removed servers in the commit's notes, and store their rows. This is the step `apply`.
 */
void removed_apply(struct backend *backend, struct backend_step *step);

/** Add the row of a server that only another member has so far. `text` is borrowed. */
void removed_adopt(struct steering *steering, const struct steering_key *key, json_t *text);

/** Return the row of a removed server as a new JSON string for another member, or nullptr. */
[[nodiscard]] json_t *removed_describe(const struct steering *steering,
                                       const struct steering_key *key);

#endif
