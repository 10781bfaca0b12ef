/*
 * Reading and writing state files.
 */
#include "base/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "base/file.h"
#include "base/record.h"
#include "base/state_folder.h"

/* The buffer size for NAME.kept, and for the first line of a file in text format. */
#define NAME_SIZE 80

/* The minimum delay before a failed write is retried. */
#define RETRY_MS 3000

/* The interval at which a write in progress is checked for hanging. */
#define SLOW_MS 500

#define DAMAGED "It is damaged: its checksum is wrong."

/* A list of waiters in the order of their arrival. */
struct waiters {
    struct state_file_waiter *first, **last;
};

struct state_file {
    const struct state_file_type *type;
    const char *folder;
    void *arg;
    uv_timer_t due; /* Starts the next write, or checks whether the current one is overdue. */
    bool changed;   /* The state has changed since the last write began. */
    bool failing;   /* The last write has failed, and that was logged. */
    struct waiters waiters;
    char damaged[NAME_SIZE]; /* The name that state_file_damaged() returns. */

    /* The fields below describe the write in progress. */
    bool writing, overdue;
    /*
     * A dedicated thread is used instead of libuv's pool, because a hanging disk would exhaust the
     * pool.
     */
    uv_thread_t writer;
    uv_async_t written;
    struct waiters served;
    char *data;
    size_t size;
    enum outcome outcome;
    struct error error;

    unsigned handles; /* After state_file_close(), the number of handles still to be closed. */
};

/* Replace STATE_FILE_SUM in `line` by the checksum of `content`. */
static void put_sum(char *line, const char *content, size_t size)
{
    char sum[sizeof(STATE_FILE_SUM)];
    snprintf(sum, sizeof(sum), "%08" PRIx32,
             (uint32_t)crc32_z(0, (const unsigned char *)content, size));
    memcpy(strstr(line, STATE_FILE_SUM), sum, sizeof(sum) - 1);
}

/* Reading. */

static int open_folder(const struct state_file *file)
{
    return open(file->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Link the file as NAME.kept, so that its content survives the next write. */
static bool keep(const struct state_file *file, int folder)
{
    char name[NAME_SIZE];
    snprintf(name, sizeof(name), "%s.kept", file->type->name);
    if (!state_folder_answers())
        return false;
    unlinkat(folder, name, 0);
    return !linkat(folder, file->type->name, folder, name, 0);
}

/*
 * Parse a file without a checksum, as an earlier release wrote it. The next write adds the
 * checksum.
 */
static enum outcome take_unchecked(struct state_file *file, char *data, size_t size,
                                   struct error *err)
{
    if (!size)
        log_notice(file->type->area,
                   "%s/%s is empty: an earlier release had no %s, or the file is damaged",
                   file->folder, file->type->name, file->type->what);
    const enum outcome outcome = file->type->read(file->arg, data, size, err);
    file->changed = outcome == DONE;
    return outcome;
}

static enum outcome take_text(struct state_file *file, char *data, size_t size, struct error *err)
{
    char line[NAME_SIZE];
    const size_t length = (size_t)snprintf(line, sizeof(line), "%s", file->type->text);
    const size_t start = (size_t)(strstr(line, STATE_FILE_SUM) - line);
    if (!size || (strlen(data) == size && memcmp(data, line, size < start ? size : start) != 0))
        return take_unchecked(file, data, size, err);
    if (size >= length)
        put_sum(line, data + length, size - length);
    if (size < length || memcmp(data, line, length) != 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, DAMAGED);
    return file->type->read(file->arg, data + length, size - length, err);
}

static enum outcome take(struct state_file *file, char *data, size_t size, struct error *err)
{
    size_t length;
    if (file->type->text)
        return take_text(file, data, size, err);
    if (record_is_newer((unsigned char *)data, size))
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "A newer version of noriad wrote it: install that version again.");
    if (!record_check((unsigned char *)data, size, &length) || length != size - RECORD_HEADER_SIZE)
        return fail(err, TAG_OPERATION_FAILED, NULL, DAMAGED);
    return file->type->read(file->arg, data + RECORD_HEADER_SIZE, length, err);
}

static void note_unreadable(struct state_file *file, int folder, const struct error *err)
{
    const struct state_file_type *type = file->type;
    bool kept = folder >= 0 && keep(file, folder);
    log_error(type->area, "the stored %s cannot be read: %s/%s cannot be used as it is: %s%s%s",
              type->what, file->folder, type->name, error_message(err), type->advice ? " " : "",
              type->advice ? type->advice : "");
    if (kept)
        log_notice(type->area, "the file is kept as %s/%s.kept", file->folder, type->name);
    else
        snprintf(file->damaged, sizeof(file->damaged), "%s", type->name);
}

const char *state_file_damaged(const struct state_file *file)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", file->folder, file->damaged);
    return access(path, F_OK) && errno == ENOENT ? NULL : file->damaged;
}

