/*
 * The backend of /noria-agent:netconf-server: limits, host keys and listeners.
 *
 * Host keys are made and written by helper threads, so the steps of a transaction that changes them
 * end later.
 */
#include <pthread.h>
#include <stdlib.h>

#include "agent/core/agent.h"
#include "agent/core/sharing.h"
#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/event/listener_judge.h"
#include "agent/netconf/internal.h"
#include "agent/netconf/wire/hostkey.h"

#define LISTEN "/noria-agent:netconf-server/listen"

struct settings {
    struct backend *backend;
    struct listeners *listeners;
    struct hostkeys *hostkeys;
    pthread_mutex_t lock; /* guards what follows */
    struct netconf_limits limits;
};

static void set_limits(struct settings *settings, const struct snapshot *snapshot)
{
    const struct lyd_node *node =
        lookup_container(settings->backend->schema, snapshot, "/noria-agent:netconf-server");
    pthread_mutex_lock(&settings->lock);
    settings->limits = (struct netconf_limits){
        .connections = leaf_number(node, "max-connections"),
        .logins = leaf_number(node, "max-logins"),
        .login_time = (long)leaf_number(node, "login-timeout"),
        .hello_time = (int)leaf_number(node, "hello-timeout"),
        .idle_time = (int)leaf_number(node, "idle-timeout"),
        .login_attempts = (int)leaf_number(node, "login-attempts"),
        .message = leaf_number(node, "max-message-size"),
        .sessions = leaf_number(node, "max-sessions"),
        .user_sessions = leaf_number(node, "max-sessions-per-user"),
    };
    pthread_mutex_unlock(&settings->lock);
}

struct netconf_limits settings_limits(struct settings *settings)
{
    pthread_mutex_lock(&settings->lock);
    struct netconf_limits limits = settings->limits;
    pthread_mutex_unlock(&settings->lock);
    return limits;
}

struct listeners *settings_listeners(struct settings *settings)
{
    return settings->listeners;
}

struct hostkeys *settings_hostkeys(struct settings *settings)
{
    return settings->hostkeys;
}

static enum outcome settings_start(struct backend *backend, const struct snapshot *running,
                                   struct error *err)
{
    struct settings *settings = xcalloc(1, sizeof(*settings));
    settings->backend = backend;
    enum outcome outcome = hostkeys_new(backend->schema, backend->agent->options.state_dir, running,
                                        &settings->hostkeys, err);
    if (outcome == DONE)
        outcome = listeners_new(backend, running, &settings->listeners, err);
    if (outcome != DONE) {
        if (settings->hostkeys)
            hostkeys_free(settings->hostkeys);
        free(settings);
        return FAILED;
    }
    pthread_mutex_init(&settings->lock, NULL);
    backend->data = settings;
    set_limits(settings, running);
    return DONE;
}

/* Prepare: the step's plan is that of the host keys. */

static void keys_planned(struct hostkeys_plan *plan, enum outcome outcome, void *arg)
{
    step_done(arg, outcome);
}

static void settings_prepare(struct backend *backend, struct backend_step *step)
{
    struct settings *settings = backend->data;
    struct hostkeys_plan *plan = NULL;
    enum outcome outcome = listeners_check(settings->listeners, step->changes->after, &step->error);
    if (outcome == DONE)
        outcome = hostkeys_prepare(settings->hostkeys, backend->loop, step->changes->after, &plan,
                                   keys_planned, step, &step->error);
    step->plan = plan;
    if (!plan)
        step_done(step, outcome);
}

/* Apply: keys first, as they can fail without anybody having noticed. */

static void become(struct backend_step *step)
{
    struct settings *settings = step->backend->data;
    enum outcome outcome =
        listeners_become(settings->listeners, step->changes->after, &step->error);
    if (outcome == DONE) {
        set_limits(settings, step->changes->after);
    } else {
        listeners_become(settings->listeners, step->changes->before, NULL);
        if (step->plan)
            hostkeys_revert(step->plan);
    }
    step_done(step, outcome);
}

static void keys_applied(struct hostkeys_plan *plan, enum outcome outcome, void *arg)
{
    if (outcome == DONE) {
        become(arg);
    } else {
        hostkeys_revert(plan);
        step_done(arg, outcome);
    }
}

static void settings_apply(struct backend *backend, struct backend_step *step)
{
    if (step->plan)
        hostkeys_apply(step->plan, keys_applied, step, &step->error);
    else
        become(step);
}

static void settings_revert(struct backend *backend, struct backend_step *step)
{
    struct settings *settings = backend->data;
    if (step->plan)
        hostkeys_revert(step->plan);
    listeners_become(settings->listeners, step->changes->before, NULL);
    set_limits(settings, step->changes->before);
    step_done(step, DONE);
}

static void settings_release(struct backend *backend, void *plan)
{
    hostkeys_release(plan);
}

static enum outcome settings_state(struct backend *backend, const struct state_request *request,
                                   struct error *err)
{
    struct settings *settings = backend->data;
    for (size_t i = 0; i < request->count; i++) {
        if (request->entries[i]->unit->list)
            continue;
        struct lyd_node *state = state_add_container(request->nodes[i], "state");
        hostkeys_state(settings->hostkeys, state);
        if (backend->agent->netconf)
            monitoring_limits(backend->agent->netconf, state);
    }
    return DONE;
}

static void settings_stop(struct backend *backend)
{
    struct settings *settings = backend->data;
    listeners_free(settings->listeners);
    hostkeys_free(settings->hostkeys);
    pthread_mutex_destroy(&settings->lock);
    free(settings);
    backend->data = NULL;
}

static void run_generate(struct backend *backend, struct backend_call *call)
{
    struct settings *settings = backend->data;
    hostkeys_generate(settings->hostkeys, call);
}

static const struct backend_operation operations[] = {
    {.path = "/noria-agent:netconf-server/host-key/generate", .run = run_generate},
    {0},
};

static void judge(struct backend *backend, const struct snapshot *running,
                  struct judgement *judgement)
{
    EACH_ENTRY(backend->schema, running, LISTEN, entry)
        listener_judge(backend, entry->node, LISTENER_BOUND, judgement);
}

static const char *const objects[] = {LISTEN, NULL};

static const char *const claims[] = {"/noria-agent:netconf-server", NULL};

static const struct sharing_rule sharing[] = {
    {.path = LISTEN, .local = true},
    {.path = "/noria-agent:netconf-server/host-key", .local = true},
    {.path = NULL},
};

const struct backend_ops netconf_server_backend = {
    .name = "netconf-server",
    .summary = "the agent's own NETCONF server",
    .claims = claims,
    .conditions = &listener_conditions,
    .objects = objects,
    .judge = judge,
    .sharing = sharing,
    .operations = operations,
    .start = settings_start,
    .prepare = settings_prepare,
    .apply = settings_apply,
    .revert = settings_revert,
    .release = settings_release,
    .operational = settings_state,
    .stop = settings_stop,
};

struct settings *settings_of(struct agent *agent)
{
    for (size_t i = 0; i < agent->backend_count; i++)
        if (agent->backends[i].ops == &netconf_server_backend)
            return agent->backends[i].data;
    return NULL;
}
