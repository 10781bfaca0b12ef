/*
 * What both nodes of Heartbeat must agree on. A node that changes such a setting alone stops
 * hearing the other node, or starts what the other node runs. Pure functions; any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_AGREEMENT_H
#define NORIA_CLUSTER_HEARTBEAT_AGREEMENT_H

#include "backends/cluster/heartbeat/files.h"

/** Whether two texts of a file differ. NULL is a missing file, and differs from every text. */
bool heartbeat_text_differs(const char *a, const char *b);

/**
 * Find a difference that keeps a node with new files from hearing a node with the present ones.
 * @param ha_cf, authkeys The present files. If one is NULL, Heartbeat has not run by them.
 * @return What differs, as a static text ("the key"); NULL: the nodes go on hearing each other.
 */
const char *heartbeat_disagreement(const char *ha_cf, const char *authkeys,
                                   const struct heartbeat_files *files);

/**
 * Find a resource that prefers one node in one haresources, and the other node in another.
 * @param before, after The files; NULL is as an empty one.
 * @param[out] name Its name, to be freed; NULL: there is none.
 * @return false for want of memory.
 */
bool heartbeat_find_moved(const char *before, const char *after, char **name);

#endif
