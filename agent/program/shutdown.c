#include "agent/program/shutdown.h"

#include "agent/program/command.h"
#include "base/string_match.h"

#define LIMIT_MS 5000

/* The exit status is not 0 during a shutdown, so it is no error. */
static void ignore_failure(struct command *command, const char *name,
                           const struct program_result *result)
{
}

bool shutdown_is_under_way(void)
{
    struct command tool = {.limit_ms = LIMIT_MS, .output_max = 64};
    command_add(&tool, "systemctl", "is-system-running");
    command_run(&tool, ignore_failure);
    AUTO_FREE char *output = tool.output;
    return same_string(output, "stopping\n");
}
