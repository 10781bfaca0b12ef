/*
 * A TCP connection with optional TLS, for a checker that speaks its protocol itself on a thread
 * (blocking.h). No TLS session is resumed.
 *
 * The functions of a stream block until the dialogue's time is over. One that fails has ended the
 * run. The caller may then only say farewell, and close the stream.
 */
#ifndef NORIA_HEALTH_BLOCKING_STREAM_H
#define NORIA_HEALTH_BLOCKING_STREAM_H

#include <openssl/types.h>

#include "backends/health/io/check.h"

/** What the TLS sessions of one check share. The certificates are given to blocking_new(). */
struct tls_client;

/**
 * Read whom the server's certificate must name. The event loop's thread.
 * @param target If no server name is configured, the certificate must match this address.
 */
struct tls_client *tls_client_new(const struct lyd_node *config, const struct check_target *target);

/** Free a client, which may be NULL. All its streams must be closed. */
void tls_client_free(struct tls_client *client);

/** A connection. It belongs to the thread of one dialogue. */
struct blocking_stream {
    struct check_job *job;
    int fd;
    SSL *ssl;                        /**< NULL until TLS begins. */
    const struct tls_client *client; /**< Likewise. Borrowed. */
};

/** Connect to the job's target. The stream must be closed, even after a failure. */
bool blocking_stream_open(struct blocking_stream *stream, struct check_job *job);

/** Hold the TLS handshake. */
bool blocking_stream_secure(struct blocking_stream *stream, struct tls_client *client);

/** Send all of the data. */
bool blocking_stream_send(struct blocking_stream *stream, const void *data, size_t size);

/** Receive up to `size` bytes. Return their number, 0 if the server has closed, or -1. */
ssize_t blocking_stream_receive(struct blocking_stream *stream, void *data, size_t size);

/** Send a last message that has no reply. A failure is ignored, and does not end the run. */
void blocking_stream_send_farewell(struct blocking_stream *stream, const void *data, size_t size);

/** Tell the server of the end of TLS, without waiting, and close the connection. */
void blocking_stream_close(struct blocking_stream *stream);

#endif