static void load(struct state_file *file)
{
    CLEANUP(error_clear) struct error error = {0};
    size_t size;
    AUTO_CLOSE const int folder = open_folder(file);
    AUTO_FREE char *data =
        folder < 0 ? NULL : file_read_at(folder, file->type->name, file->type->limit, &size);
    if (data)
        take(file, data, size, &error);
    else if (errno != ENOENT)
        fail(&error, TAG_OPERATION_FAILED, NULL, "%s.", strerror(errno));
    if (error.outcome != DONE)
        note_unreadable(file, folder, &error);
}

/* Writing. */

static enum outcome print_text(const struct state_file *file, char **data, size_t *size,
                               struct error *err)
{
    const size_t length = strlen(file->type->text);
    FILE *stream = open_memstream(data, size);
    bool whole = stream && fputs(file->type->text, stream) >= 0 &&
                 file->type->write(stream, file->arg) && !ferror(stream);
    if (stream && !fclose(stream) && whole) {
        put_sum(*data, *data + length, *size - length);
        return DONE;
    }
    if (stream)
        free(*data);
    *data = NULL;
    return fail_memory(err);
}

static void print(struct state_file *file)
{
    const struct state_file_type *type = file->type;
    file->outcome =
        type->text ? print_text(file, &file->data, &file->size, &file->error)
                   : record_frame(&file->data, &file->size, type->write, file->arg, &file->error);
    if (file->outcome == DONE && file->size > type->limit)
        file->outcome = fail(&file->error, TAG_RESOURCE_DENIED, NULL,
                             "there are %zu octets of %s, of which %zu can be stored", file->size,
                             type->what, type->limit);
}

static void put(struct state_file *file)
{
    if (!state_folder_replace(file->folder, file->type->name, file->data, file->size))
        file->outcome = fail(&file->error, TAG_OPERATION_FAILED, NULL, "%s/%s: %s", file->folder,
                             file->type->name, state_folder_strerror(errno));
}

/* Write the file. This runs on the writer thread, or on the core thread in state_file_close(). */
static void write_file(struct state_file *file)
{
    if (file->type->apart)
        print(file);
    if (file->outcome == DONE)
        put(file);
}

static void begin(struct state_file *file)
{
    file->served = file->waiters;
    file->waiters.first = NULL;
    file->changed = false;
    file->outcome = DONE;
    if (!file->type->apart)
        print(file);
}

/* Log a write failure once, and log again when writes have recovered. */
static void report(struct state_file *file, const struct error *result)
{
    const struct state_file_type *type = file->type;
    const bool failed = result->outcome != DONE;
    if (failed == file->failing)
        return;
    file->failing = failed;
    if (failed)
        log_error(type->area, "the %s cannot be stored: %s", type->what, error_message(result));
    else
        log_notice(type->area, "the %s are stored again", type->what);
    if (!failed && type->recovered)
        type->recovered(file->arg);
}

static void answer(struct state_file *file, struct waiters *waiters, const struct error *result)
{
    struct state_file_waiter *waiter = waiters->first, *next;
    waiters->first = NULL;
    report(file, result);
    for (; waiter; waiter = next) {
        struct error error = {0};
        next = waiter->next; /* The callback may free the waiter. */
        if (result->outcome != DONE)
            fail(&error, result->tag, NULL, "%s", error_message(result));
        waiter->stored(waiter, result->outcome, &error);
        error_clear(&error);
    }
    file->changed = file->changed || result->outcome != DONE;
}

/*
 * Clean up after a write, and call its waiters. If the write has timed out, its waiters were
 * already told that it failed, and it will be repeated.
 */
