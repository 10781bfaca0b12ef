#include "base/offload.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/alloc.h"
#include "base/milliseconds.h"
#include "base/stall.h"
#include "base/task.h"
#include "base/thread.h"

#define LANE_THREADS 4
#define LANES_MAX 1024

/*
 * The polling interval while waiting for a call. The timeout is measured by counting these polls,
 * so that time in which the whole process was suspended does not count.
 */
#define LOOK_MS 250

struct offload {
    TAILQ_ENTRY(offload) link;
    struct lane *lane; /* The queue that holds the call, or NULL once the call has returned. */
    unsigned refs;     /* The caller and the queue (`lane`) each hold a reference. */
    bool queued, abandoned;
    _Atomic pid_t task; /* The helper's thread ID while it runs `function`, else 0. */
    const char *subject;
    void (*function)(const char *subject, void *data);
    void (*done)(void *arg, const void *data); /* NULL if the caller blocks for the result. */
    void *arg;
    uv_async_t wake;
    size_t size;
    max_align_t data[]; /* The call's data, followed by the subject. */
};

/*
 * A lane is the queue and thread pool for the calls on paths in one folder. It exists while one of
 * these calls runs.
 */
struct lane {
    LIST_ENTRY(lane) link;
    TAILQ_HEAD(, offload) queued, running;
    unsigned threads;
};

static struct {
    pthread_mutex_t lock; /* Guards all queues and jobs, except the data of a running job. */
    pthread_cond_t returned;
    LIST_HEAD(, lane) lanes;
    unsigned lane_count;
} all = {.lock = PTHREAD_MUTEX_INITIALIZER, .returned = PTHREAD_COND_INITIALIZER};

/* The per-folder queues of calls (lanes). The caller of these functions holds all.lock. */

static size_t folder_length(const char *subject)
{
    const char *slash = strrchr(subject, '/');
    return slash ? (size_t)(slash - subject) : strlen(subject);
}

static struct lane *open_lane(const char *subject)
{
    const size_t length = folder_length(subject);
    struct lane *lane;
    for (lane = LIST_FIRST(&all.lanes); lane; lane = LIST_NEXT(lane, link)) {
        const char *other = TAILQ_FIRST(&lane->running)->subject;
        if (folder_length(other) == length && !strncmp(other, subject, length))
            return lane;
    }
    if (all.lane_count == LANES_MAX)
        return NULL;
    lane = xcalloc(1, sizeof(*lane));
    TAILQ_INIT(&lane->queued);
    TAILQ_INIT(&lane->running);
    LIST_INSERT_HEAD(&all.lanes, lane, link);
    all.lane_count++;
    return lane;
}

static void leave_lane(struct lane *lane)
{
    if (--lane->threads)
        return;
    LIST_REMOVE(lane, link);
    all.lane_count--;
    free(lane);
}

static struct offload *find_running(const struct lane *lane, const char *subject)
{
    struct offload *job = TAILQ_FIRST(&lane->running);
    while (job && strcmp(job->subject, subject) != 0)
        job = TAILQ_NEXT(job, link);
    return job;
}

static struct offload *take_next(struct lane *lane)
{
    struct offload *job = TAILQ_FIRST(&lane->queued);
    while (job && find_running(lane, job->subject))
        job = TAILQ_NEXT(job, link);
    if (job) {
        job->queued = false;
        TAILQ_REMOVE(&lane->queued, job, link);
        TAILQ_INSERT_TAIL(&lane->running, job, link);
    }
    return job;
}

/* Jobs. */

/*
 * Drop a reference to a job. The data are wiped, as they may hold a password. The caller holds
 * all.lock.
 */
static void unref(struct offload *job)
{
    if (--job->refs)
        return;
    explicit_bzero(job->data, job->size);
    free(job);
}

static void *run(void *arg)
{
    struct offload *job = arg;
    pthread_mutex_lock(&all.lock);
    struct lane *lane = job->lane;
    for (struct offload *next; job; job = next) {
        pthread_mutex_unlock(&all.lock);
        stall_work_begin("helper");
        stall_wait_begin(job->subject);
        job->task = gettid();
        job->function(job->subject, job->data);
        job->task = 0;
        stall_work_end();
        pthread_mutex_lock(&all.lock);
        TAILQ_REMOVE(&lane->running, job, link);
        job->lane = NULL;
        if (!job->done)
            pthread_cond_broadcast(&all.returned);
        else if (!job->abandoned)
            uv_async_send(&job->wake);
        next = take_next(lane);
        unref(job);
    }
    leave_lane(lane);
    pthread_mutex_unlock(&all.lock);
    return NULL;
}

static struct offload *new_job(const struct offload_call *call)
{
    const size_t length = strlen(call->subject) + 1;
    struct offload *job = calloc(1, sizeof(*job) + call->size + length);
    if (!job) /* The data may be a whole file. */
        return NULL;
    if (call->size)
        memcpy(job->data, call->data, call->size);
    job->subject = memcpy((char *)job->data + call->size, call->subject, length);
    job->function = call->function;
    job->size = call->size;
    job->refs = 1;
    return job;
}

