/*
 * Appends to the journal, and carries out its deferred writes. On failure, the static functions
 * return false with errno set.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/acknowledged.h"
#include "agent/datastore/history.h"
#include "agent/datastore/journal_internal.h"
#include "agent/datastore/stored.h"
#include "base/file.h"
#include "base/log.h"
#include "base/state_folder.h"

/* The name by which the alarm about failed writes refers to the journal. */
#define WRITE_NAME "journal"

/*
 * Extra space to reserve for a record's framing, and for the numbers that are assigned to its
 * configuration entries after the reservation.
 */
#define RESERVE_PER_CHANGE 16
#define RESERVE_SLACK 4096

static enum outcome fail_store(const struct journal *journal, struct error *err)
{
    return fail(err, TAG_OPERATION_FAILED, NULL, JOURNAL_NOT_STORED, journal->folder,
                state_folder_strerror(errno));
}

static void close_after_failure(int fd)
{
    const int reason = errno;
    if (fd >= 0)
        close(fd);
    errno = reason;
}

static bool start_file(struct journal *journal, uint64_t revision)
{
    char name[64];
    snprintf(name, sizeof(name), JOURNAL_PREFIX "%020" PRIu64, revision);
    const int fd =
        openat(journal->folder_fd, name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || fsync(journal->folder_fd)) {
        close_after_failure(fd);
        return false;
    }
    if (journal->fd >= 0)
        close(journal->fd);
    snprintf(journal->name, sizeof(journal->name), "%s", name);
    journal->fd = fd;
    journal->size = 0;
    return true;
}

/*
 * Open the last journal file, and truncate any incomplete record at its end. Nothing may be
 * appended after an incomplete record.
 */
