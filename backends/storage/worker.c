/*
 * The worker thread runs the storage jobs one at a time. It may block while tools run.
 */
#include "agent/core/agent.h"
#include <errno.h>

#include "backends/storage/storage.h"

static void on_core(void *arg)
{
    struct storage_job *job = arg;
    job->done(job);
}

static struct storage_job *take(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    while (!storage->first && !atomic_load(&storage->ending))
        uv_cond_wait(&storage->wake, &storage->lock);
    struct storage_job *job = storage->first;
    if (job && !(storage->first = job->next))
        storage->last = &storage->first;
    uv_mutex_unlock(&storage->lock);
    return job;
}

static void run_thread(void *arg)
{
    struct storage *storage = arg;
    for (struct storage_job *job; (job = take(storage));) {
        storage->turn++;
        job->run(job);
        if (agent_post(storage->backend->agent, on_core, job))
            continue;
        /* The core thread is waiting in storage_worker_end(), and calls done() there. */
        job->next = storage->left;
        storage->left = job;
    }
}

bool storage_worker_begin(struct storage *storage)
{
    storage->last = &storage->first;
    errno = -uv_thread_create(&storage->worker, run_thread, storage);
    return !errno;
}

void storage_worker_end(struct storage *storage)
{
    uv_mutex_lock(&storage->lock);
    atomic_store(&storage->ending, true);
    uv_cond_broadcast(&storage->wake);
    uv_mutex_unlock(&storage->lock);
    uv_thread_join(&storage->worker);
    for (struct storage_job *job; (job = storage->left);) {
        storage->left = job->next;
        job->done(job);
    }
}

void storage_worker_submit(struct storage *storage, struct storage_job *job)
{
    job->storage = storage;
    job->next = NULL;
    uv_mutex_lock(&storage->lock);
    *storage->last = job;
    storage->last = &job->next;
    uv_cond_broadcast(&storage->wake);
    uv_mutex_unlock(&storage->lock);
}
