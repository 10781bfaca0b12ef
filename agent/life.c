#include "agent/life.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/capability.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/backend_status.h"
#include "agent/configuration.h"
#include "agent/core/backends.h"
#include "agent/crashes.h"
#include "agent/event/agent_conditions.h"
#include "agent/event/alarms.h"
#include "agent/event/conditions.h"
#include "agent/event/event.h"
#include "agent/event/status_watch.h"
#include "agent/metrics/backend.h"
#include "agent/netconf/server.h"
#include "agent/readiness/life.h"
#include "agent/replica/replica.h"
#include "agent/restconf/backend.h"
#include "agent/snmp/agent.h"
#include "agent/status.h"
#include "agent/steering/steering.h"
#include "agent/transaction/candidate.h"
#include "agent/transaction/confirmed.h"
#include "agent/transaction/locks.h"
#include "agent/transaction/rollback_alarm.h"
#include "agent/transaction/storage_watch.h"
#include "agent/transaction/transaction.h"
#include "agent/watch/watch.h"
#include "base/clock.h"
#include "base/descriptor_limit.h"
#include "base/file.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/sandbox.h"
#include "base/state_folder.h"
#include "privilege/root.h"

/* How often the end of the last transaction is looked for while the agent stops. */
#define IDLE_INTERVAL_MS 10

/* The end. */

static void stop_when_idle(uv_timer_t *timer)
{
    struct agent *agent = timer->data;
    if (transactions_idle(agent->transactions) && replica_is_idle(agent->replica))
        uv_stop(&agent->loop);
}

static void begin_end(struct agent *agent)
{
    if (agent->ending)
        return;
    agent->ending = true;
    status_notify("STOPPING=1\nSTATUS=Stopping; services in the kernel go on");
    log_notice(AREA_AGENT, "stopping; services in the kernel go on");
    calls_close(&agent->calls);
    uv_timer_start(&agent->idle_timer, stop_when_idle, 0, IDLE_INTERVAL_MS);
}

static void on_signal(uv_signal_t *handle, int number)
{
    switch (number) {
    case SIGHUP:
        log_notice(AREA_AGENT, "SIGHUP: there is nothing to reload, commits take effect at once");
        break;
    case SIGUSR1:
        status_log(handle->data);
        break;
    case SIGUSR2:
        log_notice(AREA_AGENT, "SIGUSR2: debug lines of all areas are %s",
                   log_switch_debug() ? "on, until the next SIGUSR2" : "off again");
        break;
    default:
        begin_end(handle->data);
    }
}

/* What it did cannot be done any more, and the agent may not start it again. */
static void on_root_end(uv_poll_t *poll, int status, int events)
{
    struct agent *agent = poll->data;
    uv_poll_stop(poll);
    agent->failed = !root_is_stopping();
    if (agent->failed)
        log_error(AREA_AGENT,
                  "noria-root or noria-commands has ended, which have the agent's rights; "
                  "the agent ends, to be started anew");
    else
        log_notice(AREA_AGENT,
                   "noria-commands is being stopped; the agent ends, to be started anew");
    begin_end(agent);
}

/* The start. */

static enum outcome open_loop(struct agent *agent, struct error *err)
{
    static const int numbers[AGENT_SIGNALS] = {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2};
    if (uv_loop_init(&agent->loop))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make an event loop: %s.",
                    strerror(errno));
    uv_mutex_init(&agent->running_lock);
    precedence_init(&agent->precedence);
    calls_begin(&agent->calls, &agent->loop);
    uv_timer_init(&agent->loop, &agent->idle_timer);
    agent->idle_timer.data = agent;
    for (size_t i = 0; i < AGENT_SIGNALS; i++) {
        uv_signal_init(&agent->loop, &agent->signals[i]);
        agent->signals[i].data = agent;
        uv_signal_start(&agent->signals[i], on_signal, numbers[i]);
    }
    agent->started_up = true;
    return DONE;
}

/*
 * What the agent does itself: the kernel looks at who sends a netlink message, the configuration
 * names keys and passwords of other users, and the engines' sockets are theirs.
 */
