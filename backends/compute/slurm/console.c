/*
 * A scontrol that is spoken to.
 *
 * After each command comes a word that scontrol does not know, with a number: when scontrol
 * complains about it, the answer is whole. Its prompt and the echo of commands are left out.
 *
 * Answers go to a file in memory, and complaints to a pipe: through a pipe, the answer about 10,000
 * nodes would wake the agent up 1,400 times.
 */
#include "backends/compute/slurm/console.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "base/file.h"

/* slurmctld has MessageTimeout, 10 seconds by default, and may be tried on several machines. */
#define LIMIT_MS 25000
#define LINE_MAX_SIZE 65536

/* scontrol remembers all commands, so another one takes its place now and then. */
#define COMMANDS_MAX 10000
#define FAULT_SIZE 256
#define ANSWER_MAX ((size_t)1 << 28)

#define PROMPT "scontrol: "
#define UNKNOWN "invalid keyword: noria-end-"

struct waiting {
    struct console_command command; /* its text is owned */
    struct waiting *next;
};

struct console {
    uv_loop_t *loop;
    uv_timer_t limit;
    struct program *program; /* NULL: none runs */
    int input;               /* where commands are written; -1: nowhere */
    int output;              /* the file with the answer; -1: none */
    char *file;              /* the slurm.conf that it has read */
    bool renew;              /* it has changed since */
    bool busy;               /* a command is at work */
    unsigned number;         /* of the command at work */
    struct waiting *first, **last;
    char complaint[FAULT_SIZE]; /* the last thing that scontrol itself has complained about */
};

static void go_on(struct console *console);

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

/* The running command has ended. */
static void answer(struct console *console, const char *fault)
{
    struct waiting *waiting = console->first;
    console->busy = false;
    uv_timer_stop(&console->limit);
    console->first = waiting->next;
    if (!console->first)
        console->last = &console->first;
    waiting->command.done(waiting->command.arg, fault);
    free((char *)waiting->command.text);
    free(waiting);
}

static void give_line(const struct console *console, const char *line)
{
    if (console->first->command.line && strncmp(line, PROMPT, strlen(PROMPT)) != 0)
        console->first->command.line(console->first->command.arg, line);
}

/* Hand out what the file holds, and empty it. @return false with errno. */
static bool give_answer(const struct console *console)
{
    char *text, *next;
    size_t size;
    if (lseek(console->output, 0, SEEK_SET) < 0 ||
        !file_read(console->output, ANSWER_MAX, &text, &size))
        return false;
    if (ftruncate(console->output, 0)) {
        free(text);
        return false;
    }
    if (console->first->command.answer) {
        console->first->command.answer(console->first->command.arg, text);
        return true;
    }
    for (char *line = text; *line; line = next) {
        next = line + strcspn(line, "\n");
        if (*next)
            *next++ = '\0';
        give_line(console, line);
    }
    free(text);
    return true;
}

/* An error line of scontrol. */
static void on_line(void *arg, const char *line)
{
    struct console *console = arg;
    if (!strncmp(line, PROMPT, strlen(PROMPT)))
        snprintf(console->complaint, sizeof(console->complaint), "%s", line + strlen(PROMPT));
    if (!console->busy)
        return;
    if (strncmp(line, UNKNOWN, strlen(UNKNOWN)) != 0) {
        give_line(console, line);
    } else if (strtoul(line + strlen(UNKNOWN), NULL, 10) == console->number) {
        answer(console, give_answer(console) ? NULL : "the agent cannot read its answer");
        go_on(console);
    }
}

static void on_end(void *arg, const struct program_result *result)
{
    struct console *console = arg;
    char fault[FAULT_SIZE + PROGRAM_ENDING_SIZE], ending[PROGRAM_ENDING_SIZE];
    console->program = NULL;
    leave(console);
    if (result->fault == PROGRAM_NO_FILE)
        snprintf(fault, sizeof(fault), "scontrol is missing: install the package slurm-client");
    else
        snprintf(fault, sizeof(fault), "scontrol %s: %s", program_ending(result, ending),
                 console->complaint);
    if (console->busy) {
        answer(console, fault);
        go_on(console);
    }
}

static void on_limit(uv_timer_t *timer)
{
    struct console *console = timer->data;
    leave(console);
    answer(console, "slurmctld does not answer, or munged does not run here");
    go_on(console);
}

static bool begin(struct console *console)
{
    int ends[2];
    char path[64];
    char *arguments[] = {"scontrol", "--verbose", "--all", "--future", NULL};
    /* Times in UTC; no files of readline's; long lines as they are. */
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
    /* It appends, wherever the agent reads. */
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
    console->program = program_start(console->loop, &options);
    if (answers >= 0)
        close(answers);
    close(ends[0]);
    console->input = ends[1];
    *console->complaint = '\0';
    return console->program;
}

/* Commands are far shorter than what a pipe holds, so this never waits. */
static bool say(struct console *console, const char *command)
{
    char *text;
    int length = asprintf(&text, "%s\nnoria-end-%u\n", command, ++console->number);
    if (length < 0)
        return false;
    bool said = file_write(console->input, text, (size_t)length);
    free(text);
    return said || errno == EPIPE; /* its end is told */
}

static void go_on(struct console *console)
{
    while (console->first && !console->busy) {
        if (console->renew)
            leave(console);
        console->renew = (console->number + 1) % COMMANDS_MAX == 0;
        console->busy = true;
        uv_timer_start(&console->limit, on_limit, LIMIT_MS, 0);
        if ((console->program || begin(console)) && say(console, console->first->command.text))
            return;
        leave(console);
        answer(console, "scontrol cannot be started: no memory, descriptors or processes");
    }
}

struct console *console_new(uv_loop_t *loop)
{
    struct console *console = calloc(1, sizeof(*console));
    if (!console)
        return NULL;
    console->loop = loop;
    console->input = console->output = -1;
    console->last = &console->first;
    uv_timer_init(loop, &console->limit);
    console->limit.data = console;
    return console;
}

/* The program reads its file when it begins, so another file wants another program. */
static bool use_file(struct console *console, const char *file)
{
    if (console->file && !strcmp(console->file, file))
        return true;
    char *copy = strdup(file);
    if (!copy)
        return false;
    free(console->file);
    console->file = copy;
    console->renew = true;
    return true;
}

bool console_run(struct console *console, const char *file, const struct console_command *command)
{
    struct waiting *waiting = calloc(1, sizeof(*waiting));
    char *text = strdup(command->text);
    if (!file || !waiting || !text || !use_file(console, file)) {
        free(text);
        free(waiting);
        return false;
    }
    waiting->command = *command;
    waiting->command.text = text;
    *console->last = waiting;
    console->last = &waiting->next;
    go_on(console);
    return true;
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
    if (!console)
        return;
    leave(console);
    while (console->first)
        answer(console, "the agent ends");
    uv_close((uv_handle_t *)&console->limit, on_closed);
}
