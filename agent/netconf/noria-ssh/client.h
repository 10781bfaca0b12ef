/*
 * A client of SSH: key exchange, login, and channels with the subsystem "netconf" (RFC 6242).
 *
 * The process serves this client alone, by one thread.
 */
#ifndef NORIA_SSH_CLIENT_H
#define NORIA_SSH_CLIENT_H

#include <libssh/libssh.h>
#include <libssh/server.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/ipc.h"

struct channel;

/** The client. */
struct client {
    int agent; /**< The socket for questions. */
    const char *host;
    long login_time; /**< In seconds. */
    ssh_session ssh;
    ssh_event event;
    bool logged_in;
    bool over;
    int64_t deadline; /**< For the login, or while there is no channel; in ms. */
    struct channel *channels;
    unsigned channel_count;
};

/**
 * Serve a client until it has gone.
 * @param message SSH_CLIENT (ssh_questions.h). Its texts are overwritten.
 * @return The exit status of the process.
 */
int client_serve(struct ipc_message *message);

/** Until when something has to happen that begins now. */
int64_t client_deadline(const struct client *client);

/** Write a line into the agent's log. @param level As in log.h. */
void client_log(const struct client *client, int level, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/** Tell the agent that the client took too long to do something. */
void client_too_slow(const struct client *client, const char *what);

/**
 * Ask the agent.
 * @param file The file that comes with its answer, or -1; NULL: none is expected.
 * @param texts Ended by NULL.
 * @return An enum ssh_answer; SSH_OVER if the agent is gone.
 */
int64_t client_ask(struct client *client, uint32_t question, const char *const *texts, int *file);

/* channel.c */

/** The client opens a channel (ssh_channel_open_request_session_callback). @param arg The client.
 */
ssh_channel channel_open(ssh_session ssh, void *arg);

/** Carry what there is between all channels and their sessions; end those that are over. */
void channels_serve(struct client *client);

/** Until when a channel has to do something, in ms; INT64_MAX: none has to. */
int64_t channels_deadline(const struct client *client);

/** Free all channels. */
void channels_free(struct client *client);

#endif