static const uint64_t kept_rights = (uint64_t)1 << CAP_NET_ADMIN | (uint64_t)1 << CAP_DAC_OVERRIDE |
                                    (uint64_t)1 << CAP_DAC_READ_SEARCH;

enum outcome life_give_up_rights(int *end, struct error *err)
{
    signal(SIGPIPE, SIG_IGN);
    signal(SIGCHLD, SIG_DFL); /* if it is ignored, no exit status of a program is to be had */
    if (!descriptor_limit_raise())
        log_info(AREA_AGENT, "cannot raise the limit of descriptors: %s", strerror(errno));
    *end = root_start();
    if (*end < 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start noria-root: %s.",
                    strerror(errno));
    if (!sandbox_leave_power(kept_rights))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot give up rights: %s.", strerror(errno));
    return DONE;
}

static enum outcome watch_root(struct agent *agent, int end, struct error *err)
{
    int error = uv_poll_init(&agent->loop, &agent->root_end, end);
    agent->root_end.data = agent;
    if (!error)
        error = uv_poll_start(&agent->root_end, UV_READABLE, on_root_end);
    if (error)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot watch noria-root: %s.",
                    uv_strerror(error));
    return DONE;
}

/* Each folder's own parent must be there: an operator's typing error is not to be built upon. */
static enum outcome make_folder(const char *folder, mode_t mode, struct error *err)
{
    if (!mkdir(folder, mode) || errno == EEXIST)
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make the folder %s: %s%s.", folder,
                strerror(errno), file_advice(errno));
}

/* Two agents in one folder would take each other's socket, and keepalived. */
static enum outcome hold_run_folder(struct agent *agent, struct error *err)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/lock", agent->options.run_dir);
    agent->run_lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (agent->run_lock < 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot open %s: %s%s.", path, strerror(errno),
                    file_advice(errno));
    if (flock(agent->run_lock, LOCK_EX | LOCK_NB))
        return fail(err, TAG_IN_USE, NULL,
                    "Another noriad uses the folder %s: stop it, or name another folder by "
                    "--run-dir.",
                    agent->options.run_dir);
    return DONE;
}

static enum outcome open_state_folder(struct agent *agent, struct error *err)
{
    const char *folder = agent->options.state_dir;
    const enum outcome outcome = journal_open(agent->schema, folder, &agent->journal, err);
    if (outcome != DONE || state_folder_open(folder))
        return outcome;
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot watch %s: %s.", folder, strerror(errno));
}

/* Damage of the journal is over when somebody has seen to it, and taken away what was kept. */
static void judge_state_folder(struct agent *agent)
{
    const char *loss = journal_loss(agent->journal);
    storage_watch_start(agent->transactions);
    if (loss)
        agent_fault_begins(agent, AGENT_JOURNAL_DAMAGED, AGENT_RESOURCE, NULL,
                           "Commits that were acknowledged were lost; what was found in their "
                           "place is in %s/%s.",
                           agent->options.state_dir, loss);
    else
        agent_fault_ends(agent, AGENT_JOURNAL_DAMAGED, AGENT_RESOURCE, NULL, NULL);
}

