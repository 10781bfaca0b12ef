/*
 * Commands: keepalived's MISC_CHECK and ldirectord's external checks.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/program/program.h"
#include "backends/health/checkers/checkers.h"
#include "privilege/root.h"

struct command {
    char *path;
    bool dynamic;
    bool told_first, told_last; /* ldirectord's arguments come before or behind its own */
    struct program_user *user;  /* NULL: the agent's */
    size_t count;
    char *arguments[]; /* ended by NULL */
};

struct command_run {
    struct program *program;
};

/* That it cannot be run is the command's own fault; that there are too many processes is not. */
static void judge_fault(struct check_job *job, int error)
{
    const struct command *command = job->parameters;
    if (error == EAGAIN || error == ENOMEM || error == EMFILE || error == ENFILE)
        check_end_errno(job, "run", error);
    else
        check_fail(job, "cannot run %s: %s", command->path, strerror(error));
}

static void judge(void *arg, const struct program_result *result)
{
    struct check_job *job = arg;
    const struct command *command = job->parameters;
    if (result->fault)
        judge_fault(job, result->error);
    else if (result->signal)
        check_fail(job, "the command was ended by signal %d", result->signal);
    else if (!result->status)
        check_pass(job);
    else if (command->dynamic && result->status >= 2)
        check_end(job, CHECK_PASSED, result->status - 2, NULL);
    else
        check_fail(job, "exit status %d", result->status);
}

/* Add ldirectord's arguments. @return Where the next one goes. */
static char **tell(const struct check_job *job, char **at)
{
    *at++ = (char *)job->virtual_address;
    *at++ = (char *)job->virtual_port;
    *at++ = (char *)job->server;
    *at++ = (char *)job->server_port;
    return at;
}

static void command_start(struct check_job *job)
{
    const struct command *command = job->parameters;
    struct command_run *run = job->state;
    char *arguments[command->count + 6], **at = arguments;
    const struct program_variable variables[] = {
        {"NORIA_VIRTUAL_SERVER", job->virtual_name},
        {"NORIA_VIRTUAL_ADDRESS", job->virtual_address},
        {"NORIA_VIRTUAL_PORT", job->virtual_port},
        {"NORIA_REAL_ADDRESS", job->server},
        {"NORIA_REAL_PORT", job->server_port},
        {NULL, NULL},
    };
    *at++ = command->path;
    if (command->told_first)
        at = tell(job, at);
    memcpy(at, command->arguments, command->count * sizeof(*at));
    at += command->count;
    if (command->told_last)
        at = tell(job, at);
    *at = NULL;
    const struct program_options options = {.arguments = arguments,
                                            .configured = true,
                                            .variables = variables,
                                            .user = command->user,
                                            .done = judge,
                                            .arg = job};
    job->phase = "the command runs";
    run->program = program_start(job->loop, &options);
}

static void command_cancel(struct check_job *job)
{
    const struct command_run *run = job->state;
    if (!program_pid(run->program))
        job->phase = "waiting for the file system of the command";
    if (root_commands_is_late())
        job->silence = CHECK_UNDECIDED;
    program_cancel(run->program);
}

static void command_free(void *parameters)
{
    struct command *command = parameters;
    for (size_t i = 0; i < command->count; i++)
        free(command->arguments[i]);
    free(command->user);
    free(command->path);
    free(command);
}

static enum outcome set_user(struct command *command, const struct lyd_node *config,
                             struct error *err)
{
    const char *name = leaf_value(config, "user"), *group = leaf_value(config, "group"), *missing;
    if (!name && !group)
        return DONE;
    command->user = program_user_new(name, group, &missing);
    if (command->user)
        return DONE;
    if (errno == ETIMEDOUT)
        return check_refuse(config, missing, err, "The name service of users does not answer.");
    return check_refuse(config, missing, err, "There is no %s %s on this node.", missing,
                        leaf_value(config, missing));
}

static enum outcome command_parse(const struct lyd_node *config, struct check_target *target,
                                  void **parameters, struct error *err)
{
    const size_t count = lookup_count(config, "argument");
    struct command *command = *parameters =
        xcalloc(1, sizeof(*command) + (count + 1) * sizeof(*command->arguments));
    command->path = xstrdup(leaf_value(config, "path"));
    command->dynamic = leaf_flag(config, "dynamic");
    command->told_first = !strcmp(leaf_value(config, "arguments"), "ldirectord");
    command->told_last = !strcmp(leaf_value(config, "arguments"), "ldirectord-after");
    CHILDREN(config, "argument", argument)
        command->arguments[command->count++] = xstrdup(lyd_get_value(argument));
    return set_user(command, config, err);
}

const struct checker command_checker = {
    .name = "command",
    .in_agent = true,
    .state = sizeof(struct command_run),
    .portless = true,
    .alone = true,
    .parse = command_parse,
    .free_parameters = command_free,
    .start = command_start,
    .cancel = command_cancel,
};
