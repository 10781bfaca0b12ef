#include "backends/health/io/blocking.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/crypto.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/milliseconds.h"
#include "base/thread.h"
#include "base/timer.h"

/* The limits on all threads, and on those that wait for work. */
#define THREADS_MAX 1024
#define IDLE_MAX 16

/* How long a dialogue may go on after its run, and how long the process's end waits for threads. */
#define LEAVE_MS 500
#define END_MS 2000

/* What a thread tells the event loop. */
struct report {
    bool ended, returned;
    enum check_ending ending;
    enum reason reason;
    bool unheard, refused, crowded;
    struct check_certificate certificate;
    char error[CHECK_ERROR_SIZE];
};

struct blocking {
    /* Only the event loop uses these fields. */
    void (*free_parameters)(void *parameters);
    struct check_job *job; /* The run that awaits its result, or NULL. */
    uv_timer_t *timer;     /* Cuts a dialogue that outlasts its run. */
    bool busy;             /* A dialogue has not returned yet. */
    bool deferred;         /* That dialogue is an earlier run's, and `job` waits for its return. */
    bool freed;            /* The check is to be freed at that return. */
    /* These fields are the thread's while `busy` is set. */
    blocking_talk *talk;
    struct tls_settings *tls;
    struct check_job copy;
    struct check_target target; /* It owns its `director`. */
    bool crowded;
    /* pool.lock guards these fields. */
    STAILQ_ENTRY(blocking) link; /* In pool.work or pool.reports. */
    struct report report;
    int socket; /* A duplicate, or -1: the library may close its descriptor at any time. */
    /* These fields need no lock. */
    const char *_Atomic phase;
    atomic_bool cut;
};

static struct {
    pthread_mutex_t lock; /* Guards all fields. */
    pthread_cond_t has_work, thread_ended;
    STAILQ_HEAD(, blocking) work, reports;
    unsigned threads;
    unsigned dialogues; /* Those that have not returned. Each has a thread. */
    uv_async_t *wake;   /* NULL before the first run, and when the threads are to end. */
} pool = {.lock = PTHREAD_MUTEX_INITIALIZER,
          .has_work = PTHREAD_COND_INITIALIZER,
          .thread_ended = PTHREAD_COND_INITIALIZER,
          .work = STAILQ_HEAD_INITIALIZER(pool.work),
          .reports = STAILQ_HEAD_INITIALIZER(pool.reports)};

/* -- The threads ------------------------------------------------------------------------------- */

/* The check whose dialogue this thread holds. */
static thread_local struct blocking *current;

bool blocking_set_socket(int fd)
{
    const int duplicate = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 0);
    if (fd >= 0 && duplicate < 0)
        return false;
    pthread_mutex_lock(&pool.lock);
    const int last = current->socket;
    current->socket = duplicate;
    pthread_mutex_unlock(&pool.lock);
    if (last >= 0)
        close(last);
    return true;
}

void blocking_set_phase(const char *phase)
{
    current->phase = phase;
}

bool blocking_is_cut(void)
{
    return current->cut;
}

bool blocking_wait(short events)
{
    struct pollfd socket = {.fd = current->socket, .events = events};
    while (!current->cut && poll(&socket, 1, LEAVE_MS) <= 0)
        continue;
    return !current->cut;
}

/* Have the event loop read the report. The caller holds the lock, and then fills the report in. */
static struct report *post_report(void)
{
    if (!current->report.ended)
        STAILQ_INSERT_TAIL(&pool.reports, current, link);
    if (pool.wake)
        uv_async_send(pool.wake);
    return &current->report;
}

static void on_ended(struct check_job *job, const struct check_result *result)
{
    struct report report = {.ended = true,
                            .ending = result->ending,
                            .reason = job->reason,
                            .unheard = job->unheard,
                            .refused = job->refused,
                            .crowded = current->crowded,
                            .certificate = job->certificate};
    snprintf(report.error, sizeof(report.error), "%s", result->error ? result->error : "");
    if (result->ending == CHECK_FAILED && tls_settings_excuse(current->tls, report.error))
        report.ending = CHECK_UNABLE;
    pthread_mutex_lock(&pool.lock);
    *post_report() = report;
    pthread_mutex_unlock(&pool.lock);
}

