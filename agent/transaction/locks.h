/*
 * The locks that sessions take of datastores (RFC 6241, 7.5). Any thread.
 */
#ifndef NORIA_TRANSACTION_LOCKS_H
#define NORIA_TRANSACTION_LOCKS_H

#include "agent/transaction/operations.h"

struct datastore_locks;

/** Make the locks, all free. @return NULL for want of memory. */
struct datastore_locks *locks_new(void);

/** Free them; NULL is legal. */
void locks_free(struct datastore_locks *locks);

/** Refuse (in-use) if another session than this one has locked the datastore. */
enum outcome locks_check(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                         struct error *err);

/**
 * Begin a change of the candidate or of startup; neither another change nor a lock comes before
 * locks_end_change(). Refuses at once (in-use) if another session has locked the datastore.
 */
enum outcome locks_begin_change(struct datastore_locks *locks, enum datastore datastore,
                                uint32_t session, struct error *err);

/** End a change for which locks_begin_change() returned DONE, on the same thread. */
void locks_end_change(struct datastore_locks *locks, enum datastore datastore);

/** Refuse (lock-denied) if the datastore is locked, by whomever. */
enum outcome locks_check_free(struct datastore_locks *locks, enum datastore datastore,
                              struct error *err);

/**
 * Lock for a session, when a change that goes on has ended; refuse at once (lock-denied) if it is
 * locked, also by this session.
 */
enum outcome locks_take(struct datastore_locks *locks, enum datastore datastore, uint32_t session,
                        struct error *err);

/** Unlock; refuse if the session does not hold the lock. */
enum outcome locks_release(struct datastore_locks *locks, enum datastore datastore,
                           uint32_t session, struct error *err);

/**
 * Who has locked a datastore.
 * @param[out] since When, in nanoseconds since 1970 UTC.
 * @return Whether it is locked.
 */
bool locks_holder(struct datastore_locks *locks, enum datastore datastore, uint32_t *session,
                  int64_t *since);

/** Whether a session holds the lock. */
bool locks_held_by(struct datastore_locks *locks, enum datastore datastore, uint32_t session);

/** Be told when running is unlocked. @param released Any thread; may not use locks. Or NULL. */
void locks_follow(struct datastore_locks *locks, void (*released)(void *arg), void *arg);

/** Unlock if the session holds the lock. @return Whether it did. */
bool locks_drop(struct datastore_locks *locks, enum datastore datastore, uint32_t session);

#endif
