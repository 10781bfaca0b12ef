#include "backends/storage/lvm/tools.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/storage/model/area.h"
#include "base/array.h"
#include "privilege/privilege.h"

#define OUTPUT_MAX ((size_t)1 << 24)
#define ERRORS_MAX 8192

/* Takes the argument; NULL: there was no memory for it. */
static void take_argument(struct tool *tool, char *argument)
{
    if (!argument ||
        !array_grow(&tool->arguments, tool->count + 1, &tool->room, sizeof(*tool->arguments))) {
        free(argument);
        tool->incomplete = true;
        return;
    }
    tool->arguments[tool->count++] = argument;
    tool->arguments[tool->count] = NULL;
}

void tool_add(struct tool *tool, const char *argument)
{
    take_argument(tool, strdup(argument));
}

void tool_format(struct tool *tool, const char *format, ...)
{
    char *text;
    va_list values;
    va_start(values, format);
    const int length = vasprintf(&text, format, values);
    va_end(values);
    take_argument(tool, length < 0 ? NULL : text);
}

void tool_begin(struct tool *tool, const char *program, bool outside)
{
    *tool = (struct tool){0};
    /* As a service of systemd, the agent may have mounts of its own. */
    if (outside && privilege_shares_namespace(1, PRIVILEGE_MOUNTS) == 0) {
        tool_add(tool, "nsenter");
        tool_add(tool, "--target");
        tool_add(tool, "1");
        tool_add(tool, "--mount");
    }
    tool_add(tool, program);
}

static char *list_devices(const struct storage_group *group)
{
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    for (size_t i = 0; out && i < group->disk_count; i++)
        fprintf(out, "%s%s", i ? "," : "", group->disks[i].device);
    if (out)
        fclose(out);
    return text;
}

void tool_begin_lvm(struct tool *tool, const char *command, const struct storage_group *group)
{
    tool_begin(tool, command, false);
    tool_add(tool, "--devices");
    take_argument(tool, list_devices(group));
    if (group->shared) {
        tool_add(tool, "--config");
        tool_format(tool, "global/use_lvmlockd=1 local/host_id=%u", group->host_id);
    }
}

/* Lines that say nothing of why a command failed. */
static bool is_aside(const char *line)
{
    static const char *const asides[] = {"WARNING: ", "File descriptor ", "Rounding ",
                                         "Do you really ", "Refreshing "};
    for (size_t i = 0; i < sizeof(asides) / sizeof(*asides); i++)
        if (!strncmp(line, asides[i], strlen(asides[i])))
            return true;
    return !*line;
}

/* What a tool has said, as one line. */
static void note_complaint(char *said, char text[512])
{
    char *rest = NULL;
    size_t length = 0;
    text[0] = 0;
    for (char *line = strtok_r(said, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        line += strspn(line, " \t");
        if (!is_aside(line) && length + 3 < 512)
            length +=
                (size_t)snprintf(text + length, 512 - length, "%s%s", length ? " " : "", line);
        length = length > 511 ? 511 : length;
    }
}

static void on_done(void *arg, const struct program_result *ended)
{
    struct tool_result *result = arg;
    char ending[PROGRAM_ENDING_SIZE], *said = strdup(ended->errors.text);
    result->missing = ended->fault == PROGRAM_NO_FILE;
    result->late = ended->late;
    result->status = ended->fault ? -1 : ended->status;
    result->fine = !ended->fault && !ended->late && !ended->status;
    result->output = strdup(ended->output.text);
    result->text[0] = 0;
    if (result->fine)
        free(said);
    if (result->fine)
        return;
    if (said && !ended->late)
        note_complaint(said, result->text);
    free(said);
    if (!*result->text)
        snprintf(result->text, sizeof(result->text), "it %s", program_ending(ended, ending));
}

bool tool_run(struct tool *tool, unsigned limit_ms, const atomic_bool *hurry,
              struct tool_result *result)
{
    const struct program_options options = {.arguments = tool->arguments,
                                            .output_max = OUTPUT_MAX,
                                            .errors_max = ERRORS_MAX,
                                            .limit_ms = limit_ms,
                                            .done = on_done,
                                            .arg = result};
    *result = (struct tool_result){.status = -1, .text = "there is no memory"};
    if (!tool->incomplete)
        program_run(&options, hurry);
    if (!tool->incomplete && !result->fine) {
        const char *name = tool->arguments[strcmp(tool->arguments[0], "nsenter") ? 0 : 4];
        char text[sizeof(result->text)];
        memcpy(text, result->text, sizeof(text));
        if (result->missing)
            snprintf(result->text, sizeof(result->text),
                     "%s is missing. Install lvm2, and for shared groups lvm2-lockd, dlm-controld "
                     "and gfs2-utils.",
                     name);
        else
            snprintf(result->text, sizeof(result->text), "%s: %.480s", name, text);
        log_debug(AREA_STORAGE, "%s", result->text);
    }
    while (tool->count)
        free(tool->arguments[--tool->count]);
    free(tool->arguments);
    *tool = (struct tool){0};
    return result->fine;
}

bool tool_do(struct tool *tool, unsigned limit_ms, const atomic_bool *hurry, char text[512])
{
    struct tool_result result;
    bool fine = tool_run(tool, limit_ms, hurry, &result);
    memcpy(text, result.text, 512);
    tool_end(&result);
    return fine;
}

void tool_end(struct tool_result *result)
{
    free(result->output);
    result->output = NULL;
}