static void on_crowded(struct check_job *job)
{
    current->crowded = true;
}

static const struct check_runner runner = {.ended = on_ended, .crowded = on_crowded};

/* Wait for a dialogue. Return NULL if the thread is not needed. The caller holds the lock. */
static struct blocking *take_work(void)
{
    while (STAILQ_EMPTY(&pool.work) && pool.wake && pool.threads <= pool.dialogues + IDLE_MAX)
        pthread_cond_wait(&pool.has_work, &pool.lock);
    struct blocking *first = STAILQ_FIRST(&pool.work);
    if (first)
        STAILQ_REMOVE_HEAD(&pool.work, link);
    return first;
}

static void *run_thread(void *unused)
{
    pthread_mutex_lock(&pool.lock);
    while ((current = take_work())) {
        pthread_mutex_unlock(&pool.lock);
        tls_settings_impose(current->tls);
        current->talk(&current->copy);
        blocking_set_socket(-1);
        pthread_mutex_lock(&pool.lock);
        pool.dialogues--;
        post_report()->returned = true;
    }
    OPENSSL_thread_stop(); /* Later, it could meet OpenSSL's clean-up at the process's exit. */
    pool.threads--;
    pthread_cond_signal(&pool.thread_ended);
    pthread_mutex_unlock(&pool.lock);
    return NULL;
}

/* -- The event loop ---------------------------------------------------------------------------- */

static struct blocking *blocking_of(void *parameters)
{
    return *(struct blocking **)parameters;
}

struct blocking *blocking_new(blocking_talk *talk, void (*free_parameters)(void *parameters),
                              struct tls_settings *tls)
{
    const struct blocking blocking = {
        .talk = talk, .free_parameters = free_parameters, .tls = tls, .socket = -1};
    return xmemdup(&blocking, sizeof(blocking));
}

static void free_check(void *parameters)
{
    struct blocking *blocking = blocking_of(parameters);
    blocking->free_parameters(parameters);
    tls_settings_free(blocking->tls);
    free((char *)blocking->target.director);
    free(blocking);
}

/*
 * Make the library return. SHUT_RD still lets it say farewell. Only SHUT_RDWR also ends a wait for
 * room to send, and a flood of data.
 */
static void cut_dialogue(struct blocking *blocking, int how)
{
    pthread_mutex_lock(&pool.lock);
    blocking->cut = true;
    if (blocking->socket >= 0)
        shutdown(blocking->socket, how);
    pthread_mutex_unlock(&pool.lock);
}

static void on_timer(uv_timer_t *timer)
{
    cut_dialogue(timer->data, SHUT_RDWR);
}

/* Part a run from its dialogue, and limit the rest of that dialogue. */
static void drop_job(struct blocking *blocking)
{
    blocking->job = NULL;
    blocking->deferred = false;
    if (blocking->busy)
        uv_timer_start(blocking->timer, on_timer, LEAVE_MS, LEAVE_MS);
}

static void follow_report(struct blocking *blocking, const struct report *report)
{
    struct check_job *job = blocking->job;
    blocking->busy = !report->returned;
    if (blocking->freed) {
        if (report->returned)
            free_check(blocking->copy.parameters);
        return;
    }
    if (report->returned)
        uv_timer_stop(blocking->timer);
    if (blocking->deferred && report->returned) {
        drop_job(blocking);
        blocking_start(job);
    } else if (!blocking->deferred && job && report->ended) {
        drop_job(blocking);
        job->reason = report->reason;
        job->unheard = report->unheard;
        job->refused = report->refused;
        job->certificate = report->certificate;
        if (report->crowded)
            check_crowded(job);
        check_end(job, report->ending, CHECK_WEIGHT_NONE, *report->error ? "%s" : NULL,
                  report->error);
    }
}

