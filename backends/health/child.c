#include "backends/health/child.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "agent/core/agent.h"
#include "agent/program/companion.h"
#include "backends/health/io/area.h"
#include "backends/health/io/child_messages.h"
#include "backends/health/io/pem_file.h"
#include "backends/health/service.h"
#include "base/array.h"
#include "base/ipc.h"

/* The lowest port that an unprivileged process can bind. */
#define FIRST_FREE_PORT 1024

/* The longest XML of a check that fits into one message, beside its addresses and secrets. */
#define CONFIG_MAX (IPC_TEXT_MAX - 2048)

/* A queued message that has not been sent to the child process yet. */
struct waiting {
    STAILQ_ENTRY(waiting) link;
    struct ipc_message message; /* Only as much of `message.texts` is allocated as is in use. */
};

struct health_child {
    struct backend *backend;
    struct companion *process; /* NULL until a check needs the process. */
    int socket;                /* Non-blocking, and owned by `process`. */
    uv_poll_t poll;
    int events;        /* The events that `poll` watches for. */
    uv_prepare_t turn; /* Sends the batch `runs` at the end of each event loop iteration. */
    unsigned handles;  /* The number of libuv handles that are still open. */
    uint32_t life;     /* The number of child processes that have exited. */
    struct child_check **checks;
    size_t count, room; /* All check numbers are below `count`, and 0 is unused. */
    /*
     * The last run ID that was assigned. Run IDs are unique across all checks, because check
     * numbers are reused.
     */
    uint32_t run;
    uint32_t *given_back;
    size_t back_count, back_room;
    STAILQ_HEAD(, waiting) unsent; /* The messages that wait for room in the socket. */
    /* The batch of checks to start, collected during this event loop iteration. */
    struct ipc_message runs;
    /* The receive buffer. It is separate, since handling a result may send messages. */
    struct ipc_message results;
    struct ipc_message message; /* The buffer for all other messages. */
};

/* Sending. */

static void on_ready(uv_poll_t *poll, int status, int events);

static void watch(struct health_child *child)
{
    int events = UV_READABLE | (STAILQ_EMPTY(&child->unsent) ? 0 : UV_WRITABLE);
    if (events != child->events)
        uv_poll_start(&child->poll, events, on_ready);
    child->events = events;
}

/* Queue a message for the child process. */
static void keep(struct health_child *child, const struct ipc_message *message)
{
    size_t size = offsetof(struct ipc_message, texts) + message->length;
    struct waiting *waiting = xmalloc(offsetof(struct waiting, message) + size);
    memcpy(&waiting->message, message, size);
    STAILQ_INSERT_TAIL(&child->unsent, waiting, link);
    watch(child);
}

static void send_message(struct health_child *child, const struct ipc_message *message)
{
    if (!STAILQ_EMPTY(&child->unsent) || !ipc_send(child->socket, message))
        keep(child, message);
}

static void free_first(struct health_child *child)
{
    struct waiting *first = STAILQ_FIRST(&child->unsent);
    STAILQ_REMOVE_HEAD(&child->unsent, link);
    explicit_bzero(first->message.texts, first->message.length); /* the texts may hold passwords */
    free(first);
}

static void send_runs(struct health_child *child)
{
    uv_prepare_stop(&child->turn);
    if (child->runs.length)
        send_message(child, &child->runs);
    ipc_begin(&child->runs, CHILD_RUN, 0);
}

static void on_turn(uv_prepare_t *turn)
{
    send_runs(turn->data);
}

/*
 * Send the child process a message about one check. The pending batch of check starts is sent
 * first, so that the messages stay in order.
 */
static void send_number(struct health_child *child, enum child_message kind, uint32_t number)
{
    send_runs(child);
    ipc_begin(&child->message, kind, number);
    send_message(child, &child->message);
}

/* Encode a check into child->message. */
static void write_check(struct health_child *child, const struct child_check *check,
                        uint64_t interval, const char *config)
{
    const struct check_job *job = check->job;
    const struct check_target *target = job->target;
    uint64_t late = interval / CHILD_LATE_PART;
    unsigned milliseconds = (unsigned)((late < CHILD_LATE_MAX ? late : CHILD_LATE_MAX) / HEALTH_MS);
    char address[INET6_ADDRSTRLEN], source[INET6_ADDRSTRLEN], numbers[4][16];
    snprintf(numbers[0], sizeof(numbers[0]), "%" PRIu16, socket_address_port(&target->address));
    snprintf(numbers[1], sizeof(numbers[1]), "%" PRIu16, socket_address_port(&target->source));
    snprintf(numbers[2], sizeof(numbers[2]), "%" PRIu32, job->timeout);
    snprintf(numbers[3], sizeof(numbers[3]), "%u", milliseconds);
    const char *texts[] = {job->checker->name,
                           check_address_text(&target->address, address),
                           numbers[0],
                           check_address_text(&target->source, source),
                           numbers[1],
                           target->interface,
                           numbers[2],
                           numbers[3],
                           config,
                           job->secrets ? job->secrets : ""};
    ipc_begin(&child->message, CHILD_CHECK, check->number);
    for (size_t i = 0; i < COUNT(texts); i++)
        ipc_add(&child->message, texts[i]);
}

