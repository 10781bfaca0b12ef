/*
 * Handles one HTTP request that the child process noria-restconf has relayed, from its IPC message
 * to the reply (messages.h). This is called an exchange.
 *
 * Nothing from the child is trusted, except the client's address and the name in the client's
 * certificate. Only one thread at a time may use an exchange.
 */
#ifndef NORIA_RESTCONF_EXCHANGE_H
#define NORIA_RESTCONF_EXCHANGE_H

#include "agent/restconf/request.h"
#include "base/ipc.h"

/** One request and its reply. */
struct exchange {
    struct request request;
    int socket; /**< The socket to the child process noria-restconf. Borrowed. */
    int64_t number;
    bool announced;  /**< Only the headers have arrived; the body is still to come. */
    int file;        /**< The descriptor of a file that holds the body, or -1. Owned. */
    uint64_t length; /**< The length of the body, as noria-restconf reports it. */
    char *user;      /**< The user who has logged in, or NULL. Owned. */
    size_t size;
    char texts[]; /**< A copy of the message's strings. */
};

/**
 * Create the state of one HTTP request from a RESTCONF_ANNOUNCE or RESTCONF_ASK message, and take
 * ownership of the message's descriptors.
 * @return The state, to be freed with exchange_free().
 */
struct exchange *exchange_new(struct agent *agent, const struct models *models, int socket,
                              struct ipc_message *message);

/**
 * Serve the request. If only its headers have arrived, reply with status 100 to ask for the body.
 * @param limit The longest body that is accepted, in bytes.
 */
enum outcome exchange_serve(struct exchange *exchange, uint64_t limit);

/**
 * Send the reply to the child process noria-restconf. If `outcome` is not DONE, the reply reports
 * the request's error.
 */
void exchange_reply(struct exchange *exchange, enum outcome outcome);

/** Free the state of a request. Call this on the thread that has served the request. */
void exchange_free(struct exchange *exchange);

#endif
