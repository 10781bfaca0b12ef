#include "backends/health/io/dialogue.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* How far a step is. */
enum progress {
    WAITING,
    MATCHED,
    ENDED, /* the run has; the job is not to be touched */
};

void dialogue_cancel(struct check_job *job)
{
    struct dialogue_run *run = job->state;
    stream_close(&run->stream, job);
    free(run->answer);
    run->answer = NULL;
}

static void end_failed(struct check_job *job, const char *what)
{
    const struct dialogue *dialogue = job->parameters;
    const struct dialogue_run *run = job->state;
    check_abort(job, "%s: %s", dialogue->steps[run->step].name, what);
}

/* Hold what has come against what is waited for. */
static enum progress judge(struct check_job *job, const struct dialogue_step *step, bool closed)
{
    const struct dialogue *dialogue = job->parameters;
    const struct dialogue_run *run = job->state;
    enum pattern_match match = pattern_match(step->expect, run->answer, run->size);
    if (match == PATTERN_YES)
        return MATCHED;
    if (match == PATTERN_TOO_MUCH)
        end_failed(job, "the regular expression takes too long");
    else if (closed)
        end_failed(job, "the connection was closed before the answer matched");
    else if (run->size == dialogue->max_answer)
        end_failed(job, "the answer does not match");
    else
        return WAITING;
    return ENDED;
}

/* Read what has come, and hold it against what is waited for. @return Whether it matches; if not,
 * the run waits or has ended. */
static bool receive_step(struct check_job *job, const struct dialogue_step *step)
{
    const struct dialogue *dialogue = job->parameters;
    struct dialogue_run *run = job->state;
    job->phase = "waiting for the answer";
    while (true) {
        ssize_t got = stream_receive(&run->stream, job, run->answer + run->size,
                                     dialogue->max_answer - run->size);
        if (got < 0)
            return false;
        run->size += (size_t)got;
        enum progress progress = judge(job, step, !got);
        if (progress != WAITING)
            return progress == MATCHED;
    }
}

/* The connection is there. @return Whether there is memory for what comes; if not, the run ends. */
static bool begin(struct check_job *job)
{
    const struct dialogue *dialogue = job->parameters;
    struct dialogue_run *run = job->state;
    run->connected = true;
    run->answer = malloc(dialogue->max_answer);
    if (!run->answer)
        check_abort_errno(job, "connect", ENOMEM);
    return run->answer;
}

/* Go on until something has to be waited for, or to the end. */
static void talk(struct check_job *job)
{
    const struct dialogue *dialogue = job->parameters;
    struct dialogue_run *run = job->state;
    if (!run->connected && !begin(job))
        return;
    while (run->step < dialogue->count) {
        const struct dialogue_step *step = &dialogue->steps[run->step];
        if (!stream_send(&run->stream, job, step->send, step->size, &run->sent) ||
            (step->expect && !receive_step(job, step)))
            return;
        run->step++;
        run->sent = run->size = 0;
    }
    dialogue_cancel(job);
    check_pass(job);
}

void dialogue_start(struct check_job *job)
{
    struct dialogue_run *run = job->state;
    stream_open(&run->stream, job, talk);
}

struct dialogue *dialogue_new(size_t room, size_t max_answer)
{
    struct dialogue *dialogue = xcalloc(1, sizeof(*dialogue) + room * sizeof(*dialogue->steps));
    dialogue->max_answer = max_answer;
    return dialogue;
}

void dialogue_free(void *parameters)
{
    struct dialogue *dialogue = parameters;
    for (size_t i = 0; i < dialogue->count; i++) {
        struct dialogue_step *step = &dialogue->steps[i];
        if (step->send)
            explicit_bzero(step->send, step->size);
        free(step->send);
        pattern_free(step->expect);
    }
    free(dialogue);
}
