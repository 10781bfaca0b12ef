/*
 * The journal: opening, reading and folding.
 */
#include "agent/datastore/journal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "agent/datastore/acknowledged.h"
#include "agent/datastore/commit_record.h"
#include "agent/datastore/history.h"
#include "agent/datastore/journal_internal.h"
#include "base/file.h"
#include "base/log.h"
#include "base/state_folder.h"

/* A journal of less is not worth folding. */
#define FOLD_AT_LEAST (1 << 20)

/* How long a fold rests after each piece, a multiple of the work that it is. */
#define FOLD_REST_NS 1000000

#define RUNNING_TEMPORARY "running.new"

static enum outcome fail_file(struct error *err, const struct journal *journal, const char *what,
                              const char *name)
{
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot %s %s/%s: %s.", what, journal->folder,
                name, state_folder_strerror(errno));
}

/* O_CREAT waits on a frozen file system. Only NFS needs a writable file for the lock. */
static int open_lock(int folder)
{
    const int fd = openat(folder, STATE_FOLDER_LOCK, O_RDWR | O_CLOEXEC);
    if (fd >= 0 || errno == EACCES)
        return fd;
    return openat(folder, STATE_FOLDER_LOCK,
                  (errno == ENOENT ? O_RDWR | O_CREAT : O_RDONLY) | O_CLOEXEC, 0600);
}

static enum outcome open_folder(struct journal *journal, struct error *err)
{
    if (!file_make_folder(journal->folder))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make the state folder %s: %s%s.",
                    journal->folder, strerror(errno), file_advice(errno));
    journal->folder_fd = open(journal->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (journal->folder_fd < 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot open the state folder %s: %s%s.",
                    journal->folder, strerror(errno), file_advice(errno));
    journal->lock_fd = open_lock(journal->folder_fd);
    if (journal->lock_fd < 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot write to the state folder %s: %s%s.",
                    journal->folder, strerror(errno), file_advice(errno));
    if (flock(journal->lock_fd, LOCK_EX | LOCK_NB))
        return fail(err, TAG_IN_USE, NULL,
                    "Another noriad uses the state folder %s: stop it, or name another folder by "
                    "--state-dir.",
                    journal->folder);
    return DONE;
}

enum outcome journal_open(const struct schema *schema, const char *folder, struct journal **result,
                          struct error *err)
{
    struct journal *journal = xcalloc(1, sizeof(*journal));
    journal->deferred.remains.may_fail = journal->deferred.commits.may_fail = true;
    journal->folder_fd = journal->lock_fd = journal->acknowledged_fd = journal->fd = -1;
    journal->schema = schema;
    journal->folder = xstrdup(folder);
    journal->numbers = xcalloc(schema->unit_count, sizeof(*journal->numbers));
    const enum outcome outcome = open_folder(journal, err);
    if (outcome == DONE)
        *result = journal;
    else
        journal_close(journal);
    return outcome;
}

void journal_close(struct journal *journal)
{
    if (!journal)
        return;
    if (journal->fd >= 0)
        close(journal->fd);
    if (journal->acknowledged_fd >= 0)
        close(journal->acknowledged_fd);
    if (journal->lock_fd >= 0)
        close(journal->lock_fd);
    if (journal->folder_fd >= 0)
        close(journal->folder_fd);
    free(journal->loss);
    text_free(&journal->deferred.remains);
    text_free(&journal->deferred.commits);
    attachments_clear(&journal->attachments);
    free(journal->numbers);
    free(journal->folder);
    free(journal);
}

static char *explain(const struct journal *journal, const char *name, const char *payload,
                     size_t length, size_t offset, const char *reason)
{
    return xformat("%s/%s: the record at offset %zu cannot be taken over: %s%s", journal->folder,
                   name, offset, reason, commit_record_advice(journal->schema, payload, length));
}

/* Say in which record those are that it has brought. */
static void place_foreign(struct journal *journal, const char *name, const char *payload,
                          size_t length, size_t offset)
{
    for (size_t i = 0; i < journal->foreign.count; i++) {
        struct foreign_entry *entry = &journal->foreign.entries[i];
        if (entry->placed)
            continue;
        char *text = explain(journal, name, payload, length, offset, entry->reason);
        free(entry->reason);
        entry->reason = text;
        entry->placed = true;
    }
}

