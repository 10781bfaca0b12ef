/*
 * Carries out operators' requests (orders) on Slurm nodes, partitions and jobs, such as drain and
 * hold.
 *
 * An order first queries its target, and does nothing if the target is already in the wanted state.
 * Otherwise it sends a command to scontrol and queries the target again, because Slurm accepts some
 * commands without acting on them. An order on a range of nodes does so for one node after the
 * other, and ends at the first failure.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/access/access.h"
#include "agent/core/origin.h"
#include "backends/compute/compute.h"
#include "base/cleanup_tree.h"
#include "base/string_match.h"

#define NODE COMPUTE_TOP "/status/node"
#define PARTITION COMPUTE_TOP "/status/partition"
#define NAME "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-+:@"

/* The observed state of the node, partition or job that an operation acts on. */
struct sight {
    const struct compute_node *node;
    const char *state; /* The state's name, or NULL if Slurm does not show the object. */
    /* Only for a job: how many of its tasks are in each state. A job array has several tasks. */
    unsigned waiting, held, running;
    /*
     * Tasks that their nodes are still ending, and that are not held. Slurm does not show whether
     * such a task has finished or was requeued, so only its answer to a command can tell.
     */
    unsigned completing;
};

struct action;

/*
 * An operation, such as "drain", and its scontrol commands. In each command's format, the first %s
 * is the name of the node, partition or job. A second %s, if present, is the reason.
 */
struct verb {
    const char *list, *name;
    bool (*holds)(const struct action *action, const struct sight *sight);
    const char *format;
    const char *then; /* a second command to send after the first, or NULL */
    const char *need; /* A hint about a prerequisite, appended to Slurm's error message, or NULL. */
};

struct action {
    struct compute *compute;
    struct backend_call *call;
    const struct verb *verb;
    struct host_names targets;
    size_t begun; /* The number of targets that have had their turn, including `target`. */
    const char *target;
    bool changed;          /* A command was given for any target. */
    char *reason, *answer; /* both owned; `answer` is the output of "scontrol show" */
    bool looks, given, continued;
    char error_text[COMPUTE_REASON_SIZE];
};

/*
 * Predicates that return whether a node, partition or job is already in the state that the operator
 * has requested.
 */

static bool is_drained(const struct action *action, const struct sight *sight)
{
    return strstr(sight->state, "+drain") && sight->node->reason &&
           (action->given || !strcmp(sight->node->reason, action->reason));
}

static bool is_resumed(const struct action *action, const struct sight *sight)
{
    return !(sight->node->flags & (COMPUTE_DRAIN | COMPUTE_REBOOT)) &&
           sight->node->base != COMPUTE_DOWN && !strstr(sight->state, "future") &&
           !strstr(sight->state, "+powering-down");
}

static bool reboots(const struct action *action, const struct sight *sight)
{
    return sight->node->flags & COMPUTE_REBOOT;
}

static bool is_on(const struct action *action, const struct sight *sight)
{
    return !(sight->node->flags & COMPUTE_OFF) || strstr(sight->state, "+power-up");
}

static bool is_off(const struct action *action, const struct sight *sight)
{
    return strstr(sight->state, "+power-down") || !is_on(action, sight);
}

static bool has_state(const struct action *action, const struct sight *sight)
{
    return !strcmp(sight->state, action->verb->name);
}

static bool is_held(const struct action *action, const struct sight *sight)
{
    return sight->waiting && sight->held >= sight->waiting && (action->given || !sight->completing);
}

static bool is_released(const struct action *action, const struct sight *sight)
{
    return !sight->held && (sight->waiting || sight->running || sight->completing);
}

static bool is_queued(const struct action *action, const struct sight *sight)
{
    return action->given || (sight->waiting && !sight->running);
}

#define SAVING .need = "It takes " COMPUTE_TOP "/power-saving."

static const struct verb verbs[] = {
    {"node", "drain", is_drained, .format = "update nodename=%s state=drain reason=\"%s\""},
    {"node", "resume", is_resumed, .format = "update nodename=%s state=resume"},
    {"node", "reboot", reboots, .format = "reboot ASAP nextstate=RESUME %s",
     /* The reason is set separately, because the reboot command would keep the quotes around it. */
     .then = "update nodename=%s reason=\"%s\"", .need = "It takes a RebootProgram in slurm.conf."},
    {"node", "power-up", is_on, .format = "update nodename=%s state=power_up", SAVING},
    {"node", "power-down", is_off, .format = "update nodename=%s state=power_down_asap", SAVING},
    {"partition", "up", has_state, .format = "update partitionname=%s state=up"},
    {"partition", "down", has_state, .format = "update partitionname=%s state=down"},
    {"partition", "drain", has_state, .format = "update partitionname=%s state=drain"},
    {"job", "hold-job", is_held, .format = "hold %s"},
    {"job", "release-job", is_released, .format = "release %s"},
    {"job", "requeue-job", is_queued, .format = "requeue %s"},
};