static void take_reports(uv_async_t *unused)
{
    struct blocking *blocking;
    pthread_mutex_lock(&pool.lock);
    while ((blocking = STAILQ_FIRST(&pool.reports))) {
        const struct report report = blocking->report;
        STAILQ_REMOVE_HEAD(&pool.reports, link);
        blocking->report = (struct report){0};
        pthread_mutex_unlock(&pool.lock);
        follow_report(blocking, &report);
        pthread_mutex_lock(&pool.lock);
    }
    pthread_mutex_unlock(&pool.lock);
}

/* Give a dialogue to an idle thread, or to a new one. Return whether there is such a thread. */
static bool submit_work(struct blocking *blocking, uv_loop_t *loop)
{
    pthread_mutex_lock(&pool.lock);
    if (!pool.wake) {
        pool.wake = xmalloc(sizeof(*pool.wake));
        uv_async_init(loop, pool.wake, take_reports); /* The loop already has its eventfd. */
    }
    if (pool.threads == pool.dialogues && pool.threads < THREADS_MAX &&
        !thread_start_detached(run_thread, NULL))
        pool.threads++;
    const bool has_thread = pool.threads > pool.dialogues;
    if (has_thread) {
        pool.dialogues++;
        STAILQ_INSERT_TAIL(&pool.work, blocking, link);
    }
    pthread_mutex_unlock(&pool.lock);
    pthread_cond_signal(&pool.has_work);
    return has_thread;
}

void blocking_start(struct check_job *job)
{
    struct blocking *blocking = blocking_of(job->parameters);
    char error[CHECK_ERROR_SIZE];
    if (blocking->busy) {
        job->phase = "waiting for the end of the last run";
        blocking->job = job;
        blocking->deferred = true;
        cut_dialogue(blocking, blocking->cut ? SHUT_RDWR : SHUT_RD);
        return;
    }
    if (!blocking->timer)
        blocking->timer = timer_new(job->loop, blocking);
    free((char *)blocking->target.director);
    blocking->target = *job->target;
    blocking->target.director = xstrdup(job->target->director);
    blocking->copy = (struct check_job){.runner = &runner,
                                        .target = &blocking->target,
                                        .parameters = job->parameters,
                                        .timeout = job->timeout};
    blocking->phase = job->phase = "connecting";
    blocking->cut = blocking->crowded = false;
    if (blocking->tls && !tls_settings_prepare(blocking->tls, &blocking->copy.certificate, error)) {
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "TLS: %s", error);
    } else if (submit_work(blocking, job->loop)) {
        blocking->job = job;
        blocking->busy = true;
    } else {
        check_crowded(job);
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "no thread is free");
    }
}

void blocking_cancel(struct check_job *job)
{
    struct blocking *blocking = blocking_of(job->parameters);
    union socket_address peer;
    socklen_t size = sizeof(peer);
    pthread_mutex_lock(&pool.lock);
    if (!blocking->deferred && blocking->socket >= 0 &&
        !getpeername(blocking->socket, &peer.any, &size))
        job->phase = blocking->phase;
    pthread_mutex_unlock(&pool.lock);
    cut_dialogue(blocking, SHUT_RD);
    drop_job(blocking);
}

void blocking_free(void *parameters)
{
    struct blocking *blocking = blocking_of(parameters);
    timer_free(blocking->timer);
    blocking->freed = true;
    if (blocking->busy)
        cut_dialogue(blocking, SHUT_RDWR);
    else
        free_check(parameters);
}

static void free_handle(uv_handle_t *handle)
{
    free(handle);
}

void blocking_end_threads(void)
{
    const int64_t deadline = milliseconds_now() + END_MS;
    pthread_mutex_lock(&pool.lock);
    if (pool.wake)
        uv_close((uv_handle_t *)pool.wake, free_handle);
    pool.wake = NULL;
    pthread_cond_broadcast(&pool.has_work);
    while (pool.threads && thread_wait_until(&pool.thread_ended, &pool.lock, deadline))
        continue;
    pthread_mutex_unlock(&pool.lock);
    take_reports(NULL);
}