struct attachments *journal_attachments(struct journal *journal)
{
    return &journal->attachments;
}

/* Replay the records of one file. *end is where the last whole record ends. */
static enum outcome replay_data(struct journal *journal, const char *name, const char *data,
                                size_t size, struct snapshot **running, size_t *end,
                                struct error *err)
{
    const unsigned char *bytes = (const unsigned char *)data;
    size_t at = 0, length;
    for (; at < size && record_check(bytes + at, size - at, &length); at += length) {
        CLEANUP(error_clear) struct error cause = {0};
        struct snapshot *next;
        at += RECORD_HEADER_SIZE;
        enum outcome outcome =
            commit_record_replay(journal->schema, *running, data + at, length, journal->numbers,
                                 &journal->foreign, &next, &cause);
        if (outcome != DONE) {
            AUTO_FREE char *text = explain(journal, name, data + at, length,
                                           at - RECORD_HEADER_SIZE, error_message(&cause));
            return fail(err, TAG_OPERATION_FAILED, NULL, "%s", text);
        }
        place_foreign(journal, name, data + at, length, at - RECORD_HEADER_SIZE);
        snapshot_unref(*running);
        *running = next;
        if (!attachments_take(&journal->attachments, data + at, length))
            return fail_memory(err);
    }
    *end = at;
    return DONE;
}

/* A record that was cut short by a crash is the last thing in its file. */
static bool is_torn_tail(const unsigned char *data, size_t size)
{
    size_t length;
    for (size_t at = 1; at < size; at++)
        if (record_check(data + at, size - at, &length))
            return false;
    return true;
}

static void note_kept(struct journal *journal, const char *name)
{
    free(journal->loss);
    journal->loss = xstrdup(name);
}

/* Commits that were acknowledged and are gone: keep what is in their place, and say so. */
static enum outcome note_loss(struct journal *journal, const struct snapshot *running,
                              const char *rest, size_t size, struct error *err)
{
    char name[64];
    snprintf(name, sizeof(name), LOST_PREFIX "%020" PRIu64, running->revision);
    journal->deferred.loss = true;
    text_add(&journal->deferred.remains, rest, size);
    log_error(AREA_DATASTORE,
              "%s: the commits after revision %" PRIu64 " up to revision %" PRIu64
              " were acknowledged, and cannot be read any more: the agent goes on with revision "
              "%" PRIu64 ". What was found in their place (%zu bytes) is kept in %s. Compare the "
              "configuration with what it should be.",
              journal->folder, running->revision, journal->acknowledged, running->revision, size,
              name);
    journal->acknowledged = running->revision;
    note_kept(journal, name);
    return journal->deferred.remains.failed ? fail_memory(err) : DONE;
}

/* Deal with what follows the last whole record of the last journal. */
static enum outcome drop_tail(struct journal *journal, const char *name, const char *data,
                              size_t size, size_t end, const struct snapshot *running,
                              struct error *err)
{
    enum outcome outcome = DONE;
    if (running->revision < journal->acknowledged)
        outcome = note_loss(journal, running, data + end, size - end, err);
    else
        log_warning(AREA_DATASTORE,
                    "%s/%s: dropped %zu bytes of a commit that was never acknowledged",
                    journal->folder, name, size - end);
    journal->uncut = true;
    return outcome;
}

static enum outcome replay_file(struct journal *journal, const char *name, bool last,
                                struct snapshot **running, struct error *err)
{
    AUTO_FREE char *data = NULL;
    size_t size, end = 0;
    AUTO_CLOSE int fd = openat(journal->folder_fd, name, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || !file_read(fd, SIZE_MAX, &data, &size))
        return fail_file(err, journal, fd < 0 ? "open" : "read", name);
    enum outcome outcome = replay_data(journal, name, data, size, running, &end, err);
    if (!size && !strcmp(name, RUNNING_FILE))
        outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                       "%s/%s is damaged: it is empty. Restore the file from a backup.",
                       journal->folder, name);
    if (outcome == DONE && end < size &&
        (!last || !is_torn_tail((unsigned char *)data + end, size - end)))
        outcome = fail(err, TAG_OPERATION_FAILED, NULL,
                       "%s/%s is damaged at offset %zu. What follows there was acknowledged, so "
                       "it is not dropped silently: restore the file from a backup, or cut it "
                       "there (truncate -s %zu) to go on without the later commits.",
                       journal->folder, name, end, end);
    if (outcome == DONE && end < size)
        outcome = drop_tail(journal, name, data, size, end, *running, err);
    if (last) {
        snprintf(journal->name, sizeof(journal->name), "%s", name);
        journal->size = (long long)end;
    }
    return outcome;
}

