/*
 * Handles HTTP requests: it finds the page, authenticates the client, and makes the reply.
 *
 * The child program noria-http speaks HTTP with the clients, and asks the agent for each page
 * (http_messages.h). One thread receives these requests and makes the fast pages. Password checks
 * have a second thread, and slow pages a third. The agent does not trust noria-http: an attacker
 * who takes it over can only make the requests that its clients can make.
 */
#ifndef NORIA_METRICS_EXCHANGE_H
#define NORIA_METRICS_EXCHANGE_H

#include "agent/core/agent.h"

/** The state of all requests, and of the process noria-http. */
struct exchanges;

/**
 * A listening socket that noria-http serves. The caller owns the descriptors, and keeps them open
 * as long as the site exists.
 */
struct site {
    int64_t number;    /**< Set by exchanges_serve(). */
    int socket;        /**< The listening socket. */
    int identity;      /**< A file with the certificate and key (HTTP_SERVE), or -1 without TLS. */
    const char *token; /**< The token that admits scrapers, or NULL if none is configured. */
    bool retired;      /**< Another site has taken over the socket. */
    bool told;         /**< The site has been sent to noria-http. */
    struct site *next; /**< Private to exchange.c. */
};

/**
 * Start noria-http and the threads that answer it. Core thread. @return NULL if out of memory or
 * threads.
 */
struct exchanges *exchanges_new(struct agent *agent);

/**
 * Have noria-http serve a site's clients. This also holds after noria-http restarts. Core thread.
 */
void exchanges_serve(struct exchanges *exchanges, struct site *site);

/** Stop a site from accepting new clients; its existing connections continue. Core thread. */
void exchanges_retire(struct exchanges *exchanges, struct site *site);

/** Disconnect a site's clients. The site may be freed afterwards. Core thread. */
void exchanges_leave(struct exchanges *exchanges, struct site *site);

/**
 * Free the pages' unused caches, and resend any site that noria-http has not received. Call it
 * every few seconds.
 */
void exchanges_rest(struct exchanges *exchanges);

/** Whether noria-http has stopped taking messages. Core thread. */
bool exchanges_is_silent(const struct exchanges *exchanges);

/**
 * Tell the browsers that follow /events that something has changed. Any thread. @param number
 * Increases with each call.
 */
void exchanges_notify_change(struct exchanges *exchanges, int64_t number);

/**
 * Stop noria-http, wait for the pages in progress, and free everything. Core thread. The argument
 * may be NULL.
 */
void exchanges_free(struct exchanges *exchanges);

#endif
