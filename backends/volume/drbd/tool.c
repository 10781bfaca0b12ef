#include "backends/volume/drbd/tool.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "backends/volume/drbd/commands.h"
#include "backends/volume/drbd/diagnostics.h"

#define OUTPUT_MAX ((size_t)1 << 20)
#define ERRORS_MAX 16384

/* nsenter with three options, and setpriv with five. */
#define PREFIX_MAX 10

/* A program at work. */
struct run {
    struct volume_tool *tool;
    const char *name;
    int file; /* that takes the output of a configured program, or -1 */
    char user[32], group[32];
};

bool volume_fail(char fault[VOLUME_FAULT_SIZE], const char *format, ...)
{
    va_list values;
    va_start(values, format);
    vsnprintf(fault, VOLUME_FAULT_SIZE, format, values);
    va_end(values);
    return false;
}

static int open_output(void)
{
    const int fd = memfd_create("output", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (fd >= 0 && (ftruncate(fd, ERRORS_MAX) || fcntl(fd, F_ADD_SEALS, F_SEAL_GROW))) {
        close(fd);
        return -1;
    }
    return fd;
}

static void explain(const struct run *run, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE], said[ERRORS_MAX + 1] = "";
    struct volume_tool *tool = run->tool;
    if (run->file < 0 || pread(run->file, said, ERRORS_MAX, 0) < 0)
        snprintf(said, sizeof(said), "%s", tool->reads ? result->errors.text : result->output.text);
    char *text = command_complaint(said);
    for (char *at = text; at && *at; at++) /* it goes into XML and onto terminals */
        if (*at < ' ' || *at > '~')
            *at = ' ';
    program_ending(result, ending);
    if (!text || !*text)
        snprintf(tool->text, sizeof(tool->text), "%s %s.", run->name, ending);
    else if (tool->configured || result->late)
        snprintf(tool->text, sizeof(tool->text), "%s %s: %s", run->name, ending, text);
    else
        snprintf(tool->text, sizeof(tool->text), "%s", text);
    free(text);
}

static void on_done(void *arg, const struct program_result *result)
{
    const struct run *run = arg;
    struct volume_tool *tool = run->tool;
    tool->status = result->fault || result->late ? -1 : result->status;
    *tool->text = 0;
    if (tool->status)
        explain(run, result);
    if (tool->reads && (tool->output = malloc(result->output.size + 1))) {
        memcpy(tool->output, result->output.text, result->output.size + 1);
        tool->size = result->output.size;
    } else if (tool->reads) {
        tool->status = -1;
        snprintf(tool->text, sizeof(tool->text), "The agent has no memory.");
    }
}

/* The user changes after the mount namespace, which needs rights. @return false: no such user. */
static bool add_user(struct run *run, const char **all, size_t *count)
{
    const char *missing, *name = run->tool->user && *run->tool->user ? run->tool->user : "root";
    struct program_user *user = program_user_new(name, NULL, &missing);
    if (!user) {
        snprintf(run->tool->text, sizeof(run->tool->text), "This node has no user %s.", name);
        return false;
    }
    snprintf(run->user, sizeof(run->user), "--reuid=%u", (unsigned)user->uid);
    snprintf(run->group, sizeof(run->group), "--regid=%u", (unsigned)user->gid);
    free(user);
    for (const char *const *word = VOLUME_ARGUMENTS("setpriv", run->user, run->group,
                                                    "--init-groups", "--reset-env", "--");
         *word; word++)
        all[(*count)++] = *word;
    return true;
}

static void start(struct run *run, const char **all, const char *const *arguments)
{
    const struct volume_tool *tool = run->tool;
    size_t count = 0;
    if (tool->outside && !privilege_shares_namespace(1, PRIVILEGE_MOUNTS))
        for (const char *const *word = VOLUME_ARGUMENTS("nsenter", "--target", "1", "--mount");
             *word; word++)
            all[count++] = *word;
    if (tool->configured && !add_user(run, all, &count))
        return;
    while (*arguments)
        all[count++] = *arguments++;
    const struct program_options options = {.arguments = (char *const *)all,
                                            .configured = tool->configured,
                                            .into = run->file < 0 ? NULL : &run->file,
                                            .output_max = tool->configured ? 0
                                                          : tool->reads    ? OUTPUT_MAX
                                                                           : ERRORS_MAX,
                                            .errors_max = tool->reads ? ERRORS_MAX : 0,
                                            .joined = !tool->reads,
                                            .limit_ms =
                                                tool->limit_ms ? tool->limit_ms : COMMAND_MS,
                                            .done = on_done,
                                            .arg = run};
    program_run(&options, tool->hurry);
}

bool volume_tool_run(struct volume_tool *tool, const char *const *arguments)
{
    const bool ends = tool->hurry && atomic_load(tool->hurry);
    size_t count = 0;
    while (arguments[count])
        count++;
    tool->status = -1;
    tool->output = NULL;
    snprintf(tool->text, sizeof(tool->text), "%s",
             ends ? "The agent ends." : "The agent has no memory.");
    const char **all = ends ? NULL : calloc(PREFIX_MAX + count + 1, sizeof(*all));
    struct run run = {
        .tool = tool, .name = arguments[0], .file = all && tool->configured ? open_output() : -1};
    if (all)
        start(&run, all, arguments);
    if (run.file >= 0)
        close(run.file);
    free(all);
    return !tool->status;
}