static bool is_for(const struct action *action, const char *list)
{
    return !strcmp(action->verb->list, list);
}

static void begin_next(struct action *action);

/* End the order for the current target. The call ends with the last target, or with a failure. */
static void end(struct action *action, enum outcome outcome)
{
    struct backend_call *call = action->call;
    if (outcome == DONE && action->begun < action->targets.count) {
        begin_next(action);
        return;
    }
    if (outcome != DONE && action->begun > 1) {
        char *message = xformat("%s The order is carried out for the nodes before %s.",
                                error_message(&call->error), action->target);
        free(call->error.message);
        call->error.message = message;
    }
    if (action->changed)
        compute_look(action->compute);
    host_names_free(&action->targets);
    free(action->reason);
    free(action->answer);
    free(action);
    call_done(call, outcome);
}

/* Communication with scontrol. */

static void on_line(void *arg, const char *line)
{
    struct action *action = arg;
    /* This answer to "requeue" says that the job is in the queue already. */
    if (action->verb->holds == is_queued && strstr(line, "Job is pending execution"))
        return;
    const char *error_text = compute_error_text(line);
    if (!error_text && (starts_with(line, "Invalid ") || strstr(line, " for job ")))
        error_text = line;
    if (error_text && !*action->error_text)
        snprintf(action->error_text, sizeof(action->error_text), "%s", error_text);
}

static void on_answer(void *arg, const char *subject, const char *text)
{
    struct action *action = arg;
    free(action->answer);
    action->answer = strdup(text);
}

static void send_command(struct action *action, const char *format, bool looks,
                         void (*done)(void *arg, const struct command_fault *fault))
{
    struct compute *compute = action->compute;
    *action->error_text = '\0';
    // NOLINTNEXTLINE(clang-diagnostic-format-nonliteral): the formats are those of this file
    AUTO_FREE char *text = xformat(format, action->target, action->reason);
    const struct command_callbacks callbacks = {
        .done = done, .line = on_line, .output = looks ? on_answer : NULL, .arg = action};
    if (!compute->ending && compute->file)
        console_run(compute->writer, compute->file, text, &callbacks);
    else
        end(action, fail(&action->call->error, TAG_OPERATION_FAILED, NULL,
                         "The order is cut short: the pool is not watched any more."));
}

/*
 * Return whether the operator's request can continue. If scontrol failed or Slurm rejected the
 * command, end the request with an error and return false.
 */
static bool goes_on(struct action *action, const struct command_fault *fault, const char *need)
{
    struct error *err = &action->call->error;
    if (fault || strstr(action->error_text, "Unable to contact"))
        end(action, fail(err, TAG_OPERATION_FAILED, NULL,
                         "The order %s the pool: %s. Look at slurmctld, then repeat it.",
                         action->given ? "may not have reached" : "did not reach",
                         fault ? fault->text : action->error_text));
    else if (*action->error_text)
        end(action, refuse(err, TAG_INVALID_VALUE, NULL, "Slurm refuses this: %s.%s%s",
                           action->error_text, need ? " " : "", need ? need : ""));
    else
        return true;
    return false;
}

static void on_looked(void *arg, const struct command_fault *fault);

static void look(struct action *action)
{
    const char *format = is_for(action, "node")  ? "show node %s"
                         : is_for(action, "job") ? "show job %s"
                                                 : "show partition %s";
    action->looks = true;
    send_command(action, format, true, on_looked);
}

static void on_given(void *arg, const struct command_fault *fault)
{
    struct action *action = arg;
    if (!goes_on(action, fault, action->verb->need))
        return;
    if (action->verb->then && !action->continued) {
        action->continued = true;
        send_command(action, action->verb->then, false, on_given);
    } else if (action->looks) {
        look(action);
    } else {
        end(action, DONE);
    }
}

static void give(struct action *action)
{
    action->given = action->changed = true;
    send_command(action, action->verb->format, false, on_given);
}

/* Parsing the output of "scontrol show". */

