#include "base/state_folder.h"

#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uv.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/milliseconds.h"
#include "base/offload.h"
#include "base/thread.h"
#include "base/write_probe.h"

/*
 * A storage snapshot, such as LVM's, freezes a file system for a moment. Writes wait this long for
 * the thaw.
 */
#define THAW_MS 1500
#define THAW_POLL_MS 50

/* A write within this time after a successful probe needs no new probe. */
#define FRESH_MS 10

/* The longest time for which state_folder_check() waits. */
#define CHECK_MS 1000

/*
 * How long a failed write is reported as a fault of the state folder, unless a retry succeeds
 * first.
 */
#define FAILURE_MS 30000

/*
 * The state of this module. It is never freed, and the probing thread is never joined, because that
 * thread may hang. Times come from milliseconds_now().
 */
static struct {
    pthread_mutex_t lock; /* Guards all fields below. */
    uv_cond_t wake, probed;
    bool has_prober;
    char file[PATH_MAX]; /* The file to probe, or "" if no folder is watched. */
    uint64_t asked, answered;
    bool wants_room; /* The next probe also checks for free space. */
    int error;       /* The result of the last probe. */
    int64_t error_since, probed_at;
    struct state_write *writes; /* The writes in progress, including the probe. */
    struct {
        const char *name; /* NULL if there is no failure. */
        int error;
        int64_t time;
    } failure; /* The last write that failed although the probe succeeded. */
} folder = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* Probing. The caller of these functions holds folder.lock, except for run_prober(). */

static void add_write(struct state_write *write, const char *name)
{
    *write = (struct state_write){folder.writes, name, milliseconds_now()};
    folder.writes = write;
}

static void remove_write(const struct state_write *write)
{
    struct state_write **place = &folder.writes;
    while (*place != write)
        place = &(*place)->next;
    *place = write->next;
}

static bool is_overdue(void)
{
    for (const struct state_write *write = folder.writes; write; write = write->next)
        if (milliseconds_now() - write->begun >= STATE_FOLDER_OVERDUE_MS)
            return true;
    return false;
}

static bool awaits_thaw(void)
{
    return folder.error == WRITE_PROBE_FROZEN && folder.probed_at - folder.error_since < THAW_MS;
}

static int present_error(void)
{
    if (!*folder.file)
        return 0;
    if (is_overdue())
        return STATE_FOLDER_HANGS;
    if (folder.error == WRITE_PROBE_FROZEN)
        return awaits_thaw() ? 0 : STATE_FOLDER_HANGS;
    return folder.error;
}

static void probe(void)
{
    struct state_write write;
    char file[PATH_MAX];
    const uint64_t asked = folder.asked;
    const bool room = folder.wants_room || folder.error;
    memcpy(file, folder.file, sizeof(file));
    folder.wants_room = false;
    add_write(&write, STATE_FOLDER_LOCK);
    pthread_mutex_unlock(&folder.lock);
    const int error = *file ? write_probe(file, room) : 0;
    pthread_mutex_lock(&folder.lock);
    remove_write(&write);
    folder.probed_at = milliseconds_now();
    if (error != folder.error) {
        folder.error_since = folder.probed_at;
        folder.failure.name = NULL;
    }
    folder.error = error;
    folder.answered = asked;
    uv_cond_broadcast(&folder.probed);
}

static void *run_prober(void *arg)
{
    pthread_mutex_lock(&folder.lock);
    for (;;) {
        while (folder.answered == folder.asked)
            uv_cond_wait(&folder.wake, &folder.lock);
        probe();
    }
    return NULL;
}

/* Start the probing thread. Return 0 or an errno value. */
static int start_prober(void)
{
    if (uv_cond_init(&folder.wake) || uv_cond_init(&folder.probed))
        return ENOMEM;
    const int error = thread_start_detached(run_prober, NULL);
    folder.has_prober = !error;
    return error;
}

static void rest(void)
{
    uv_cond_timedwait(&folder.probed, &folder.lock, THAW_POLL_MS * UINT64_C(1000000));
}

/*
 * Ask the probing thread to test the folder. Wait for its result until `deadline`, or until any
 * write has taken longer than STATE_FOLDER_OVERDUE_MS.
 */
static void ask(bool room, int64_t deadline)
{
    if (!*folder.file)
        return;
    const uint64_t number = ++folder.asked;
    folder.wants_room = folder.wants_room || room;
    uv_cond_signal(&folder.wake);
    while (folder.answered < number && milliseconds_now() < deadline && !is_overdue())
        rest();
}

/* Opening and closing, and the check that precedes each write. */

bool state_folder_open(const char *path)
{
    pthread_mutex_lock(&folder.lock);
    const int error = folder.has_prober ? 0 : start_prober();
    if (!error)
        snprintf(folder.file, sizeof(folder.file), "%s/" STATE_FOLDER_LOCK, path);
    ask(true, INT64_MAX);
    pthread_mutex_unlock(&folder.lock);
    errno = error;
    return !error;
}

void state_folder_close(void)
{
    pthread_mutex_lock(&folder.lock);
    *folder.file = '\0';
    folder.failure.name = NULL;
    pthread_mutex_unlock(&folder.lock);
}

