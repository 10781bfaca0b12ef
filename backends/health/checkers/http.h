/*
 * The HTTP and HTTPS checkers. They request the configured paths one after the other, and compare
 * the status and body of each response with what is expected.
 *
 *     http.c          runs the checks, and evaluates the responses
 *     http_request.c  parses the configuration
 *     http_body.c     collects response bodies, and matches them
 *     http_plain.c    our own HTTP/1 client for plain requests: no TLS, redirections and the like
 *     transfers.c     makes all other requests with libcurl
 *     http_answer.c   parses responses for http_plain.c
 *
 * Most checks are plain requests, which cost a quarter of a libcurl transfer. They run on the
 * event loop, and the others on a thread (blocking.h).
 */
#ifndef NORIA_HEALTH_HTTP_H
#define NORIA_HEALTH_HTTP_H

#include <openssl/evp.h>

#include "backends/health/io/blocking.h"
#include "backends/health/io/connection.h"
#include "backends/health/io/pattern.h"
#include "backends/health/io/transfers.h"
#include "backends/health/messages/http_answer.h"
#include "backends/health/messages/status_ranges.h"

/** The request for one path, and what is expected of the response. */
struct request {
    struct http *http;
    char *url;        /**< Used in messages. */
    char *text;       /**< The request text if http_plain.c sends it, otherwise NULL. */
    size_t text_size; /**< Excludes the terminating NUL. */
    CURL *options;    /**< For the libcurl transfer, or NULL for a plain request. */
    struct curl_slist *connect_to, *headers; /**< Options of the libcurl transfer. */
    struct status_ranges statuses;
    struct pattern *regex;
    size_t regex_from, regex_to; /**< The range of the body in which the match must begin. */
    bool no_match;
    const EVP_MD *digest;
    unsigned char expected[EVP_MAX_MD_SIZE];
    EVP_MD_CTX *hash;
    /* The remaining fields hold the state of the request that is in progress. */
    char *body;
    size_t size, room;
    bool cut;       /**< The body is longer than the part that is examined. */
    bool no_memory; /**< Memory ran out while the body was handled. */
};

/** One configured HTTP or HTTPS check. */
struct http {
    struct blocking *blocking; /**< The first field. NULL if the requests are plain. */
    struct check_job *job;     /**< Set while the check runs. */
    bool secure, to_head;
    uint32_t max_body;
    size_t count, at;
    struct request *requests;
    /** A request of this run whose regex-no-match has not seen the whole body, or NULL. */
    const struct request *partly_seen;
};

/**
 * A callback that is called once enough of the response has arrived for the check to evaluate it.
 * @param fault What is wrong with the response, or NULL.
 */
typedef void http_answered(struct request *request, unsigned status, const char *fault);

/** The state of a running HTTP check that does not use libcurl. It is stored in job->state. */
struct http_run {
    struct connection *connection; /* Must be the first field (see connection_open()). */
    size_t sent;
    struct http_answer answer;
    http_answered *answered;
};

/**
 * Read the requests of a check. Either all of them have a `text`, or all have `options`.
 * @param http Zeroed memory, for http_free() even after a failure.
 */
enum outcome http_parse(struct http *http, const struct lyd_node *config,
                        const struct check_target *target, struct error *err);

/** Free a struct http, except for its `blocking`. */
void http_free(void *parameters);

/** Consume a chunk of a response body. Return less than `size` if no more data is wanted. */
size_t http_take_body(void *request, const char *data, size_t size);

/** Return whether the result depends on the body. Otherwise the status alone decides. */
bool http_examines_body(const struct request *request);

/** Free the stored part of the response body. */
void http_forget_body(struct request *request);

/**
 * Return a static string that says what is wrong with the body, or NULL. Sets `no_memory` if there
 * is not enough memory to decide.
 */
const char *http_body_fault(struct request *request);

/** Send a request with our own HTTP/1 client, without libcurl. */
void http_plain_ask(struct request *request, http_answered *answered);

/** Cancel a request that http_plain_ask() has started. */
void http_plain_cancel(struct request *request);

#endif
