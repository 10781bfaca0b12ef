#include "backends/health/noria-checks/runner.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "agent/datastore/entry.h"
#include "backends/health/io/blocking.h"
#include "backends/health/io/check.h"
#include "backends/health/io/child_messages.h"
#include "backends/health/io/credentials.h"
#include "backends/health/io/pem_file.h"
#include "backends/health/io/poller.h"
#include "backends/health/io/shares.h"
#include "backends/health/io/silence.h"
#include "backends/health/io/timers.h"
#include "base/array.h"
#include "base/cleanup_tree.h"
#include "base/ipc.h"

/* How long an urgent result is delayed, so that other results can go in the same message. */
#define TOGETHER_MS 1

/* The path of a dummy parent node, below which a checker's XML configuration is parsed. */
#define PARENT                                                                                     \
    "/noria-virtual-server:virtual-servers/virtual-server[name='x']/noria-health:health"           \
    "/check[name='x']"

/* A check that the agent has defined. */
struct check {
    struct runner *runner;
    struct health_timer timer; /* Fires when the run times out. */
    struct check_job job;
    struct check_target target;
    uint32_t number, run;
    /* The milliseconds by which a routine pass may be delayed, to batch results. */
    uint32_t patience;
    bool running, crowded, awaited;
    uint64_t started;
    max_align_t state[]; /* The memory for job.state. */
};

struct runner {
    struct ly_ctx *models;
    uv_loop_t loop;
    uv_poll_t poll;
    uv_timer_t sending;
    int socket;
    struct health_poller *poller;
    struct health_timers *timers;
    struct silences *silences;
    struct health_shares shares;
    struct check **checks; /* Indexed by check number. Unused slots are NULL. */
    size_t count, room;
    struct ipc_message received, results;
};

/* Sending results to the agent. */

static void send_results(struct runner *runner)
{
    while (runner->results.length && !ipc_send(runner->socket, &runner->results)) {
        struct pollfd room = {.fd = runner->socket, .events = POLLOUT};
        if (errno != EAGAIN || poll(&room, 1, -1) < 0)
            break; /* the agent is gone */
    }
    ipc_begin(&runner->results, CHILD_RESULTS, 0);
    uv_timer_stop(&runner->sending);
}

static void on_sending(uv_timer_t *timer)
{
    send_results(timer->data);
}

/* Make sure that the pending results are sent within `wait` milliseconds. */
static void send_within(struct runner *runner, uint32_t wait)
{
    if (!uv_is_active((uv_handle_t *)&runner->sending) ||
        uv_timer_get_due_in(&runner->sending) > wait)
        uv_timer_start(&runner->sending, on_sending, wait, 0);
}

static bool is_news(const struct check *check, const struct check_result *result)
{
    return check->awaited || result->ending != CHECK_PASSED ||
           result->weight != CHECK_WEIGHT_NONE || result->adjust;
}

static void on_ended(struct check_job *job, const struct check_result *result)
{
    struct check *check = (struct check *)((char *)job - offsetof(struct check, job));
    struct runner *runner = check->runner;
    char text[192];
    int flags = (job->unheard ? CHILD_UNHEARD : 0) | (job->refused ? CHILD_REFUSED : 0) |
                (check->crowded ? CHILD_CROWDED : 0) | (result->error ? CHILD_HAS_ERROR : 0) |
                job->reason * CHILD_REASON;
    const char *error = result->error ? result->error : "";
    check->running = false;
    health_timer_unset(runner->timers, &check->timer);
    snprintf(text, sizeof(text), CHILD_RESULT_FORMAT, check->number, check->run,
             (int)result->ending, (int)result->weight, (int)result->adjust,
             (unsigned long long)((uv_hrtime() - check->started) / 1000), flags);
    if (job->certificate.end)
        snprintf(text + strlen(text), sizeof(text) - strlen(text), CHILD_CERTIFICATE_FORMAT,
                 (long long)job->certificate.begin, (long long)job->certificate.end,
                 job->certificate.role);
    if (strlen(text) + strlen(error) + 2 > IPC_TEXT_MAX - runner->results.length)
        send_results(runner);
    ipc_add(&runner->results, text);
    ipc_add(&runner->results, error);
    send_within(runner, is_news(check, result) ? TOGETHER_MS : check->patience);
}

/*
 * Do nothing. Only the agent schedules checks, and the checkers that call check_again() never run
 * in this process.
 */
