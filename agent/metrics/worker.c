#include "agent/metrics/worker.h"

#include <stdlib.h>
#include <uv.h>

#include "base/alloc.h"
#include "base/background.h"
#include "base/stall.h"

struct job {
    void (*function)(void *arg);
    void *arg;
};

struct worker {
    uv_thread_t thread;
    uv_mutex_t lock; /* Guards the fields below. */
    uv_cond_t wake;
    bool ending;
    unsigned first, count, most; /* The head, length and capacity of the ring buffer jobs[]. */
    struct job jobs[];
};

static void run(void *arg)
{
    struct worker *worker = arg;
    background_enter(BACKGROUND_WORK); /* commits take priority over this thread */
    uv_mutex_lock(&worker->lock);
    while (worker->count || !worker->ending) {
        if (!worker->count) {
            uv_cond_wait(&worker->wake, &worker->lock);
            continue;
        }
        struct job job = worker->jobs[worker->first];
        worker->first = (worker->first + 1) % worker->most;
        worker->count--;
        uv_mutex_unlock(&worker->lock);
        stall_work_begin("page");
        job.function(job.arg);
        stall_work_end();
        uv_mutex_lock(&worker->lock);
    }
    uv_mutex_unlock(&worker->lock);
}

struct worker *worker_new(unsigned most)
{
    struct worker *worker = xcalloc(1, sizeof(*worker) + most * sizeof(worker->jobs[0]));
    worker->most = most;
    uv_mutex_init(&worker->lock);
    uv_cond_init(&worker->wake);
    if (!uv_thread_create(&worker->thread, run, worker))
        return worker;
    uv_cond_destroy(&worker->wake);
    uv_mutex_destroy(&worker->lock);
    free(worker);
    return NULL;
}

bool worker_post(struct worker *worker, void (*function)(void *arg), void *arg)
{
    uv_mutex_lock(&worker->lock);
    bool taken = !worker->ending && worker->count < worker->most;
    if (taken)
        worker->jobs[(worker->first + worker->count++) % worker->most] =
            (struct job){function, arg};
    uv_cond_signal(&worker->wake);
    uv_mutex_unlock(&worker->lock);
    return taken;
}

void worker_free(struct worker *worker)
{
    if (!worker)
        return;
    uv_mutex_lock(&worker->lock);
    worker->ending = true;
    uv_cond_signal(&worker->wake);
    uv_mutex_unlock(&worker->lock);
    uv_thread_join(&worker->thread);
    uv_cond_destroy(&worker->wake);
    uv_mutex_destroy(&worker->lock);
    free(worker);
}
