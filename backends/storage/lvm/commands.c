#include "backends/storage/lvm/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/storage/model/area.h"
#include "base/array.h"
#include "base/string_match.h"
#include "base/text.h"
#include "distribution.h"

#define OUTPUT_MAX ((size_t)1 << 24)

void tool_add_lvm(struct command *tool, const char *command, const struct storage_group *group)
{
    CLEANUP(text_free) struct text devices = {0};
    for (size_t i = 0; i < group->disk_count; i++)
        text_printf(&devices, "%s%s", i ? "," : "", group->disks[i].device);
    command_add(tool, command, "--devices", text_string(&devices));
    if (group->shared) {
        command_add(tool, "--config");
        command_format(tool, "global/use_lvmlockd=1 local/host_id=%u", group->host_id);
    }
}

/* Filter a tool's error output: return NULL for a line that does not say why the command failed. */
static char *keep_line(char *line)
{
    static const char *const noise[] = {"WARNING: ", "File descriptor ", "Rounding ",
                                        "Do you really ", "Refreshing "};
    for (size_t i = 0; i < COUNT(noise); i++)
        if (starts_with(line, noise[i]))
            return NULL;
    return line;
}

static void explain(struct command *tool, const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE], *text = command_summary(result->errors.text, " ", keep_line);
    if (tool->missing)
        snprintf(tool->text, sizeof(tool->text),
                 "%s is missing. Install %s, and for shared groups %s, %s and %s.", name,
                 NORIA_PACKAGE_LVM, NORIA_PACKAGE_LVMLOCKD, NORIA_PACKAGE_DLM, NORIA_PACKAGE_GFS2);
    else if (*text && !result->late)
        snprintf(tool->text, sizeof(tool->text), "%s: %.480s", name, text);
    else
        snprintf(tool->text, sizeof(tool->text), "%s: it %s", name, program_ending(result, ending));
    log_debug(AREA_STORAGE, "%s", tool->text);
    free(text);
}

bool tool_run(struct command *tool, unsigned limit_ms, const atomic_bool *hurry)
{
    tool->limit_ms = limit_ms;
    tool->hurry = hurry;
    tool->output_max = OUTPUT_MAX;
    return command_run(tool, explain);
}

bool tool_do(struct command *tool, unsigned limit_ms, const atomic_bool *hurry, char text[512])
{
    const bool succeeded = tool_run(tool, limit_ms, hurry);
    memcpy(text, tool->text, sizeof(tool->text));
    free(tool->output);
    return succeeded;
}

char *tool_read(const char *const *arguments, const atomic_bool *hurry)
{
    struct command tool = {0};
    arguments_add_all(&tool.arguments, arguments);
    if (tool_run(&tool, TOOL_READS_MS, hurry))
        return tool.output;
    free(tool.output);
    return NULL;
}
