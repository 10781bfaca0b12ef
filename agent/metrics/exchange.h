/*
 * Requests by HTTP and their answers: which page is meant, who asks, and what the answer is.
 *
 * noria-http speaks HTTP with clients and asks for each page (http_messages.h). A thread hears it
 * and makes pages that need no time; passwords, and pages that take their time, have a thread each.
 * What noria-http says is not trusted: who breaks into it can ask as its clients can, and no more.
 */
#ifndef NORIA_METRICS_EXCHANGE_H
#define NORIA_METRICS_EXCHANGE_H

#include "agent/core/agent.h"

/** All requests, and the process. */
struct exchanges;

/** Where clients come from. Descriptors are the caller's and stay open as long as it is there. */
struct site {
    int64_t number;    /**< Set by exchanges_serve(). */
    int socket;        /**< It listens. */
    int identity;      /**< Certificate and key (HTTP_SERVE); -1: nothing is encrypted. */
    const char *token; /**< The token that lets scrapers in; NULL: none is configured. */
    bool retired;      /**< Another one has the socket. */
    bool told;         /**< The process knows of it, or will. */
    struct site *next; /**< The exchanges'. */
};

/** Begin, and start noria-http. Core thread. @return NULL for want of memory or threads. */
struct exchanges *exchanges_new(struct agent *agent);

/** Serve clients, also when the process is started again. Core thread. */
void exchanges_serve(struct exchanges *exchanges, struct site *site);

/** Have a site take no more clients; those that it has go on. Core thread. */
void exchanges_retire(struct exchanges *exchanges, struct site *site);

/** Cut the clients of a site, which can be freed then. Core thread. */
void exchanges_leave(struct exchanges *exchanges, struct site *site);

/** Free what pages keep for nobody, and look after the sites. To be called every few seconds. */
void exchanges_rest(struct exchanges *exchanges);

/** Whether noria-http has stopped taking messages. Core thread. */
bool exchanges_is_silent(const struct exchanges *exchanges);

/** Tell those who follow that something has changed. Any thread. @param number Grows. */
void exchanges_notify_change(struct exchanges *exchanges, int64_t number);

/** End the process, wait for what is being made, and free all. Core thread. NULL is legal. */
void exchanges_free(struct exchanges *exchanges);

#endif
