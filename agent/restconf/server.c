#include "agent/restconf/server.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/netconf/server.h"
#include "agent/program/companion.h"
#include "agent/restconf/answer.h"
#include "agent/restconf/api.h"
#include "agent/restconf/exchange.h"
#include "agent/restconf/login.h"
#include "base/memory.h"
#include "base/milliseconds.h"
#include "base/thread.h"

#define STOP_MS 5000 /* how long the agent's shutdown waits for requests */
/* The limit on request threads, however many requests noria-restconf relays. */
#define JOBS_MAX 1024

/* A request that is being served on its own thread. */
struct job {
    struct restconf_server *server;
    struct exchange *exchange;
    /*
     * Points to exchange->user while the request counts towards that user's limit of concurrent
     * requests.
     */
    const char *user;
    struct job *next;
};

struct restconf_server {
    struct agent *agent;
    struct models models;
    struct gate *gate;
    struct companion *child;
    int socket;  /* The socket to noria-restconf. */
    int stop[2]; /* A pipe whose write end is closed when the server stops. */
    uv_thread_t thread;
    struct restconf_terms terms;
    bool told;            /* The current `terms` have been sent to noria-restconf. */
    bool silent;          /* noria-restconf is not reading its messages. */
    atomic_bool unfit;    /* noria-restconf cannot use the certificate. */
    pthread_mutex_t lock; /* Guards the following fields. */
    pthread_cond_t idle;
    struct job *jobs;
    unsigned job_count;
    bool ending;
};

/* Serving each request on its own thread. */

/*
 * Count the request `job` towards a user's limit of concurrent requests. If `user` is NULL, stop
 * counting it.
 * @return The number of requests that the user has in progress.
 */
static unsigned count_for(struct job *job, const char *user)
{
    unsigned count = 0;
    pthread_mutex_lock(&job->server->lock);
    job->user = user;
    for (const struct job *other = job->server->jobs; user && other; other = other->next)
        count += other->user && !strcmp(other->user, user);
    pthread_mutex_unlock(&job->server->lock);
    return count;
}

static enum outcome refuse_for_now(struct request *request, unsigned status, const char *message)
{
    answer_header(&request->answer, "Retry-After", "1");
    return answer_refuse(request, status, TAG_RESOURCE_DENIED, "%s", message);
}

static enum outcome admit(struct job *job, const struct snapshot *running)
{
    struct exchange *exchange = job->exchange;
    struct request *request = &exchange->request;
    const struct lyd_node *limits =
        lookup_container(job->server->agent->schema, running, LOGIN_LIMITS);
    const enum outcome outcome = gate_admit(job->server->gate, request, running, &exchange->user);
    if (outcome != DONE)
        return outcome;
    request->rpc.origin.user = exchange->user;
    if (count_for(job, exchange->user) <= leaf_number(limits, "max-sessions-per-user"))
        return DONE;
    log_notice(AREA_RESTCONF,
               "refused a request of user %s from %s: max-sessions-per-user is reached",
               exchange->user, request->texts[ASK_HOST]);
    netconf_server_count_limit(job->server->agent, LIMIT_USER_SESSIONS);
    return refuse_for_now(request, 429,
                          "The user has max-sessions-per-user requests at work: try again.");
}

static enum outcome serve(struct job *job)
{
    struct agent *agent = job->server->agent;
    struct request *request = &job->exchange->request;
    struct snapshot *running = agent_running(agent);
    const struct lyd_node *settings = lookup_container(agent->schema, running, RESTCONF);
    const uint64_t limit = leaf_number(settings, "max-body-size");
    enum outcome outcome = DONE;
    if (!leaf_flag(settings, "enabled"))
        outcome = refuse_for_now(request, 503, "RESTCONF is turned off.");
    else if (!request_is_public(request))
        outcome = admit(job, running);
    snapshot_unref(running);
    request->rpc.asker = job->server->stop[0];
    return outcome == DONE ? exchange_serve(job->exchange, limit) : outcome;
}

static bool add_job(struct restconf_server *server, struct job *job)
{
    pthread_mutex_lock(&server->lock);
    const bool room = !server->ending && server->job_count < JOBS_MAX;
    if (room) {
        job->next = server->jobs;
        server->jobs = job;
        server->job_count++;
    }
    pthread_mutex_unlock(&server->lock);
    return room;
}

/* Remove a job from the list. Another thread may free the server as soon as this returns. */
static void remove_job(struct restconf_server *server, const struct job *job)
{
    pthread_mutex_lock(&server->lock);
    struct job **place = &server->jobs;
    while (*place != job)
        place = &(*place)->next;
    *place = job->next;
    if (!--server->job_count)
        pthread_cond_signal(&server->idle);
    pthread_mutex_unlock(&server->lock);
}

static void *run_job(void *arg)
{
    struct job *job = arg;
    const enum outcome outcome = serve(job);
    count_for(job, NULL);
    exchange_reply(job->exchange, outcome);
    exchange_free(job->exchange);
    memory_give_back();
    remove_job(job->server, job);
    free(job);
    return NULL;
}

/* Communication with noria-restconf. */

