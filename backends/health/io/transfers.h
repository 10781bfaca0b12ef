/*
 * Runs libcurl transfers on the event loop, using libcurl's multi interface and the poller. Core
 * thread.
 */
#ifndef NORIA_HEALTH_TRANSFERS_H
#define NORIA_HEALTH_TRANSFERS_H

#include <stdbool.h>

#include "backends/health/io/check.h"
#include "base/libcurl.h"

struct transfers;

/** One libcurl transfer, which can be run repeatedly. Its owner embeds this struct. */
struct transfer {
    const struct check_target *target; /**< The check's target. Borrowed. */
    /** Called when the transfer has ended. */
    void (*done)(struct transfer *transfer, CURLcode result);
    void *arg; /**< For the owner's use. */
    /** Created by transfer_prepare(). The owner sets more options, and cleans the handle up. */
    CURL *easy;
    bool running;
    int fd;                      /**< The most recent socket, which libcurl owns. */
    size_t heard;                /**< The bytes of headers and replies received. */
    int socket_error;            /**< The errno of a failure to open a socket, or 0. */
    char error[CURL_ERROR_SIZE]; /**< libcurl's error message. */
};

/** Implements checker.begin() for checkers that use libcurl. Returns a struct transfers. */
void *transfers_begin(struct health_poller *poller, uv_loop_t *loop);

/** Implements checker.end(). */
void transfers_end(void *transfers);

/** Load libcurl. If that fails, the error names the missing package. */
enum outcome transfers_open_library(struct error *err);

/**
 * Load libcurl, and create a transfer's easy handle with the options that all checks share: a
 * socket as the target specifies, no settings from the environment, no signals and no connection
 * reuse. The transfer must not move in memory afterwards. On failure, no handle is created.
 */
enum outcome transfer_prepare(struct transfer *transfer, struct error *err);

/**
 * Make a transfer not wait for the reply to its logout command, during which libcurl would block
 * for up to two minutes. Use it for protocols that have a logout, and that send no data after the
 * reply to the last command.
 */
void transfer_leave_early(struct transfer *transfer);

/** Start a transfer, and return whether that worked. done() is only called later, from the loop. */
bool transfer_start(struct transfers *transfers, struct transfer *transfer);

/**
 * Make libcurl try to continue without a socket event. With protocols other than HTTP over TLS,
 * libcurl 7.88 may wait for its socket although OpenSSL has already read the reply.
 */
void transfer_nudge(struct transfer *transfer);

/** Cancel a transfer if it is running. The easy handle is kept. */
void transfer_cancel(struct transfers *transfers, struct transfer *transfer);

/** End a check's run with the error that libcurl has reported. */
void transfer_end_check(struct check_job *job, const struct transfer *transfer, CURLcode result);

/** Return a static string for job->phase that says what the transfer is waiting for. */
const char *transfer_phase(const struct transfer *transfer);

#endif