static int is_journal(const struct dirent *file)
{
    return !strncmp(file->d_name, JOURNAL_PREFIX, sizeof(JOURNAL_PREFIX) - 1);
}

static int is_lost(const struct dirent *file)
{
    return !strncmp(file->d_name, LOST_PREFIX, sizeof(LOST_PREFIX) - 1);
}

static int by_revision(const struct dirent **a, const struct dirent **b)
{
    uint64_t x = strtoull((*a)->d_name + sizeof(JOURNAL_PREFIX) - 1, NULL, 10);
    uint64_t y = strtoull((*b)->d_name + sizeof(JOURNAL_PREFIX) - 1, NULL, 10);
    return x < y ? -1 : x > y;
}

/* A journal begins where what is before it ends. */
static enum outcome check_start(const struct journal *journal, const char *name,
                                const struct snapshot *running, struct error *err)
{
    uint64_t start = strtoull(name + sizeof(JOURNAL_PREFIX) - 1, NULL, 10);
    /* The first one begins at 1 where the initial configuration was that of the defaults. */
    if (start <= 1 || start <= running->revision)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "%s/%s begins after revision %" PRIu64 ", but what is stored before it ends at "
                "revision %" PRIu64 ": restore the files from a backup, or move this one away to "
                "go on without its commits.",
                journal->folder, name, start, running->revision);
}

static enum outcome replay_journals(struct journal *journal, struct dirent **files, int count,
                                    struct snapshot **running, struct error *err)
{
    enum outcome outcome = DONE;
    for (int i = 0; i < count && outcome == DONE; i++) {
        outcome = check_start(journal, files[i]->d_name, *running, err);
        if (outcome == DONE)
            outcome = replay_file(journal, files[i]->d_name, i == count - 1, running, err);
    }
    return outcome;
}

/* What is kept since an earlier loss reminds of it, until somebody takes it away. */
static void remind_of_losses(struct journal *journal)
{
    struct dirent **files = NULL;
    int count = scandir(journal->folder, &files, is_lost, alphasort);
    for (int i = 0; i < count; i++) {
        log_warning(AREA_DATASTORE,
                    "%s/%s is what was found in the place of commits that were lost: when the "
                    "configuration is as it should be, remove the file",
                    journal->folder, files[i]->d_name);
        note_kept(journal, files[i]->d_name);
        free(files[i]);
    }
    free(files);
}

enum outcome journal_load(struct journal *journal, struct snapshot **running, struct error *err)
{
    struct dirent **files = NULL;
    struct stat st;
    *running = NULL;
    enum outcome outcome = snapshot_new_empty(journal->schema, running, err);
    int count = scandir(journal->folder, &files, is_journal, by_revision);
    if (count < 0)
        outcome = fail_file(err, journal, "list", ".");
    if (!acknowledged_read(journal->folder_fd, &journal->acknowledged))
        log_warning(AREA_DATASTORE,
                    "%s/" ACKNOWLEDGED_FILE
                    " is damaged, so a loss of the last commits would not be noticed",
                    journal->folder);
    remind_of_losses(journal);
    if (outcome == DONE && !fstatat(journal->folder_fd, RUNNING_FILE, &st, 0)) {
        journal->running_size = st.st_size;
        outcome = replay_file(journal, RUNNING_FILE, false, running, err);
    }
    if (outcome == DONE)
        outcome = replay_journals(journal, files, count, running, err);
    if (outcome == DONE && journal->foreign.count)
        outcome = fail(err, TAG_OPERATION_FAILED, NULL, "%s", journal->foreign.entries[0].reason);
    foreign_clear(&journal->foreign);
    if (outcome == DONE && (*running)->revision < journal->acknowledged)
        outcome = note_loss(journal, *running, "", 0, err);
    if (outcome == DONE) {
        journal->acknowledged = (*running)->revision;
        journal_flush(journal, NULL);
    }
    for (int i = 0; i < count; i++)
        free(files[i]);
    free(files);
    if (outcome != DONE || (*running)->revision == 0) {
        snapshot_unref(*running);
        *running = NULL;
    }
    return outcome;
}

