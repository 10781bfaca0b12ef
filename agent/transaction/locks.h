/*
 * The locks that sessions take on datastores (RFC 6241, 7.5). Any thread.
 */
#ifndef NORIA_TRANSACTION_LOCKS_H
#define NORIA_TRANSACTION_LOCKS_H

#include "agent/transaction/operations.h"

struct datastore_locks;

/** Create the locks, all unlocked. */
struct datastore_locks *locks_new(void);

/** Free the locks. `locks` may be NULL. */
void locks_free(struct datastore_locks *locks);

/** Refuse with in-use if a session other than `session` has locked the datastore. */
enum outcome locks_check(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                         struct error *err);

/**
 * Begin a change of the candidate or of startup. Other changes and attempts to lock wait until
 * locks_end_change(). If another session has locked the datastore, refuse immediately with in-use.
 */
enum outcome locks_begin_change(struct datastore_locks *locks, enum datastore datastore,
                                uint32_t session, struct error *err);

/** End a change for which locks_begin_change() returned DONE, on the same thread. */
void locks_end_change(struct datastore_locks *locks, enum datastore datastore);

/** Refuse with lock-denied if any session has locked the datastore. */
enum outcome locks_check_free(struct datastore_locks *locks, enum datastore datastore,
                              struct error *err);

/**
 * Lock a datastore for a session, after waiting for any change in progress. If it is locked
 * already, even by this session, refuse immediately with lock-denied.
 */
enum outcome locks_take(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                        struct error *err);

/** Unlock a datastore. Refuse if the session does not hold the lock. */
enum outcome locks_release(struct datastore_locks *locks, enum datastore datastore,
                           uint32_t session, struct error *err);

/**
 * Get the session that has locked a datastore.
 * @param[out] since When it took the lock, in nanoseconds since 1970 UTC.
 * @return Whether the datastore is locked.
 */
bool locks_holder(struct datastore_locks *locks, enum datastore datastore, uint32_t *session,
                  int64_t *since);

/** Whether a session holds the lock. */
bool locks_held_by(struct datastore_locks *locks, enum datastore datastore, uint32_t session);

/**
 * Set the callback that is called when the running datastore is unlocked.
 * @param released It can be called on any thread, and must not call the locks_* functions. May be
 *     NULL.
 */
void locks_follow(struct datastore_locks *locks, void (*released)(void *arg), void *arg);

/** Unlock a datastore if the session holds its lock. Return whether the session held it. */
bool locks_drop(struct datastore_locks *locks, enum datastore datastore, uint32_t session);

#endif
