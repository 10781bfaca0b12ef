#include "agent/program/child_watch.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <time.h>

#include "base/alloc.h"
#include "base/ipc.h"
#include "base/stall.h"
#include "base/task.h"
#include "base/timer.h"

/*
 * The watchdog's poll intervals: CALM_MS normally, and ALERT_MS while the child seems stuck. The
 * child's unresponsive time grows by at most one interval per poll, so a pause of the agent itself
 * is not blamed on the child.
 */
#define CALM_MS 4000
#define ALERT_MS 500
#define REPLACE_MS 30000
#define RUNNING_FACTOR 5

/* The unread data in the child's socket. */
struct backlog {
    int size;
    char first[32]; /* the start of the first message */
};

struct child_watch {
    uv_timer_t *timer;
    struct child_watch_options options;
    struct backlog backlog; /* the unread data at the last poll */
    bool stopped;           /* the child was stopped at the last poll */
    unsigned long sleeps;   /* the child's count of sleeps at the last poll */
    int64_t used_ms;        /* the child's processor time at the last poll */
    unsigned pause_ms, silent_ms;
};

static struct backlog read_backlog(int socket)
{
    struct backlog backlog = {0};
    if (recv(socket, backlog.first, sizeof(backlog.first), MSG_PEEK | MSG_DONTWAIT) > 0)
        ioctl(socket, FIONREAD, &backlog.size);
    return backlog;
}

/*
 * Whether the child has left a message unread since the last poll. If its socket is empty, send a
 * probe.
 */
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

/* Return the pid of the watched process, or 0 if there is none. */
static pid_t child_pid(const struct child_watch *watch)
{
    const struct program *program = *watch->options.program;
    const pid_t pid = program ? program_pid(program) : 0;
    return pid && watch->options.grandchild ? task_first_child(pid) : pid;
}

static enum task_state child_state(const struct child_watch *watch)
{
    return task_state(child_pid(watch));
}

/* Whether the child has slept without waking up since the last poll. */
static bool misses_wake_up(struct child_watch *watch)
{
    const unsigned long before = watch->sleeps;
    watch->sleeps = task_sleeps(child_pid(watch));
    return before && watch->sleeps == before && child_state(watch) != TASK_RUNS;
}

static bool stays_stopped(struct child_watch *watch)
{
    const bool before = watch->stopped;
    watch->stopped = child_state(watch) == TASK_STOPPED;
    return before && watch->stopped;
}

/* Whether the child has left its pipe unread since the last poll. */
static bool leaves_pipe(struct child_watch *watch)
{
    const int before = watch->backlog.size;
    if (ioctl(*watch->options.pipe, FIONREAD, &watch->backlog.size))
        watch->backlog.size = 0;
    return before && watch->backlog.size >= before;
}

static bool stands_still(struct child_watch *watch)
{
    if (watch->options.sockets)
        return leaves_messages(watch);
    const bool stopped = stays_stopped(watch);
    return (watch->options.pipe ? leaves_pipe(watch) : misses_wake_up(watch)) || stopped;
}

/* Return the milliseconds of processor time that the child has used since the last poll. */
static int64_t take_used_time(struct child_watch *watch)
{
    const struct program *program = *watch->options.program;
    const int64_t before = watch->used_ms;
    struct timespec used;
    clockid_t clock;
    if (program && program_pid(program) && !clock_getcpuclockid(program_pid(program), &clock) &&
        !clock_gettime(clock, &used))
        watch->used_ms = (int64_t)used.tv_sec * 1000 + used.tv_nsec / 1000000;
    return watch->used_ms - before;
}

/*
 * Return how many milliseconds of the last poll interval count as time in which the child was
 * unresponsive. Time that the child spent waiting for a processor counts only in part.
 */
static unsigned weigh_pause(const struct child_watch *watch, int64_t used_ms)
{
    const unsigned least = watch->pause_ms / RUNNING_FACTOR;
    if (child_state(watch) != TASK_RUNS || used_ms >= watch->pause_ms)
        return watch->pause_ms;
    return used_ms > least ? (unsigned)used_ms : least;
}

static void on_look(uv_timer_t *timer);

/*
 * Schedule the next poll. All watches poll at the same moments, so an idle agent wakes only once
 * for them.
 */
static void schedule(struct child_watch *watch, unsigned interval)
{
    uv_update_time(watch->timer->loop);
    watch->pause_ms = interval - (unsigned)(uv_now(watch->timer->loop) % interval);
    uv_timer_start(watch->timer, on_look, watch->pause_ms, 0);
}

static void on_look(uv_timer_t *timer)
{
    struct child_watch *watch = timer->data;
    const struct child_watch_options *options = &watch->options;
    const unsigned before = watch->silent_ms;
    const unsigned limit = options->urgent ? STALL_MS : REPLACE_MS;
    const int64_t used_ms = take_used_time(watch);
    watch->silent_ms = stands_still(watch) ? before + weigh_pause(watch, used_ms) : 0;
    schedule(watch, watch->backlog.size || watch->stopped || watch->silent_ms ? ALERT_MS : CALM_MS);
    if (watch->silent_ms / limit > before / limit && *options->program)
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
    struct child_watch *watch = xmalloc(sizeof(*watch));
    *watch = (struct child_watch){.timer = timer_new(loop, watch), .options = *options};
    schedule(watch, CALM_MS);
    return watch;
}

void child_watch_end(struct child_watch *watch)
{
    if (!watch)
        return;
    if (watch->silent_ms >= STALL_MS)
        stall_set_child(watch->options.name, false);
    timer_free(watch->timer);
    free(watch);
}
