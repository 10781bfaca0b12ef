/*
 * Runs a program synchronously on the calling thread, and describes in words how a program ended.
 */
#include <stdio.h>
#include <string.h>

#include "agent/program/program.h"

/*
 * How often program_run() polls its caller's flag `hurry`, and how long the program may still run
 * once that flag is set.
 */
#define HURRY_LOOK_MS 200
#define HURRY_MS 2000

struct waiting {
    struct program *program;
    const atomic_bool *hurry;
};

static void look_at_hurry(uv_timer_t *timer)
{
    const struct waiting *waiting = timer->data;
    if (!atomic_load(waiting->hurry))
        return;
    uv_timer_stop(timer);
    program_hasten(waiting->program, HURRY_MS);
}

/*
 * Close a handle that is still open when the private event loop has finished. Any handle other than
 * our timer belongs to a process that has survived SIGKILL, and that process is abandoned.
 */
static void close_rest(uv_handle_t *handle, void *waiting)
{
    if (uv_is_closing(handle))
        return;
    if (handle->data == waiting)
        uv_close(handle, NULL);
    else
        program_leave(handle->data);
}

bool program_run(const struct program_options *options, const atomic_bool *hurry)
{
    struct waiting waiting = {.hurry = hurry};
    uv_loop_t loop;
    uv_timer_t look;
    if (uv_loop_init(&loop))
        return false;
    uv_timer_init(&loop, &look);
    look.data = &waiting;
    uv_unref((uv_handle_t *)&look);
    waiting.program = program_start(&loop, options);
    if (hurry)
        uv_timer_start(&look, look_at_hurry, 0, HURRY_LOOK_MS);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_walk(&loop, close_rest, &waiting);
    uv_run(&loop, UV_RUN_DEFAULT);
    uv_loop_close(&loop);
    return true;
}

const char *program_ending(const struct program_result *result, char text[PROGRAM_ENDING_SIZE])
{
    static const char *const faults[] = {
        [PROGRAM_NO_PROCESS] = "cannot be run",
        [PROGRAM_NO_USER] = "cannot be run as its user",
        [PROGRAM_NO_FOLDER] = "cannot be run in its working folder",
        [PROGRAM_NO_FILE] = "cannot be run",
    };
    if (result->fault)
        snprintf(text, PROGRAM_ENDING_SIZE, "%s: %s", faults[result->fault],
                 strerror(result->error));
    else if (result->late && result->status < 0 && !result->signal)
        snprintf(text, PROGRAM_ENDING_SIZE,
                 "took too long and cannot be ended: it waits for a device or a file system");
    else if (result->late)
        snprintf(text, PROGRAM_ENDING_SIZE, "took too long and was ended");
    else if (result->signal)
        snprintf(text, PROGRAM_ENDING_SIZE, "was ended by signal %d", result->signal);
    else if (result->status >= 0)
        snprintf(text, PROGRAM_ENDING_SIZE, "ended with exit status %d", result->status);
    else
        snprintf(text, PROGRAM_ENDING_SIZE, "has ended");
    return text;
}