static void send_about_file(const struct child_file *file, enum child_message kind,
                            const char *text)
{
    struct ipc_message *message = &file->child->message;
    send_runs(file->child);
    ipc_begin(message, kind, file->content->error);
    ipc_add(message, file->content->path);
    ipc_add(message, text);
    send_message(file->child, message);
    explicit_bzero(message->texts, message->length); /* the file may hold a key */
}

void health_child_send_file(struct health_child *child, struct child_file *file)
{
    const struct pem_file *content = file->content;
    char digits[2 * CHILD_PART_MAX + 1];
    if (file->known == child->life + 1)
        return;
    file->known = child->life + 1;
    file->child = child;
    send_about_file(file, CHILD_FILE, "");
    for (size_t sent = 0; sent < content->size; sent += CHILD_PART_MAX) {
        const size_t left = content->size - sent;
        OPENSSL_buf2hexstr_ex(digits, sizeof(digits), NULL, content->data + sent,
                              left < CHILD_PART_MAX ? left : CHILD_PART_MAX, '\0');
        send_about_file(file, CHILD_FILE_PART, digits);
    }
    explicit_bzero(digits, sizeof(digits));
}

void health_child_forget_file(const struct child_file *file)
{
    if (file->child)
        send_about_file(file, CHILD_FILE_FORGET, "");
}

/* Receiving results from the child process. */

/*
 * Deliver a run's result. The child parses data from servers and may be compromised, so its error
 * text goes through check_end(), which removes bytes that XML cannot carry.
 */
static void end_run(struct child_check *check, const struct check_result *result)
{
    check->running = false;
    if (result->error)
        check_end(check->job, result->ending, result->weight, "%s", result->error);
    else
        check->job->runner->ended(check->job, result);
}

static void end_lost(struct child_check *check, const char *why)
{
    const struct check_result result = {CHECK_UNABLE, CHECK_WEIGHT_NONE, 0, why};
    check->lost = true;
    end_run(check, &result);
}

static void take_result(struct health_child *child, const char *text, const char *error)
{
    unsigned number, run, role = 0;
    int ending, weight, adjust, flags;
    unsigned long long microseconds;
    long long begin = 0, end = 0;
    if (sscanf(text, CHILD_RESULT_FORMAT CHILD_CERTIFICATE_FORMAT, &number, &run, &ending, &weight,
               &adjust, &microseconds, &flags, &begin, &end, &role) < CHILD_RESULT_FIELDS ||
        !number || number >= child->count || ending < CHECK_PASSED || ending > CHECK_UNABLE ||
        weight < CHECK_WEIGHT_NONE || weight > HEALTH_WEIGHT_MAX ||
        (unsigned)flags / CHILD_REASON > REASON_HOST_GONE)
        return;
    struct child_check *check = child->checks[number];
    if (!check || !check->running || check->run != run)
        return;
    const struct check_result result = {(enum check_ending)ending, weight, adjust,
                                        flags & CHILD_HAS_ERROR ? error : NULL};
    check->job->reason = (enum reason)(flags / CHILD_REASON);
    check->job->unheard = flags & CHILD_UNHEARD;
    check->job->refused = flags & CHILD_REFUSED;
    check->job->certificate = (struct check_certificate){begin, end, role};
    check->latency = (microseconds ? microseconds : 1) * 1000;
    if (flags & CHILD_CROWDED)
        check_crowded(check->job);
    end_run(check, &result);
}

static void take_results(struct health_child *child, const struct ipc_message *message)
{
    const char *text = message->texts, *end = text + message->length;
    while (text < end) {
        const char *error = text + strlen(text) + 1;
        if (error >= end)
            return;
        const char *next = error + strlen(error) + 1;
        take_result(child, text, error);
        text = next;
    }
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct health_child *child = poll->data;
    struct ipc_message *results = &child->results;
    if (ipc_receive(child->socket, results) > 0) {
        ipc_close(results);
        if (results->kind == CHILD_RESULTS)
            take_results(child, results);
    }
    while (!STAILQ_EMPTY(&child->unsent) &&
           ipc_send(child->socket, &STAILQ_FIRST(&child->unsent)->message))
        free_first(child);
    if (status < 0)
        child->events = 0; /* libuv has stopped polling the socket */
    watch(child);
}

/* Starting and stopping the child process. */

