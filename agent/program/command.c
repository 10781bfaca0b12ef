#include "agent/program/command.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/text.h"
#include "privilege/root.h"

#define OUTPUT_MAX 4096
#define ERRORS_MAX 16384

static const struct program_result no_memory = {
    .fault = PROGRAM_NO_PROCESS, .error = ENOMEM, .status = -1, .output = {""}, .errors = {""}};

bool command_succeeded(const struct program_result *result)
{
    return !result->fault && !result->late && !result->status;
}

enum outcome command_fail(struct error *err, const char *path, const char *name,
                          const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    return fail(err, TAG_OPERATION_FAILED, path, "%s %s: %s", name, program_ending(result, ending),
                result->output.text);
}

char *command_summary(const char *diagnostics, const char *separator, char *(*filter)(char *line))
{
    AUTO_FREE char *copy = xstrdup(diagnostics);
    char *rest = NULL;
    struct text summary = {0};
    for (char *line = strtok_r(copy, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        const char *kept = filter(line + strspn(line, " \t"));
        if (kept && *kept)
            text_printf(&summary, "%s%s", summary.length ? separator : "", kept);
    }
    return text_take(&summary);
}

void command_start(uv_loop_t *loop, struct program_options options, struct program **program)
{
    if (!options.output_max && !options.errors_max) {
        options.output_max = OUTPUT_MAX;
        options.joined = true;
    }
    struct program *started = options.arguments ? program_start(loop, &options) : NULL;
    if (program)
        *program = started;
    if (!started)
        options.done(options.arg, &no_memory);
}

/* The implementation of command_run(). */

struct run {
    struct command *command;
    command_explain_fn explain;
    int file; /* The memory file for the output if command->configured is set, otherwise -1. */
};

/*
 * Create a fixed-size memory file for the output of a program that the user has configured. A pipe
 * will not do: the program may leave a daemon behind that inherits the output, and closing the pipe
 * would kill that daemon with SIGPIPE.
 */
static int open_output(void)
{
    const int fd = memfd_create("output", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (fd >= 0 && (ftruncate(fd, ERRORS_MAX) || fcntl(fd, F_ADD_SEALS, F_SEAL_GROW))) {
        close(fd);
        return -1;
    }
    return fd;
}

static void on_done(void *arg, const struct program_result *ended)
{
    const struct run *run = arg;
    struct command *command = run->command;
    char written[ERRORS_MAX + 1] = "";
    struct program_result result = *ended;
    if (command->output_max && (command->output = malloc(result.output.size + 1))) {
        memcpy(command->output, result.output.text, result.output.size + 1);
        command->size = result.output.size;
    } else if (command->output_max) {
        result = no_memory;
    } else if (run->file >= 0 && pread(run->file, written, ERRORS_MAX, 0) >= 0) {
        result.errors = (struct program_text){.text = written, .size = strlen(written)};
    } else {
        result.errors = result.output;
    }
    command->status = result.fault || result.late ? -1 : result.status;
    command->missing = result.fault == PROGRAM_NO_FILE;
    if (command->status)
        run->explain(command, command->arguments.count ? *command->arguments.list : "", &result);
}

/*
 * Add the nsenter and setpriv prefixes that the command needs. nsenter comes first because it needs
 * privileges. On failure, set command->text and return false.
 */
static bool add_wrappers(struct command *command, struct arguments *all)
{
    const char *missing, *name = command->user && *command->user ? command->user : "root";
    const int shares = command->outside ? privilege_shares_namespace(1, PRIVILEGE_MOUNTS) : 1;
    if (shares < 0 && root_was_silent(errno)) {
        snprintf(command->text, sizeof(command->text), "noria-root does not answer.");
        return false;
    }
    if (!shares)
        arguments_add(all, "nsenter", "--target", "1", "--mount");
    if (!command->configured)
        return true;
    AUTO_FREE struct program_user *user = program_user_new(name, NULL, &missing);
    if (!user) {
        snprintf(command->text, sizeof(command->text), "This node has no user %s.", name);
        return false;
    }
    arguments_add(all, "setpriv");
    arguments_format(all, "--reuid=%u", (unsigned)user->uid);
    arguments_format(all, "--regid=%u", (unsigned)user->gid);
    arguments_add(all, "--init-groups", "--reset-env", "--");
    return true;
}

static void run_wrapped(struct run *run, struct arguments *all)
{
    const struct command *command = run->command;
    const size_t joined_max = command->configured ? 0 : ERRORS_MAX;
    arguments_add_all(all, (const char *const *)command->arguments.list);
    const struct program_options options = {.arguments = all->list,
                                            .configured = command->configured,
                                            .into = run->file < 0 ? NULL : &run->file,
                                            .output_max = command->output_max ? command->output_max
                                                                              : joined_max,
                                            .errors_max = command->output_max ? ERRORS_MAX : 0,
                                            .joined = !command->output_max,
                                            .limit_ms = command->limit_ms,
                                            .done = on_done,
                                            .arg = run};
    if (!program_run(&options, command->hurry))
        on_done(run, &no_memory);
}

bool command_run(struct command *command, command_explain_fn explain)
{
    struct run run = {command, explain, command->configured ? open_output() : -1};
    CLEANUP(arguments_free) struct arguments all = {0};
    command->status = -1;
    command->missing = false;
    command->output = NULL;
    *command->text = 0;
    if (add_wrappers(command, &all))
        run_wrapped(&run, &all);
    if (run.file >= 0)
        close(run.file);
    arguments_free(&command->arguments);
    return !command->status;
}