static void on_again(struct check_job *job)
{
}

static void on_crowded(struct check_job *job)
{
    ((struct check *)((char *)job - offsetof(struct check, job)))->crowded = true;
}

static const struct check_runner callbacks = {on_ended, on_again, on_crowded};

/* Defining, running and removing checks. */

static void on_time_out(struct health_timer *timer)
{
    struct check *check = (struct check *)((char *)timer - offsetof(struct check, timer));
    const uint64_t later = check_extension(&check->job, check->started);
    if (later)
        health_timer_set(check->runner->timers, timer, later);
    else
        check_time_out(&check->job);
}

static void cancel(struct check *check)
{
    if (!check->running)
        return;
    check->running = false;
    health_timer_unset(check->runner->timers, &check->timer);
    check->job.checker->cancel(&check->job);
}

static void forget(struct runner *runner, size_t number)
{
    struct check *check = number < runner->count ? runner->checks[number] : NULL;
    if (!check)
        return;
    cancel(check);
    if (check->job.parameters)
        check->job.checker->free_parameters(check->job.parameters);
    credentials_free(check->job.secrets);
    runner->checks[number] = NULL;
    free(check);
}

static const struct checker *checker_named(const char *name)
{
    const struct checker *const *checker = checker_registry;
    while (*checker && strcmp((*checker)->name, name) != 0)
        checker++;
    return *checker;
}

/* Parse a check's XML configuration, which the agent has validated. Return whether that worked. */
static bool parse(struct check *check, const char *config)
{
    struct runner *runner = check->runner;
    AUTO_TREE struct lyd_node *tree = NULL;
    struct lyd_node *parent = NULL, *parsed = NULL;
    struct ly_in *in = NULL;
    CLEANUP(error_clear) struct error error = {0};
    bool good = !lyd_new_path2(NULL, runner->models, PARENT, NULL, 0, 0, 0, &tree, &parent) &&
                !ly_in_new_memory(config, &in) &&
                !lyd_parse_data(runner->models, parent, in, LYD_XML,
                                LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0, &parsed);
    const struct lyd_node *node = good ? child_node(parent, check->job.checker->name) : NULL;
    good = node && (!check->job.checker->parse ||
                    credentials_parse(&check->job, node, &check->target, &error) == DONE);
    if (!good)
        fprintf(stderr, "a check %s cannot be run: %s\n", check->job.checker->name,
                error.message ? error.message : "its configuration is not understood");
    ly_in_free(in, 0);
    return good;
}

static bool read_target(const struct ipc_message *message, struct check_target *target)
{
    const char *texts[7];
    for (size_t i = 0; i < 7; i++)
        if (!(texts[i] = ipc_text(message, i)))
            return false;
    *target = (struct check_target){0};
    snprintf(target->interface, sizeof(target->interface), "%s", texts[5]);
    return socket_address_parse(texts[1], (uint16_t)atoi(texts[2]), &target->address) &&
           (!*texts[3] ||
            socket_address_parse(texts[3], (uint16_t)atoi(texts[4]), &target->source));
}

static void take_check(struct runner *runner, const struct ipc_message *message)
{
    const char *name = ipc_text(message, 0), *limit = ipc_text(message, 6);
    const char *patience = ipc_text(message, 7), *config = ipc_text(message, 8);
    const char *secrets = ipc_text(message, 9);
    const struct checker *checker = name ? checker_named(name) : NULL;
    size_t number = (size_t)message->number;
    forget(runner, number);
    if (!checker || !config)
        return;
    while (runner->count <= number)
        ARRAY_APPEND(runner->checks, runner->count, runner->room, NULL);
    struct check *check = xcalloc(1, sizeof(*check) + checker->state);
    runner->checks[number] = check;
    check->runner = runner;
    check->number = (uint32_t)number;
    check->patience = (uint32_t)strtoul(patience, NULL, 10);
    check->timer.run = on_time_out;
    check->job = (struct check_job){.checker = checker,
                                    .runner = &callbacks,
                                    .poller = runner->poller,
                                    .silences = runner->silences,
                                    .loop = &runner->loop,
                                    .target = &check->target,
                                    .timeout = (uint32_t)strtoul(limit, NULL, 10),
                                    .secrets = secrets && *secrets ? xstrdup(secrets) : NULL,
                                    .state = check->state};
    check->job.shared = health_shares_get(&runner->shares, checker, runner->poller, &runner->loop);
    if (!read_target(message, &check->target) || !parse(check, config))
        forget(runner, number);
}

