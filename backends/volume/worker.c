/*
 * Runs blocking work (jobs) outside the event loop. Each job has its own thread, so that a service
 * that is slow to stop does not delay other resources.
 */
#include "backends/volume/volume.h"

static void run_thread(void *arg)
{
    struct volume_job *job = arg;
    uv_async_t *handle = &job->volume->job_ended;
    job->run(job);
    atomic_store(&job->ended, true);
    uv_async_send(handle);
}

void volume_job_start(struct volume *volume, struct volume_job *job)
{
    job->volume = volume;
    atomic_init(&job->ended, false);
    job->ran = !atomic_load(&volume->ending) && !uv_thread_create(&job->thread, run_thread, job);
    if (!job->ran) {
        job->done(job);
        return;
    }
    job->next = volume->jobs;
    volume->jobs = job;
}

/*
 * Join the jobs that have ended, or all jobs, and call their done(). The search restarts at the
 * head of the list each time, because done() may start other jobs.
 */
static void collect(struct volume *volume, bool all)
{
    for (struct volume_job **link = &volume->jobs; *link;) {
        struct volume_job *job = *link;
        if (!all && !atomic_load(&job->ended)) {
            link = &job->next;
            continue;
        }
        *link = job->next;
        uv_thread_join(&job->thread);
        job->done(job);
        link = &volume->jobs;
    }
}

void volume_jobs_collect(uv_async_t *handle)
{
    collect(handle->data, false);
}

void volume_jobs_end(struct volume *volume)
{
    collect(volume, true);
}
