/*
 * Runs commands in a long-running scontrol. After each command, the agent sends an invalid keyword
 * with a serial number. scontrol's error message about that keyword marks the end of the reply. The
 * prompt and the echo of commands are left out.
 *
 * scontrol's replies go to an in-memory file, and only its error lines go to a pipe. Through a
 * pipe, the reply for 10,000 nodes would wake the agent up 1,400 times.
 */
#include "backends/compute/slurm/console.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/file.h"
#include "base/string_match.h"
#include "distribution.h"

/*
 * The timeout of a command. scontrol may try several controllers, and waits for each up to
 * MessageTimeout (10 seconds by default).
 */
#define LIMIT_MS 25000
#define LINE_MAX_SIZE 65536

/* scontrol is restarted after this many commands, because its command history keeps growing. */
#define COMMANDS_MAX 10000
#define FAULT_SIZE 256
#define ANSWER_MAX ((size_t)1 << 28)

#define PROMPT "scontrol: "
#define UNKNOWN "invalid keyword: noria-end-"

struct console {
    struct command_runner runner;
    uv_timer_t limit;
    struct program *program; /* scontrol, or NULL if it is not running */
    int input;               /* the pipe that commands are written to, or -1 */
    int output;              /* the in-memory file that receives replies, or -1 */
    char *file;              /* the path of the slurm.conf that scontrol has read */
    bool renew;              /* restart scontrol before the next command */
    unsigned number;         /* the serial number of the current command */
    /* The callbacks of the current command. `done` is NULL between commands. */
    struct program_options command;
    /* scontrol's last error message of its own, not a command's reply. */
    char last_error[FAULT_SIZE];
};

static void leave(struct console *console)
{
    if (console->program)
        program_cancel(console->program);
    console->program = NULL;
    if (console->input >= 0)
        close(console->input);
    if (console->output >= 0)
        close(console->output);
    console->input = console->output = -1;
}

static void end_command(struct console *console, const struct program_result *result)
{
    const struct program_options command = console->command;
    console->command = (struct program_options){0};
    uv_timer_stop(&console->limit);
    if (command.done)
        command.done(command.arg, result);
}

/* Complete the current command with the reply in the output file, and empty that file. */
static void give_answer(struct console *console)
{
    struct program_result result = {.output = {""}, .errors = {""}};
    char *text = NULL;
    if (lseek(console->output, 0, SEEK_SET) < 0 ||
        !file_read(console->output, ANSWER_MAX, &text, &result.output.size) ||
        ftruncate(console->output, 0)) {
        result.status = 1;
        result.errors.text = "the agent cannot read its answer";
    } else {
        result.output.text = text;
    }
    end_command(console, &result);
    free(text);
}

/* Handle a line of scontrol's standard error. */
static void on_line(void *arg, const char *line)
{
    struct console *console = arg;
    if (starts_with(line, PROMPT)) {
        snprintf(console->last_error, sizeof(console->last_error), "%s", line + strlen(PROMPT));
    } else if (!starts_with(line, UNKNOWN)) {
        if (console->command.line)
            console->command.line(console->command.arg, line);
    } else if (console->command.done &&
               strtoul(line + strlen(UNKNOWN), NULL, 10) == console->number) {
        give_answer(console);
    }
}

/* When scontrol exits, fail the current command, whatever the exit status. */
static void on_end(void *arg, const struct program_result *result)
{
    struct console *console = arg;
    char text[FAULT_SIZE + PROGRAM_ENDING_SIZE + 16], ending[PROGRAM_ENDING_SIZE];
    console->program = NULL;
    leave(console);
    snprintf(text, sizeof(text), "scontrol %s: %s", program_ending(result, ending),
             console->last_error);
    end_command(console,
                &(struct program_result){
                    .fault = result->fault, .status = 1, .output = {""}, .errors = {text}});
}

static void on_limit(uv_timer_t *timer)
{
    struct console *console = timer->data;
    leave(console);
    end_command(console, &(struct program_result){.late = true, .output = {""}, .errors = {""}});
}

static char *explain(const char *name, const struct program_result *result)
{
    if (result->fault == PROGRAM_NO_FILE)
        return xstrdup("scontrol is missing: install the package " NORIA_PACKAGE_SCONTROL);
    return xstrdup(result->late ? "slurmctld does not answer, or munged does not run here"
                                : result->errors.text);
}

