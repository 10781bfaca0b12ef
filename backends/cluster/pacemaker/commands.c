/*
 * An order is a plan against the CIB (cib_order.h) or some programs, and then a program that waits.
 */
#include "backends/cluster/pacemaker/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/program/program.h"
#include "backends/cluster/pacemaker/cib_order.h"
#include "base/clock.h"

/* The most programs that an order needs, and their arguments. */
#define STEPS 5
#define ARGUMENTS 8

/* A tool that takes longer hangs, with pacemaker; a device for fencing has longer. */
#define LIMIT_MS 30000
#define FENCE_LIMIT_MS 180000

/* Other tools can set an attribute of a node for so long, beside the lasting one. */
#define UNTIL_REBOOT "--lifetime=reboot"

struct command {
    struct pacemaker_commands *commands;
    struct command *next;
    struct cluster_command order;          /**< Its strings are owned. */
    char *arguments[STEPS][ARGUMENTS + 1]; /**< Owned. */
    size_t step;
    struct program *program; /**< The one that runs, or NULL. */
    unsigned number;         /**< For pacemaker_commands_answer(), once all is carried out. */
    bool carried_out, settled;
};

/*
 * The programs of each order. %t is the target. What comes
 * from outside is behind "=", so that it is no option.
 */
static const char *const steps[][STEPS][ARGUMENTS] = {
    [CLUSTER_STANDBY] = {{"crm_attribute", "--node=%t", "--name=standby", "--update=on"}},
    [CLUSTER_MAINTENANCE] = {{"crm_attribute", "--node=%t", "--name=maintenance", "--update=true"}},
    [CLUSTER_ONLINE] = {{"crm_attribute", "--node=%t", "--name=standby", "--delete"},
                        {"crm_attribute", "--node=%t", "--name=maintenance", "--delete"},
                        {"crm_attribute", "--node=%t", "--name=standby", "--delete", UNTIL_REBOOT},
                        {"crm_attribute", "--node=%t", "--name=maintenance", "--delete",
                         UNTIL_REBOOT}},
    [CLUSTER_FENCE] = {{"stonith_admin", "--fence=%t", "--timeout=120"}},
    [CLUSTER_RESTART] = {{"stonith_admin", "--reboot=%t", "--timeout=120"}},
    [CLUSTER_CLEANUP] = {{"crm_resource", "--resource=%t", "--cleanup"}},
};

static void step(struct command *command);

/* @return Owned by the caller; NULL for want of memory. */
static char *fill(const char *argument, const struct cluster_command *order)
{
    const char *mark = strchr(argument, '%');
    char *filled;
    if (!mark)
        return strdup(argument);
    return asprintf(&filled, "%.*s%s", (int)(mark - argument), argument, order->target) < 0
               ? NULL
               : filled;
}

static bool prepare(struct command *command, const struct cluster_command *order)
{
    const size_t most = cib_takes_order(order) ? 0 : STEPS;
    size_t count = 0;
    command->order = *order;
    command->order.target = order->target ? strdup(order->target) : NULL;
    command->order.node = order->node ? strdup(order->node) : NULL;
    if (!order->target != !command->order.target || !order->node != !command->order.node)
        return false;
    for (; count < most && steps[order->verb][count][0]; count++) {
        const char *const *arguments = steps[order->verb][count];
        for (size_t i = 0; i < ARGUMENTS && arguments[i]; i++)
            if (!(command->arguments[count][i] = fill(arguments[i], order)))
                return false;
    }
    if (!order->wait || count == STEPS)
        return true;
    char **wait = command->arguments[count];
    wait[0] = strdup("crm_resource");
    wait[1] = strdup("--wait");
    return wait[0] && wait[1] && asprintf(&wait[2], "--timeout=%us", order->wait) >= 0;
}

static void command_free(struct command *command)
{
    for (size_t i = 0; i < STEPS; i++)
        for (size_t j = 0; j < ARGUMENTS; j++)
            free(command->arguments[i][j]);
    free((char *)command->order.target);
    free((char *)command->order.node);
    free(command);
}

