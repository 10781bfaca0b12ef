/*
 * Detects renames. A rename is a commit that deletes one list entry and adds another that describes
 * the same object, such as a virtual server with the same address, port and protocol.
 *
 * There is no "rename" request. Because renames are detected from the changes alone, they work
 * alike for every management protocol, for a rollback, and for a group member that replays missed
 * commits. Code that stores data under an entry's name subscribes with renames_follow(), and moves
 * the data to the new name.
 */
#ifndef NORIA_TRANSACTION_RENAMES_H
#define NORIA_TRANSACTION_RENAMES_H

#include "agent/datastore/snapshot.h"
#include "agent/schema/identities.h"

struct transactions;

/**
 * Copy a change set, replacing the deletion and the creation of each rename by a single change.
 * Pure function. Any thread.
 * @param[out] joined The copy. Free it with change_set_free().
 */
void renames_join(const struct change_set *changes, struct change_set *joined);

/** Return whether a change from renames_join() is a rename. */
bool change_is_rename(const struct change *change);

/**
 * Return the name that the VRRP instance `name` has after the changes from renames_join(). The
 * result is `name` itself, or is borrowed from the configuration after the changes.
 */
const char *renames_instance_name(const struct change_set *joined, const char *name);

/**
 * The phase of the transaction that contains a rename. The running datastore shows the old name
 * until RENAME_STORED.
 */
enum rename_phase {
    /**
     * Reported before any backend prepares the change. RENAME_STORED or RENAME_DROPPED always
     * follows.
     */
    RENAME_PLANNED,
    RENAME_APPLIES, /**< Reported before any backend applies the change. */
    RENAME_REVERTS, /**< Reported before any backend reverts the change. */
    /** The old name is gone. This phase comes before the callbacks of transactions_follow(). */
    RENAME_STORED,
    RENAME_DROPPED, /**< The new name is gone: the transaction has failed, or was only a dry run. */
};

/** A rename, as passed to a subscriber's callback. The pointers are valid only during the call. */
struct rename {
    const struct unit *unit;
    const char *from, *to;
    enum rename_phase phase;
};

/**
 * A subscriber to renames, for code that stores data under the name of a configured object, such as
 * a virtual server.
 */
struct rename_follower {
    void (*told)(void *arg, const struct rename *rename);
    void *arg;
    struct rename_follower *next; /**< Private to the transaction queue. */
};

/**
 * Subscribe to renames: follower->told() is called for each phase of each rename. Core thread.
 * @param follower Must stay valid until renames_unfollow().
 */
void renames_follow(struct transactions *queue, struct rename_follower *follower);

/** Unsubscribe from renames. Do not call it from told(). Core thread. */
void renames_unfollow(struct transactions *queue, struct rename_follower *follower);

/**
 * Report `phase` to the subscribers and to the alarm list, once for each rename in `joined`.
 * `joined` is a change set from renames_join(). Only transaction.c should call this function.
 */
void renames_tell(struct transactions *queue, const struct change_set *joined,
                  enum rename_phase phase);

#endif
