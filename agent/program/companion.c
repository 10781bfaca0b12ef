#include "agent/program/companion.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/program/program.h"
#include "base/ipc.h"

/* Whom it runs as: the first of these that the node has. */
static const char *const users[] = {"noria", "nobody"};

/* Between an end of the process and its next start. */
#define AGAIN_MS 500

/* Silence is counted in looks, so that a pause of the agent itself does not count. */
#define LOOK_MS 2000
#define SILENT_LOOKS 5
#define HANGING_LOOKS 15

/* A kind of message that no program knows. */
#define PROBE_KIND UINT32_MAX

struct companion {
    uv_loop_t *loop;
    struct companion_options options;
    int socket, other; /* Ours, and that of the process. */
    struct program_user *user;
    struct program *program;
    uv_timer_t again, watch;
    int unread;     /* Octets that waited for the process at the last look. */
    unsigned looks; /* In a row, at which the process had taken none of them. */
};

static void start(struct companion *companion);

static void on_again(uv_timer_t *timer)
{
    start(timer->data);
}

/* What it writes is what a library or a sanitizer says before the end. */
static void on_line(void *arg, const char *line)
{
    const struct companion *companion = arg;
    log_warning(companion->options.area, "%s: %s", companion->options.name, line);
}

static void on_end(void *arg, const struct program_result *result)
{
    struct companion *companion = arg;
    const struct companion_options *options = &companion->options;
    char ending[PROGRAM_ENDING_SIZE];
    companion->program = NULL;
    if (result->fault == PROGRAM_NO_USER && companion->user) {
        /* So it is for root in a user namespace, which has no other users. */
        log_notice(options->area, "%s runs as the agent's own user: it may not run as another one",
                   options->name);
        free(companion->user);
        companion->user = NULL;
        start(companion);
        return;
    }
    log_error(options->area, "%s %s; it is started again, %s", options->name,
              program_ending(result, ending), options->loss);
    uv_timer_start(&companion->again, on_again, AGAIN_MS, 0);
    if (options->ended)
        options->ended(options->arg);
}

static void start(struct companion *companion)
{
    static const struct program_variable nothing = {0};
    char *arguments[] = {(char *)companion->options.name, (char *)companion->options.argument,
                         NULL};
    struct program_options options = {.arguments = arguments,
                                      .variables = &nothing,
                                      .user = companion->user,
                                      .socket = &companion->other,
                                      .output_max = 1024,
                                      .joined = true,
                                      .line = on_line,
                                      .done = on_end,
                                      .arg = companion};
    companion->program = program_start(companion->loop, &options);
    if (!companion->program)
        uv_timer_start(&companion->again, on_again, AGAIN_MS, 0);
}

/* The socket is empty, so this does not block. */
static void send_probe(const struct companion *companion)
{
    struct ipc_message message;
    ipc_begin(&message, PROBE_KIND, 0);
    ipc_send(companion->socket, &message);
}

/* The agent also holds the process's end of the socket, and sees there what is unread. */
static void on_watch(uv_timer_t *timer)
{
    struct companion *companion = timer->data;
    const struct companion_options *options = &companion->options;
    const bool was_silent = companion->looks >= SILENT_LOOKS;
    int unread;
    if (ioctl(companion->other, FIONREAD, &unread))
        return;
    companion->looks = unread && unread >= companion->unread ? companion->looks + 1 : 0;
    companion->unread = unread;
    if (!unread)
        send_probe(companion);
    if (was_silent != (companion->looks >= SILENT_LOOKS))
        options->silence_changed(options->arg, !was_silent);
    if (companion->looks && companion->looks % HANGING_LOOKS == 0)
        companion_restart(companion);
}

/* Root alone can start a program as another user. */
static struct program_user *find_user(void)
{
    struct program_user *user = NULL;
    const char *missing;
    for (size_t i = 0; i < sizeof(users) / sizeof(*users) && !user && !geteuid(); i++)
        user = program_user_new(users[i], NULL, &missing);
    return user;
}

struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options)
{
    int ends[2];
    struct companion *companion = calloc(1, sizeof(*companion));
    if (!companion || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends)) {
        int reason = errno;
        free(companion);
        errno = reason;
        return NULL;
    }
    *companion = (struct companion){.loop = loop,
                                    .options = *options,
                                    .socket = ends[0],
                                    .other = ends[1],
                                    .user = find_user()};
    uv_timer_init(loop, &companion->again);
    uv_timer_init(loop, &companion->watch);
    companion->again.data = companion->watch.data = companion;
    if (options->silence_changed)
        uv_timer_start(&companion->watch, on_watch, LOOK_MS, LOOK_MS);
    start(companion);
    return companion;
}

int companion_socket(const struct companion *companion)
{
    return companion->socket;
}

void companion_restart(struct companion *companion)
{
    if (companion->program)
        program_hasten(companion->program, 0);
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

static void on_watch_closed(uv_handle_t *handle)
{
    struct companion *companion = handle->data;
    uv_close((uv_handle_t *)&companion->again, on_closed);
}

void companion_end(struct companion *companion)
{
    if (!companion)
        return;
    program_cancel(companion->program);
    close(companion->socket);
    close(companion->other);
    free(companion->user);
    uv_timer_stop(&companion->again);
    uv_close((uv_handle_t *)&companion->watch, on_watch_closed);
}