static void take_request(struct restconf_server *server, struct ipc_message *message)
{
    struct exchange *exchange =
        exchange_new(server->agent, &server->models, server->socket, message);
    struct job *job = xmalloc(sizeof(*job));
    *job = (struct job){.server = server, .exchange = exchange};
    if (add_job(server, job)) {
        if (!thread_start_detached(run_job, job))
            return;
        remove_job(server, job);
    }
    free(job);
    exchange_reply(exchange,
                   refuse_for_now(&exchange->request, 503, "The agent is busy: try again."));
    exchange_free(exchange);
}

static void note_full(const struct restconf_server *server, const char *host)
{
    log_warning(AREA_RESTCONF, "closed the connection from %.46s: max-connections is reached",
                host);
    netconf_server_count_limit(server->agent, LIMIT_CONNECTIONS);
}

static void hear(void *arg)
{
    struct restconf_server *server = arg;
    struct ipc_message message;
    struct pollfd waits[] = {{.fd = server->socket, .events = POLLIN}, {.fd = server->stop[0]}};
    while ((poll(waits, 2, -1) > 0 || errno == EINTR) && !waits[1].revents) {
        if (ipc_receive(server->socket, &message) <= 0)
            continue;
        if (message.kind == RESTCONF_SERVING)
            server->unfit = !message.number;
        else if (message.kind == RESTCONF_ANNOUNCE || message.kind == RESTCONF_ASK)
            take_request(server, &message);
        else if (message.kind == RESTCONF_FULL && ipc_text(&message, 0))
            note_full(server, ipc_text(&message, 0));
        ipc_close(&message);
        explicit_bzero(message.texts, message.length);
    }
}

void restconf_server_catch_up(struct restconf_server *server)
{
    const unsigned numbers[] = {[SERVE_CONNECTIONS] = server->terms.connections,
                                [SERVE_LOGIN_SECONDS] = server->terms.login_seconds};
    struct ipc_message message;
    if (server->told || server->terms.socket < 0)
        return;
    ipc_begin(&message, RESTCONF_SERVE, 0);
    for (size_t i = 0; i < COUNT(numbers); i++) {
        char text[16];
        snprintf(text, sizeof(text), "%u", numbers[i]);
        ipc_add(&message, text);
    }
    message.files[0] = server->terms.socket;
    message.files[1] = server->terms.identity;
    server->told = ipc_send(server->socket, &message);
}

void restconf_server_set_terms(struct restconf_server *server, const struct restconf_terms *terms)
{
    server->terms = *terms;
    server->told = false;
    restconf_server_catch_up(server);
}

static void on_child_end(void *arg)
{
    struct restconf_server *server = arg;
    server->told = false;
    restconf_server_catch_up(server);
}

static void on_silence_changed(void *arg, bool silent)
{
    ((struct restconf_server *)arg)->silent = silent;
}

const char *restconf_server_fault(const struct restconf_server *server)
{
    if (server->silent)
        return "noria-restconf hangs or cannot start, so RESTCONF is not served. The agent starts "
               "it again.";
    return server->unfit ? "noria-restconf cannot use the certificate; the log says why." : NULL;
}

/* Starting and stopping. */

static void server_free(struct restconf_server *server)
{
    companion_end(server->child);
    gate_free(server->gate);
    if (server->models.own)
        ly_ctx_destroy((struct ly_ctx *)server->models.own);
    for (size_t i = 0; i < 2; i++)
        if (server->stop[i] >= 0)
            close(server->stop[i]);
    pthread_cond_destroy(&server->idle);
    pthread_mutex_destroy(&server->lock);
    free(server);
}

struct restconf_server *restconf_server_new(struct agent *agent)
{
    struct restconf_server *server = xmalloc(sizeof(*server));
    const struct companion_options options = {.name = "noria-restconf",
                                              .area = AREA_RESTCONF,
                                              .loss = "and clients have to ask anew",
                                              .ended = on_child_end,
                                              .silence_changed = on_silence_changed,
                                              .arg = server};
    *server = (struct restconf_server){.agent = agent,
                                       .models = {agent->schema->ctx, api_context_new()},
                                       .gate = gate_new(),
                                       .stop = {-1, -1},
                                       .terms = {.socket = -1}};
    pthread_mutex_init(&server->lock, NULL);
    pthread_cond_init(&server->idle, NULL);
    if (server->models.own && server->gate && !pipe2(server->stop, O_CLOEXEC) &&
        (server->child = companion_start(&agent->loop, &options))) {
        server->socket = companion_socket(server->child);
        fcntl(server->socket, F_SETFL, O_NONBLOCK);
        if (!(errno = -uv_thread_create(&server->thread, hear, server)))
            return server;
    }
    const int reason = errno;
    server_free(server);
    errno = reason;
    return NULL;
}

bool restconf_server_end(struct restconf_server *server)
{
    const int64_t deadline = milliseconds_now() + STOP_MS;
    close(server->stop[1]);
    server->stop[1] = -1;
    uv_thread_join(&server->thread);
    pthread_mutex_lock(&server->lock);
    while (server->jobs && thread_wait_until(&server->idle, &server->lock, deadline))
        ;
    const bool idle = !server->jobs;
    pthread_mutex_unlock(&server->lock);
    if (idle)
        server_free(server);
    return idle;
}

bool restconf_server_end_if_idle(struct restconf_server *server)
{
    pthread_mutex_lock(&server->lock);
    const bool idle = server->ending = !server->jobs;
    pthread_mutex_unlock(&server->lock);
    return idle && restconf_server_end(server);
}
