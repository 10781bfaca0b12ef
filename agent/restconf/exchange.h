/*
 * An exchange is one request from the child process noria-restconf, from its message to the reply
 * (messages.h).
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
    int socket; /**< The socket to the child. Borrowed. */
    int64_t number;
    bool announced;  /**< The body is still to come. */
    int file;        /**< Holds the body, or -1. Owned. */
    uint64_t length; /**< The length of the body, as the child reports it. */
    char *user;      /**< The user who has logged in, or NULL. Owned. */
    size_t size;
    char texts[]; /**< A copy of the message's strings. */
};

/**
 * Create an exchange from a RESTCONF_ANNOUNCE or RESTCONF_ASK message, and take over its
 * descriptor.
 * @return The exchange, to be freed with exchange_free(), or NULL if out of memory.
 */
struct exchange *exchange_new(struct agent *agent, const struct models *models, int socket,
                              struct ipc_message *message);

/**
 * Serve the request, or ask for its body if it was only announced.
 * @param limit The longest body that is accepted.
 */
enum outcome exchange_serve(struct exchange *exchange, uint64_t limit);

/** Send the reply to the child. Unless the outcome is DONE, the reply is the request's error. */
void exchange_reply(struct exchange *exchange, enum outcome outcome);

/** Free an exchange. Call this on the thread that has served the request. */
void exchange_free(struct exchange *exchange);

#endif
