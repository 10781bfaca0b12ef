/*
 * State files.
 */
#include "base/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/record.h"

/* Room for the name of a file beside the place. */
#define NAME_SIZE 80

/* Between a write that failed and the next attempt, at least. */
#define RETRY_MS 3000

/* Waiters in the order in which they came. */
struct waiters {
    struct state_file_waiter *first, **last;
};

struct state_file {
    const struct state_file_type *type;
    const char *folder;
    void *arg;
    uv_loop_t *loop;
    uv_timer_t due; /* runs while something is to be stored, and nothing is being written */
    bool changed;   /* since the last write began */
    bool failing;   /* the last write did; that was told */
    struct waiters waiters;

    /* The write under way. */
    uv_work_t work;
    bool writing;
    uv_sem_t written; /* the helper thread has ended it */
    struct waiters served;
    char *data;
    size_t size;
    enum outcome outcome;
    struct error error;

    unsigned handles; /* that are not closed yet, once the end has begun */
};

/* Reading. */

static int open_folder(const struct state_file *file)
{
    return open(file->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Under another name, so that it outlives the next write. */
static bool keep(const struct state_file *file, int folder)
{
    char name[NAME_SIZE];
    snprintf(name, sizeof(name), "%s.kept", file->type->name);
    unlinkat(folder, name, 0);
    return !linkat(folder, file->type->name, folder, name, 0);
}

static enum outcome take(struct state_file *file, char *data, size_t size, struct error *err)
{
    size_t length;
    if (file->type->text)
        return file->type->read(file->arg, data, size, err);
    if (record_is_newer((unsigned char *)data, size))
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "A newer version of noriad wrote it: install that version again.");
    if (!record_check((unsigned char *)data, size, &length) || length != size - RECORD_HEADER_SIZE)
        return fail(err, TAG_OPERATION_FAILED, NULL, "It is damaged: its checksum is wrong.");
    return file->type->read(file->arg, data + RECORD_HEADER_SIZE, length, err);
}

static void log_unreadable(const struct state_file *file, int folder, const struct error *err)
{
    const struct state_file_type *type = file->type;
    bool kept = folder >= 0 && keep(file, folder);
    log_error(type->area, "the stored %s cannot be read: %s/%s cannot be used as it is: %s%s%s",
              type->what, file->folder, type->name, error_message(err), type->advice ? " " : "",
              type->advice ? type->advice : "");
    if (kept)
        log_notice(type->area, "the file is kept as %s/%s.kept", file->folder, type->name);
}

static void load(struct state_file *file)
{
    struct error error = {0};
    size_t size;
    int folder = open_folder(file);
    char *data =
        folder < 0 ? NULL : file_read_at(folder, file->type->name, file->type->limit, &size);
    if (data)
        take(file, data, size, &error);
    else if (errno != ENOENT)
        fail(&error, TAG_OPERATION_FAILED, NULL, "%s.", strerror(errno));
    if (error.outcome != DONE)
        log_unreadable(file, folder, &error);
    error_clear(&error);
    free(data);
    if (folder >= 0)
        close(folder);
}

/* Writing. */

static enum outcome print_text(const struct state_file *file, char **data, size_t *size,
                               struct error *err)
{
    FILE *stream = open_memstream(data, size);
    bool whole = stream && file->type->write(stream, file->arg) && !ferror(stream);
    if (stream && !fclose(stream) && whole)
        return DONE;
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
    char temporary[NAME_SIZE];
    snprintf(temporary, sizeof(temporary), "%s.new", file->type->name);
    int folder = open_folder(file);
    if (folder < 0 || !file_replace(folder, file->type->name, temporary, file->data, file->size))
        file->outcome = fail(&file->error, TAG_OPERATION_FAILED, NULL, "%s/%s: %s", file->folder,
                             file->type->name, strerror(errno));
    if (folder >= 0)
        close(folder);
}

/* Helper thread, or the core's at the end. */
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

/* Say it once, until it works again. */
static void report(struct state_file *file)
{
    const struct state_file_type *type = file->type;
    if (file->outcome != DONE && !file->failing)
        log_error(type->area, "the %s cannot be stored: %s", type->what,
                  error_message(&file->error));
    else if (file->outcome == DONE && file->failing)
        log_notice(type->area, "the %s are stored again", type->what);
    file->failing = file->outcome != DONE;
}

/* A write has ended. */
static void finish(struct state_file *file)
{
    struct state_file_waiter *waiter = file->served.first, *next;
    file->served.first = NULL;
    report(file);
    for (; waiter; waiter = next) {
        struct error error = {0};
        next = waiter->next; /* the waiter may go */
        if (file->outcome != DONE)
            fail(&error, file->error.tag, NULL, "%s", error_message(&file->error));
        waiter->stored(waiter, file->outcome, &error);
        error_clear(&error);
    }
    file->changed = file->changed || file->outcome != DONE;
    error_clear(&file->error);
    free(file->data);
    file->data = NULL;
}

static void schedule(struct state_file *file);

static void write_in_pool(uv_work_t *work)
{
    struct state_file *file = work->data;
    write_file(file);
    uv_sem_post(&file->written);
}

static void release(struct state_file *file)
{
    if (--file->handles)
        return;
    uv_sem_destroy(&file->written);
    free(file);
}

static void on_written(uv_work_t *work, int status)
{
    struct state_file *file = work->data;
    if (file->handles) { /* state_file_close() has seen to the rest */
        release(file);
        return;
    }
    uv_sem_wait(&file->written);
    file->writing = false;
    finish(file);
    schedule(file);
}

static void on_due(uv_timer_t *timer)
{
    struct state_file *file = timer->data;
    begin(file);
    file->writing = true;
    uv_queue_work(file->loop, &file->work, write_in_pool, on_written);
}

/* A write begins from the loop, so that it has all that one turn of it changes. */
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

/* Start and end. */

struct state_file *state_file_open(const struct state_file_type *type, uv_loop_t *loop,
                                   const char *folder, void *arg)
{
    struct state_file *file = calloc(1, sizeof(*file));
    if (!file || uv_sem_init(&file->written, 0)) {
        free(file);
        return NULL;
    }
    file->type = type;
    file->folder = folder;
    file->arg = arg;
    file->loop = loop;
    uv_timer_init(loop, &file->due);
    file->due.data = file->work.data = file;
    load(file);
    return file;
}

static void on_closed(uv_handle_t *due)
{
    release(due->data);
}

void state_file_close(struct state_file *file)
{
    if (!file)
        return;
    file->handles = 1 + file->writing; /* on_written() is still to come */
    if (file->writing) {
        uv_sem_wait(&file->written);
        finish(file);
    }
    bool left = file->changed;
    for (; left || file->waiters.first; left = false) { /* who is told may ask for another write */
        begin(file);
        write_file(file);
        finish(file);
    }
    uv_close((uv_handle_t *)&file->due, on_closed);
}
