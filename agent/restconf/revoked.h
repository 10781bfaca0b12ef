/*
 * The hashes of the tokens that have ended. A token ends when it is revoked, or when a commit that
 * deletes it or its user is final. The set only grows. It is stored beside the configuration, goes
 * into backups, and is shared in a device group. So no rollback, merge, restore or older file makes
 * such a token valid again.
 */
#ifndef NORIA_RESTCONF_REVOKED_H
#define NORIA_RESTCONF_REVOKED_H

#include "agent/core/agent.h"

/** The set, with its file. */
struct revoked;

/**
 * Load the set, and follow the commits and the group's messages. Core thread.
 * @return A handle for revoked_close().
 */
struct revoked *revoked_open(struct agent *agent);

/** Store and free the set. Core thread. */
void revoked_close(struct revoked *revoked);

/** Return when a token ended, in nanoseconds since 1970 UTC, or 0 if it has not. Any thread. */
int64_t revoked_since(struct revoked *revoked, const char *hash);

/**
 * End a token, tell the other members, and wait until the set is on stable storage. Any thread
 * except the core thread.
 * @return FAILED if the agent is stopping, or if the set cannot be stored.
 */
enum outcome revoked_add(struct revoked *revoked, const char *hash, struct error *err);

#endif
