/*
 * The inside of the journal, for journal.c and journal_write.c.
 */
#ifndef NORIA_DATASTORE_JOURNAL_INTERNAL_H
#define NORIA_DATASTORE_JOURNAL_INTERNAL_H

#include <limits.h>
#include <stdatomic.h>

#include "agent/datastore/commit_record.h"
#include "agent/datastore/journal.h"
#include "base/text.h"

/** The files that keep the remains of lost commits. */
#define LOST_PREFIX "lost."

/** Writes that wait for the disk, in their order. */
struct journal_deferred {
    bool loss;              /**< The file of a loss is to be made. */
    struct text remains;    /**< Its content. */
    struct text commits;    /**< One record; its header is filled last. */
    uint64_t before, after; /**< The revisions around those commits. */
    bool ends_unconfirmed;  /**< The rollback point is to be removed. */
};

/** A journal. */
struct journal {
    const struct schema *schema;
    char *folder;
    int folder_fd;
    int lock_fd;
    int acknowledged_fd;       /**< -1 until the file agrees with what the start has read. */
    uint64_t acknowledged;     /**< The last acknowledged revision at the start. */
    char name[NAME_MAX + 1];   /**< The file that is appended to; "" before the first commit. */
    int fd;                    /**< Of that file; -1 until it is needed. */
    atomic_llong size;         /**< Of its whole records. */
    bool uncut;                /**< An incomplete record follows them. */
    char *loss;                /**< The file that is kept of lost commits, or NULL. */
    atomic_llong running_size; /**< Of the whole configuration that the file follows. */
    struct journal_deferred deferred;
    record_numbers *numbers;
    struct foreign foreign; /**< While the journal is read. */
    struct attachments attachments;
};

#endif