const char *journal_loss(const struct journal *journal)
{
    return journal->loss;
}

void journal_number(struct journal *journal, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        struct entry *entry = (struct entry *)changes->changes[i].after;
        record_numbers *last = entry ? &journal->numbers[entry->unit->rank] : NULL;
        if (entry && !entry->number)
            entry->number = ++*last;
        else if (entry && entry->number > *last)
            *last = entry->number; /* it comes from a file that knows more than the journal */
    }
}

void journal_sizes(const struct journal *journal, struct journal_sizes *sizes)
{
    sizes->journal = (uint64_t)atomic_load(&journal->size);
    sizes->running = (uint64_t)atomic_load(&journal->running_size);
}

bool journal_is_long(const struct journal *journal)
{
    return journal->size > FOLD_AT_LEAST && journal->size > journal->running_size &&
           !journal_has_deferred(journal);
}

void journal_fold_begin(struct journal *journal, const struct snapshot *snapshot,
                        struct journal_fold_job *job)
{
    *job = (struct journal_fold_job){.journal = journal, .snapshot = snapshot_ref(snapshot)};
    job->numbers = xmemdup(journal->numbers, journal->schema->unit_count * sizeof(*job->numbers));
}

void journal_fold_end(struct journal_fold_job *job)
{
    snapshot_unref(job->snapshot);
    free(job->numbers);
    free(job->attachment);
}

static bool write_whole(FILE *stream, const void *arg)
{
    const struct journal_fold_job *job = arg;
    if (!commit_record_write_all(stream, job->journal->schema, job->snapshot, job->numbers))
        return false;
    commit_record_attach(stream, job->journal->schema, job->attachment);
    return !ferror(stream);
}

/* What a new running file covers is history. */
static void put_aside_covered(struct journal *journal, uint64_t revision)
{
    struct dirent **files = NULL;
    int count = scandir(journal->folder, &files, is_journal, by_revision);
    for (int i = 0; i < count; i++) {
        uint64_t first = strtoull(files[i]->d_name + sizeof(JOURNAL_PREFIX) - 1, NULL, 10);
        if (first < revision && !history_keep_journal(journal->folder_fd, files[i]->d_name))
            log_warning(AREA_DATASTORE, "cannot remove %s/%s: %s", journal->folder,
                        files[i]->d_name, strerror(errno));
        free(files[i]);
    }
    free(files);
}

/*
 * Nobody waits for a fold, so commits go first. It sleeps instead of running at a lower priority: a
 * thread of that kind is held up by other programs while it holds what the commits need, such as
 * the lock of the address space.
 */
static void rest(void)
{
    const struct timespec while_others_work = {.tv_nsec = FOLD_REST_NS};
    nanosleep(&while_others_work, NULL);
}

enum outcome journal_fold(struct journal_fold_job *job, struct error *err)
{
    struct journal *journal = job->journal;
    size_t size = 0;
    int fd = state_folder_answers() ? file_begin(journal->folder_fd, RUNNING_TEMPORARY) : -1;
    bool whole = fd >= 0 && record_write_file(fd, write_whole, job, rest, &size);
    if (whole)
        history_keep_running(journal->folder_fd);
    if (fd < 0 || !file_end(journal->folder_fd, RUNNING_FILE, RUNNING_TEMPORARY, fd, whole))
        return fail_file(err, journal, "write", RUNNING_FILE);
    /* Only now that the new file is safe may the journals go that it covers. */
    journal->running_size = (long long)size;
    put_aside_covered(journal, job->snapshot->revision);
    history_trim(journal->folder, job->snapshot->revision);
    log_info(AREA_DATASTORE, "folded the journal at revision %" PRIu64 " (%zu bytes)",
             job->snapshot->revision, size);
    return DONE;
}