static void run(struct runner *runner, const char *text)
{
    unsigned number, turn, awaited;
    char missing[CHECK_ERROR_SIZE];
    if (sscanf(text, "%u %u %u", &number, &turn, &awaited) != 3 || number >= runner->count ||
        !runner->checks[number])
        return;
    struct check *check = runner->checks[number];
    struct check_job *job = &check->job;
    cancel(check);
    check->run = turn;
    check->running = true;
    check->awaited = awaited;
    check->crowded = false;
    check->started = uv_hrtime();
    job->phase = "connecting";
    job->silence = CHECK_FAILED;
    job->reason = REASON_UNTOLD;
    job->unheard = job->refused = job->extended = false;
    job->certificate = (struct check_certificate){0};
    memset(check->state, 0, job->checker->state);
    if (job->checker->library && !library_open(job->checker->library, missing, sizeof(missing))) {
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "%s", missing);
        return;
    }
    health_timer_set(runner->timers, &check->timer, check->started + job->timeout * HEALTH_MS);
    job->checker->start(job);
}

/* Messages from the agent. */

static void take_file(const struct ipc_message *message)
{
    struct pem_file *file = pem_file_acquire(ipc_text(message, 0));
    unsigned char part[CHILD_PART_MAX];
    size_t size;
    if (message->kind == CHILD_FILE)
        pem_file_clear(file, (int)message->number);
    if (OPENSSL_hexstr2buf_ex(part, sizeof(part), &size, ipc_text(message, 1), '\0'))
        pem_file_append(file, part, size);
    explicit_bzero(part, sizeof(part));
    /* The new reference replaces the one that was held for the agent. */
    if (file->held)
        pem_file_release(file);
    file->held = message->kind != CHILD_FILE_FORGET;
    if (!file->held)
        pem_file_release(file);
}

static void take(struct runner *runner, const struct ipc_message *message)
{
    size_t number = (size_t)message->number;
    switch (message->kind) {
    case CHILD_CHECK:
        take_check(runner, message);
        break;
    case CHILD_FORGET:
        forget(runner, number);
        break;
    case CHILD_FILE:
    case CHILD_FILE_PART:
    case CHILD_FILE_FORGET:
        take_file(message);
        break;
    case CHILD_CANCEL:
        if (number < runner->count && runner->checks[number])
            cancel(runner->checks[number]);
        break;
    case CHILD_RUN:
        for (const char *text = message->texts; text < message->texts + message->length;
             text += strlen(text) + 1)
            run(runner, text);
        break;
    default:
        break;
    }
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct runner *runner = poll->data;
    int got = ipc_receive(runner->socket, &runner->received);
    if (got > 0) {
        ipc_close(&runner->received);
        take(runner, &runner->received);
        /* the texts may hold passwords */
        explicit_bzero(runner->received.texts, runner->received.length);
    }
    /* If the agent was killed with results unread, the socket gives an error instead of EOF. */
    if (status < 0 || !got || (got < 0 && errno == ECONNRESET))
        uv_stop(&runner->loop);
}

static void take_in(void *poller)
{
    health_poller_drain(poller);
}

int runner_run(struct ly_ctx *models, int socket)
{
    static struct runner runner;
    runner.models = models;
    runner.socket = socket;
    ipc_begin(&runner.results, CHILD_RESULTS, 0);
    fcntl(socket, F_SETFL, O_NONBLOCK);
    if (uv_loop_init(&runner.loop) || uv_poll_init(&runner.loop, &runner.poll, socket) ||
        !(runner.poller = health_poller_new(&runner.loop))) {
        fprintf(stderr, "cannot make an event loop\n");
        return 1;
    }
    runner.timers = health_timers_new(&runner.loop, take_in, runner.poller);
    runner.silences = silences_new();
    runner.poll.data = runner.sending.data = &runner;
    uv_timer_init(&runner.loop, &runner.sending);
    uv_poll_start(&runner.poll, UV_READABLE, on_ready);
    uv_run(&runner.loop, UV_RUN_DEFAULT);
    for (size_t number = 0; number < runner.count; number++)
        forget(&runner, number);
    blocking_end_threads();
    return 0;
}