bool state_folder_answers(void)
{
    pthread_mutex_lock(&folder.lock);
    if (folder.error || milliseconds_now() - folder.probed_at >= FRESH_MS)
        ask(false, INT64_MAX);
    while (*folder.file && awaits_thaw() && !is_overdue()) {
        pthread_mutex_unlock(&folder.lock);
        uv_sleep(THAW_POLL_MS);
        pthread_mutex_lock(&folder.lock);
        ask(false, INT64_MAX);
    }
    const bool answers = present_error() != STATE_FOLDER_HANGS;
    pthread_mutex_unlock(&folder.lock);
    if (!answers)
        errno = STATE_FOLDER_HANGS;
    return answers;
}

bool state_write_begin(struct state_write *write, const char *name)
{
    if (!state_folder_answers())
        return false;
    pthread_mutex_lock(&folder.lock);
    add_write(write, name);
    pthread_mutex_unlock(&folder.lock);
    return true;
}

bool state_write_end(struct state_write *write, bool written)
{
    const int error = errno;
    pthread_mutex_lock(&folder.lock);
    remove_write(write);
    if (!written)
        ask(true, milliseconds_now() + CHECK_MS);
    if (!written && !folder.error) {
        folder.failure.name = write->name;
        folder.failure.error = error;
        folder.failure.time = milliseconds_now();
    } else if (written && folder.failure.name && !strcmp(folder.failure.name, write->name)) {
        folder.failure.name = NULL;
    }
    pthread_mutex_unlock(&folder.lock);
    errno = error;
    return written;
}

/* Replace a file in the state folder, or remove it if `data` is NULL. */
static bool change_file(const char *path, const char *name, const char *data, size_t size)
{
    struct state_write write;
    char temporary[NAME_MAX + 1];
    snprintf(temporary, sizeof(temporary), "%s.new", name);
    if (!state_write_begin(&write, name))
        return false;
    AUTO_CLOSE const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool changed =
        fd >= 0 && (data ? file_replace(fd, name, temporary, data, size) : file_remove(fd, name));
    return state_write_end(&write, changed);
}

bool state_folder_replace(const char *path, const char *name, const char *data, size_t size)
{
    return change_file(path, name, data ? data : "", size);
}

bool state_folder_remove(const char *path, const char *name)
{
    return change_file(path, name, NULL, 0);
}

/* Writes on behalf of the core thread. */

struct change {
    char path[PATH_MAX];
    const char *name;
    bool (*make)(int folder, const char *data, size_t size);
    int error;
    size_t size;
    char data[];
};

static bool has_overdue_write(void)
{
    pthread_mutex_lock(&folder.lock);
    const bool overdue = is_overdue();
    pthread_mutex_unlock(&folder.lock);
    return overdue;
}

static void make_change(const char *subject, void *data)
{
    struct change *change = data;
    struct state_write write;
    /*
     * If an earlier write hangs, wait until it has finished. Otherwise state_write_begin() would
     * reject this write, and the earlier write's outdated content could remain.
     */
    while (has_overdue_write())
        uv_sleep(THAW_POLL_MS);
    const int fd = open(change->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const char *content = change->size ? change->data : NULL;
    const bool made = fd >= 0 && state_write_begin(&write, change->name) &&
                      state_write_end(&write, change->make(fd, content, change->size));
    change->error = made ? 0 : errno;
    if (fd >= 0)
        close(fd);
}

bool state_folder_change(const char *path, const char *name, const char *data, size_t size,
                         bool (*change)(int folder, const char *data, size_t size))
{
    char file[PATH_MAX];
    AUTO_FREE struct change *job = malloc(sizeof(*job) + size);
    if (!job)
        return false;
    *job = (struct change){.name = name, .make = change, .size = size};
    snprintf(job->path, sizeof(job->path), "%s", path);
    snprintf(file, sizeof(file), "%s/%s", path, name);
    if (size)
        memcpy(job->data, data, size);
    const struct offload_call call = {file, make_change, job, sizeof(*job) + size};
    if (!offload_wait_latest(&call, has_overdue_write() ? 0 : STATE_FOLDER_OVERDUE_MS))
        job->error = errno == ETIMEDOUT ? STATE_FOLDER_HANGS : errno;
    errno = job->error;
    return !job->error;
}

/* Queries on the folder's health. */

void state_folder_probe(void)
{
    pthread_mutex_lock(&folder.lock);
    ask(true, 0);
    pthread_mutex_unlock(&folder.lock);
}

int state_folder_check(void)
{
    pthread_mutex_lock(&folder.lock);
    if (folder.error)
        ask(true, milliseconds_now() + CHECK_MS);
    const int error = present_error();
    pthread_mutex_unlock(&folder.lock);
    return error;
}

int state_folder_fault(const char **name)
{
    pthread_mutex_lock(&folder.lock);
    int error = present_error();
    *name = !error && milliseconds_now() - folder.failure.time < FAILURE_MS ? folder.failure.name
                                                                            : NULL;
    if (*name)
        error = folder.failure.error;
    pthread_mutex_unlock(&folder.lock);
    return error;
}

const char *state_folder_strerror(int error)
{
    return error == STATE_FOLDER_HANGS ? "The file system is frozen, or its disk does not answer"
                                       : strerror(error);
}
