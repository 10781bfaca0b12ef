#include "agent/restconf/backend.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "agent/event/conditions.h"
#include "agent/http/listen.h"
#include "agent/restconf/certificate.h"
#include "agent/restconf/judge.h"
#include "agent/restconf/login.h"
#include "agent/restconf/revoked.h"
#include "agent/restconf/server.h"
#include "agent/restconf/token.h"
#include "base/clock.h"
#include "base/timer.h"

/*
 * How often the certificate files, the login limits and the child process noria-restconf are
 * polled.
 */
#define LOOK_MS 2000

struct log_area log_area_restconf = {.name = "restconf"};

struct restconf {
    struct backend *backend;
    struct entry *settings; /* The settings in force. Holds one reference. */
    /* May be NULL. After RESTCONF is disabled, it stays until its requests have finished. */
    struct restconf_server *server;
    /* The socket, certificate and limits for the server. The descriptors are owned. */
    struct restconf_terms terms;
    /*
     * Identifies the version of the certificate files at the last attempt to read them, to detect
     * changes.
     */
    struct identity_stamp stamp;
    struct error refusal;    /* The error from the last attempt to read the certificate files. */
    struct revoked *revoked; /* Owned. */
    uv_timer_t *timer;
    uv_mutex_t lock; /* Guards `facts`, which readers of the state access. */
    struct certificate_facts facts;
};

static struct entry *settings_of(const struct schema *schema, const struct snapshot *snapshot)
{
    return entry_ref(snapshot_find(snapshot, schema_unit_find(schema, RESTCONF), ""));
}

static bool is_enabled(const struct entry *settings)
{
    return leaf_flag(settings->node, "enabled");
}

/* Whether two entries differ in any of the leaves in a NULL-terminated list. */
static bool differ(const struct entry *one, const struct entry *other, const char *const *leaves)
{
    for (; *leaves; leaves++)
        if (strcmp(leaf_value_or(one->node, *leaves, ""), leaf_value_or(other->node, *leaves, "")))
            return true;
    return false;
}

/* The socket and the certificate. */

static void tell_server(struct restconf *restconf)
{
    if (restconf->server)
        restconf_server_set_terms(restconf->server, &restconf->terms);
}

/*
 * Close the listening socket. shutdown() frees the port at once, even though the child process
 * noria-restconf still has the socket open.
 */
static void close_socket(struct restconf *restconf)
{
    if (restconf->terms.socket < 0)
        return;
    shutdown(restconf->terms.socket, SHUT_RDWR);
    close(restconf->terms.socket);
    restconf->terms.socket = -1;
    tell_server(restconf);
}

/* Switch to a certificate, and take ownership of its descriptor. */
static void use_certificate(struct restconf *restconf, const struct certificate *certificate)
{
    if (restconf->terms.identity >= 0)
        close(restconf->terms.identity);
    restconf->terms.identity = certificate->identity;
    restconf->stamp = certificate->stamp;
    error_clear(&restconf->refusal);
    uv_mutex_lock(&restconf->lock);
    restconf->facts = certificate->facts;
    uv_mutex_unlock(&restconf->lock);
    tell_server(restconf);
}

static void close_all(struct restconf *restconf)
{
    close_socket(restconf);
    use_certificate(restconf, &(struct certificate){.identity = -1});
}

static enum outcome open_socket(struct restconf *restconf, const struct entry *settings,
                                struct error *err)
{
    const char *address = leaf_value(settings->node, "address");
    const uint16_t port = (uint16_t)leaf_number(settings->node, "port");
    close_socket(restconf);
    restconf->terms.socket = http_listen(address, port);
    if (restconf->terms.socket < 0)
        return fail(err, errno == EADDRINUSE ? TAG_IN_USE : TAG_OPERATION_FAILED, RESTCONF,
                    "Cannot serve RESTCONF on %s port %u: %s. Give another address or port.",
                    address, port, strerror(errno));
    log_info(AREA_RESTCONF, "RESTCONF is served on %s port %u", address, port);
    return DONE;
}

/* Reread the limits on connections and login time, and return whether they have changed. */
static bool read_limits(struct restconf *restconf)
{
    const struct restconf_terms before = restconf->terms;
    AUTO_SNAPSHOT struct snapshot *running = agent_running(restconf->backend->agent);
    const struct lyd_node *limits =
        lookup_container(restconf->backend->schema, running, LOGIN_LIMITS);
    restconf->terms.connections = (unsigned)leaf_number(limits, "max-connections");
    restconf->terms.login_seconds = (unsigned)leaf_number(limits, "login-timeout");
    return before.connections != restconf->terms.connections ||
           before.login_seconds != restconf->terms.login_seconds;
}