static bool begin(struct console *console)
{
    int ends[2];
    char path[64];
    char *arguments[] = {"scontrol", "--verbose", "--all", "--future", NULL};
    /* Make scontrol print times in UTC, ignore readline's files, and not wrap long lines. */
    const struct program_variable variables[] = {{"SLURM_CONF", console->file},
                                                 {"TZ", "UTC"},
                                                 {"LC_ALL", "C.UTF-8"},
                                                 {"TERM", "dumb"},
                                                 {"INPUTRC", "/dev/null"},
                                                 {"COLUMNS", "30000"},
                                                 {0}};
    console->output = memfd_create("scontrol", MFD_CLOEXEC);
    if (console->output < 0 || pipe2(ends, O_CLOEXEC))
        return false;
    /* Reopen the file for scontrol in append mode, independent of the agent's read position. */
    snprintf(path, sizeof(path), "/proc/self/fd/%d", console->output);
    int answers = open(path, O_WRONLY | O_APPEND | O_CLOEXEC);
    const struct program_options options = {.arguments = arguments,
                                            .variables = variables,
                                            .socket = &ends[0],
                                            .into = &answers,
                                            .output_max = LINE_MAX_SIZE,
                                            .line = on_line,
                                            .done = on_end,
                                            .arg = console};
    console->program = program_start(console->runner.loop, &options);
    if (answers >= 0)
        close(answers);
    close(ends[0]);
    console->input = ends[1];
    *console->last_error = '\0';
    return true;
}

/*
 * Send a command and its end marker to scontrol. This never blocks, because a command is far
 * smaller than the pipe's buffer.
 */
static bool send_command(struct console *console, const char *command)
{
    AUTO_FREE char *text = xformat("%s\nnoria-end-%u\n", command, ++console->number);
    return file_write(console->input, text, strlen(text)) ||
           errno == EPIPE; /* on_end() reports scontrol's exit */
}

static bool feed(void *arg, const struct program_options *options)
{
    struct console *console = arg;
    if (console->renew)
        leave(console);
    console->renew = (console->number + 1) % COMMANDS_MAX == 0;
    if ((!console->program && !begin(console)) || !send_command(console, options->arguments[0])) {
        leave(console);
        return false;
    }
    console->command =
        (struct program_options){.line = options->line, .done = options->done, .arg = options->arg};
    uv_timer_start(&console->limit, on_limit, options->limit_ms, 0);
    return true;
}

struct console *console_new(uv_loop_t *loop, struct log_area *area)
{
    struct console *console = xcalloc(1, sizeof(*console));
    console->runner = (struct command_runner){.loop = loop,
                                              .area = area,
                                              .limit_ms = LIMIT_MS,
                                              .explain = explain,
                                              .feed = feed,
                                              .arg = console};
    console->input = console->output = -1;
    uv_timer_init(loop, &console->limit);
    console->limit.data = console;
    return console;
}

/*
 * Select the slurm.conf. scontrol reads it only at its start, so a new path needs a new scontrol.
 */
static void use_file(struct console *console, const char *file)
{
    if (same_string(console->file, file))
        return;
    free(console->file);
    console->file = xstrdup(file);
    console->renew = true;
}

void console_run_queue(struct console *console, const char *file, struct command_queue *queue,
                       const struct command_callbacks *callbacks)
{
    static const struct command_fault no_pool = {.subject = "", .text = "the pool was deleted"};
    if (file) {
        use_file(console, file);
        command_queue_run(&console->runner, queue, callbacks);
    } else {
        command_queue_free(queue);
        callbacks->done(callbacks->arg, &no_pool);
    }
}

void console_run(struct console *console, const char *file, const char *text,
                 const struct command_callbacks *callbacks)
{
    struct command_queue *queue = command_queue_new();
    command_queue_add(queue, "scontrol", ARGUMENTS(text));
    console_run_queue(console, file, queue, callbacks);
}

void console_renew(struct console *console)
{
    console->renew = true;
}

static void on_closed(uv_handle_t *handle)
{
    struct console *console = handle->data;
    free(console->file);
    free(console);
}

void console_free(struct console *console)
{
    leave(console);
    command_runner_end(&console->runner);
    uv_close((uv_handle_t *)&console->limit, on_closed);
}
