/*
 * keepalived -t
 */
#include "backends/vrrp/keepalived/trial.h"

#include <string.h>

#include "backends/vrrp/keepalived/complaint.h"

/* keepalived needs some hundredths of a second. */
#define TIMEOUT_MS 20000

/* The exit status of env(1) if there is no keepalived. */
#define NOT_FOUND 127

/* Each of thousands of instances may cause harmless warnings. */
#define ERRORS_MAX (4 << 20)

enum outcome vrrp_trial_judge(const struct program_result *result, const char *configuration,
                              struct error *err)
{
    if (result->fault)
        return fail(err, TAG_OPERATION_FAILED, NULL, "keepalived cannot be run: %s.",
                    strerror(result->error));
    if (result->late)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "keepalived did not end its test of the configuration in %d s.",
                    TIMEOUT_MS / 1000);
    if (!result->status || result->status == NOT_FOUND)
        return DONE;
    return vrrp_complaints_judge(result->errors.text, configuration, err);
}

struct program *vrrp_trial_start(uv_loop_t *loop, const char *file,
                                 void (*done)(void *arg, const struct program_result *result),
                                 void *arg)
{
    /* keepalived 2.2.7 sends itself a SIGTERM when it has looked at a script of another user than
     * root (keepalived#2180). */
    char *arguments[] = {"env", "--ignore-signal=TERM", "keepalived", "-t", "-P",
                         "-f",  (char *)file,           NULL};
    const struct program_options options = {.arguments = arguments,
                                            .unconfined = true,
                                            .folder = ".",
                                            .errors_max = ERRORS_MAX,
                                            .limit_ms = TIMEOUT_MS,
                                            .done = done,
                                            .arg = arg};
    return program_start(loop, &options);
}
