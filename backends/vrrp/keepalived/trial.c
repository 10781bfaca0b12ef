/*
 * keepalived -t
 */
#include "backends/vrrp/keepalived/trial.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/command.h"

/* keepalived needs some hundredths of a second. */
#define TIMEOUT_MS 20000

/* The exit status of env(1) if there is no keepalived. */
#define NOT_FOUND 127

/* What is kept of its complaints. */
#define ERRORS_MAX 2047

/* Lines that are no complaint about the configuration. */
static bool is_mere_remark(const char *line)
{
    return strstr(line, "WARNING") || strstr(line, "NOTICE") ||
           strstr(line, "'keepalived_script' does not exist");
}

/* What keepalived complains of, and Noria offers: an instance whose scripts move what clients use.
 */
static bool is_wanted(const char *line)
{
    return strstr(line, "No VIP specified; at least one is sensible");
}

/* Whether keepalived complains of nothing but what is wanted. */
static bool is_taken(const char *lines)
{
    bool any = false;
    for (; *lines; lines += strcspn(lines, "\n"), lines += *lines == '\n') {
        char line[512];
        snprintf(line, sizeof(line), "%.*s", (int)strcspn(lines, "\n"), lines);
        bool wanted = is_wanted(line);
        if (!wanted && (!is_mere_remark(line) || strstr(line, "WARNING")))
            return false;
        any = any || wanted;
    }
    return any;
}

/* A line without the file's name: "(Line 4) ...". */
static char *any_line(char *line)
{
    char *place = strstr(line, ": Line ");
    if (place)
        *++place = '(';
    return place ? place : line;
}

static char *error_line(char *line)
{
    return is_mere_remark(line) ? NULL : any_line(line);
}

/* keepalived's errors, or else all its lines. To be freed; may be NULL. */
static char *summarize(const char *said)
{
    char *text = command_summary(said, "; ", error_line);
    if (text && *text)
        return text;
    free(text);
    return command_summary(said, "; ", any_line);
}

enum outcome vrrp_trial_judge(const struct program_result *result, struct error *err)
{
    if (result->fault)
        return fail(err, TAG_OPERATION_FAILED, NULL, "keepalived cannot be run: %s.",
                    strerror(result->error));
    if (result->late)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "keepalived did not end its test of the configuration in %d s.",
                    TIMEOUT_MS / 1000);
    if (!result->status || result->status == NOT_FOUND || is_taken(result->errors.text))
        return DONE;
    char *text = summarize(result->errors.text);
    enum outcome outcome = refuse(err, TAG_INVALID_VALUE, "/noria-vrrp:vrrp",
                                  "keepalived does not take the configuration: %s",
                                  text && *text ? text : "it does not say why");
    free(text);
    return outcome;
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
