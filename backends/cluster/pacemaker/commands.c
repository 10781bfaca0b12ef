/*
 * An operator's command, such as standby or move, is carried out either by changing the CIB
 * (cib_order.h) or by running pacemaker's tools. If the command has a wait time, crm_resource
 * --wait then waits for the cluster to settle.
 */
#include "backends/cluster/pacemaker/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/cluster/model/area.h"
#include "backends/cluster/pacemaker/cib_order.h"
#include "base/clock.h"

/* The maximum number of programs for one operator's command, and of arguments for one program. */
#define STEPS 4
#define STEP_ARGUMENTS 5

/*
 * The time limit for one of pacemaker's tools. If a tool takes longer, pacemaker has hung. Fencing
 * gets a longer limit.
 */
#define LIMIT_MS 30000
#define FENCE_LIMIT_MS 180000

/*
 * Selects a node attribute that lasts until the next reboot. Other tools can set one in addition to
 * the permanent attribute.
 */
#define UNTIL_REBOOT "--lifetime=reboot"

struct pacemaker_command {
    struct pacemaker_commands *commands;
    LIST_ENTRY(pacemaker_command) link;
    struct cluster_command order; /**< A copy of the operator's command, which owns its strings. */
    /**
     * The sequence number to await from pacemaker_commands_answer(). It is set once the command has
     * been carried out.
     */
    unsigned number;
    bool carried_out, settled;
};

/*
 * The command lines for each enum cluster_verb, where %t stands for the target node or resource.
 * The target always follows "=", so that it cannot be mistaken for an option.
 */
static const char *const steps[][STEPS][STEP_ARGUMENTS] = {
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

/* Remove a command from the list, report its outcome, and free it. */
static void finish(struct pacemaker_command *command, enum outcome outcome, struct error *err)
{
    LIST_REMOVE(command, link);
    command->order.done(command->order.arg, outcome, command->settled, err);
    error_clear(err);
    free((char *)command->order.target);
    free((char *)command->order.node);
    free(command);
}

static void carried_out(struct pacemaker_command *command)
{
    struct error err = {0};
    command->carried_out = true;
    command->number = command->commands->carried_out(command->commands->arg);
    if (!command->number)
        finish(command, DONE, &err);
}

/*
 * Return an error message for a failed tool, with the last line of its standard error as the
 * reason.
 */
static char *explain(const char *name, const struct program_result *result)
{
    const char *errors = result->errors.text;
    char ending[PROGRAM_ENDING_SIZE];
    size_t end = strlen(errors);
    while (end && errors[end - 1] == '\n')
        end--;
    const char *line = memrchr(errors, '\n', end);
    line = line ? line + 1 : errors;
    return xformat("%s %s%s%.*s", name, program_ending(result, ending), end ? ": " : "",
                   (int)(errors + end - line), line);
}

static void finish_failed(struct pacemaker_command *command, const char *text)
{
    struct error err = {0};
    if (command->commands->runner.ended)
        text = "The agent no longer watches the cluster.";
    finish(command, fail(&err, TAG_OPERATION_FAILED, NULL, "%s", text), &err);
}

static void on_waited(void *arg, const struct command_fault *fault)
{
    struct pacemaker_command *command = arg;
    command->settled = !fault;
    if (fault && !*fault->subject)
        finish_failed(command, fault->text);
    else
        carried_out(command);
}

static void on_done(void *arg, const struct command_fault *fault)
{
    struct pacemaker_command *command = arg;
    const struct command_callbacks callbacks = {
        .done = on_waited, .arg = command, .limit_ms = command->order.wait * 1000 + LIMIT_MS};
    char timeout[32];
    if (fault) {
        finish_failed(command, fault->text);
    } else if (command->order.wait) {
        struct command_queue *queue = command_queue_new();
        snprintf(timeout, sizeof(timeout), "--timeout=%us", command->order.wait);
        command_queue_add(queue, "the cluster", ARGUMENTS("crm_resource", "--wait", timeout));
        command_queue_run(&command->commands->runner, queue, &callbacks);
    } else {
        carried_out(command);
    }
}

static void run_programs(struct pacemaker_command *command)
{
    const struct cluster_command *order = &command->order;
    const bool fences = order->verb == CLUSTER_FENCE || order->verb == CLUSTER_RESTART;
    const struct command_callbacks callbacks = {
        .done = on_done, .arg = command, .limit_ms = fences ? FENCE_LIMIT_MS : LIMIT_MS};
    struct command_queue *queue = command_queue_new();
    for (size_t i = 0; !cib_takes_order(order) && i < STEPS && steps[order->verb][i][0]; i++) {
        const char *const *step = steps[order->verb][i];
        struct arguments arguments = {0};
        for (size_t j = 0; j < STEP_ARGUMENTS && step[j]; j++)
            arguments_format(&arguments, "%.*s%s", (int)strcspn(step[j], "%"), step[j],
                             strchr(step[j], '%') ? order->target : "");
        command_queue_add(queue, order->target, (const char *const *)arguments.list);
        arguments_free(&arguments);
    }
    command_queue_run(&command->commands->runner, queue, &callbacks);
}

static enum outcome plan(void *arg, struct cib *cib, struct error *err)
{
    const struct pacemaker_command *command = arg;
    return cib_order(cib, &command->order, clock_now(), err);
}

static void on_patched(void *command, enum outcome outcome, bool unsure, struct error *err)
{
    if (outcome == DONE)
        run_programs(command);
    else
        finish(command, outcome, err);
}

void pacemaker_commands_begin(struct pacemaker_commands *commands,
                              const struct cluster_command *order)
{
    struct pacemaker_command *command = xcalloc(1, sizeof(*command));
    command->order = *order;
    command->order.target = xstrdup(order->target);
    command->order.node = xstrdup(order->node);
    if (!commands->runner.loop)
        commands->runner = (struct command_runner){
            .loop = commands->loop, .area = AREA_CLUSTER, .errors_only = true, .explain = explain};
    command->commands = commands;
    LIST_INSERT_HEAD(&commands->list, command, link);
    if (cib_takes_order(order))
        cib_live_request(commands->live,
                         &(struct cib_request){CIB_CHANGE, plan, on_patched, command});
    else
        run_programs(command);
}

void pacemaker_commands_answer(struct pacemaker_commands *commands, unsigned number)
{
    for (struct pacemaker_command *command = LIST_FIRST(&commands->list), *next; command;
         command = next) {
        struct error err = {0};
        next = LIST_NEXT(command, link);
        if (command->carried_out && command->number <= number)
            finish(command, DONE, &err);
    }
}

void pacemaker_commands_end(struct pacemaker_commands *commands)
{
    command_runner_end(&commands->runner);
    for (struct pacemaker_command *command = LIST_FIRST(&commands->list), *next; command;
         command = next) {
        next = LIST_NEXT(command, link);
        finish_failed(command, "");
    }
}
