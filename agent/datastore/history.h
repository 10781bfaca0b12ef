/*
 * Reads earlier revisions of the running configuration from the journal's current and archived
 * files.
 *
 * A commit writes nothing extra for the history. When the journal is compacted, the old snapshot
 * file 'running' and the journals that the new snapshot covers are archived as 'history-running.N'
 * and 'history.N' instead of being removed. A revision is read in the same way as the configuration
 * at start-up: first a full snapshot, then the commits after it.
 *
 * The history therefore has all revisions that these journals hold, and at least HISTORY_REVISIONS.
 * The exception is an archive larger than HISTORY_SIZE: the history then reaches back only to the
 * compaction before the latest one.
 *
 * Stateless; any thread, even while commits are being stored and the journal is being compacted.
 */
#ifndef NORIA_DATASTORE_HISTORY_H
#define NORIA_DATASTORE_HISTORY_H

#include "agent/datastore/snapshot.h"

/** The maximum number of revisions that history_list() returns. */
#define HISTORY_REVISIONS 50

/**
 * The size limit of the archived files, in bytes. The files of the latest compaction are kept even
 * if they exceed it.
 */
#define HISTORY_SIZE (64LL << 20)

/**
 * An empty commit whose comment begins with HISTORY_WATCHED ends the watch of the commit before it.
 * The list has one revision for both, with the rest of that comment unless it is HISTORY_ALL_SEEN.
 */
#define HISTORY_WATCHED "watched: "
#define HISTORY_ALL_SEEN "no service has got worse"

/** The names of the journal's files. */
#define RUNNING_FILE "running"
#define JOURNAL_PREFIX "journal."

/** The metadata of a revision. */
struct revision {
    uint64_t number;
    int64_t committed; /**< Nanoseconds since 1970 UTC. */
    char *note;        /**< Owned. The four strings below point into it, or are "". */
    const char *user, *protocol, *host, *comment;
};

/** The last revisions, the oldest first. */
struct revision_list {
    size_t count;
    struct revision revisions[HISTORY_REVISIONS];
};

/**
 * List the last revisions.
 * @param newest The running revision. Later revisions are still being committed, and are not
 *     listed.
 * @param[out] list To be freed with history_free().
 */
enum outcome history_list(const char *folder, uint64_t newest, struct revision_list **list,
                          struct error *err);

/** Free a list. The argument may be NULL. */
void history_free(struct revision_list *list);

/**
 * Read the configuration of one revision.
 * @param[out] snapshot Gets one reference. The caller must validate it with transaction_validate().
 * @return REFUSED (data-missing) if the history does not have the revision.
 */
enum outcome history_read(const struct schema *schema, const char *folder, uint64_t number,
                          struct snapshot **snapshot, struct error *err);

/*
 * The journal calls the following functions when it compacts itself. A file that cannot be archived
 * is left out, and this is logged.
 */

/** Archive the current file 'running', before a new file replaces it. */
void history_keep_running(int folder);

/**
 * Archive a journal file whose commits are all included in the snapshot file 'running'.
 * @return false on failure, with errno set.
 */
bool history_keep_journal(int folder, const char *name);

/**
 * Remove the archived files that are not needed any more.
 * @param newest The revision of the latest compaction.
 */
void history_trim(const char *folder, uint64_t newest);

#endif