/* Count jobs by state. For each job, scontrol prints "Priority=0 ..." and then "JobState=...". */
static void see_jobs(char *answer, struct sight *sight)
{
    bool held = false;
    for (char *line; (line = strsep(&answer, "\n"));) {
        if (starts_with(line, "   Priority="))
            held = starts_with(line + 12, "0 ");
        if (strncmp(line, "   JobState=", 12) != 0)
            continue;
        char *state = line + 12;
        state[strcspn(state, " ")] = '\0';
        bool completes = !strcmp(state, "COMPLETING");
        bool waits = !strcmp(state, "PENDING") || starts_with(state, "REQUEUE") ||
                     !strcmp(state, "SPECIAL_EXIT") || (completes && held);
        bool runs = !strcmp(state, "RUNNING") || !strcmp(state, "SUSPENDED") ||
                    !strcmp(state, "CONFIGURING");
        sight->state = state;
        sight->waiting += waits;
        sight->running += runs;
        sight->completing += completes && !held;
        sight->held += held && (waits || runs);
    }
}

/*
 * Parse scontrol's output into `sight`. Return the parsed state, which owns the data that `sight`
 * points to, or NULL.
 */
static struct compute_state *see(struct action *action, struct sight *sight)
{
    char *answer = action->answer;
    if (is_for(action, "job")) {
        see_jobs(answer, sight);
        return NULL;
    }
    if (!answer)
        return NULL;
    action->answer = NULL;
    struct compute_state *state = is_for(action, "node")
                                      ? compute_state_parse(answer, NULL, NULL)
                                      : compute_state_parse(xstrdup(""), answer, NULL);
    const struct compute_partition *partition = compute_partition_find(state, action->target);
    sight->node = compute_node_find(state, action->target);
    if (!sight->node && is_for(action, "node") && compute_is_cloud(action->compute, action->target))
        sight->node = &compute_hidden_node;
    sight->state = sight->node ? sight->node->state : partition ? partition->state : NULL;
    return state;
}

static void judge(struct action *action, const struct sight *sight)
{
    const struct verb *verb = action->verb;
    struct error *err = &action->call->error;
    /*
     * Slurm hides cloud nodes that are powered off, so it cannot be seen whether such a node is
     * drained or down.
     */
    bool hidden = sight->node == &compute_hidden_node;
    bool blind = hidden && (verb->holds == is_drained || verb->holds == is_resumed);
    if (!sight->state)
        end(action, refuse(err, TAG_DATA_MISSING, NULL, "The pool has no %s %s.", verb->list,
                           action->target));
    else if (verb->holds == is_resumed && !action->given && !hidden &&
             compute_may_resume(action->compute, sight->node, err) != DONE)
        end(action, REFUSED);
    else if (blind
                 ? action->given
                 : verb->holds(action, sight) || (action->given && hidden && verb->holds == is_on))
        end(action, DONE);
    else if (action->given)
        end(action,
            fail(err, TAG_OPERATION_FAILED, NULL, "Slurm has taken the order, but the %s %s is %s.",
                 verb->list, action->target, sight->state));
    else if (verb->holds == is_held && !sight->waiting && !sight->completing)
        end(action, refuse(err, TAG_INVALID_VALUE, NULL,
                           "The job %s is %s: only a job that waits can be held.", action->target,
                           sight->state));
    else
        give(action);
}

static void on_looked(void *arg, const struct command_fault *fault)
{
    struct action *action = arg;
    struct sight sight = {0};
    if (!goes_on(action, fault, NULL))
        return;
    struct compute_state *state = see(action, &sight);
    judge(action, &sight);
    compute_state_unref(state);
}

/* Starting an operator's request. */

static const struct verb *verb_of(const struct lyd_node *request)
{
    const char *list = lyd_parent(request) ? LYD_NAME(lyd_parent(request)) : "job";
    size_t i = 0;
    while (strcmp(verbs[i].name, LYD_NAME(request)) != 0 || strcmp(verbs[i].list, list) != 0)
        i++;
    return &verbs[i];
}

/*
 * Return the operator's reason, such as for a drain, with the user's name appended. Slurm itself
 * would record only root as the user.
 */
static char *reason_of(const struct backend_call *call)
{
    const char *reason = leaf_value(call->request, "reason"), *user = call->origin->user;
    bool other = user && strcmp(user, "root") != 0 && !strpbrk(user, "\"'");
    return xformat("%s%s%s%s", reason ? reason : "", other ? " (" : "", other ? user : "",
                   other ? ")" : "");
}

