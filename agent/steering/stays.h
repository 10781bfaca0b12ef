/*
 * Gives all members of a group the same servers that stay only for their clients.
 *
 * Such a server is removed, or who_serves() has placed it aside (steering_server.stay). Each member
 * adds two objects to its report of progress (progress.h):
 *
 *     "stays": {TARGET: N}     each staying server, with the number of this member's clients
 *     "rows": {TARGET: XML}    the row of each busy removed server that another member lacks
 *
 * A standby has only copies of connections, so it reports 0. A member takes over each server that
 * has clients on another one. Core thread.
 */
#ifndef NORIA_STEERING_STAYS_H
#define NORIA_STEERING_STAYS_H

#include <jansson.h>

struct steering;

/** Add both objects to this member's report. Return whether any server stays. */
bool stays_report(const struct steering *steering, json_t *report);

/** Take over the servers that other members report with clients. Return whether there is any. */
bool stays_adopt(struct steering *steering);

#endif
