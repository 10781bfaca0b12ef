#include "backends/health/hooks.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "agent/event/hook_alarm.h"
#include "backends/health/io/area.h"
#include "base/alloc.h"
#include "base/command_line.h"

#define RUNNING_MAX 8
#define WAITING_MAX 20000
#define TIME_MS 30000

/* How long the end of the agent waits for commands: a service manager kills who takes longer. */
#define END_MS 10000

/* One run of a command. */
struct hook {
    struct hooks *hooks;
    STAILQ_ENTRY(hook) link; /* of those that wait */
    char *leaf;              /* the path of its leaf; owned */
    struct program *program;
    struct program_user *user;               /* NULL: the agent's */
    char **own;                              /* the operator's words; owned */
    char *arguments[HOOK_ARGUMENTS_MAX + 1]; /* those of ours, ended by NULL */
    char **words;                            /* all of these, ended by NULL; owned */
    struct program_variable variables[HOOK_VARIABLES_MAX + 1]; /* their values are owned */
};

struct hooks {
    struct agent *agent;
    uv_loop_t *loop;
    STAILQ_HEAD(, hook) queue; /* those that wait */
    struct hook *at_work[RUNNING_MAX];
    size_t waiting, running;
    bool ended;     /* hooks_free() was called: the last hook frees it */
    uv_timer_t end; /* from then on */
};

static void free_hook(struct hook *hook)
{
    for (char **argument = hook->arguments; *argument; argument++)
        free(*argument);
    free(hook->leaf);
    free(hook->words);
    free(hook->own);
    for (struct program_variable *variable = hook->variables; variable->name; variable++)
        free((char *)variable->value);
    free(hook->user);
    free(hook);
}

static void start_more(struct hooks *hooks);

static void free_hooks(uv_handle_t *end)
{
    free(end->data);
}

/* @param ending NULL: it has succeeded. */
static void report(const struct hook *hook, const char *command, const char *ending)
{
    if (ending)
        log_warning(AREA_HEALTH, "the command %.*s %s", (int)strcspn(command, " \t"), command,
                    ending);
    if (!hook->hooks->ended)
        hook_alarm_note(hook->hooks->agent, hook->leaf, command, ending);
}

static void report_ending(const struct hook *hook, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    if (result->late && hook->hooks->ended)
        return;
    if (result->late)
        snprintf(ending, sizeof(ending), "took more than %d s and was ended", TIME_MS / 1000);
    else
        program_ending(result, ending);
    report(hook, hook->words[0], result->late || result->fault || result->status ? ending : NULL);
}

static void on_ended(void *arg, const struct program_result *result)
{
    struct hook *hook = arg;
    struct hooks *hooks = hook->hooks;
    report_ending(hook, result);
    for (size_t i = 0; i < RUNNING_MAX; i++)
        if (hooks->at_work[i] == hook)
            hooks->at_work[i] = NULL;
    free_hook(hook);
    hooks->running--;
    start_more(hooks);
    if (hooks->ended && !hooks->running)
        uv_close((uv_handle_t *)&hooks->end, free_hooks);
}

static void start(struct hook *hook)
{
    const struct program_options options = {.arguments = hook->words,
                                            .configured = true,
                                            .variables = hook->variables,
                                            .user = hook->user,
                                            .limit_ms = TIME_MS,
                                            .done = on_ended,
                                            .arg = hook};
    struct hooks *hooks = hook->hooks;
    size_t slot = 0;
    hook->program = program_start(hooks->loop, &options);
    while (hooks->at_work[slot])
        slot++;
    hooks->at_work[slot] = hook;
    hooks->running++;
}

/* Take the first hook out of the queue, which must not be empty. */
static struct hook *take_waiting(struct hooks *hooks)
{
    struct hook *hook = STAILQ_FIRST(&hooks->queue);
    STAILQ_REMOVE_HEAD(&hooks->queue, link);
    hooks->waiting--;
    return hook;
}

static void start_more(struct hooks *hooks)
{
    while (hooks->waiting && hooks->running < RUNNING_MAX)
        start(take_waiting(hooks));
}

struct hooks *hooks_new(struct agent *agent, uv_loop_t *loop)
{
    struct hooks *hooks = xcalloc(1, sizeof(*hooks));
    hooks->agent = agent;
    hooks->loop = loop;
    STAILQ_INIT(&hooks->queue);
    uv_timer_init(loop, &hooks->end);
    hooks->end.data = hooks;
    return hooks;
}

/* The agent's end has waited for long enough. */
static void give_up(uv_timer_t *end)
{
    struct hooks *hooks = end->data;
    log_warning(AREA_HEALTH,
                "the agent ends: %zu commands that run are ended, %zu that wait are not run",
                hooks->running, hooks->waiting);
    while (hooks->waiting)
        free_hook(take_waiting(hooks));
    for (size_t i = 0; i < RUNNING_MAX; i++)
        if (hooks->at_work[i])
            program_hasten(hooks->at_work[i]->program, 0);
}

void hooks_free(struct hooks *hooks)
{
    hooks->ended = true;
    if (hooks->running)
        uv_timer_start(&hooks->end, give_up, END_MS, 0);
    else
        uv_close((uv_handle_t *)&hooks->end, free_hooks);
}

/* The operator's words, and ours behind them. */
static void join_words(struct hook *hook, const struct hook_order *order)
{
    size_t own = 0;
    hook->own = command_line_split(order->line, &own);
    hook->words = xcalloc(own + HOOK_ARGUMENTS_MAX + 1, sizeof(*hook->words));
    memcpy(hook->words, hook->own, own * sizeof(*hook->words));
    for (size_t i = 0; i < HOOK_ARGUMENTS_MAX && order->arguments[i]; i++)
        hook->words[own + i] = hook->arguments[i] = xstrdup(order->arguments[i]);
}

static void copy_variables(struct hook *hook, const struct hook_order *order)
{
    struct program_variable *to = hook->variables;
    for (const struct program_variable *from = order->variables; from->name; from++)
        if (from->value)
            *to++ = (struct program_variable){from->name, xstrdup(from->value)};
}

bool hook_user_known(const char *name)
{
    const char *missing;
    free(program_user_new(name, NULL, &missing));
    return !missing;
}

/* @return NULL, or why the command is not run. */
static const char *prepare(struct hook *hook, const struct hook_order *order)
{
    const char *missing = NULL;
    if (hook->hooks->waiting >= WAITING_MAX)
        return "is not run: too many wait for their turn";
    if (order->user && !(hook->user = program_user_new(order->user, NULL, &missing)))
        return "is not run: its user is not known on this node";
    copy_variables(hook, order);
    join_words(hook, order);
    return NULL;
}

void hook_run(struct hooks *hooks, const struct hook_order *order)
{
    struct hook *hook = xcalloc(1, sizeof(*hook));
    hook->hooks = hooks;
    hook->leaf = xstrdup(order->leaf);
    const char *fault = prepare(hook, order);
    if (fault) {
        report(hook, order->line, fault);
        free_hook(hook);
        return;
    }
    STAILQ_INSERT_TAIL(&hooks->queue, hook, link);
    hooks->waiting++;
    start_more(hooks);
}
