/*
 * Checks that ask nothing: always passed, and always failed.
 */
#include "backends/health/checkers/checkers.h"

static void on_start(struct check_job *job)
{
    check_pass(job);
}

static void off_start(struct check_job *job)
{
    check_fail(job, "it is configured to be off");
}

/* A run ends where it starts. */
static void cancel(struct check_job *job)
{
}

const struct checker on_checker = {
    .name = "on",
    .in_agent = true,
    .portless = true,
    .start = on_start,
    .cancel = cancel,
};

const struct checker off_checker = {
    .name = "off",
    .in_agent = true,
    .portless = true,
    .start = off_start,
    .cancel = cancel,
};
