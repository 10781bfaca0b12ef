/*
 * One request of noria-restconf, from its message to that of the answer (messages.h).
 *
 * Nothing that the child says is trusted, but for the client's address and the name in its
 * certificate. An exchange is one thread's at a time.
 */
#ifndef NORIA_RESTCONF_EXCHANGE_H
#define NORIA_RESTCONF_EXCHANGE_H

#include "agent/restconf/request.h"
#include "base/ipc.h"

/** An exchange. */
struct exchange {
    struct request request;
    int socket; /**< To the child. Borrowed. */
    int64_t number;
    bool announced;  /**< The body is still to come. */
    int file;        /**< Holds the body, or -1. Owned. */
    uint64_t length; /**< Of the body, as the child says. */
    char *user;      /**< Who has logged in, or NULL. Owned. */
    size_t size;
    char texts[]; /**< Of the message. */
};

/**
 * Begin with a RESTCONF_ANNOUNCE or a RESTCONF_ASK, and take its file.
 * @return To be ended with exchange_free(); NULL for want of memory.
 */
struct exchange *exchange_new(struct agent *agent, const struct models *models, int socket,
                              struct ipc_message *message);

/** Serve the request, or ask for its body. @param limit The longest body that is taken. */
enum outcome exchange_serve(struct exchange *exchange, uint64_t limit);

/** Send the answer; unless the outcome is DONE, that is the request's error. */
void exchange_reply(struct exchange *exchange, enum outcome outcome);

/** Free an exchange. Call this on the thread that has served the request. */
void exchange_free(struct exchange *exchange);

#endif
