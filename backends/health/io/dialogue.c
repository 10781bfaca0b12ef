#include "backends/health/io/dialogue.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* So many bytes of an answer are quoted. Redis repeats a command's arguments only after them. */
#define QUOTE_MAX 48

/* How far a step is. */
enum progress {
    WAITING,
    MATCHED,
    ENDED, /* the run has; the job is not to be touched */
};

/* Add the start of the answer to a message. The result is valid until the next call. */
static const char *with_answer(const char *message, const struct dialogue_run *run)
{
    static char text[CHECK_ERROR_SIZE];
    char quote[QUOTE_MAX + sizeof("\\xff")], *end = quote;
    size_t taken = 0;
    if (!run->answer || !run->size)
        return message;
    while (taken < run->size && end < quote + QUOTE_MAX) {
        const unsigned char octet = (unsigned char)run->answer[taken++];
        if (octet == '\r' || octet == '\n')
            end = stpcpy(end, octet == '\r' ? "\\r" : "\\n");
        else
            end += sprintf(end, octet < ' ' || octet > '~' ? "\\x%02x" : "%c", octet);
    }
    snprintf(text, sizeof(text), "%s; received '%s%s'", message, quote,
             taken < run->size ? "..." : "");
    return text;
}

void dialogue_cancel(struct check_job *job)
{
    struct dialogue_run *run = job->state;
    if (run->size) {
        job->phase = with_answer("waiting for the answer to match", run);
        job->reason = REASON_WRONG_ANSWER;
    }
    stream_close(&run->stream, job);
    free(run->answer);
    run->answer = NULL;
}

static void end_failed(struct check_job *job, const char *what)
{
    const struct dialogue *dialogue = job->parameters;
    const struct dialogue_run *run = job->state;
    check_abort(job, "%s: %s", dialogue->steps[run->step].name, with_answer(what, run));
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
