#include "backends/volume/drbd/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/volume/drbd/diagnostics.h"
#include "base/array.h"

#define OUTPUT_MAX 8192
#define SUBJECT_SIZE 80

/* What a subject adds to the time limit, and to the output that is kept. */
#define EACH_MS 5000
#define EACH_OUTPUT 4096

struct command {
    char **subjects; /* owned, as each of them */
    size_t count, room;
    bool may_fail;
    bool many;        /* the subjects are its last arguments */
    char **arguments; /* ended by NULL; owned, as each of them */
};

struct commands {
    struct commands *next, **link; /* in the list of those that run */
    struct command_asker asker;
    uv_loop_t *loop;
    const struct command_list *list;
    struct log_area *area;
    struct command *items;
    size_t count, room, at;
    bool broken; /* for want of memory */
    struct program *program;
};

static const struct command_fault no_memory = {.subject = "", .text = "no memory", .status = -1};
static const struct command_fault agent_ends = {
    .subject = "", .text = "the agent ends", .late = true, .status = -1};

struct commands *commands_new(void)
{
    return calloc(1, sizeof(struct commands));
}

static bool add_subject(struct command *command, const char *subject)
{
    char *copy = strdup(subject);
    if (!copy || !array_grow(&command->subjects, command->count, &command->room, sizeof(char *))) {
        free(copy);
        return false;
    }
    command->subjects[command->count++] = copy;
    return true;
}

static size_t count_arguments(char *const *arguments)
{
    size_t count = 0;
    while (arguments && arguments[count])
        count++;
    return count;
}

/* At a place in the row. @return NULL for want of memory, and the row is broken. */
static struct command *insert(struct commands *commands, size_t at, char *const *arguments)
{
    if (!array_grow(&commands->items, commands->count, &commands->room, sizeof(*commands->items))) {
        commands->broken = true;
        return NULL;
    }
    struct command *command = &commands->items[at];
    memmove(command + 1, command, (commands->count++ - at) * sizeof(*command));
    *command = (struct command){0};
    const size_t count = count_arguments(arguments);
    command->arguments = calloc(count + 1, sizeof(char *));
    commands->broken = commands->broken || !command->arguments;
    for (size_t i = 0; !commands->broken && i < count; i++)
        commands->broken = !(command->arguments[i] = strdup(arguments[i]));
    return commands->broken ? NULL : command;
}

void commands_add(struct commands *commands, const char *subject, const char *const *arguments)
{
    struct command *command =
        commands ? insert(commands, commands->count, (char *const *)arguments) : NULL;
    if (command && !add_subject(command, subject))
        commands->broken = true;
}

void commands_allow_failure(struct commands *commands)
{
    if (commands && commands->count)
        commands->items[commands->count - 1].may_fail = true;
}

static bool is_same(const struct command *command, const char *const *arguments)
{
    size_t i = 0;
    while (arguments[i] && command->arguments[i] && !strcmp(arguments[i], command->arguments[i]))
        i++;
    return command->many && !arguments[i] && !command->arguments[i];
}

/* The command that a subject can join: none that comes before another one for the subject. */
static struct command *find_same(const struct commands *commands, const char *subject,
                                 const char *const *arguments)
{
    for (size_t i = commands->count; i--;) {
        struct command *command = &commands->items[i];
        if (is_same(command, arguments))
            return command;
        if (command->count && !strcmp(command->subjects[command->count - 1], subject))
            return NULL;
    }
    return NULL;
}

void commands_join(struct commands *commands, const char *subject, const char *const *arguments)
{
    if (!commands || commands->broken)
        return;
    struct command *command = find_same(commands, subject, arguments);
    if (!command)
        command = insert(commands, commands->count, (char *const *)arguments);
    if (!command)
        return;
    command->many = true;
    if (!add_subject(command, subject))
        commands->broken = true;
}

void commands_drop(struct commands *commands)
{
    if (!commands)
        return;
    if (commands->link) {
        *commands->link = commands->next;
        if (commands->next)
            commands->next->link = commands->link;
    }
    for (size_t i = 0; i < commands->count; i++) {
        for (size_t j = count_arguments(commands->items[i].arguments); j--;)
            free(commands->items[i].arguments[j]);
        free(commands->items[i].arguments);
        for (size_t j = 0; j < commands->items[i].count; j++)
            free(commands->items[i].subjects[j]);
        free(commands->items[i].subjects);
    }
    free(commands->items);
    free(commands);
}

static void end(struct commands *commands, const struct command_fault *fault)
{
    struct command_asker asker = commands->asker;
    struct command_fault copy = {0};
    char subject[SUBJECT_SIZE];
    if (fault) {
        copy = *fault;
        snprintf(subject, sizeof(subject), "%s", fault->subject);
        copy.subject = subject;
    }
    commands_drop(commands);
    asker.done(asker.arg, fault ? &copy : NULL);
}

static void run_next(struct commands *commands);

/* Say that a command failed. @return Whether the row goes on; else it has ended. */
static bool tell(struct commands *commands, const struct command_fault *fault)
{
    log_info(commands->area, "%s of %s: %s", commands->items[commands->at].arguments[0],
             fault->subject, fault->text);
    if (commands->asker.failed && commands->asker.failed(commands->asker.arg, fault))
        return true;
    end(commands, fault);
    return false;
}

