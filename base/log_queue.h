/*
 * The way of the log's lines to standard error, whose reader or disk may hang.
 *
 * Lines wait in a bounded queue for a thread that writes them. When the queue is full, lines are
 * dropped, and the log later says how many. Any thread.
 */
#ifndef NORIA_LOG_QUEUE_H
#define NORIA_LOG_QUEUE_H

#include <stddef.h>

/** Start the thread, once. Without it, each caller writes its lines itself. */
void log_queue_start(void);

/** Write whole lines, or queue them. Keeps errno. */
void log_queue_write(const char *text, size_t size);

/** Wait until the queue is empty, for two seconds at most: before the process ends. */
void log_queue_flush(void);

#endif
