#include "agent/program/queue.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

#define OUTPUT_MAX 8192

/*
 * A batched command acts on several objects. Each additional object adds this much to the command's
 * time limit, and to the limit on its captured output.
 */
#define EACH_MS 5000
#define EACH_OUTPUT 4096

struct queued {
    struct arguments arguments, subjects;
    bool may_fail;
    bool joined; /* the subjects are appended as the last arguments */
};

struct command_queue {
    LIST_ENTRY(command_queue) link; /* in the runner's list */
    const struct command_runner *runner;
    struct command_callbacks callbacks;
    struct queued *commands;
    size_t count, room, at;
    bool started;
    struct program *program;
};

static const struct command_fault no_memory = {.subject = "", .text = "no memory"};
static const struct command_fault agent_ends = {
    .subject = "", .text = "the agent ends", .late = true};

struct command_queue *command_queue_new(void)
{
    return xcalloc(1, sizeof(struct command_queue));
}

/* Insert a command at a position in the queue. */
static struct queued *insert(struct command_queue *queue, size_t at, const char *const *arguments)
{
    array_grow(&queue->commands, queue->count, &queue->room, sizeof(*queue->commands));
    struct queued *command = &queue->commands[at];
    memmove(command + 1, command, (queue->count++ - at) * sizeof(*command));
    *command = (struct queued){0};
    arguments_add_all(&command->arguments, arguments);
    return command;
}

void command_queue_add(struct command_queue *queue, const char *subject,
                       const char *const *arguments)
{
    if (!queue)
        return;
    struct queued *command = insert(queue, queue->count, arguments);
    arguments_add(&command->subjects, subject);
}

void command_queue_allow_failure(struct command_queue *queue)
{
    if (queue && queue->count)
        queue->commands[queue->count - 1].may_fail = true;
}

static bool is_same(const struct queued *command, const char *const *arguments)
{
    char *const *own = command->arguments.list;
    size_t i = 0;
    while (arguments[i] && own[i] && !strcmp(arguments[i], own[i]))
        i++;
    return command->joined && !arguments[i] && !own[i];
}

/*
 * Return a queued batched command with equal arguments, to which `subject` can be appended. Return
 * NULL if there is no such command, or if appending would reorder the commands on `subject`.
 */
static struct queued *find_same(const struct command_queue *queue, const char *subject,
                                const char *const *arguments)
{
    for (size_t i = queue->count; i--;) {
        const struct arguments *subjects = &queue->commands[i].subjects;
        if (is_same(&queue->commands[i], arguments))
            return &queue->commands[i];
        if (!strcmp(subjects->list[subjects->count - 1], subject))
            return NULL;
    }
    return NULL;
}

void command_queue_join(struct command_queue *queue, const char *subject,
                        const char *const *arguments)
{
    if (!queue)
        return;
    struct queued *command = find_same(queue, subject, arguments);
    if (!command)
        command = insert(queue, queue->count, arguments);
    command->joined = true;
    arguments_add(&command->subjects, subject);
}

void command_queue_free(struct command_queue *queue)
{
    for (size_t i = 0; queue && i < queue->count; i++) {
        arguments_free(&queue->commands[i].arguments);
        arguments_free(&queue->commands[i].subjects);
    }
    if (queue)
        free(queue->commands);
    free(queue);
}

void command_failures_free(struct command_failure *failures, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(failures[i].object);
        free(failures[i].text);
    }
    free(failures);
}

/* Running. */

static void run_next(struct command_queue *queue);

/*
 * Start the oldest queue, which is last in the list, unless it is already running. This is for
 * runners that feed commands to one long-running program, which handles one queue at a time.
 */
static void feed_next(const struct command_runner *runner)
{
    struct command_queue *oldest = runner->ended ? NULL : LIST_FIRST(&runner->running);
    while (oldest && LIST_NEXT(oldest, link))
        oldest = LIST_NEXT(oldest, link);
    if (oldest && !oldest->started)
        run_next(oldest);
}

/*
 * Call a queue's done() and free the queue. The queue is unlinked first, because done() may call
 * command_runner_end().
 */
static void end(struct command_queue *queue, const struct command_fault *fault)
{
    const struct command_runner *fed = queue->runner->feed ? queue->runner : NULL;
    LIST_REMOVE(queue, link);
    queue->callbacks.done(queue->callbacks.arg, fault);
    command_queue_free(queue);
    if (fed)
        feed_next(fed);
}

/* Report a failure, and return whether the queue continues. If not, the queue has been freed. */
static bool report(struct command_queue *queue, const struct command_fault *fault)
{
    log_info(queue->runner->area, "%s of %s: %s", queue->commands[queue->at].arguments.list[0],
             fault->subject, fault->text);
    if (queue->callbacks.failed && queue->callbacks.failed(queue->callbacks.arg, fault))
        return true;
    end(queue, fault);
    return false;
}

/*
 * Remove a failed object from the subjects (the last arguments) of the current batched command.
 * `object` is the name that the program printed. Return the removed subject, to be freed, or NULL
 * if no subject matches.
 */
static char *take_subject(struct command_queue *queue, const char *object)
{
    const struct command_runner *runner = queue->runner;
    struct arguments *subjects = &queue->commands[queue->at].subjects;
    const char *name = runner->subject_of ? runner->subject_of(runner->arg, object) : object;
    for (size_t i = 0; name && i < subjects->count; i++) {
        char *subject = subjects->list[i];
        if (strcmp(subject, name) != 0)
            continue;
        memmove(&subjects->list[i], &subjects->list[i + 1],
                (subjects->count-- - i) * sizeof(subject));
        return subject;
    }
    return NULL;
}