/*
 * Start serving with the given settings. After a failure, the certificate is unchanged, but the
 * socket may be closed.
 */
static enum outcome serve(struct restconf *restconf, const struct entry *settings,
                          struct error *err)
{
    static const char *const files[] = {"tls/certificate", "tls/key", "tls/client-ca", NULL};
    static const char *const place[] = {"address", "port", NULL};
    struct agent *agent = restconf->backend->agent;
    struct certificate next = {.identity = -1};
    enum outcome outcome = DONE;
    if (restconf->terms.identity < 0 || differ(restconf->settings, settings, files))
        outcome = certificate_load(agent, settings->node, &next, err);
    if (outcome == DONE && !restconf->server && !(restconf->server = restconf_server_new(agent)))
        outcome = fail(err, TAG_OPERATION_FAILED, RESTCONF, "Cannot start RESTCONF's server: %s.",
                       strerror(errno));
    if (outcome == DONE &&
        (restconf->terms.socket < 0 || differ(restconf->settings, settings, place)))
        outcome = open_socket(restconf, settings, err);
    read_limits(restconf);
    if (next.identity < 0)
        tell_server(restconf);
    else if (outcome == DONE)
        use_certificate(restconf, &next);
    else
        close(next.identity);
    return outcome;
}

/* Reload the certificate if its files have changed. If they are unusable, keep the current one. */
static void renew_certificate(struct restconf *restconf)
{
    const struct agent *agent = restconf->backend->agent;
    const bool refused = restconf->refusal.outcome != DONE;
    struct certificate next;
    if (!certificate_has_changed(agent, restconf->settings->node, &restconf->stamp))
        return;
    error_clear(&restconf->refusal);
    if (certificate_load(agent, restconf->settings->node, &next, &restconf->refusal) == DONE) {
        use_certificate(restconf, &next);
        log_notice(AREA_RESTCONF, "took a new certificate, SHA-256 %s", next.facts.fingerprint);
        return;
    }
    restconf->stamp = next.stamp;
    if (!refused)
        log_warning(AREA_RESTCONF, "the certificate stays as it was: %s",
                    error_message(&restconf->refusal));
}

/* Supervising the server. */

static void publish(const struct restconf *restconf)
{
    struct agent *agent = restconf->backend->agent;
    const struct restconf_observation seen = {
        .agent = agent,
        .tokens = lookup_list(agent->schema, agent->running, TOKENS),
        .now = clock_now(),
        .end = restconf->facts.end,
        .file = leaf_value(restconf->settings->node, "tls/certificate"),
        .refusal = restconf->refusal.outcome == DONE ? NULL : error_message(&restconf->refusal)};
    struct judgement judgement = {.table = &restconf_conditions};
    restconf_judge(&seen, &judgement);
    conditions_publish(agent, RESTCONF, &judgement);
}

static void on_timer(uv_timer_t *timer);

/*
 * Open whatever the current settings need and is not open yet, and report the backend as up or
 * down.
 */
