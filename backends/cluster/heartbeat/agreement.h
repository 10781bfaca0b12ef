/*
 * Checks the settings on which both Heartbeat nodes must agree. If only one node changes such a
 * setting, it no longer receives the other node's heartbeats, or it starts resources that the other
 * node is running. The functions are pure. Any thread.
 */
#ifndef NORIA_CLUSTER_HEARTBEAT_AGREEMENT_H
#define NORIA_CLUSTER_HEARTBEAT_AGREEMENT_H

#include "backends/cluster/heartbeat/files.h"

/**
 * Return whether two versions of a file differ. NULL stands for a missing file, and differs from
 * everything.
 */
bool heartbeat_text_differs(const char *a, const char *b);

/** Whether a node that returns takes back the groups that prefer it. */
enum heartbeat_failback { FAILBACK_OFF, FAILBACK_ON, FAILBACK_LEGACY };

/** Return the setting auto_failback from the text of ha.cf. */
enum heartbeat_failback heartbeat_failback(const char *ha_cf);

/**
 * Find a difference that would prevent a node with the new `files` from exchanging heartbeats with
 * a node that has the current files.
 * @param ha_cf, authkeys The text of the current files. If either is NULL, Heartbeat has not run
 *     with them, and there is no disagreement.
 * @return A static phrase for what differs, such as "the key", or NULL if the nodes can still
 *     communicate.
 */
const char *heartbeat_disagreement(const char *ha_cf, const char *authkeys,
                                   const struct heartbeat_files *files);

/**
 * Find a resource whose preferred node differs between two versions of haresources.
 * @param before, after The text of the two versions. NULL counts as an empty file.
 * @return The resource's name, which the caller frees, or NULL if there is none.
 */
char *heartbeat_find_moved(const char *before, const char *after);

#endif
