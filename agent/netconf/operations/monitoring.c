/*
 * /ietf-netconf-monitoring:netconf-state (RFC 6022).
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/core/state.h"
#include "agent/netconf/operations/rpc.h"
#include "agent/netconf/wire/libnetconf2.h"
#include "agent/transaction/locks.h"
#include "agent/transaction/private_candidates.h"
#include "base/clock.h"

/* The names are those of the model. */
static const char *const counters[COUNTERS] = {
    [COUNT_IN_RPCS] = "in-rpcs",
    [COUNT_IN_BAD_RPCS] = "in-bad-rpcs",
    [COUNT_OUT_RPC_ERRORS] = "out-rpc-errors",
    [COUNT_OUT_NOTIFICATIONS] = "out-notifications",
};

void session_count(struct session *session, enum counter counter)
{
    pthread_mutex_lock(&session->server->lock);
    session->counts[counter]++;
    session->server->counts[counter]++;
    pthread_mutex_unlock(&session->server->lock);
}

static void add_counts(struct lyd_node *parent, const uint32_t *counts)
{
    for (size_t i = 0; i < COUNTERS; i++)
        state_add_number(parent, counters[i], counts[i]);
}

static bool add_capabilities(struct rpc *rpc, struct lyd_node *state)
{
    struct lyd_node *node = state_add_container(state, "capabilities");
    AUTO_FREE char **all = libnetconf2_capabilities(rpc->agent->schema->ctx);
    for (size_t i = 0; all && all[i]; i++) {
        state_add(node, "capability", all[i]);
        free(all[i]);
    }
    return all != NULL;
}

/* Those whose changes the next commit makes, beside one's own. The names are those of noria-agent.
 */
static void add_editors(struct rpc *rpc, struct lyd_node *datastore)
{
    const struct lys_module *module =
        ly_ctx_get_module_implemented(rpc->agent->schema->ctx, "noria-agent");
    struct candidate_editor *editors;
    size_t count = candidate_editors(candidate_of(rpc->agent, rpc->origin.session), &editors);
    for (size_t i = 0; i < count; i++) {
        struct lyd_node *node;
        if (!lyd_new_list(datastore, module, "editor", 0, &node, editors[i].user))
            state_add_time(node, "last-edit", editors[i].last);
        free(editors[i].user);
    }
    free(editors);
}

static void add_datastore(struct rpc *rpc, struct lyd_node *parent, enum datastore datastore,
                          const char *name)
{
    struct lyd_node *node = state_add_row(parent, "datastore", name, NULL);
    uint32_t holder;
    int64_t since;
    if (node && datastore == DATASTORE_CANDIDATE)
        add_editors(rpc, node);
    if (!locks_holder(locks_of(rpc->agent, datastore, rpc->origin.session), datastore, &holder,
                      &since))
        return;
    state_add_number(node, "locks/global-lock/locked-by-session", holder);
    state_add_time(node, "locks/global-lock/locked-time", since);
}

static void add_datastores(struct rpc *rpc, struct lyd_node *state)
{
    struct lyd_node *node = state_add_container(state, "datastores");
    add_datastore(rpc, node, DATASTORE_RUNNING, "running");
    add_datastore(rpc, node, DATASTORE_CANDIDATE, "candidate");
    add_datastore(rpc, node, DATASTORE_STARTUP, "startup");
}

/* Both formats that get-schema has. */
static void add_schema(struct lyd_node *schemas, const char *name, const char *revision,
                       const char *namespace)
{
    static const char *const formats[] = {"ietf-netconf-monitoring:yang",
                                          "ietf-netconf-monitoring:yin"};
    for (size_t i = 0; i < COUNT(formats); i++) {
        struct lyd_node *node;
        if (lyd_new_list(schemas, NULL, "schema", 0, &node, name, revision ? revision : "",
                         formats[i]))
            continue;
        state_add(node, "namespace", namespace);
        state_add(node, "location", "NETCONF");
    }
}

static void add_schemas(struct rpc *rpc, struct lyd_node *state)
{
    struct lyd_node *node = state_add_container(state, "schemas");
    const struct lys_module *module;
    uint32_t index = 0;
    while (node && (module = ly_ctx_get_module_iter(rpc->agent->schema->ctx, &index))) {
        const struct lysp_include *includes = module->parsed->includes;
        add_schema(node, module->name, module->revision, module->ns);
        for (LY_ARRAY_COUNT_TYPE i = 0; i < LY_ARRAY_COUNT(includes); i++) {
            const struct lysp_submodule *sub = includes[i].submodule;
            if (!includes[i].injected)
                add_schema(node, sub->name, sub->revs ? sub->revs[0].date : NULL, module->ns);
        }
    }
}

