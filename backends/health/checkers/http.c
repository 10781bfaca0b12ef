#include "backends/health/checkers/http.h"

#include <stdlib.h>

#include "backends/health/checkers/checkers.h"

/* Return the request whose turn it is, or NULL if the run has ended. */
static struct request *begin_request(struct http *http)
{
    struct request *request = &http->requests[http->at];
    if (!request->digest || EVP_DigestInit_ex(request->hash, request->digest, NULL) == 1)
        return request;
    check_end(http->job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "libcrypto does not make the digest");
    return NULL;
}

static void end_failed(struct request *request, const char *fault)
{
    bool no_memory = request->no_memory;
    struct check_job *job = request->http->job;
    http_forget_body(request);
    if (no_memory)
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "no memory for the body");
    else
        check_fail(job, "%s: %s", request->url, fault);
}

/*
 * @param url That of the answer, after redirections.
 * @return The next request, or NULL if the run has ended.
 */
static struct request *judge(struct request *request, unsigned status, const char *url)
{
    struct http *http = request->http;
    bool expected = status_ranges_hold(&request->statuses, status);
    const char *fault = expected ? http_body_fault(request) : NULL;
    if (request->no_memory) {
        end_failed(request, NULL);
        return NULL;
    }
    http_forget_body(request);
    if (!expected)
        check_fail(http->job, "status %u of %s", status, url);
    else if (fault)
        check_fail(http->job, "%s: %s", url, fault);
    else if (++http->at < http->count)
        return begin_request(http);
    else if (http->partly_seen)
        check_end(http->job, CHECK_PASSED, CHECK_WEIGHT_NONE,
                  "regex-no-match sees only a part of the body; raise max-body for %s",
                  http->partly_seen->url);
    else
        check_pass(http->job);
    return NULL;
}

static void answered(struct request *request, unsigned status, const char *fault)
{
    if (fault || request->no_memory)
        end_failed(request, fault);
    else if ((request = judge(request, status, request->url)))
        http_plain_ask(request, answered);
}

/*
 * Return whether an answer is judged despite libcurl's error. Status scripts often answer sloppily,
 * and keepalived and ldirectord accept that. http_plain.c tolerates the same faults.
 */
static bool is_tolerated(const struct request *request, CURL *easy, CURLcode result)
{
    curl_off_t length = -1;
    switch (result) {
    case CURLE_WRITE_ERROR:
        return request->cut;
    case CURLE_PARTIAL_FILE:
        libcurl.curl_easy_getinfo(easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
        return length >= 0 || !http_examines_body(request);
    case CURLE_RECV_ERROR: /* Many servers close without TLS's close_notify. */
        return request->http->secure;
    case CURLE_WEIRD_SERVER_REPLY:
    case CURLE_BAD_CONTENT_ENCODING:
        return !http_examines_body(request);
    default:
        return false;
    }
}

/* @return As judge(). */
static struct request *ask_by_libcurl(struct request *request)
{
    struct check_job *job = request->http->job;
    struct request *next = NULL;
    struct transfer transfer;
    const char *url = NULL;
    long status = 0;
    const CURLcode result = transfer_run(&transfer, request->options, job->target);
    libcurl.curl_easy_getinfo(transfer.easy, CURLINFO_RESPONSE_CODE, &status);
    libcurl.curl_easy_getinfo(transfer.easy, CURLINFO_EFFECTIVE_URL, &url);
    if (result == CURLE_OK || (status && is_tolerated(request, transfer.easy, result))) {
        next = judge(request, (unsigned)status, url);
    } else if (request->no_memory) {
        end_failed(request, NULL);
    } else {
        http_forget_body(request);
        transfer_end_check(job, &transfer, result);
    }
    transfer_close(&transfer);
    return next;
}

static struct request *begin_run(struct check_job *job)
{
    struct http *http = job->parameters;
    http->job = job;
    http->at = 0;
    http->partly_seen = NULL;
    return begin_request(http);
}

static void talk(struct check_job *job)
{
    for (struct request *request = begin_run(job); request;)
        request = ask_by_libcurl(request);
}

static void http_start(struct check_job *job)
{
    const struct http *http = job->parameters;
    struct request *request;
    if (http->blocking)
        blocking_start(job);
    else if ((request = begin_run(job)))
        http_plain_ask(request, answered);
}

static void http_cancel(struct check_job *job)
{
    const struct http *http = job->parameters;
    if (http->blocking) {
        blocking_cancel(job);
        return;
    }
    http_plain_cancel(&http->requests[http->at]);
    http_forget_body(&http->requests[http->at]);
}

static void *http_begin(struct health_poller *poller, uv_loop_t *loop)
{
    return connections_new(poller);
}

static void http_end(void *connections)
{
    connections_free(connections);
}

static enum outcome parse(const struct lyd_node *config, struct check_target *target,
                          void **parameters, struct error *err)
{
    struct http *http = *parameters = xcalloc(1, sizeof(*http));
    const enum outcome outcome = http_parse(http, config, target, err);
    if (outcome == DONE && http->requests->options)
        http->blocking =
            blocking_new(talk, http_free, http->secure ? tls_settings_new(config, true) : NULL);
    return outcome;
}

static void free_parameters(void *parameters)
{
    const struct http *http = parameters;
    if (http->blocking)
        blocking_free(parameters);
    else
        http_free(parameters);
}

const struct checker http_checker = {
    .name = "http",
    .state = sizeof(struct http_run),
    .begin = http_begin,
    .end = http_end,
    .parse = parse,
    .free_parameters = free_parameters,
    .start = http_start,
    .cancel = http_cancel,
};

const struct checker https_checker = {
    .name = "https",
    .parse = parse,
    .free_parameters = free_parameters,
    .start = blocking_start,
    .cancel = blocking_cancel,
};
