#include "backends/volume/drbd/commands.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "backends/volume/drbd/diagnostics.h"
#include "backends/volume/model/area.h"

bool volume_fail(char fault[VOLUME_FAULT_SIZE], const char *format, ...)
{
    va_list values;
    va_start(values, format);
    vsnprintf(fault, VOLUME_FAULT_SIZE, format, values);
    va_end(values);
    return false;
}

static char *explain_queued(const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE], *text = drbd_diagnostics(result->output.text);
    if (*text && !result->late)
        return text;
    free(text);
    return xstrdup(result->fault ? "it cannot be started" : program_ending(result, ending));
}

struct command_runner volume_runner(uv_loop_t *loop, struct log_area *area)
{
    return (struct command_runner){.loop = loop,
                                   .area = area,
                                   .limit_ms = COMMAND_MS,
                                   .explain = explain_queued,
                                   .find_failures = drbd_failures_find};
}

void volume_log_failure(void *arg, const struct command_fault *fault)
{
    if (fault)
        log_warning(AREA_VOLUME, "%s: %s", fault->subject, fault->text);
}

static void explain(struct command *tool, const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE], *text = drbd_diagnostics(result->errors.text);
    /* Keep only printable ASCII: the text goes into XML and onto terminals. */
    for (char *at = text; *at; at++)
        if (*at < ' ' || *at > '~')
            *at = ' ';
    program_ending(result, ending);
    if (!*text)
        snprintf(tool->text, sizeof(tool->text), "%s %s.", name, ending);
    else if (tool->configured || result->late)
        snprintf(tool->text, sizeof(tool->text), "%s %s: %s", name, ending, text);
    else
        snprintf(tool->text, sizeof(tool->text), "%s", text);
    free(text);
}

bool volume_tool_run(struct command *tool, const char *const *arguments)
{
    if (tool->hurry && atomic_load(tool->hurry)) {
        arguments_free(&tool->arguments);
        *tool = (struct command){.hurry = tool->hurry, .status = -1, .text = "The agent ends."};
        return false;
    }
    tool->limit_ms = tool->limit_ms ? tool->limit_ms : COMMAND_MS;
    arguments_add_all(&tool->arguments, arguments);
    return command_run(tool, explain);
}
