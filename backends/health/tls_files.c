#include "backends/health/tls_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/pem_file.h"
#include "base/offload.h"
#include "privilege/privilege.h"

#define FRESH_FOR HEALTH_SECOND
#define FILE_MAX (16 << 20)

static const char *const secret_leaves[] = {"password-file", "secret-file"};

/* A file that some checks name. */
struct source {
    LIST_ENTRY(source) link;
    unsigned refs;
    bool on_node;           /* A secret's file may lie outside the agent's sandbox. */
    struct child_file file; /* It holds a reference to the content. */
    uint64_t fresh_until;   /* In uv_hrtime() time. */
    size_t room;            /* The size that the next reading expects. */
    struct offload *reading;
    LIST_HEAD(, tls_files) waiting;
};

struct tls_files {
    struct source *sources[PEM_ROLES + COUNT(secret_leaves)];
    const char *leaves[COUNT(secret_leaves)]; /* Those that name the first `secrets` sources. */
    size_t secrets;
    size_t count, read;
    LIST_ENTRY(tls_files) link; /* In sources[read]->waiting, while `waits` is set. */
    bool waits;
    struct check_job *job;
    void (*ready)(struct check_job *job);
};

/* The data of a helper thread. If `size` exceeds `room`, nothing was read. */
struct reading {
    size_t room, size;
    bool on_node;
    int error;
    char data[];
};

static LIST_HEAD(, source) sources;

static struct source *acquire_source(const char *path)
{
    struct source *source = LIST_FIRST(&sources);
    while (source && strcmp(source->file.content->path, path) != 0)
        source = LIST_NEXT(source, link);
    if (!source) {
        source = xcalloc(1, sizeof(*source));
        source->file.content = pem_file_acquire(path);
        LIST_INSERT_HEAD(&sources, source, link);
    }
    source->refs++;
    return source;
}

static void release_source(struct source *source)
{
    if (--source->refs)
        return;
    LIST_REMOVE(source, link);
    offload_cancel(source->reading);
    health_child_forget_file(&source->file);
    pem_file_release(source->file.content);
    free(source);
}

struct tls_files *tls_files_new(const struct lyd_node *config)
{
    struct tls_files files = {0};
    for (size_t i = 0; i < COUNT(secret_leaves); i++) {
        const char *path = leaf_value(config, secret_leaves[i]);
        if (!path)
            continue;
        files.leaves[files.secrets++] = secret_leaves[i];
        files.sources[files.count] = acquire_source(path);
        files.sources[files.count++]->on_node = true;
    }
    for (enum pem_role role = 0; role < PEM_ROLES && leaf_value(config, "verify"); role++) {
        const char *path = pem_file_path(config, role);
        if (path)
            files.sources[files.count++] = acquire_source(path);
    }
    return files.count ? xmemdup(&files, sizeof(files)) : NULL;
}

void tls_files_free(struct tls_files *files)
{
    for (size_t i = 0; files && i < files->count; i++)
        release_source(files->sources[i]);
    free(files);
}

/* Runs on a helper thread. */
static void read_file(const char *path, void *data)
{
    struct reading *reading = data;
    struct stat status;
    AUTO_CLOSE const int fd = reading->on_node
                                  ? privilege_open_file(path)
                                  : open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    ssize_t size = fd < 0 || fstat(fd, &status) ? -1 : status.st_size;
    if (size > 0 && (size_t)size <= reading->room)
        size = read(fd, reading->data, (size_t)size);
    reading->error = size < 0 ? errno : size > FILE_MAX ? EFBIG : 0;
    reading->size = reading->error ? 0 : (size_t)size;
}

static void keep_content(struct source *source, const struct reading *reading)
{
    struct pem_file *content = source->file.content;
    source->fresh_until = uv_hrtime() + FRESH_FOR;
    if (content->error == reading->error && content->size == reading->size &&
        (!content->size || !memcmp(content->data, reading->data, content->size)))
        return;
    pem_file_clear(content, reading->error);
    pem_file_append(content, reading->data, reading->size);
    source->file.known = 0;
}

static void read_next(struct tls_files *files);

static void on_read(void *arg, const void *data)
{
    struct source *source = arg;
    const struct reading *reading = data;
    const int error = reading->error;
    const bool lacks = error == EMFILE || error == ENFILE || error == ENOMEM;
    source->reading = NULL;
    source->room = reading->size;
    if (!lacks && reading->size <= reading->room)
        keep_content(source, reading);
    /* A check that has to wait again goes to the head of the list. */
    for (struct tls_files *next, *files = LIST_FIRST(&source->waiting); files; files = next) {
        next = LIST_NEXT(files, link);
        tls_files_cancel(files);
        if (lacks)
            check_end_errno(files->job, "open", error);
        else
            read_next(files);
    }
}

static bool start_reading(struct source *source, uv_loop_t *loop)
{
    const size_t size = sizeof(struct reading) + source->room;
    AUTO_FREE struct reading *reading = xcalloc(1, size);
    reading->room = source->room;
    reading->on_node = source->on_node;
    const struct offload_call call = {source->file.content->path, read_file, reading, size};
    source->reading = offload_start(loop, &call, on_read, source);
    return source->reading;
}

static void read_next(struct tls_files *files)
{
    while (files->read < files->count && uv_hrtime() < files->sources[files->read]->fresh_until)
        files->read++;
    if (files->read == files->count) {
        files->ready(files->job);
        return;
    }
    struct source *source = files->sources[files->read];
    files->waits = source->reading || start_reading(source, files->job->loop);
    if (files->waits)
        LIST_INSERT_HEAD(&source->waiting, files, link);
    else
        check_end_errno(files->job, "open", errno);
}

void tls_files_read(struct tls_files *files, struct check_job *job,
                    void (*ready)(struct check_job *job))
{
    if (!files) {
        ready(job);
        return;
    }
    files->job = job;
    files->ready = ready;
    files->read = 0;
    read_next(files);
}

bool tls_files_have_new_secret(const struct tls_files *files)
{
    for (size_t i = 0; i < files->secrets; i++) {
        const struct pem_file *content = files->sources[i]->file.content;
        if (content->size &&
            !credentials_match(files->job, files->leaves[i], content->data, content->size))
            return true;
    }
    return false;
}

void tls_files_send(struct tls_files *files, struct health_child *child)
{
    for (size_t i = files ? files->secrets : 0; files && i < files->count; i++)
        health_child_send_file(child, &files->sources[i]->file);
}

const char *tls_files_cancel(struct tls_files *files)
{
    if (!files || !files->waits)
        return NULL;
    files->waits = false;
    LIST_REMOVE(files, link);
    return files->sources[files->read]->file.content->path;
}
