#include "backends/vrrp/keepalived/messages.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/program/child_watch.h"
#include "base/alloc.h"

#define PROGRAM "noria-log"
#define FIFO "messages"
#define PIPE_SIZE (1 << 20)
#define AGAIN_MS 1000

struct vrrp_messages {
    uv_timer_t again; /* Must be first, because the timer is cast to this struct. */
    /* Kept open for reading, so that messages are buffered until the next noria-log runs. */
    int fifo;
    struct program *program;
    struct child_watch *watch;
};

int vrrp_messages_make(const char *folder)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" FIFO, folder);
    unlink(path);
    /*
     * The FIFO is non-blocking: if the journal hangs, keepalived should lose messages rather than
     * stop advertising.
     */
    const int fd = mkfifo(path, 0600) ? -1 : open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (fd >= 0)
        fcntl(fd, F_SETPIPE_SZ, PIPE_SIZE);
    return fd;
}

static void start_reader(uv_timer_t *timer);

static void on_ended(void *arg, const struct program_result *result)
{
    struct vrrp_messages *messages = arg;
    messages->program = NULL;
    /*
     * Restart noria-log only after a failure. A clean exit means that it has read to the end of the
     * FIFO.
     */
    if (result->fault || result->status)
        uv_timer_start(&messages->again, start_reader, AGAIN_MS, 0);
}

static void start_reader(uv_timer_t *timer)
{
    struct vrrp_messages *messages = (struct vrrp_messages *)timer;
    struct flock lock = {.l_type = F_WRLCK};
    char *arguments[] = {PROGRAM, NULL};
    /*
     * Start noria-log outside the agent's sandbox (`unconfined`). It then runs in keepalived's
     * systemd unit, and the journal attributes the messages to that unit.
     */
    const struct program_options options = {.arguments = arguments,
                                            .socket = &messages->fifo,
                                            .unconfined = true,
                                            .done = on_ended,
                                            .arg = messages};
    if (!fcntl(messages->fifo, F_GETLK, &lock) && lock.l_type != F_UNLCK && lock.l_pid > 0)
        messages->program = program_adopt(timer->loop, lock.l_pid, on_ended, messages);
    if (!messages->program)
        messages->program = program_start(timer->loop, &options);
}

struct vrrp_messages *vrrp_messages_follow(uv_loop_t *loop, const char *folder)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" FIFO, folder);
    struct vrrp_messages *messages = xcalloc(1, sizeof(*messages));
    if ((messages->fifo = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)) < 0) {
        free(messages);
        return NULL;
    }
    fcntl(messages->fifo, F_SETFL, 0); /* Make it blocking, as noria-log waits in read(2). */
    uv_timer_init(loop, &messages->again);
    start_reader(&messages->again);
    if (!program_pid(messages->program)) {
        vrrp_messages_end(messages);
        return NULL;
    }
    const struct child_watch_options watched = {
        .name = PROGRAM, .program = &messages->program, .pipe = &messages->fifo};
    messages->watch = child_watch_start(loop, &watched);
    return messages;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer);
}

void vrrp_messages_leave(struct vrrp_messages *messages)
{
    if (!messages)
        return;
    program_leave(messages->program);
    child_watch_end(messages->watch);
    close(messages->fifo);
    uv_close((uv_handle_t *)&messages->again, on_closed);
}

void vrrp_messages_end(struct vrrp_messages *messages)
{
    if (!messages)
        return;
    program_cancel(messages->program);
    messages->program = NULL;
    vrrp_messages_leave(messages);
}