static bool continue_file(struct journal *journal)
{
    if (journal->fd < 0)
        journal->fd = openat(journal->folder_fd, journal->name, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (journal->fd >= 0 && journal->uncut)
        journal->uncut = ftruncate(journal->fd, journal->size) || fsync(journal->fd);
    return journal->fd >= 0 && !journal->uncut;
}

/*
 * Truncate the journal after a failed append. The truncation is synced before the failure is
 * reported, because otherwise a crash could bring the failed commits back.
 */
static void cut_back(struct journal *journal)
{
    const int reason = errno;
    journal->uncut = lseek(journal->fd, 0, SEEK_END) != journal->size;
    if (!continue_file(journal))
        log_error(AREA_DATASTORE,
                  "Cannot cut back %s/%s: %s. No commit is taken until that works; after a crash "
                  "before then, a commit that was said to have failed may be found done.",
                  journal->folder, journal->name, strerror(errno));
    errno = reason;
}

/* Append and sync one record, whose commits lead from the revision 'before' to 'after'. */
static bool append_record(struct journal *journal, const char *data, size_t size, uint64_t before,
                          uint64_t after)
{
    if (!*journal->name && !start_file(journal, before))
        return false;
    if (!file_write(journal->fd, data, size) || fdatasync(journal->fd)) {
        cut_back(journal);
        return false;
    }
    journal->size += (off_t)size;
    /* A failure here is only a warning, because the commits are already on stable storage. */
    if (!acknowledged_write(journal->acknowledged_fd, after))
        log_warning(AREA_DATASTORE, "cannot write %s/" ACKNOWLEDGED_FILE ": %s", journal->folder,
                    strerror(errno));
    return true;
}

/* Deferred writes. */

/*
 * Save the unreadable bytes of lost commits in the file 'lost.N', unless that file exists. An
 * interrupted start may already have saved the bytes and truncated the journal.
 */
static bool keep_remains(struct journal *journal)
{
    struct text *remains = &journal->deferred.remains;
    if (faccessat(journal->folder_fd, journal->loss, F_OK, 0) &&
        !file_replace(journal->folder_fd, journal->loss, LOST_PREFIX "new", remains->data,
                      remains->length))
        return false;
    text_free(remains);
    journal->deferred.loss = false;
    return true;
}

static bool open_acknowledged(struct journal *journal)
{
    const int fd =
        openat(journal->folder_fd, ACKNOWLEDGED_FILE, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0 || !acknowledged_write(fd, journal->acknowledged) || fsync(fd)) {
        close_after_failure(fd);
        return false;
    }
    journal->acknowledged_fd = fd;
    return true;
}

static bool append_deferred(struct journal *journal)
{
    struct journal_deferred *deferred = &journal->deferred;
    struct text *record = &deferred->commits;
    record_header((unsigned char *)record->data, record->data + RECORD_HEADER_SIZE,
                  record->length - RECORD_HEADER_SIZE);
    if (!append_record(journal, record->data, record->length, deferred->before, deferred->after))
        return false;
    text_free(record);
    return true;
}

static bool flush(struct journal *journal)
{
    struct journal_deferred *deferred = &journal->deferred;
    if ((deferred->loss && !keep_remains(journal)) || (*journal->name && !continue_file(journal)) ||
        (journal->acknowledged_fd < 0 && !open_acknowledged(journal)) ||
        (deferred->commits.length && !append_deferred(journal)) ||
        (deferred->ends_unconfirmed && !file_remove(journal->folder_fd, STORED_CONFIRM)))
        return false;
    deferred->ends_unconfirmed = false;
    return true;
}

bool journal_has_deferred(const struct journal *journal)
{
    return journal->acknowledged_fd < 0 || journal->uncut || journal->deferred.commits.length ||
           journal->deferred.ends_unconfirmed;
}

enum outcome journal_flush(struct journal *journal, struct error *err)
{
    struct state_write write;
    if (!journal_has_deferred(journal) ||
        (state_write_begin(&write, WRITE_NAME) && state_write_end(&write, flush(journal))))
        return DONE;
    return fail_store(journal, err);
}

void journal_end_trial(struct journal *journal)
{
    journal->deferred.ends_unconfirmed = true;
}

/* Commits. */

struct batch {
    const struct schema *schema;
    const struct change_set *const *commits;
    size_t count;
};

static bool write_batch(FILE *stream, const void *arg)
{
    const struct batch *batch = arg;
    for (size_t i = 0; i < batch->count; i++)
        if (!commit_record_write(stream, batch->schema, batch->commits[i]))
            return false;
    return true;
}

enum outcome journal_defer(struct journal *journal, const struct change_set *commit,
                           struct error *err)
{
    struct journal_deferred *deferred = &journal->deferred;
    const size_t skip = deferred->commits.length ? RECORD_HEADER_SIZE : 0;
    char *data;
    size_t size;
    if (record_frame(&data, &size, write_batch, &(struct batch){journal->schema, &commit, 1},
                     err) != DONE)
        return FAILED;
    deferred->commits.failed = false;
    text_add(&deferred->commits, data + skip, size - skip);
    free(data);
    if (deferred->commits.failed)
        return fail_memory(err);
    if (!skip)
        deferred->before = commit->before->revision;
    deferred->after = commit->after->revision;
    return DONE;
}

enum outcome journal_append(struct journal *journal, const struct change_set *const *commits,
                            size_t count, struct error *err)
{
    const uint64_t before = commits[0]->before->revision,
                   after = commits[count - 1]->after->revision;
    struct state_write write;
    AUTO_FREE char *data = NULL;
    size_t size;
    enum outcome outcome = record_frame(&data, &size, write_batch,
                                        &(struct batch){journal->schema, commits, count}, err);
    if (outcome != DONE)
        return outcome;
    if (!state_write_begin(&write, WRITE_NAME) ||
        !state_write_end(&write,
                         flush(journal) && append_record(journal, data, size, before, after)))
        return fail_store(journal, err);
    return DONE;
}

/*
 * Preallocate disk space for an append. The file's size does not change, so a reader finds nothing
 * after the last record.
 */
static bool allocate(struct journal *journal, uint64_t revision, size_t size)
{
    if (!*journal->name && !start_file(journal, revision))
        return false;
    return !fallocate(journal->fd, FALLOC_FL_KEEP_SIZE, journal->size, (off_t)size) ||
           errno == EOPNOTSUPP;
}

enum outcome journal_reserve(struct journal *journal, const struct change_set *commit,
                             size_t attachment, struct error *err)
{
    struct state_write write;
    char *data;
    size_t size;
    if (record_frame(&data, &size, write_batch, &(struct batch){journal->schema, &commit, 1},
                     err) != DONE)
        return FAILED;
    free(data);
    size += attachment + commit->count * RESERVE_PER_CHANGE + RESERVE_SLACK;
    if (state_write_begin(&write, WRITE_NAME) &&
        state_write_end(&write,
                        flush(journal) && allocate(journal, commit->before->revision, size)))
        return DONE;
    return fail_store(journal, err);
}

enum outcome journal_rotate(struct journal *journal, uint64_t revision, struct error *err)
{
    struct state_write write;
    if (state_write_begin(&write, WRITE_NAME) &&
        state_write_end(&write, start_file(journal, revision)))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make a new journal in %s: %s.",
                journal->folder, state_folder_strerror(errno));
}
