/*
 * Renames: a commit that deletes one entry and adds another that is the same object in its engine,
 * such as a virtual server with the same address, port and protocol.
 *
 * No request says "rename". So every wire, a rollback and a member that catches up give the same
 * result. Whoever keeps something by an entry's name follows the renames, and moves it.
 */
#ifndef NORIA_TRANSACTION_RENAMES_H
#define NORIA_TRANSACTION_RENAMES_H

#include "agent/datastore/snapshot.h"

struct transactions;

/** The units whose entries can be renamed. */
#define RENAMES_SERVER "/noria-virtual-server:virtual-servers/virtual-server"
#define RENAMES_INSTANCE "/noria-vrrp:vrrp/instance"
#define RENAMES_SYNC_GROUP "/noria-vrrp:vrrp/sync-group"

/**
 * Copy a change set, with one change for each rename in place of its deletion and its creation.
 * A pure function; any thread.
 * @param[out] joined To be freed with change_set_free(), also on failure.
 */
enum outcome renames_join(const struct change_set *changes, struct change_set *joined,
                          struct error *err);

/** Whether a change of such a set is a rename. */
bool change_is_rename(const struct change *change);

/** How far the transaction of a rename has come. Running shows the old name until RENAME_STORED. */
enum rename_phase {
    RENAME_PLANNED, /**< Before the first prepare. It ends as STORED or DROPPED. */
    RENAME_APPLIES, /**< Before the first apply. */
    RENAME_REVERTS, /**< Before the first revert. */
    RENAME_STORED,  /**< The old name is gone. Before the transaction's followers are told. */
    RENAME_DROPPED, /**< The new name is gone: the transaction has failed, or was only a check. */
};

/** A rename as its followers get it. All is borrowed for the call. */
struct rename {
    const struct unit *unit;
    const char *from, *to;
    enum rename_phase phase;
};

/** Who keeps something by the names of entries. */
struct rename_follower {
    void (*told)(void *arg, const struct rename *rename);
    void *arg;
    struct rename_follower *next; /**< The queue's. */
};

/** Be told of each phase of each rename. Core thread. @param follower Borrowed until unfollowed. */
void renames_follow(struct transactions *queue, struct rename_follower *follower);

/** Be told no more. Core thread; not from told(). */
void renames_unfollow(struct transactions *queue, struct rename_follower *follower);

/** Tell the followers and the alarms of the renames in a joined set. For transaction.c. */
void renames_tell(struct transactions *queue, const struct change_set *joined,
                  enum rename_phase phase);

#endif
