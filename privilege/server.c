/*
 * The server loop of noria-root and noria-commands. Each connection from the agent gets its own
 * thread, which handles one request after another.
 */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "privilege/exchange.h"
#include "privilege/operations.h"
#include "privilege/root.h"
#include "privilege/spawn.h"

#define STALL_SECONDS 30
#define BEAT_MS 5000

/*
 * The timer that kills a stalled server. Unlike a signal handler or a thread, a timer that sends
 * SIGKILL also works on a stopped process.
 */
static timer_t killer;
static bool has_killer;

void root_end_when_stalled(void)
{
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
    has_killer = !timer_create(CLOCK_MONOTONIC, &event, &killer);
}

/* Wait for a message on the control socket, and keep restarting the kill timer meanwhile. */
static void stay_alive(int control)
{
    const struct itimerspec later = {.it_value.tv_sec = STALL_SECONDS};
    do
        timer_settime(killer, 0, &later, NULL);
    while (!poll(&(struct pollfd){.fd = control, .events = POLLIN}, 1, BEAT_MS));
}

static void close_files(const int *files, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (files[i] >= 0)
            close(files[i]);
}

static bool unconfined; /* this is noria-commands */

/*
 * Return whether this server accepts an operation. noria-commands runs outside the sandbox, and so
 * accepts only the operations that must be done there.
 */
static bool is_served(enum operation operation)
{
    return !unconfined || operation == START_PROGRAM || operation == SIGNAL_PROGRAM ||
           operation == TAKE_STATUS || operation == FORGET_PROGRAM || operation == FIND_FILE ||
           operation == OPEN_FILE || operation == OPEN_FIFO;
}

/*
 * Carry out a request and send the answer. Skip the request if the agent has closed the connection:
 * the agent has then given up on it, and has reported a failure to its caller.
 */
static bool answer_request(int connection, struct request *request)
{
    struct answer answer;
    if (poll(&(struct pollfd){.fd = connection}, 1, 0) > 0)
        return false;
    /*
     * Reap the program here too, in case the agent's TAKE_STATUS request never reached this server.
     */
    if (unconfined && request->operation == FORGET_PROGRAM)
        operation_take_status((pid_t)request->number, &(int){0});
    request_carry_out(request, &answer);
    const bool sent = exchange_answer(connection, &answer);
    close_files(answer.files, MESSAGE_FILES);
    if (!sent && request->operation == START_PROGRAM && !request->program.fault) {
        operation_signal_program((pid_t)answer.result, SIGKILL);
        operation_forget_program((pid_t)answer.result);
    }
    return sent;
}

/* Receive and answer one request. Return whether the connection can carry another. */
static bool serve_request(int connection)
{
    struct request request;
    char *octets = NULL;
    int heard = exchange_hear(connection, &octets, &request);
    if (!heard || (heard < 0 && errno != EBADMSG))
        return false;
    if (heard < 0) {
        privilege_refuse(EINVAL, "read a request");
        return false;
    }
    if (!is_served(request.operation))
        request.operation = OPERATION_END; /* an invalid operation, which is refused */
    const bool sent = answer_request(connection, &request);
    close_files(request.files, REQUEST_FILES);
    request_clear(&request);
    free(octets);
    return sent;
}

static void *serve_connection(void *arg)
{
    int connection = (int)(intptr_t)arg;
    while (serve_request(connection))
        continue;
    close(connection);
    return NULL;
}

void root_serve(int control, bool is_unconfined)
{
    char octet;
    const struct iovec part = {&octet, 1};
    int connection;
    pthread_t thread;
    unconfined = is_unconfined;
    if (!unconfined)
        privilege_spawn_for_parent();
    for (;;) {
        size_t count = 1;
        if (has_killer)
            stay_alive(control);
        ssize_t size = message_receive(control, &part, 1, &connection, &count);
        if (!size || (size < 0 && errno != EBADMSG && errno != ENOMEM))
            return;
        if (size < 0 || !count)
            continue;
        if (pthread_create(&thread, NULL, serve_connection, (void *)(intptr_t)connection))
            close(connection);
        else
            pthread_detach(thread);
    }
}
