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

/**
 * The agent's side of the HTTP server: the requests in progress, and the child process noria-http.
 */
struct exchanges;

/**
 * A "site" is a listening socket that noria-http serves, with its TLS and token settings. The
 * caller owns the descriptors, and keeps them open as long as the struct is in use.
 */
struct site {
    int64_t number; /**< Set by exchanges_serve(). */
    int socket;     /**< The listening socket. */
    int identity;   /**< A file with the certificate and key (HTTP_SERVE), or -1 without TLS. */
    /** The bearer token with which metric scrapers authenticate, or NULL if none is configured. */
    const char *token;
    bool retired;      /**< A newer struct site has taken over the socket. */
    bool told;         /**< The socket has been passed to noria-http. */
    struct site *next; /**< Private to exchange.c. */
};

/**
 * Start noria-http and the threads that answer it. Core thread. @return NULL if out of
 * descriptors or threads.
 */
struct exchanges *exchanges_new(struct agent *agent);

/**
 * Make noria-http accept clients on a listening socket (`site`). If noria-http restarts, the socket
 * is passed to it again. Core thread.
 */
void exchanges_serve(struct exchanges *exchanges, struct site *site);

/** Stop accepting new clients for `site`. Its existing connections continue. Core thread. */
void exchanges_retire(struct exchanges *exchanges, struct site *site);

/**
 * Disconnect the clients of a listening socket (`site`). The struct may be freed afterwards. Core
 * thread.
 */
void exchanges_leave(struct exchanges *exchanges, struct site *site);

/**
 * Do the periodic housekeeping: free the pages' unused caches, and retry passing any listening
 * socket that noria-http has not received. Call it every few seconds.
 */
void exchanges_rest(struct exchanges *exchanges);

/** Whether noria-http has stopped taking messages. Core thread. */
bool exchanges_is_silent(const struct exchanges *exchanges);

/**
 * Stop noria-http, wait for the pages in progress, and free everything. Core thread. The argument
 * may be NULL.
 */
void exchanges_free(struct exchanges *exchanges);

#endif