/* Takes the command out of the list, and frees it. */
static void finish(struct command *command, enum outcome outcome, struct error *err)
{
    struct command **at = &command->commands->first;
    while (*at != command)
        at = &(*at)->next;
    *at = command->next;
    command->order.done(command->order.arg, outcome, command->settled, err);
    error_clear(err);
    command_free(command);
}

static void carried_out(struct command *command)
{
    struct error err = {0};
    command->carried_out = true;
    command->number = command->commands->carried_out(command->commands->arg);
    if (!command->number)
        finish(command, DONE, &err);
}

/* The line that says what was wrong is the last one. */
static const char *last_line(char *text)
{
    size_t length = strlen(text);
    while (length && text[length - 1] == '\n')
        text[--length] = '\0';
    const char *line = strrchr(text, '\n');
    return line ? line + 1 : text;
}

static void on_done(void *arg, const struct program_result *result)
{
    struct command *command = arg;
    struct error err = {0};
    char ending[PROGRAM_ENDING_SIZE];
    const char *name = command->arguments[command->step][0];
    bool waits = command->arguments[command->step][1] &&
                 !strcmp(command->arguments[command->step][1], "--wait");
    command->program = NULL;
    if (waits) {
        command->settled = !result->status;
        carried_out(command);
        return;
    }
    if (!result->fault && !result->status) {
        command->step++;
        step(command);
        return;
    }
    char *text = strdup(result->errors.text);
    fail(&err, TAG_OPERATION_FAILED, NULL, "%s %s%s%s", name, program_ending(result, ending),
         text && *text ? ": " : "", text ? last_line(text) : "");
    free(text);
    finish(command, FAILED, &err);
}

static void step(struct command *command)
{
    bool fences = command->order.verb == CLUSTER_FENCE || command->order.verb == CLUSTER_RESTART;
    struct program_options options = {.errors_max = 4096,
                                      .limit_ms = fences ? FENCE_LIMIT_MS : LIMIT_MS,
                                      .done = on_done,
                                      .arg = command};
    struct error err = {0};
    if (command->step == STEPS || !command->arguments[command->step][0]) {
        carried_out(command);
        return;
    }
    options.arguments = command->arguments[command->step];
    if (options.arguments[1] && !strcmp(options.arguments[1], "--wait"))
        options.limit_ms = command->order.wait * 1000 + LIMIT_MS;
    command->program = program_start(command->commands->loop, &options);
    if (!command->program)
        finish(command, fail_memory(&err), &err);
}

static enum outcome plan(void *arg, struct cib *cib, struct error *err)
{
    const struct command *command = arg;
    return cib_order(cib, &command->order, clock_now(), err);
}

static void on_patched(void *command, enum outcome outcome, bool unsure, struct error *err)
{
    if (outcome == DONE)
        step(command);
    else
        finish(command, outcome, err);
}

void pacemaker_commands_begin(struct pacemaker_commands *commands,
                              const struct cluster_command *order)
{
    struct error err = {0};
    struct command *command = calloc(1, sizeof(*command));
    if (!command || !prepare(command, order)) {
        if (command)
            command_free(command);
        order->done(order->arg, fail_memory(&err), false, &err);
        error_clear(&err);
        return;
    }
    command->commands = commands;
    command->next = commands->first;
    commands->first = command;
    if (cib_takes_order(order))
        cib_live_request(commands->live,
                         &(struct cib_request){CIB_CHANGE, plan, on_patched, command});
    else
        step(command);
}

void pacemaker_commands_answer(struct pacemaker_commands *commands, unsigned number)
{
    for (struct command *command = commands->first, *next; command; command = next) {
        struct error err = {0};
        next = command->next;
        if (command->carried_out && command->number <= number)
            finish(command, DONE, &err);
    }
}

void pacemaker_commands_end(struct pacemaker_commands *commands)
{
    for (struct command *command = commands->first, *next; command; command = next) {
        struct error err = {0};
        enum outcome outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "The agent no longer watches the cluster.");
        next = command->next;
        program_cancel(command->program);
        finish(command, outcome, &err);
    }
}