/* Take out the subject that a complaint is about. @return Owned; NULL: none of the command's. */
static char *take_subject(struct commands *commands, struct command *command, const char *object)
{
    const struct command_list *list = commands->list;
    const char *name = list->subject_of ? list->subject_of(list->arg, object) : object;
    for (size_t i = 0; name && i < command->count; i++) {
        char *subject = command->subjects[i];
        if (strcmp(subject, name) != 0)
            continue;
        memmove(&command->subjects[i], &command->subjects[i + 1],
                (--command->count - i) * sizeof(char *));
        return subject;
    }
    return NULL;
}

/* Nobody knows at whose fault a command failed: try each half. */
static void split(struct commands *commands)
{
    struct command *other =
        insert(commands, commands->at + 1, commands->items[commands->at].arguments);
    struct command *command = &commands->items[commands->at];
    if (!other)
        return;
    other->many = true;
    size_t half = command->count / 2;
    for (size_t i = half; i < command->count; i++) {
        if (!add_subject(other, command->subjects[i]))
            commands->broken = true;
        free(command->subjects[i]);
    }
    command->count = half;
}

/* A command for many subjects failed: name those at fault, and run it again for the others, as
 * drbdadm does not do all for them then. */
static void sort_out(struct commands *commands, const struct program_result *result)
{
    size_t count;
    struct complaint *complaints = complaints_read(result->output.text, &count);
    bool found = false, ended = false;
    for (size_t i = 0; i < count && !ended; i++) {
        struct command *command = &commands->items[commands->at];
        char *subject = take_subject(commands, command, complaints[i].object);
        const char *text = complaints[i].text;
        const struct command_fault fault = {
            .subject = subject, .text = *text ? text : "it failed", .status = result->status};
        found = found || subject;
        ended = subject && !tell(commands, &fault);
        free(subject);
    }
    complaints_free(complaints, count);
    if (ended)
        return;
    if (!found)
        split(commands);
    else if (!commands->items[commands->at].count)
        commands->at++;
    run_next(commands);
}

static void on_done(void *arg, const struct program_result *result)
{
    struct commands *commands = arg;
    const struct command *command = &commands->items[commands->at];
    bool started = !result->fault && !result->late;
    commands->program = NULL;
    if (started && (!result->status || command->may_fail)) {
        commands->at++;
        run_next(commands);
        return;
    }
    if (started && command->count > 1) {
        sort_out(commands, result);
        return;
    }
    char ending[PROGRAM_ENDING_SIZE], *text = command_complaint(result->output.text);
    struct command_fault fault = {.missing = result->fault == PROGRAM_NO_FILE,
                                  .late = result->late,
                                  .status = result->status};
    fault.text = result->fault                    ? "it cannot be started"
                 : text && *text && !result->late ? text
                                                  : program_ending(result, ending);
    bool goes_on = true;
    for (size_t i = 0; goes_on && i < command->count; i++) { /* a row that ends is freed */
        fault.subject = command->subjects[i];
        goes_on = tell(commands, &fault);
    }
    free(text);
    if (!goes_on)
        return;
    commands->at++;
    run_next(commands);
}

/* The arguments, with the subjects if they are some. @return To be freed; NULL: no memory. */
static char **whole(const struct command *command)
{
    const size_t count = count_arguments(command->arguments);
    char **arguments = calloc(count + command->count + 1, sizeof(char *));
    if (arguments)
        memcpy(arguments, command->arguments, count * sizeof(char *));
    if (arguments && command->many)
        memcpy(&arguments[count], command->subjects, command->count * sizeof(char *));
    return arguments;
}

static void run_next(struct commands *commands)
{
    if (commands->broken) {
        end(commands, &no_memory);
        return;
    }
    if (commands->at == commands->count) {
        end(commands, NULL);
        return;
    }
    const struct command *command = &commands->items[commands->at];
    const unsigned limit = commands->asker.limit_ms ? commands->asker.limit_ms : COMMAND_MS;
    char **arguments = whole(command);
    const struct program_options options = {.arguments = arguments,
                                            .output_max = OUTPUT_MAX + command->count * EACH_OUTPUT,
                                            .joined = true,
                                            .limit_ms =
                                                limit + (unsigned)(command->count - 1) * EACH_MS,
                                            .done = on_done,
                                            .arg = commands};
    commands->program = arguments ? program_start(commands->loop, &options) : NULL;
    free(arguments);
    if (!commands->program)
        end(commands, &no_memory);
}

void commands_run(uv_loop_t *loop, struct command_list *list, struct commands *commands,
                  const struct command_asker *asker)
{
    if (!commands) {
        asker->done(asker->arg, &no_memory);
        return;
    }
    commands->asker = *asker;
    if (list->ended) {
        end(commands, &agent_ends);
        return;
    }
    commands->loop = loop;
    commands->list = list;
    commands->area = list->area;
    commands->next = list->first;
    commands->link = &list->first;
    if (commands->next)
        commands->next->link = &commands->next;
    list->first = commands;
    run_next(commands);
}

void commands_end(struct command_list *list)
{
    list->ended = true;
    for (struct commands *commands; (commands = list->first);) {
        list->first = commands->next;
        if (commands->next)
            commands->next->link = &list->first;
        commands->link = NULL;
        program_cancel(commands->program);
        end(commands, &agent_ends);
    }
}
