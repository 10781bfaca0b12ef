/*
 * Whole configurations in files of their own.
 */
#include "agent/datastore/stored.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/commit_record.h"
#include "base/file.h"
#include "base/state_folder.h"

static enum outcome fail_file(struct error *err, const char *what, const char *folder,
                              const char *name)
{
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot %s %s/%s: %s.", what, folder, name,
                state_folder_strerror(errno));
}

struct whole {
    const struct schema *schema;
    const struct snapshot *snapshot;
    record_numbers *numbers;
};

static bool write_whole(FILE *stream, const void *arg)
{
    const struct whole *whole = arg;
    return commit_record_write_all(stream, whole->schema, whole->snapshot, whole->numbers);
}

enum outcome stored_write(const struct schema *schema, const char *folder, const char *name,
                          const struct snapshot *snapshot, struct error *err)
{
    AUTO_FREE char *data = NULL;
    size_t size;
    /* The highest numbers are the journal's to know. */
    struct whole whole = {schema, snapshot, xcalloc(schema->unit_count, sizeof(*whole.numbers))};
    enum outcome outcome = record_frame(&data, &size, write_whole, &whole, err);
    free(whole.numbers);
    if (outcome == DONE && !state_folder_replace(folder, name, data, size))
        return fail_file(err, "write", folder, name);
    return outcome;
}

/* data is ended by a zero byte, and so is the payload, which is the last thing in it. */
static enum outcome read_record(const struct schema *schema, const char *data, size_t size,
                                struct snapshot **snapshot, struct error *err)
{
    AUTO_SNAPSHOT struct snapshot *nothing = NULL;
    struct foreign foreign = {0};
    AUTO_FREE record_numbers *numbers = xcalloc(schema->unit_count, sizeof(*numbers));
    enum outcome outcome = snapshot_new_empty(schema, &nothing, err);
    if (outcome == DONE)
        outcome = commit_record_replay(schema, nothing, data + RECORD_HEADER_SIZE,
                                       size - RECORD_HEADER_SIZE, numbers, &foreign, snapshot, err);
    if (outcome == DONE && foreign.count) {
        outcome = fail(err, TAG_OPERATION_FAILED, NULL, "%s", foreign.entries[0].reason);
        snapshot_unref(*snapshot);
        *snapshot = NULL;
    }
    foreign_clear(&foreign);
    return outcome;
}

enum outcome stored_read(const struct schema *schema, const char *folder, const char *name,
                         struct snapshot **snapshot, struct error *err)
{
    AUTO_FREE char *data = NULL;
    size_t size = 0, length;
    *snapshot = NULL;
    AUTO_CLOSE int folder_fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    AUTO_CLOSE int fd = folder_fd < 0 ? -1 : openat(folder_fd, name, O_RDONLY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT)
        return DONE;
    if (fd < 0 || !file_read(fd, SIZE_MAX - 1, &data, &size))
        return fail_file(err, "read", folder, name);
    if (!record_check((unsigned char *)data, size, &length) || length + RECORD_HEADER_SIZE != size)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "%s/%s is damaged in its record at offset 0: restore the file from a "
                    "backup, or remove it to go on without it.",
                    folder, name);
    CLEANUP(error_clear) struct error cause = {0};
    if (read_record(schema, data, size, snapshot, &cause) == DONE)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, cause.path,
                "%s/%s: the record at offset 0 cannot be taken over: %s%s", folder, name,
                error_message(&cause),
                commit_record_advice(schema, data + RECORD_HEADER_SIZE, length));
}

enum outcome stored_remove(const char *folder, const char *name, struct error *err)
{
    return state_folder_remove(folder, name) ? DONE : fail_file(err, "remove", folder, name);
}
