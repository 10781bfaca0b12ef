/*
 * Queues log lines for standard error, because a direct write could block on a hung reader or disk.
 *
 * Lines wait in a bounded queue for a thread that writes them. When the queue is full, lines are
 * dropped, and the log later says how many. Any thread.
 */
#ifndef NORIA_LOG_QUEUE_H
#define NORIA_LOG_QUEUE_H

#include <stddef.h>

/**
 * Start the writer thread. Call it once. Without that thread, each caller writes its lines itself.
 */
void log_queue_start(void);

/** Write or queue whole lines. errno is preserved. */
void log_queue_write(const char *text, size_t size);

/** Wait up to two seconds for the queue to drain. Call it before the process exits. */
void log_queue_flush(void);

#endif