enum outcome life_start(struct agent *agent, const struct agent_options *options, int root,
                        struct error *err)
{
    *agent = (struct agent){.options = *options, .started = clock_now(), .run_lock = -1};
    agent->backend_changed = backend_status_tell;
    memory_set_up();
    enum outcome outcome = open_loop(agent, err);
    if (outcome == DONE && root >= 0)
        outcome = watch_root(agent, root, err);
    if (outcome == DONE)
        outcome = configuration_schema(options, &agent->schema, err);
    if (outcome == DONE)
        outcome = backends_make(agent, err);
    if (outcome == DONE)
        outcome = make_folder(options->run_dir, 0755, err);
    if (outcome == DONE)
        outcome = open_state_folder(agent, err);
    if (outcome == DONE)
        outcome = hold_run_folder(agent, err);
    if (outcome == DONE)
        outcome =
            configuration_load(agent->schema, agent->journal, options, &agent->configured, err);
    if (outcome == DONE)
        outcome = transactions_new(agent, agent->configured, &agent->transactions, err);
    if (outcome == DONE)
        outcome = replica_load(agent, err);
    if (outcome != DONE)
        return outcome;
    agent->candidate = candidate_new(agent);
    agent->locks = locks_new();
    agent->confirmed = confirmed_new(agent);
    outcome = events_start(agent, err);
    if (outcome != DONE)
        return outcome;
    alarms_start(agent);
    outcome = conditions_start(agent, err);
    if (outcome != DONE)
        return outcome;
    judge_state_folder(agent);
    crashes_start(agent);
    readiness_start(agent);
    running_set_watcher(agent, &watch_commits);
    steering_start(agent);
    outcome = backends_start(agent, err);
    if (outcome == DONE)
        rollback_alarms_start(agent);
    if (outcome == DONE)
        outcome = netconf_server_start(agent, err);
    if (outcome == DONE)
        outcome = snmp_agent_start(agent, err);
    if (outcome != DONE)
        return outcome;
    metrics_start(agent);
    restconf_start(agent);
    status_watch_start(agent);
    return DONE;
}

void life_run(struct agent *agent)
{
    memory_freed(agent->running->count);
    memory_give_back();
    agent->ready = true;
    status_notify("READY=1");
    status_tell(agent);
    log_notice(AREA_AGENT, "noriad " NORIA_VERSION " is ready: %zu entries at revision %llu",
               agent->running->count, (unsigned long long)agent->running->revision);
    uv_run(&agent->loop, UV_RUN_DEFAULT);
}

static void close_handles(struct agent *agent)
{
    calls_end(&agent->calls);
    uv_close((uv_handle_t *)&agent->idle_timer, NULL);
    if (agent->root_end.type == UV_POLL)
        uv_close((uv_handle_t *)&agent->root_end, NULL);
    confirmed_close(agent->confirmed);
    for (size_t i = 0; i < AGENT_SIGNALS; i++)
        uv_close((uv_handle_t *)&agent->signals[i], NULL);
    uv_run(&agent->loop, UV_RUN_DEFAULT);
    if (uv_loop_close(&agent->loop))
        log_warning(AREA_AGENT, "a backend left a handle open on the event loop");
    uv_mutex_destroy(&agent->running_lock);
    calls_destroy(&agent->calls);
    precedence_destroy(&agent->precedence);
}

void life_end(struct agent *agent)
{
    if (!agent->started_up)
        return;
    agent->ending = true;
    calls_close(&agent->calls);
    readiness_end_waits(agent);
    crashes_stop(agent);
    status_watch_stop(agent);
    if (!restconf_stop(agent)) {
        /* It may read anything, NETCONF's state included. */
        log_warning(AREA_AGENT, "ending with a RESTCONF request under way");
        return;
    }
    metrics_stop(agent);
    snmp_agent_stop(agent);
    netconf_server_stop(agent);
    if (agent->netconf) {
        /* A session computes on and cannot be stopped: what it reads must stay until the end. */
        log_warning(AREA_AGENT, "ending with a NETCONF operation under way");
        return;
    }
    readiness_end_assessments(agent);
    backends_stop(agent);
    steering_stop(agent);
    readiness_stop(agent);
    storage_watch_stop(agent->transactions);
    conditions_stop(agent);
    alarms_stop(agent);
    events_stop(agent);
    close_handles(agent);
    backends_free(agent);
    replica_free(agent->replica);
    locks_free(agent->locks);
    confirmed_free(agent->confirmed);
    candidate_free(agent->candidate);
    transactions_free(agent->transactions);
    state_folder_close();
    journal_close(agent->journal);
    if (agent->run_lock >= 0)
        close(agent->run_lock);
    snapshot_unref(agent->running);
    snapshot_unref(agent->intended);
    snapshot_unref(agent->configured);
    schema_free(agent->schema);
}