/*
 * Split the current batched command into two, each with half of the subjects (the objects to act
 * on). This finds the failing subject by bisection if the program's output does not name it.
 */
static void split(struct command_queue *queue)
{
    struct queued *other = insert(queue, queue->at + 1,
                                  (const char *const *)queue->commands[queue->at].arguments.list);
    struct arguments *subjects = &queue->commands[queue->at].subjects;
    const size_t half = subjects->count / 2;
    other->joined = true;
    for (size_t i = half; i < subjects->count; i++) {
        arguments_add(&other->subjects, subjects->list[i]);
        free(subjects->list[i]);
    }
    subjects->list[subjects->count = half] = NULL;
}

/*
 * Handle the failure of a batched command, which acts on several objects: report the objects that
 * failed, and run the command again for the others.
 */
static void retry_others(struct command_queue *queue, const struct program_result *result)
{
    size_t count;
    struct command_failure *failures = queue->runner->find_failures(result->output.text, &count);
    bool found = false, ended = false;
    for (size_t i = 0; i < count && !ended; i++) {
        AUTO_FREE char *subject = take_subject(queue, failures[i].object);
        const struct command_fault fault = {
            .subject = subject, .text = *failures[i].text ? failures[i].text : "it failed"};
        found = found || subject;
        ended = subject && !report(queue, &fault);
    }
    command_failures_free(failures, count);
    if (ended)
        return;
    if (!found)
        split(queue);
    else if (!queue->commands[queue->at].subjects.count)
        queue->at++;
    run_next(queue);
}

static void on_line(void *arg, const char *line)
{
    const struct command_queue *queue = arg;
    queue->callbacks.line(queue->callbacks.arg, line);
}

static void give_output(struct command_queue *queue, const char *text)
{
    const struct command_callbacks *callbacks = &queue->callbacks;
    if (callbacks->output) {
        callbacks->output(callbacks->arg, queue->commands[queue->at].subjects.list[0], text);
    } else if (callbacks->line) {
        AUTO_FREE char *copy = xstrdup(text);
        for (char *rest = copy; rest && *rest;)
            on_line(queue, strsep(&rest, "\n"));
    }
}

static void on_done(void *arg, const struct program_result *result)
{
    struct command_queue *queue = arg;
    const struct queued *command = &queue->commands[queue->at];
    const bool ran = !result->fault && !result->late;
    const bool failed = !ran || (result->status && !command->may_fail);
    queue->program = NULL;
    if (failed && ran && command->subjects.count > 1) {
        retry_others(queue, result);
        return;
    }
    if (!failed)
        give_output(queue, result->output.text);
    AUTO_FREE char *text =
        failed ? queue->runner->explain(command->arguments.list[0], result) : NULL;
    struct command_fault fault = {.text = text ? text : no_memory.text,
                                  .missing = result->fault == PROGRAM_NO_FILE,
                                  .unstarted = result->fault,
                                  .late = result->late};
    for (size_t i = 0; failed && i < command->subjects.count; i++) {
        fault.subject = command->subjects.list[i];
        if (!report(queue, &fault))
            return;
    }
    queue->at++;
    run_next(queue);
}

static void run_next(struct command_queue *queue)
{
    queue->started = true;
    if (queue->at == queue->count) {
        end(queue, NULL);
        return;
    }
    const struct command_runner *runner = queue->runner;
    const struct queued *command = &queue->commands[queue->at];
    const unsigned limit = queue->callbacks.limit_ms ? queue->callbacks.limit_ms : runner->limit_ms;
    const size_t kept = OUTPUT_MAX + command->subjects.count * EACH_OUTPUT;
    CLEANUP(arguments_free) struct arguments all = {0};
    arguments_add_all(&all, (const char *const *)command->arguments.list);
    if (command->joined)
        arguments_add_all(&all, (const char *const *)command->subjects.list);
    const struct program_options options = {
        .arguments = all.list,
        .unconfined = runner->unconfined,
        .output_max = runner->errors_only ? 0 : kept,
        .errors_max = kept,
        .joined = !runner->errors_only,
        .limit_ms = limit + (unsigned)(command->subjects.count - 1) * EACH_MS,
        .line = queue->callbacks.line ? on_line : NULL,
        .done = on_done,
        .arg = queue};
    if (!runner->feed)
        queue->program = program_start(runner->loop, &options);
    else if (!runner->feed(runner->arg, &options))
        end(queue, &no_memory);
}

void command_queue_run(struct command_runner *runner, struct command_queue *queue,
                       const struct command_callbacks *callbacks)
{
    if (!queue || runner->ended) {
        command_queue_free(queue);
        callbacks->done(callbacks->arg, runner->ended ? &agent_ends : &no_memory);
        return;
    }
    queue->runner = runner;
    queue->callbacks = *callbacks;
    LIST_INSERT_HEAD(&runner->running, queue, link);
    if (runner->feed)
        feed_next(runner);
    else
        run_next(queue);
}

void command_runner_end(struct command_runner *runner)
{
    runner->ended = true;
    while (!LIST_EMPTY(&runner->running)) {
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): end() unlinks the queue that it frees. */
        program_cancel(LIST_FIRST(&runner->running)->program);
        end(LIST_FIRST(&runner->running), &agent_ends);
    }
}
