/*
 * The life cycle of one director: creating it, tracking its network namespace, and closing it. A
 * director is the IPVS instance of one network namespace. Its table is checked periodically for
 * changes by others (drift).
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_DIRECTOR_H
#define NORIA_IPVS_DIRECTOR_H

#include "backends/ipvs/director/engine.h"

/**
 * Get the path of the network namespace that a director's configuration names.
 * @param node The director's list instance.
 * @return The path, which the caller frees. NULL means the agent's own namespace.
 */
char *ipvs_director_path(const struct lyd_node *node);

/**
 * Create a director. It starts down and idle, and is not yet in the set of directors.
 * @param path The path of its namespace, or NULL for the agent's own. The function takes ownership.
 * @return The engine, to be ended with ipvs_director_close().
 */
struct ipvs_engine *ipvs_director_new(struct ipvs_directors *directors, const char *name,
                                      char *path);

/**
 * Close a director, which may be NULL, and release its creator's reference. The kernel's services
 * keep running.
 */
void ipvs_director_close(struct ipvs_engine *engine);

/**
 * Open the director's socket unless it is open, without changing the kernel's table. On failure,
 * set the status to down and start retrying.
 * @return Whether the director has a socket.
 */
bool ipvs_director_open(struct ipvs_engine *engine);

/** Set the status to down, because the director named `other` already uses the same namespace. */
void ipvs_director_collide(struct ipvs_engine *engine, const char *other);

/**
 * Bring the director up: open a socket, and make the kernel match the running configuration. Sets
 * the status to up or down. While the director is down, this is retried every few seconds.
 */
void ipvs_director_connect(struct ipvs_engine *engine);

/**
 * Check whether the director's namespace has appeared, gone or been replaced, and react to that.
 */
void ipvs_director_follow(struct ipvs_engine *engine);

#endif