/*
 * Return whether to query the node, partition or job before sending the command. A query is costly,
 * since slurmctld replies with all nodes. Only a drain can skip it, because Slurm never ignores a
 * drain. The query is skipped if the last poll shows the node, and the node is not yet drained with
 * this reason.
 */
static bool needs_look(const struct action *action)
{
    const struct compute_node *node =
        compute_node_find(action->compute->view.state, action->target);
    return action->verb->holds != is_drained || !node || !node->state ||
           is_drained(action, &(struct sight){.node = node, .state = node->state});
}

static void begin_next(struct action *action)
{
    action->target = action->targets.names[action->begun++];
    action->looks = action->given = action->continued = false;
    /* Treat an invalid name as not found. */
    if (!*action->target || action->target[strspn(action->target, NAME)])
        judge(action, &(struct sight){0});
    else if (needs_look(action))
        look(action);
    else
        give(action);
}

/* Check the user's right on each node of a range, since an access rule can name a single node. */
static enum outcome check_access(const struct action *action)
{
    struct backend_call *call = action->call;
    struct access access = {0};
    enum outcome outcome =
        access_begin_for(call->backend->agent, call->origin, &access, &call->error);
    for (size_t i = 0; outcome == DONE && !access.all && i < action->targets.count; i++) {
        const char *name = action->targets.names[i];
        AUTO_FREE char *path = xformat(NODE "[name='%s']/%s", name, action->verb->name);
        AUTO_TREE struct lyd_node *top = NULL;
        struct lyd_node *request = NULL;
        if (lyd_new_path(NULL, LYD_CTX(call->request), path, NULL, 0, &top) ||
            lyd_find_path(top, path, 0, &request)) {
            outcome = fail_memory(&call->error);
        } else if (!access_executes(&access, request)) {
            access_denied(&access, DENIED_OPERATIONS, path);
            outcome = refuse(&call->error, TAG_ACCESS_DENIED, NULL,
                             "You may not call %s on the node %s: leave it out of the range.",
                             action->verb->name, name);
        }
    }
    access_end(&access);
    return outcome;
}

/* Fill `targets` with the nodes of a range, or else with the one name of the request. */
static enum outcome find_targets(struct action *action)
{
    struct backend_call *call = action->call;
    const char *name = is_for(action, "job") ? leaf_value(call->request, "job")
                                             : leaf_value(lyd_parent(call->request), "name");
    if (is_for(action, "node") && strpbrk(name, "[,") && !name[strspn(name, NAME "[],")] &&
        host_list_expand(name, NULL, &action->targets, &call->error) != DONE)
        return REFUSED;
    if (action->targets.count)
        return check_access(action);
    host_names_add(&action->targets, name);
    return DONE;
}

static void run(struct backend *backend, struct backend_call *call)
{
    struct compute *compute = backend->data;
    struct action *action = xmalloc(sizeof(*action));
    *action = (struct action){.compute = compute,
                              .call = call,
                              .verb = verb_of(call->request),
                              .reason = reason_of(call)};
    /*
     * Restart the scontrol process, which may have cached a stale node state: slurmctld does not
     * always count a node's power-off as a change.
     */
    if (action->verb->holds == is_on || action->verb->holds == is_off)
        console_renew(compute->writer);
    if (!compute->file)
        end(action, refuse(&call->error, TAG_DATA_MISSING, NULL,
                           "No compute pool is configured: set " COMPUTE_TOP "/cluster-name."));
    else if (find_targets(action) != DONE)
        end(action, call->error.outcome);
    else
        begin_next(action);
}

const struct backend_operation compute_operations[] = {
    {.path = NODE "/drain", .run = run},
    {.path = NODE "/resume", .run = run},
    {.path = NODE "/reboot", .run = run},
    {.path = NODE "/power-up", .run = run},
    {.path = NODE "/power-down", .run = run},
    {.path = PARTITION "/up", .run = run},
    {.path = PARTITION "/down", .run = run},
    {.path = PARTITION "/drain", .run = run},
    {.path = "/noria-compute:hold-job", .run = run},
    {.path = "/noria-compute:release-job", .run = run},
    {.path = "/noria-compute:requeue-job", .run = run},
    {.path = "/noria-compute:cancel-job", .run = compute_cancel_job},
    {.path = "/noria-compute:show-jobs", .run = compute_show_jobs},
    {.path = "/noria-compute:preview-pool", .run = compute_preview},
    {0},
};
