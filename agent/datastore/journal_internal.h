/*
 * The journal's private definitions, for journal.c and journal_write.c.
 */
#ifndef NORIA_DATASTORE_JOURNAL_INTERNAL_H
#define NORIA_DATASTORE_JOURNAL_INTERNAL_H

#include <limits.h>
#include <stdatomic.h>

#include "agent/datastore/commit_record.h"
#include "agent/datastore/journal.h"
#include "base/text.h"

/** The name prefix of the files that hold the remains of lost commits. */
#define LOST_PREFIX "lost."

/** The writes that are still pending, in the order in which they will be made. */
struct journal_deferred {
    bool loss;           /**< The file 'lost.N' must still be written. */
    struct text remains; /**< The contents of the file 'lost.N'. */
    struct text commits; /**< The deferred commits as one record, whose header is filled in last. */
    uint64_t before, after; /**< The revisions before and after the deferred commits. */
    /**
     * True if the file that holds the rollback target of an unconfirmed commit must still be
     * removed.
     */
    bool ends_unconfirmed;
};

/** A journal. */
struct journal {
    const struct schema *schema;
    char *folder;
    int folder_fd;
    int lock_fd;
    /**
     * The descriptor of the file 'acknowledged'. It is -1 until that file has been rewritten with
     * the revision loaded at start-up.
     */
    int acknowledged_fd;
    uint64_t acknowledged;   /**< The last acknowledged revision at the start. */
    char name[NAME_MAX + 1]; /**< The file that is appended to; "" before the first commit. */
    int fd;            /**< The descriptor of the current journal file; -1 until it is needed. */
    atomic_llong size; /**< The size of the file's complete records. */
    bool uncut;        /**< The file ends in an incomplete record that must be truncated. */
    char *loss;        /**< The name of the file with the remains of lost commits, or NULL. */
    atomic_llong running_size; /**< The size of the full snapshot that the journal file follows. */
    struct journal_deferred deferred;
    record_numbers *numbers;
    /** Stored entries that this version of the agent cannot parse. Used only during loading. */
    struct foreign foreign;
    struct attachments attachments;
};

#endif