/* Start or queue a job. Return false if no thread is available. The caller holds all.lock. */
static bool submit(struct offload *job)
{
    struct lane *lane = open_lane(job->subject);
    if (!lane)
        return false;
    job->queued = lane->threads == LANE_THREADS || find_running(lane, job->subject);
    if (job->queued) {
        TAILQ_INSERT_TAIL(&lane->queued, job, link);
    } else {
        lane->threads++;
        if (thread_start_detached(run, job)) {
            leave_lane(lane);
            return false;
        }
        TAILQ_INSERT_TAIL(&lane->running, job, link);
    }
    job->lane = lane;
    job->refs++;
    return true;
}

/* Mark a job as abandoned, and unqueue it if it has not started. The caller holds all.lock. */
static void abandon(struct offload *job)
{
    job->abandoned = true;
    if (job->lane && job->queued) {
        TAILQ_REMOVE(&job->lane->queued, job, link);
        job->refs--;
    }
}

/* Blocking calls. */

/*
 * Return the running job that `job` waits for. That is the running job with the same subject, which
 * may be `job` itself. If there is none, all threads are busy, and the job that started last is
 * returned.
 */
static const struct offload *find_awaited(const struct offload *job)
{
    const struct offload *awaited = find_running(job->lane, job->subject);
    if (!awaited)
        for (awaited = TAILQ_FIRST(&job->lane->running); TAILQ_NEXT(awaited, link);)
            awaited = TAILQ_NEXT(awaited, link);
    return awaited;
}

static bool sleeps(const struct offload *job)
{
    const pid_t task = job->task;
    return task && task_state(task) != TASK_RUNS && job->task;
}

/* Wait for a job, and return whether it has finished. The caller holds all.lock. */
static bool await(const struct offload *job, unsigned limit_ms, const atomic_bool *hurry)
{
    const struct offload *first = find_awaited(job);
    if (first->abandoned && sleeps(first))
        return false;
    for (unsigned slept = 0; job->lane && slept < limit_ms;) {
        const int64_t look = milliseconds_now() + LOOK_MS;
        while (job->lane && thread_wait_until(&all.returned, &all.lock, look))
            continue;
        if (job->lane && sleeps(find_awaited(job)))
            slept += hurry && *hurry ? limit_ms : LOOK_MS;
    }
    return !job->lane;
}

/*
 * Stop waiting for a job, but leave it queued so that it still runs. An earlier abandoned job with
 * the same subject is removed from the queue. The caller holds all.lock.
 */
static void leave_queued(struct offload *job)
{
    struct offload *earlier = TAILQ_FIRST(&job->lane->queued);
    while (earlier && !(earlier->abandoned && !strcmp(earlier->subject, job->subject)))
        earlier = TAILQ_NEXT(earlier, link);
    job->abandoned = true;
    if (earlier) {
        TAILQ_REMOVE(&job->lane->queued, earlier, link);
        unref(earlier);
    }
}

static bool call_and_wait(const struct offload_call *call, unsigned limit_ms,
                          const atomic_bool *hurry, bool latest)
{
    struct offload *job = new_job(call);
    if (!job)
        return false;
    stall_progress();
    pthread_mutex_lock(&all.lock);
    const int error = !submit(job) ? EAGAIN : await(job, limit_ms, hurry) ? 0 : ETIMEDOUT;
    if (error && latest && job->lane)
        leave_queued(job);
    else if (error)
        abandon(job);
    else if (call->size)
        memcpy(call->data, job->data, call->size);
    unref(job);
    pthread_mutex_unlock(&all.lock);
    errno = error;
    return !error;
}

bool offload_wait(const struct offload_call *call, unsigned limit_ms, const atomic_bool *hurry)
{
    return call_and_wait(call, limit_ms, hurry, false);
}

bool offload_wait_latest(const struct offload_call *call, unsigned limit_ms)
{
    return call_and_wait(call, limit_ms, NULL, true);
}

/* Asynchronous calls from an event loop. */

static void on_closed(uv_handle_t *wake)
{
    pthread_mutex_lock(&all.lock);
    unref(wake->data);
    pthread_mutex_unlock(&all.lock);
}

void offload_cancel(struct offload *job)
{
    if (!job)
        return;
    pthread_mutex_lock(&all.lock);
    abandon(job);
    pthread_mutex_unlock(&all.lock);
    uv_close((uv_handle_t *)&job->wake, on_closed);
}

static void on_returned(uv_async_t *wake)
{
    struct offload *job = wake->data;
    /* `job` stays valid below: it is freed at the end of this loop iteration. */
    offload_cancel(job);
    job->done(job->arg, job->data);
}

struct offload *offload_start(uv_loop_t *loop, const struct offload_call *call,
                              void (*done)(void *arg, const void *data), void *arg)
{
    struct offload *job = new_job(call);
    if (!job)
        return NULL;
    /* This cannot fail, because a loop already has its eventfd. */
    uv_async_init(loop, &job->wake, on_returned);
    job->wake.data = job;
    job->done = done;
    job->arg = arg;
    pthread_mutex_lock(&all.lock);
    const bool submitted = submit(job);
    pthread_mutex_unlock(&all.lock);
    if (submitted)
        return job;
    offload_cancel(job);
    errno = EAGAIN;
    return NULL;
}

bool offload_hangs(const struct offload *job)
{
    pthread_mutex_lock(&all.lock);
    const bool hangs = job->lane && sleeps(find_awaited(job));
    pthread_mutex_unlock(&all.lock);
    return hangs;
}