static void finish(struct state_file *file)
{
    if (!file->overdue)
        answer(file, &file->served, &file->error);
    file->overdue = false;
    error_clear(&file->error);
    free(file->data);
    file->data = NULL;
}

static void schedule(struct state_file *file);

static void run_writer(void *arg)
{
    struct state_file *file = arg;
    write_file(file);
    uv_async_send(&file->written);
}

static void join_writer(struct state_file *file)
{
    uv_thread_join(&file->writer);
    uv_unref((uv_handle_t *)&file->written);
    uv_timer_stop(&file->due);
    file->writing = false;
    finish(file);
}

static void on_written(uv_async_t *written)
{
    join_writer(written->data);
    schedule(written->data);
}

/* If the state folder hangs, fail all waiters instead of keeping them waiting. */
static void on_slow(uv_timer_t *timer)
{
    struct state_file *file = timer->data;
    struct error error = {0};
    const char *name;
    if (state_folder_fault(&name) != STATE_FOLDER_HANGS)
        return;
    fail(&error, TAG_OPERATION_FAILED, NULL, "%s/%s: %s", file->folder, file->type->name,
         state_folder_strerror(STATE_FOLDER_HANGS));
    file->overdue = true;
    answer(file, &file->served, &error);
    answer(file, &file->waiters, &error);
    error_clear(&error);
}

static void on_due(uv_timer_t *timer)
{
    struct state_file *file = timer->data;
    begin(file);
    const int error = uv_thread_create(&file->writer, run_writer, file);
    if (error) {
        fail(&file->error, TAG_RESOURCE_DENIED, NULL, "cannot start a thread: %s",
             uv_strerror(error));
        finish(file);
        schedule(file);
        return;
    }
    file->writing = true;
    uv_ref((uv_handle_t *)&file->written);
    uv_timer_start(&file->due, on_slow, SLOW_MS, SLOW_MS);
}

/*
 * Schedule the next write. Even an urgent write starts from a timer, so that it includes all
 * changes of one loop iteration.
 */
static void schedule(struct state_file *file)
{
    unsigned delay = file->type->delay_ms;
    if (file->failing && delay < RETRY_MS)
        delay = RETRY_MS;
    if (file->writing || file->handles)
        return;
    if (file->waiters.first)
        uv_timer_start(&file->due, on_due, 0, 0);
    else if (file->changed && !uv_is_active((uv_handle_t *)&file->due))
        uv_timer_start(&file->due, on_due, delay, 0);
}

void state_file_changed(struct state_file *file)
{
    file->changed = true;
    schedule(file);
}

void state_file_store(struct state_file *file, struct state_file_waiter *waiter)
{
    waiter->next = NULL;
    if (!file->waiters.first)
        file->waiters.last = &file->waiters.first;
    *file->waiters.last = waiter;
    file->waiters.last = &waiter->next;
    schedule(file);
}

/* Opening and closing. */

struct state_file *state_file_open(const struct state_file_type *type, uv_loop_t *loop,
                                   const char *folder, void *arg)
{
    struct state_file *file = xcalloc(1, sizeof(*file));
    /* This cannot fail, because a loop already has its eventfd. */
    uv_async_init(loop, &file->written, on_written);
    file->type = type;
    file->folder = folder;
    file->arg = arg;
    uv_unref((uv_handle_t *)&file->written);
    uv_timer_init(loop, &file->due);
    file->due.data = file->written.data = file;
    snprintf(file->damaged, sizeof(file->damaged), "%s.kept", type->name);
    load(file);
    schedule(file);
    return file;
}

static void on_closed(uv_handle_t *handle)
{
    struct state_file *file = handle->data;
    if (!--file->handles)
        free(file);
}

void state_file_close(struct state_file *file)
{
    if (!file)
        return;
    file->handles = 2;
    if (file->writing)
        join_writer(file);
    bool left = file->changed;
    /* A waiter's callback may request another write. */
    for (; left || file->waiters.first; left = false) {
        begin(file);
        write_file(file);
        finish(file);
    }
    uv_close((uv_handle_t *)&file->due, on_closed);
    uv_close((uv_handle_t *)&file->written, on_closed);
}
