/*
 * The journal stores the running configuration so that no acknowledged commit is lost.
 *
 * The state folder has the file 'running', a full snapshot of some revision, and the files
 * 'journal.N' with the commits that follow revision N. Both kinds of file consist of the same
 * checksummed records. When a journal has grown long, it is compacted ("folded"): 'running' is
 * rewritten (temporary file, fsync, rename, fsync of the folder), and the files that it covers are
 * archived for the history (history.h).
 *
 * A start and a rollback must work even if the disk accepts no writes. Their writes are therefore
 * deferred: they wait in memory for journal_flush(), and no later commit is stored before them.
 *
 * One thread at a time, which may be a helper thread. Only journal_fold() may run concurrently with
 * other calls.
 */
#ifndef NORIA_DATASTORE_JOURNAL_H
#define NORIA_DATASTORE_JOURNAL_H

#include "agent/datastore/attachments.h"
#include "agent/datastore/snapshot.h"

struct journal;

/**
 * The error message for a commit that cannot be stored. Its arguments are the folder and the cause.
 * Members of other releases recognise the fault by these words, so do not change them.
 */
#define JOURNAL_NOT_STORED "Cannot store the configuration in %s: %s. Nothing was changed."

/**
 * Open the state folder (made if missing, mode 0700) and lock it against a second agent.
 * @param[out] journal To be closed with journal_close().
 */
enum outcome journal_open(const struct schema *schema, const char *folder, struct journal **journal,
                          struct error *err);

/**
 * Load the stored configuration. A record that was being written when the agent or the machine went
 * down was never acknowledged, and is dropped. If the last commits were acknowledged
 * (acknowledged.h) but cannot be read, an error is logged, their remains are saved in 'lost.N', and
 * the configuration is loaded without them. Any other damage is an error that names the file and
 * offset. Repairs that cannot be written are deferred.
 * @param[out] running Gets one reference; NULL if nothing was ever stored.
 */
enum outcome journal_load(struct journal *journal, struct snapshot **running, struct error *err);

/**
 * Return the name of the file 'lost.N', which records that acknowledged commits were lost, or NULL
 * if there is no such file. The file may date from this start or an earlier one. It is reported
 * until somebody removes it. The journal owns the string.
 */
const char *journal_loss(const struct journal *journal);

/**
 * Return the attachments (opaque strings stored with commits) that journal_load() has read. The
 * journal owns them.
 */
struct attachments *journal_attachments(struct journal *journal);

/** Assign a permanent number to each changed configuration entry that does not have one yet. */
void journal_number(struct journal *journal, const struct change_set *changes);

/**
 * Append consecutive commits, and wait until they are on stable storage. They form one record, so a
 * crash keeps either all of them or none. On failure nothing is appended.
 * @param count At least one.
 */
enum outcome journal_append(struct journal *journal, const struct change_set *const *commits,
                            size_t count, struct error *err);

/**
 * Preallocate disk space for the next commit, so that appending the commit cannot fail because the
 * disk is full.
 * @param attachment The size of the opaque string that will be stored with the commit
 *     (attachments.h).
 */
enum outcome journal_reserve(struct journal *journal, const struct change_set *commit,
                             size_t attachment, struct error *err);

/**
 * Queue a commit in memory, for journal_flush() to write later. Use this only for a commit that is
 * safe to lose, because the next start would make the same commit again.
 * @return FAILED if out of memory.
 */
enum outcome journal_defer(struct journal *journal, const struct change_set *commit,
                           struct error *err);

/**
 * Queue the removal of the file that holds the rollback target of an unconfirmed commit (stored.h).
 * The file is removed after the deferred commits have been written.
 */
void journal_end_trial(struct journal *journal);

/** Whether any deferred writes are pending. */
bool journal_has_deferred(const struct journal *journal);

/** Carry out all deferred writes. After a failure, the remaining writes stay deferred. */
enum outcome journal_flush(struct journal *journal, struct error *err);

/** The sizes of the stored files, in bytes. */
struct journal_sizes {
    uint64_t journal; /**< The commits since the last full snapshot. */
    uint64_t running; /**< The last full snapshot (the file 'running'). */
};

/** Get the current sizes of the journal's files. Any thread. */
void journal_sizes(const struct journal *journal, struct journal_sizes *sizes);

/** Whether the journal has grown so much that it should be compacted with journal_fold(). */
bool journal_is_long(const struct journal *journal);

/** Start a new journal file after a revision, so that the earlier files can be compacted. */
enum outcome journal_rotate(struct journal *journal, uint64_t revision, struct error *err);

/** The input of journal_fold(), captured while nothing is being appended. */
struct journal_fold_job {
    struct journal *journal;
    /** The revision at which the journal was rotated; holds one reference. */
    struct snapshot *snapshot;
    /**
     * The highest number assigned so far for each kind of configuration entry, indexed by the
     * `rank` of struct unit. Owned.
     */
    uint32_t *numbers;
    /**
     * An opaque string to store with the snapshot, in place of the attachments of all compacted
     * commits (attachments.h). May be NULL. Owned.
     */
    char *attachment;
};

/** Prepare a compaction of the journal. @param[out] job Free it with journal_fold_end(). */
void journal_fold_begin(struct journal *journal, const struct snapshot *snapshot,
                        struct journal_fold_job *job);

/**
 * Compact the journal: write the full snapshot, and drop the journal files that it covers. This may
 * run concurrently with journal_append().
 */
enum outcome journal_fold(struct journal_fold_job *job, struct error *err);

/** Free what the job owns. */
void journal_fold_end(struct journal_fold_job *job);

/** Close the journal and unlock the state folder. The argument may be NULL. */
void journal_close(struct journal *journal);

#endif