/*
 * Called when the child process has exited. End its running checks as "lost" rather than failed,
 * because the exit says nothing about their servers.
 */
static void on_process_ended(void *arg)
{
    struct health_child *child = arg;
    child->life++;
    for (size_t i = 1; i < child->count; i++)
        if (child->checks[i] && child->checks[i]->running)
            end_lost(child->checks[i], "the process noria-checks has ended");
}

static bool start_process(struct health_child *child)
{
    const struct companion_options options = {.name = "noria-checks",
                                              .argument = child->backend->agent->options.yang_dirs,
                                              .area = AREA_HEALTH,
                                              .loss = "check results stay as they are until then",
                                              .urgent = true,
                                              .ended = on_process_ended,
                                              .arg = child};
    if (child->process)
        return true;
    child->process = companion_start(child->backend->loop, &options);
    if (!child->process)
        return false;
    child->socket = companion_socket(child->process);
    fcntl(child->socket, F_SETFL, O_NONBLOCK);
    uv_poll_init(child->backend->loop, &child->poll, child->socket);
    child->poll.data = child;
    child->handles++;
    watch(child);
    return true;
}

struct health_child *health_child_new(struct backend *backend)
{
    struct health_child *child = xcalloc(1, sizeof(*child));
    child->backend = backend;
    STAILQ_INIT(&child->unsent);
    ARRAY_APPEND(child->checks, child->count, child->room, NULL);
    ipc_begin(&child->runs, CHILD_RUN, 0);
    uv_prepare_init(backend->loop, &child->turn);
    child->turn.data = child;
    child->handles = 1;
    return child;
}

static void on_closed(uv_handle_t *handle)
{
    struct health_child *child = handle->data;
    if (--child->handles)
        return;
    free(child->checks);
    free(child->given_back);
    free(child);
}

void health_child_free(struct health_child *child)
{
    while (!STAILQ_EMPTY(&child->unsent))
        free_first(child);
    uv_close((uv_handle_t *)&child->turn, on_closed);
    if (child->process)
        uv_close((uv_handle_t *)&child->poll, on_closed);
    companion_end(child->process);
}

/* Adding, starting and removing checks. */

bool health_child_may_run(const struct check_job *job, const struct lyd_node *config)
{
    const struct check_target *target = job->target;
    const uint16_t port = socket_address_port(&target->source);
    /* A TCP check reads replies only if it has steps. */
    return (!job->checker->in_agent || child_node(config, "step")) && !target->mark &&
           !target->director && target->toward.any.sa_family == AF_UNSPEC &&
           (!port || port >= FIRST_FREE_PORT);
}

static void give_number(struct health_child *child, struct child_check *check)
{
    if (child->back_count) {
        check->number = child->given_back[--child->back_count];
        child->checks[check->number] = check;
    } else {
        check->number = (uint32_t)child->count;
        ARRAY_APPEND(child->checks, child->count, child->room, check);
    }
}

bool health_child_add(struct health_child *child, struct child_check *check, const char *config)
{
    if (strlen(config) > CONFIG_MAX || !start_process(child))
        return false;
    *check = (struct child_check){.child = child, .awaited = true};
    give_number(child, check);
    return true;
}

void health_child_remove(struct child_check *check)
{
    struct health_child *child = check->child;
    if (!check->number)
        return;
    if (check->known)
        send_number(child, CHILD_FORGET, check->number);
    child->checks[check->number] = NULL;
    ARRAY_APPEND(child->given_back, child->back_count, child->back_room, check->number);
    check->number = 0;
}

void health_child_start(struct child_check *check, struct check_job *job, uint64_t interval,
                        const char *config)
{
    struct health_child *child = check->child;
    char text[32];
    check->job = job;
    check->running = true;
    check->lost = false;
    check->latency = 0;
    check->run = ++child->run;
    if (check->known != child->life + 1) {
        send_runs(child);
        write_check(child, check, interval, config);
        send_message(child, &child->message);
        /* the texts may hold passwords */
        explicit_bzero(child->message.texts, child->message.length);
        check->known = child->life + 1;
    }
    snprintf(text, sizeof(text), "%" PRIu32 " %" PRIu32 " %d", check->number, check->run,
             check->awaited);
    if (!ipc_add(&child->runs, text)) {
        send_runs(child);
        ipc_add(&child->runs, text);
    }
    uv_prepare_start(&child->turn, on_turn);
}

void health_child_cancel(struct child_check *check)
{
    check->running = false;
    send_number(check->child, CHILD_CANCEL, check->number);
}

void health_child_lost(struct child_check *check)
{
    send_number(check->child, CHILD_CANCEL, check->number);
    companion_replace_stopped(check->child->process);
    end_lost(check, "the process noria-checks does not answer");
}
