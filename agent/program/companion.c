#include "agent/program/companion.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/program/child_watch.h"
#include "agent/program/program.h"
#include "base/array.h"
#include "base/task.h"

/* A helper process runs as the first of these users that exists on the node. */
static const char *const users[] = {"noria", "nobody"};

#define NOBODY 65534

/* The delay between an exit of the process and its restart. */
#define AGAIN_MS 500

struct companion {
    uv_loop_t *loop;
    struct companion_options options;
    int sockets[2]; /* The agent's end, and the process's end. */
    struct program_user *user;
    struct program *program;
    uv_timer_t again;
    struct child_watch *watch;
};

static void start(struct companion *companion);

static void on_again(uv_timer_t *timer)
{
    start(timer->data);
}

/*
 * Log a line of the helper process's output as a warning. Such output is unexpected: it comes from
 * a library or a sanitizer, just before the process exits.
 */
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
        /*
         * Switching users has failed. This happens to root in a user namespace that maps no other
         * users.
         */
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
                                      .socket = &companion->sockets[1],
                                      .output_max = 1024,
                                      .joined = true,
                                      .line = on_line,
                                      .done = on_end,
                                      .arg = companion};
    companion->program = program_start(companion->loop, &options);
}

/*
 * Return the unprivileged user to run a helper process as. Return NULL if the agent is not root,
 * since only root can switch users.
 */
static struct program_user *find_user(void)
{
    struct program_user *user = NULL;
    const char *missing;
    for (size_t i = 0; i < COUNT(users) && !user && !geteuid(); i++)
        user = program_user_new(users[i], NULL, &missing);
    /* a name service timeout must not make the companion run as root */
    if (!user && !geteuid() && errno == ETIMEDOUT)
        user = program_user_copy(
            &(struct program_user){.has_uid = true, .uid = NOBODY, .gid = NOBODY});
    return user;
}

struct companion *companion_start(uv_loop_t *loop, const struct companion_options *options)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
        return NULL;
    struct companion *companion = xmalloc(sizeof(*companion));
    *companion = (struct companion){.loop = loop,
                                    .options = *options,

                                    .sockets = {ends[0], ends[1]},
                                    .user = find_user()};
    uv_timer_init(loop, &companion->again);
    companion->again.data = companion;
    const struct child_watch_options watched = {.name = options->name,
                                                .program = &companion->program,
                                                .sockets = companion->sockets,
                                                .urgent = options->urgent,
                                                .changed = options->silence_changed,
                                                .arg = options->arg};
    companion->watch = child_watch_start(loop, &watched);
    start(companion);
    return companion;
}

int companion_socket(const struct companion *companion)
{
    return companion->sockets[0];
}

static void on_closed(uv_handle_t *handle)
{
    free(handle->data);
}

void companion_end(struct companion *companion)
{
    if (!companion)
        return;
    program_cancel(companion->program);
    close(companion->sockets[0]);
    close(companion->sockets[1]);
    free(companion->user);
    child_watch_end(companion->watch);
    uv_close((uv_handle_t *)&companion->again, on_closed);
}

void companion_replace_stopped(struct companion *companion)
{
    if (companion->program && task_state(program_pid(companion->program)) == TASK_STOPPED)
        program_hasten(companion->program, 0);
}
