#include "base/log_queue.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "base/milliseconds.h"
#include "base/stall.h"
#include "base/thread.h"

/*
 * Large enough for the messages about 10,000 failing real servers. Only the pages in use take
 * memory.
 */
#define QUEUE_SIZE ((size_t)4 << 20)

/*
 * If the log is a file, a caller waits up to this time for its line to be written, so that a crash
 * loses no line.
 */
#define FILE_MS 500
#define FLUSH_MS 2000

static char ring[QUEUE_SIZE];

static struct {
    atomic_bool started;
    mode_t type;          /* The file type of standard error. */
    pthread_mutex_t lock; /* Guards `ring` and the fields below. */
    pthread_cond_t filled, emptied;
    size_t first, size;
    size_t dropped; /* The number of dropped lines. */
    bool behind;    /* The writer lags, so no caller waits for it until the queue is empty again. */
} queue = {.lock = PTHREAD_MUTEX_INITIALIZER,
           .filled = PTHREAD_COND_INITIALIZER,
           .emptied = PTHREAD_COND_INITIALIZER};

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/*
 * Write a text to standard error. On an error the text is lost, since there is nowhere to report
 * it.
 */
static void write_all(const char *text, size_t size)
{
    while (size) {
        const ssize_t written = write(STDERR_FILENO, text, size);
        if (written > 0) {
            text += written;
            size -= (size_t)written;
        } else if (written < 0 && errno == EAGAIN) {
            poll(&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, -1);
        } else if (!written || errno != EINTR) {
            return;
        }
    }
}

/*
 * Write up to PIPE_BUF bytes from the queue. A pipe takes that much atomically, so the output of
 * other processes cannot split a line. The caller holds queue.lock.
 */
static void write_piece(void)
{
    const char *text = ring + queue.first;
    size_t size = least(least(queue.size, QUEUE_SIZE - queue.first), PIPE_BUF);
    const char *end = memrchr(text, '\n', size);
    size = end ? (size_t)(end - text) + 1 : size;
    pthread_mutex_unlock(&queue.lock);
    stall_work_begin("log");
    stall_wait_begin(S_ISREG(queue.type) ? "the disk of the log file" : "the reader of the log");
    write_all(text, size);
    stall_work_end();
    pthread_mutex_lock(&queue.lock);
    queue.size -= size;
    queue.first = queue.size ? (queue.first + size) % QUEUE_SIZE : 0;
}

/*
 * Log how many lines were dropped. This runs on the writer thread. It does not deadlock by waiting
 * for its own line to be written, because `queue.behind` is set. The caller holds queue.lock.
 */
static void report_dropped(void)
{
    const size_t dropped = queue.dropped;
    queue.dropped = 0;
    pthread_mutex_unlock(&queue.lock);
    log_warning(AREA_AGENT, "%zu lines were dropped while the log could not be written", dropped);
    pthread_mutex_lock(&queue.lock);
}

static void *run(void *arg)
{
    pthread_mutex_lock(&queue.lock);
    for (;;) {
        if (queue.size) {
            write_piece();
        } else if (queue.dropped) {
            report_dropped();
        } else {
            queue.behind = false;
            pthread_cond_broadcast(&queue.emptied);
            pthread_cond_wait(&queue.filled, &queue.lock);
        }
    }
    return NULL;
}

void log_queue_start(void)
{
    struct stat status;
    queue.type = fstat(STDERR_FILENO, &status) ? 0 : status.st_mode;
    queue.started = !thread_start_detached(run, NULL);
}

/*
 * Append a text to the queue, or drop it if there is no room. The caller holds queue.lock. The same
 * rule applies to await_empty() below.
 */
static void add(const char *text, size_t size)
{
    if (size > QUEUE_SIZE - queue.size) {
        for (size_t i = 0; i < size; i++)
            queue.dropped += text[i] == '\n';
        queue.behind = true;
        return;
    }
    const size_t end = (queue.first + queue.size) % QUEUE_SIZE;
    const size_t part = least(size, QUEUE_SIZE - end);
    memcpy(ring + end, text, part);
    memcpy(ring, text + part, size - part);
    queue.size += size;
    pthread_cond_signal(&queue.filled);
}

static void await_empty(unsigned milliseconds)
{
    const int64_t deadline = milliseconds_now() + milliseconds;
    while (queue.size && thread_wait_until(&queue.emptied, &queue.lock, deadline))
        continue;
    queue.behind |= queue.size > 0;
}

static void hand_over(const char *text, size_t size)
{
    ssize_t sent = 0;
    pthread_mutex_lock(&queue.lock);
    /* Write directly to the journal's socket as long as it keeps up. */
    if (S_ISSOCK(queue.type) && !queue.size)
        sent = send(STDERR_FILENO, text, size, MSG_DONTWAIT | MSG_NOSIGNAL);
    const size_t done = sent > 0 ? (size_t)sent : 0;
    if (done < size)
        add(text + done, size - done);
    if (S_ISREG(queue.type) && !queue.behind)
        await_empty(FILE_MS);
    pthread_mutex_unlock(&queue.lock);
}

void log_queue_write(const char *text, size_t size)
{
    const int error = errno;
    if (queue.started)
        hand_over(text, size);
    else
        write_all(text, size);
    errno = error;
}

void log_queue_flush(void)
{
    pthread_mutex_lock(&queue.lock);
    await_empty(FLUSH_MS);
    pthread_mutex_unlock(&queue.lock);
}
