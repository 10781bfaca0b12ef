/*
 * The functions that end a run of a check, both in the agent and in noria-checks.
 */
#include <stdarg.h>
#include <stdio.h>

#include "backends/health/io/check.h"
#include "backends/health/io/timers.h"
#include "base/string_match.h"

/* A time-out that is noticed later than this shows that the process has stood still. */
#define STALL_MIN (50 * HEALTH_MS)

/* The longest extension of a run. The agent waits twice as long for a result of noria-checks. */
#define EXTENSION_MAX (500 * HEALTH_MS)

/* Replace unprintable bytes. The text may quote a server, and XML cannot carry every byte. */
static void make_printable(char *text)
{
    for (; *text; text++)
        if (*text < ' ' || *text > '~')
            *text = '?';
}

void check_end(struct check_job *job, enum check_ending ending, int32_t weight, const char *format,
               ...)
{
    char error[CHECK_ERROR_SIZE];
    if (format) {
        va_list args;
        va_start(args, format);
        vsnprintf(error, sizeof(error), format, args);
        va_end(args);
        make_printable(error);
    }
    const struct check_result result = {
        .ending = ending, .weight = weight, .error = format ? error : NULL};
    job->runner->ended(job, &result);
}

void check_abort(struct check_job *job, const char *format, ...)
{
    char error[CHECK_ERROR_SIZE];
    va_list args;
    va_start(args, format);
    vsnprintf(error, sizeof(error), format, args);
    va_end(args);
    job->checker->cancel(job);
    check_fail(job, "%s", error);
}

void check_abort_errno(struct check_job *job, const char *what, int error)
{
    job->checker->cancel(job);
    check_end_errno(job, what, error);
}

void check_abort_network(struct check_job *job, const char *what, int error)
{
    job->checker->cancel(job);
    check_end_network(job, what, error);
}

void check_pass(struct check_job *job)
{
    check_end_adjust(job, 0);
}

void check_end_adjust(struct check_job *job, int32_t adjust)
{
    const struct check_result result = {
        .ending = CHECK_PASSED, .weight = CHECK_WEIGHT_NONE, .adjust = adjust};
    job->runner->ended(job, &result);
}

void check_again(struct check_job *job)
{
    job->runner->again(job);
}

void check_crowded(struct check_job *job)
{
    job->runner->crowded(job);
}

uint64_t check_extension(struct check_job *job, uint64_t started)
{
    const uint64_t now = uv_hrtime(), timeout = job->timeout * HEALTH_MS;
    if (job->extended || now < started + timeout + STALL_MIN)
        return 0;
    job->extended = true;
    return now + (timeout < EXTENSION_MAX ? timeout : EXTENSION_MAX);
}

void check_time_out(struct check_job *job)
{
    job->checker->cancel(job); /* cancel() may still update job->phase and job->reason */
    if (job->silence != CHECK_FAILED) {
        check_end(job, job->silence, CHECK_WEIGHT_NONE, NULL);
        return;
    }
    if (starts_with(job->phase, "connecting"))
        job->unheard = true;
    if (!job->reason && !job->checker->portless)
        job->reason = job->unheard ? REASON_UNREACHED : REASON_NO_ANSWER;
    check_fail(job, "timed out after %g s while %s", job->timeout / 1000.0, job->phase);
}