static void settle(struct restconf *restconf)
{
    const bool enabled = is_enabled(restconf->settings);
    CLEANUP(error_clear) struct error err = {0};
    const char *fault = NULL;
    if (enabled && restconf->terms.socket < 0 && serve(restconf, restconf->settings, &err) != DONE)
        fault = error_message(&err);
    else if (enabled)
        fault = restconf_server_fault(restconf->server);
    if (fault)
        backend_report_down(restconf->backend, "%s", fault);
    else
        backend_report_up(restconf->backend);
    publish(restconf);
    if (enabled || restconf->server)
        uv_timer_start(restconf->timer, on_timer, LOOK_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
    struct restconf *restconf = timer->data;
    if (restconf->terms.socket >= 0) {
        renew_certificate(restconf);
        if (read_limits(restconf))
            tell_server(restconf);
        restconf_server_catch_up(restconf->server);
    } else if (!is_enabled(restconf->settings) && restconf->server &&
               restconf_server_end_if_idle(restconf->server)) {
        restconf->server = NULL;
    }
    settle(restconf);
}

static struct restconf *restconf_of(const struct agent *agent)
{
    for (size_t i = 0; i < agent->backend_count; i++)
        if (agent->backends[i].ops == &restconf_backend)
            return agent->backends[i].data;
    return NULL;
}

struct revoked *restconf_revoked(const struct agent *agent)
{
    return restconf_of(agent)->revoked;
}

void restconf_start(struct agent *agent)
{
    settle(restconf_of(agent));
}

bool restconf_stop(struct agent *agent)
{
    struct restconf *restconf = restconf_of(agent);
    if (!restconf)
        return true;
    struct restconf_server *server = restconf->server;
    uv_timer_stop(restconf->timer);
    close_all(restconf);
    restconf->server = NULL;
    return !server || restconf_server_end(server);
}

/* The backend's callbacks. */

static enum outcome start(struct backend *backend, const struct snapshot *running,
                          struct error *err)
{
    struct restconf *restconf = backend->data = xmalloc(sizeof(*restconf));
    *restconf = (struct restconf){.backend = backend,
                                  .settings = settings_of(backend->schema, running),
                                  .terms = {.socket = -1, .identity = -1}};
    uv_mutex_init(&restconf->lock);
    restconf->timer = timer_new(backend->loop, restconf);
    restconf->revoked = revoked_open(backend->agent);
    if (!is_enabled(restconf->settings))
        backend_report_up(backend);
    return DONE;
}

/*
 * Switch to the settings of a snapshot.
 * @param anyway Put the settings into force even if they cannot be served yet.
 */
static enum outcome become(struct restconf *restconf, const struct snapshot *snapshot, bool anyway,
                           struct error *err)
{
    struct entry *next = settings_of(restconf->backend->schema, snapshot);
    enum outcome outcome = DONE;
    /*
     * Skip serve() if the server's settings are unchanged. This way a commit that only revokes an
     * access token succeeds even while the port or certificate is unavailable.
     */
    if (is_enabled(next) && !entry_same(next, restconf->settings))
        outcome = serve(restconf, next, err);
    if (outcome == DONE ? !is_enabled(next) : anyway)
        close_all(restconf);
    if (outcome == DONE || anyway) {
        entry_unref(restconf->settings);
        restconf->settings = next;
    } else {
        entry_unref(next);
    }
    settle(restconf);
    return outcome;
}

static void apply(struct backend *backend, struct backend_step *step)
{
    const enum outcome outcome =
        become(backend->data, step->changes->after, step->rollback, &step->error);
    step_done(step, step->rollback ? DONE : outcome);
}

static void revert(struct backend *backend, struct backend_step *step)
{
    step_done(step, become(backend->data, step->changes->before, true, &step->error));
}

static enum outcome read_state(struct backend *backend, const struct state_request *request,
                               struct error *err)
{
    struct restconf *restconf = backend->data;
    uv_mutex_lock(&restconf->lock);
    const struct certificate_facts facts = restconf->facts;
    uv_mutex_unlock(&restconf->lock);
    for (size_t i = 0; i < request->count; i++) {
        const struct entry *entry = request->entries[i];
        if (entry->unit->list) {
            state_add_time(request->nodes[i], "revoked",
                           token_revoked(backend->agent, entry->node));
        } else if (facts.end) {
            state_add(request->nodes[i], "state/fingerprint", facts.fingerprint);
            state_add_time(request->nodes[i], "state/expires", facts.end);
        }
    }
    return DONE;
}

static void stop(struct backend *backend)
{
    struct restconf *restconf = backend->data;
    revoked_close(restconf->revoked);
    entry_unref(restconf->settings);
    timer_free(restconf->timer);
    uv_mutex_destroy(&restconf->lock);
    free(restconf);
    backend->data = NULL;
}

static const char *const claims[] = {RESTCONF, NULL};

static const struct yang_module modules[] = {{.name = "noria-restconf"}, {.name = NULL}};

static const struct backend_operation operations[] = {
    {.path = "/noria-restconf:create-token", .run = token_create, .reads = true},
    {.path = "/noria-restconf:revoke-token", .run = token_revoke, .reads = true},
    {.path = NULL},
};

const struct backend_ops restconf_backend = {
    .name = "restconf",
    .summary = "the agent's own RESTCONF server",
    .claims = claims,
    .outlives_rollback = TOKENS,
    .operations = operations,
    .modules = modules,
    .log_area = AREA_RESTCONF,
    .conditions = &restconf_conditions,
    .start = start,
    .prepare = backend_step_nothing,
    .apply = apply,
    .revert = revert,
    .operational = read_state,
    .stop = stop,
};