static void add_session(struct lyd_node *sessions, const struct session *session)
{
    char id[16];
    snprintf(id, sizeof(id), "%" PRIu32, session->id);
    struct lyd_node *node = state_add_row(sessions, "session", id, NULL);
    state_add(node, "transport",
              session->host ? "ietf-netconf-monitoring:netconf-ssh" : "noria-agent:netconf-unix");
    state_add(node, "username", session->user);
    /* A name of the client that the model has no form for is not worth a line in the log. */
    if (node && session->host && lyd_new_term(node, NULL, "source-host", session->host, 0, NULL))
        ly_err_clean((struct ly_ctx *)LYD_CTX(node), NULL);
    state_add_time(node, "login-time", session->login);
    add_counts(node, session->counts);
}

static void add_sessions(struct netconf_server *server, struct lyd_node *state)
{
    struct lyd_node *sessions = state_add_container(state, "sessions");
    struct lyd_node *node = state_add_container(state, "statistics");
    pthread_mutex_lock(&server->lock);
    for (struct session *session = server->sessions; session; session = session->next)
        if (session->id)
            add_session(sessions, session);
    state_add_time(node, "netconf-start-time", server->started);
    state_add_number(node, "in-bad-hellos", server->bad_hellos);
    state_add_number(node, "in-sessions", server->session_count);
    state_add_number(node, "dropped-sessions", server->dropped_sessions);
    add_counts(node, server->counts);
    pthread_mutex_unlock(&server->lock);
}

/* What is used of the limits. The names are those of noria-agent. */
static void add_usage(struct netconf_server *server, uint32_t private_candidates,
                      struct lyd_node *state)
{
    struct lyd_node *usage = state_add_container(state, "usage");
    uint32_t sessions = 0;
    pthread_mutex_lock(&server->lock);
    for (const struct session *s = server->sessions; s; s = s->next) {
        const struct session *other = server->sessions;
        uint32_t own = 0;
        sessions += !s->local;
        while (other != s && (other->local || strcmp(other->user, s->user)))
            other = other->next;
        if (s->local || other != s)
            continue; /* the user has been counted */
        for (; other; other = other->next)
            own += !other->local && !strcmp(other->user, s->user);
        state_add_number(state_add_row(usage, "user", s->user, NULL), "sessions", own);
    }
    state_add_number(usage, "connections", server->connection_count);
    state_add_number(usage, "logins", server->login_count);
    state_add_number(usage, "sessions", sessions);
    state_add_number(usage, "private-candidates", private_candidates);
    pthread_mutex_unlock(&server->lock);
}

void monitoring_limits(struct netconf_server *server, struct lyd_node *state)
{
    static const char *const names[LIMITS] = {
        [LIMIT_CONNECTIONS] = "max-connections",   [LIMIT_LOGINS] = "max-logins",
        [LIMIT_SESSIONS] = "max-sessions",         [LIMIT_USER_SESSIONS] = "max-sessions-per-user",
        [LIMIT_LOGIN_ATTEMPTS] = "login-attempts", [LIMIT_LOGIN_TIME] = "login-timeout",
        [LIMIT_HELLO_TIME] = "hello-timeout",      [LIMIT_IDLE_TIME] = "idle-timeout",
        [LIMIT_MESSAGE] = "max-message-size",
    };
    const struct private_usage usage = private_candidates_usage(server->agent);
    add_usage(server, usage.count, state);
    struct lyd_node *met = state_add_container(state, "limits-met");
    state_add_number(met, "max-private-candidates", usage.too_many);
    state_add_number(met, "max-private-candidates-per-user", usage.too_many_of_user);
    state_add_number(met, "max-private-candidate-size", usage.too_big);
    for (size_t i = 0; i < LIMITS; i++)
        state_add_number(met, names[i], atomic_load(&server->hits[i]));
}

enum outcome monitoring_read(struct rpc *rpc, struct lyd_node **tree)
{
    struct ly_ctx *ctx = rpc->agent->schema->ctx;
    const struct lys_module *module = ly_ctx_get_module_implemented(ctx, "ietf-netconf-monitoring");
    if (!lyd_new_inner(NULL, module, "netconf-state", 0, tree) && add_capabilities(rpc, *tree)) {
        add_datastores(rpc, *tree);
        add_schemas(rpc, *tree);
        add_sessions(rpc->agent->netconf, *tree);
        return DONE;
    }
    const char *message = ly_errmsg(ctx);
    fail(&rpc->error, TAG_OPERATION_FAILED, NULL, "The state of NETCONF cannot be read: %s",
         message ? message : "out of memory");
    ly_err_clean(ctx, NULL);
    return FAILED;
}
