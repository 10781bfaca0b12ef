#include "agent/program/child_watch.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/ipc.h"
#include "base/stall.h"
#include "base/task.h"

/* Silence is counted in looks, so that a pause of the agent itself does not count. */
#define CALM_MS 4000
#define ALERT_MS 500
#define REPLACE_MS 30000
#define RUNNING_FACTOR 5

/* What waits for the child in its socket. */
struct backlog {
    int size;
    char first[32]; /* the start of the first message */
};

struct child_watch {
    uv_timer_t timer; /* first */
    struct child_watch_options options;
    struct backlog backlog; /* at the last look */
    bool stopped;           /* likewise */
    unsigned pause_ms, silent_ms;
};

static struct backlog read_backlog(int socket)
{
    struct backlog backlog = {0};
    if (recv(socket, backlog.first, sizeof(backlog.first), MSG_PEEK | MSG_DONTWAIT) > 0)
        ioctl(socket, FIONREAD, &backlog.size);
    return backlog;
}

/* Whether the child has left a message in its socket since the last look. */
static bool leaves_messages(struct child_watch *watch)
{
    const int *sockets = watch->options.sockets;
    const struct backlog before = watch->backlog, now = read_backlog(sockets[1]);
    watch->backlog = now;
    if (now.size)
        return !before.size
                   ? ipc_is_probe(now.first)
                   : now.size >= before.size && !memcmp(now.first, before.first, sizeof(now.first));
    ipc_send_probe(sockets[0]);
    return false;
}

static enum task_state child_state(const struct child_watch *watch)
{
    const struct program *program = *watch->options.program;
    if (!program)
        return TASK_UNKNOWN;
    const pid_t pid = program_pid(program);
    return task_state(watch->options.grandchild ? task_first_child(pid) : pid);
}

static bool stays_stopped(struct child_watch *watch)
{
    const bool before = watch->stopped;
    watch->stopped = child_state(watch) == TASK_STOPPED;
    return before && watch->stopped;
}

static void on_look(uv_timer_t *timer);

/* All watches look at the same moments, so that an idle agent wakes up once for them. */
static void schedule(struct child_watch *watch, unsigned interval)
{
    uv_update_time(watch->timer.loop);
    watch->pause_ms = interval - (unsigned)(uv_now(watch->timer.loop) % interval);
    uv_timer_start(&watch->timer, on_look, watch->pause_ms, 0);
}

static void on_look(uv_timer_t *timer)
{
    struct child_watch *watch = (struct child_watch *)timer;
    const struct child_watch_options *options = &watch->options;
    const unsigned before = watch->silent_ms;
    if (options->sockets ? leaves_messages(watch) : stays_stopped(watch))
        watch->silent_ms +=
            watch->pause_ms / (child_state(watch) == TASK_RUNS ? RUNNING_FACTOR : 1);
    else
        watch->silent_ms = 0;
    schedule(watch, watch->backlog.size || watch->stopped ? ALERT_MS : CALM_MS);
    if (watch->silent_ms / REPLACE_MS > before / REPLACE_MS && *options->program)
        program_hasten(*options->program, 0);
    const bool silent = watch->silent_ms >= STALL_MS;
    if (silent == (before >= STALL_MS))
        return;
    stall_set_child(options->name, silent);
    if (options->changed)
        options->changed(options->arg, silent);
}

struct child_watch *child_watch_start(uv_loop_t *loop, const struct child_watch_options *options)
{
    struct child_watch *watch = malloc(sizeof(*watch));
    if (!watch)
        return NULL;
    *watch = (struct child_watch){.options = *options};
    uv_timer_init(loop, &watch->timer);
    schedule(watch, CALM_MS);
    return watch;
}

static void on_closed(uv_handle_t *timer)
{
    free(timer);
}

void child_watch_end(struct child_watch *watch)
{
    if (!watch)
        return;
    if (watch->silent_ms >= STALL_MS)
        stall_set_child(watch->options.name, false);
    uv_close((uv_handle_t *)&watch->timer, on_closed);
}
