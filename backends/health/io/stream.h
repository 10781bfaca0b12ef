/*
 * The TCP connection of a running health check, without TLS. The event loop's thread.
 *
 * Any failure on the connection ends the run: the checker's cancel() is called to close everything,
 * and the run then ends with the error. The job must not be touched after a function has reported
 * that the run has ended.
 */
#ifndef NORIA_HEALTH_STREAM_H
#define NORIA_HEALTH_STREAM_H

#include "backends/health/io/check.h"
#include "backends/health/io/poller.h"

/** A connection. It is embedded in a run's state. */
struct stream {
    struct health_watch watch; /**< Must be the first field. */
    void (*ready)(struct check_job *job);
};

/**
 * Connect to the job's target.
 * @param ready Called once connected, and whenever I/O can continue. Not called if the run has
 *     ended.
 */
void stream_open(struct stream *stream, struct check_job *job,
                 void (*ready)(struct check_job *job));

/**
 * Begin to connect to the job's target, for a checker that reads and writes the socket itself.
 * @param watch The caller sets its `ready` and `arg`. It is watched for output.
 */
void stream_connect(struct check_job *job, struct health_watch *watch);

/**
 * Return whether the first events after stream_connect() mean a connection. If not, the run has
 * ended. The watch's `arg` must be the job.
 */
bool stream_is_connected(const struct health_watch *watch, uint32_t events);

/** Close the connection. Does nothing if it is not open. */
void stream_close(struct stream *stream, struct check_job *job);

/**
 * Send the rest of a buffer.
 * @param sent The number of bytes sent so far. It is updated.
 * @return Whether all bytes are sent. If not, the run is waiting or has ended.
 */
bool stream_send(struct stream *stream, struct check_job *job, const void *data, size_t size,
                 size_t *sent);

/** Receive data as recv(2) does. Return 0 at EOF, and -1 if the run is waiting or has ended. */
ssize_t stream_receive(struct stream *stream, struct check_job *job, void *data, size_t size);

#endif
