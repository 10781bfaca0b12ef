#include "agent/program/program.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent/program/launch.h"
#include "base/alloc.h"
#include "base/file.h"
#include "base/pidfd.h"

#define GRACE_MS 1000

/*
 * How long to wait for a process to die after SIGKILL. A process that uses a lot of memory takes a
 * while to exit.
 */
#define KILL_MS 5000

/* The PATH that programs get if the agent has none. */
#define STANDARD_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* The most bytes read from a pipe at a time. This is a pipe's default capacity. */
#define GO_SIZE 65536

/* How often a process is polled if the kernel has no pidfd. */
#define LOOK_MS 50

/* The standard output or standard error of a program. */
struct output {
    struct program *program;
    uv_poll_t poll;
    int fd;     /* the pipe, or -1 */
    char *text; /* a buffer for max bytes and a NUL, or NULL for /dev/null */
    size_t size, max;
    /*
     * Output was discarded. If output goes to the callback line(), this means that the rest of an
     * overlong line is being skipped.
     */
    bool cut;
};

enum stage {
    RUNS,
    TERMINATING, /* SIGTERM was sent */
    KILLED,      /* SIGKILL was sent */
};

struct program {
    struct launch *launch; /* set while the program's file is being read before the start */
    pid_t pid;             /* 0 if the program has not been started */
    int pidfd;             /* -1 if there is none */
    bool adopted;          /* not started by us, so its process group may be somebody else's */
    bool exited;           /* the process itself has exited; others in its group may remain */
    enum stage stage;
    uint32_t grace;
    uv_poll_t exit;   /* waits on pidfd */
    uv_timer_t look;  /* polls the process if pidfd cannot be used */
    uv_timer_t limit; /* the time limit of the current stage */
    unsigned handles; /* how many libuv handles are still open */
    struct output outputs[2];
    struct program_result result;
    void (*line)(void *arg, const char *line);
    void (*done)(void *arg, const struct program_result *result);
    void *arg;
};

/* libuv handles. */

static void on_closed(uv_handle_t *handle)
{
    struct program *program = handle->data;
    if (--program->handles)
        return;
    if (!program->adopted && program->pid)
        privilege_forget_program(program->pid);
    free(program->outputs[0].text);
    free(program->outputs[1].text);
    free(program);
}

/*
 * Close a handle if it is open. A handle that was never initialised has the type UV_UNKNOWN_HANDLE.
 */
static void close_handle(uv_handle_t *handle)
{
    if (handle->type != UV_UNKNOWN_HANDLE && !uv_is_closing(handle))
        uv_close(handle, on_closed);
}

static void open_timer(struct program *program, uv_timer_t *timer, uv_loop_t *loop)
{
    uv_timer_init(loop, timer);
    timer->data = program;
    program->handles++;
}

/* Initialise a poll handle for fd. Return 0 or an errno value. */
static int open_poll(struct program *program, uv_poll_t *poll, uv_loop_t *loop, int fd)
{
    int error = -uv_poll_init(loop, poll, fd);
    if (error) {
        poll->type = UV_UNKNOWN_HANDLE;
        return error;
    }
    poll->data = program;
    program->handles++;
    return 0;
}

static void close_output(struct output *output)
{
    close_handle((uv_handle_t *)&output->poll);
    if (output->fd >= 0)
        close(output->fd);
    output->fd = -1;
}

static void stop_watching(struct program *program)
{
    close_handle((uv_handle_t *)&program->exit);
    close_handle((uv_handle_t *)&program->look);
    if (program->pidfd >= 0)
        close(program->pidfd);
    program->pidfd = -1;
}

static void close_all(struct program *program)
{
    launch_cancel(program->launch);
    program->launch = NULL;
    stop_watching(program);
    close_output(&program->outputs[0]);
    close_output(&program->outputs[1]);
    close_handle((uv_handle_t *)&program->limit);
}

/* Output. */

static void give_line(struct output *output, char *line, size_t length)
{
    struct program *program = output->program;
    line[length] = '\0';
    if (program->line && !output->cut)
        program->line(program->arg, line);
}

/*
 * Pass each complete line in the buffer to the callback line().
 * @param fresh How many bytes at the end of the buffer are new.
 */
static void give_lines(struct output *output, size_t fresh)
{
    char *line = output->text, *end = output->text + output->size, *from = end - fresh, *stop;
    while ((stop = memchr(from, '\n', (size_t)(end - from)))) {
        give_line(output, line, (size_t)(stop - line));
        output->cut = false;
        line = from = stop + 1;
    }
    output->size = (size_t)(end - line);
    if (output->size == output->max) {
        give_line(output, line, output->size);
        output->size = 0;
        output->cut = true;
    }
    memmove(output->text, line, output->size);
}

static bool has_lines(const struct output *output)
{
    return output->program->line && output == &output->program->outputs[0];
}

/*
 * Read from the pipe. Output that does not fit is read and discarded, so that the program does not
 * block.
 */
static void take_output(struct output *output)
{
    char rest[16384];
    for (size_t left = GO_SIZE; left && output->fd >= 0;) {
        size_t room = output->max - output->size;
        size_t size = room ? room : sizeof(rest);
        ssize_t count =
            read(output->fd, room ? output->text + output->size : rest, size < left ? size : left);
        if (count < 0 && errno == EINTR)
            continue;
        if (count < 0 && errno == EAGAIN)
            return;
        if (count <= 0) {
            close_output(output);
            return;
        }
        left -= (size_t)count;
        if (!room)
            output->cut = true;
        else
            output->size += (size_t)count;
        if (has_lines(output))
            give_lines(output, (size_t)count);
    }
}

static void on_output(uv_poll_t *poll, int status, int events)
{
    struct program *program = poll->data;
    take_output(&program->outputs[poll == &program->outputs[1].poll]);
}

static struct program_text text_of(struct output *output)
{
    if (!output->text)
        return (struct program_text){.text = ""};
    output->text[output->size] = '\0';
    return (struct program_text){output->text, output->size, output->cut};
}

/* Ending a program. */

static void report_result(struct program *program)
{
    void (*done)(void *arg, const struct program_result *result) = program->done;
    program->done = NULL;
    program->line = NULL;
    program->result.output = text_of(&program->outputs[0]);
    program->result.errors = text_of(&program->outputs[1]);
    if (done)
        done(program->arg, &program->result);
}

static void finish(struct program *program)
{
    struct output *first = &program->outputs[0];
    take_output(first);
    take_output(&program->outputs[1]);
    if (has_lines(first) && first->size) {
        give_line(first, first->text, first->size);
        first->size = 0;
    }
    close_all(program);
    report_result(program);
}

/*
 * Signal the program's process group, or only the process if it was adopted. Return whether any
 * process is left.
 */
static bool signal_group(const struct program *program, int number)
{
    if (program->adopted && program->exited)
        return false;
    return !(program->adopted ? privilege_signal_daemon : privilege_signal_program)(program->pid,
                                                                                    number) ||
           errno != ESRCH;
}

static void on_limit(uv_timer_t *timer);

static void set_limit(struct program *program, uint32_t milliseconds)
{
    uv_update_time(program->limit.loop); /* the loop's cached time may be stale */
    uv_timer_start(&program->limit, on_limit, milliseconds, 0);
}

static void terminate(struct program *program)
{
    program->stage = TERMINATING;
    signal_group(program, SIGTERM);
    set_limit(program, program->grace);
}

/* Whether the process has ended. If it has, collect its exit status, which reaps it. */
static bool has_ended(struct program *program)
{
    int status;
    if (program->adopted)
        return getpgid(program->pid) < 0 && errno == ESRCH;
    if (privilege_take_status(program->pid, &status))
        return errno != EINPROGRESS && errno != EAGAIN;
    program->exited = true;
    program->result.status = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    program->result.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    return true;
}

static void on_look(uv_timer_t *timer);

static void on_exited(struct program *program)
{
    if (!program->exited) {
        program->result.status = -1;
        if (!has_ended(program) && !program->adopted) {
            /*
             * A debugger is attached and gets the exit status first, so poll until the status is
             * available.
             */
            if (errno == EINPROGRESS) {
                close_handle((uv_handle_t *)&program->exit);
                uv_timer_start(&program->look, on_look, LOOK_MS, LOOK_MS);
                return;
            }
            /* The privileged helper noria-commands, which holds the exit status, does not reply. */
            program->result.fault = PROGRAM_NO_PROCESS;
            program->result.error = EAGAIN;
        }
        program->exited = true;
    }
    stop_watching(program);
    /* After SIGTERM, the other processes of the group get the rest of the grace period. */
    if (program->stage != TERMINATING || !signal_group(program, 0))
        finish(program);
}

static void on_exit_event(uv_poll_t *poll, int status, int events)
{
    on_exited(poll->data);
}

static void on_look(uv_timer_t *timer)
{
    if (has_ended(timer->data))
        on_exited(timer->data);
}

/*
 * Stop waiting for a process that survives SIGKILL, for example because it is blocked on a device,
 * and call done(). The process is still watched, but does not keep the event loop alive.
 */
static void give_up(struct program *program)
{
    close_output(&program->outputs[0]);
    close_output(&program->outputs[1]);
    uv_unref((uv_handle_t *)&program->exit);
    uv_unref((uv_handle_t *)&program->look);
    program->result.status = -1;
    report_result(program);
}

static void on_limit(uv_timer_t *timer)
{
    struct program *program = timer->data;
    if (program->launch) {
        program->result = (struct program_result){.status = -1, .late = true};
        finish(program);
    } else if (!program->pid) {
        finish(program);
    } else if (program->stage != TERMINATING && has_ended(program)) {
        /* The process exited in time, but the event loop was too busy to notice. */
        on_exited(program);
    } else if (program->stage == RUNS) {
        program->result.late = true;
        terminate(program);
    } else if (program->stage == TERMINATING) {
        program->stage = KILLED;
        signal_group(program, SIGKILL);
        if (program->exited)
            finish(program);
        else
            set_limit(program, KILL_MS);
    } else {
        give_up(program);
    }
}

void program_cancel(struct program *program)
{
    if (!program)
        return;
    program->done = NULL;
    program->line = NULL;
    close_output(&program->outputs[0]);
    close_output(&program->outputs[1]);
    if (program->launch)
        close_all(program);
    else if (program->pid && program->stage == RUNS && !program->exited)
        terminate(program);
}

void program_hasten(struct program *program, uint32_t milliseconds)
{
    const uv_timer_t *limit = &program->limit;
    if ((program->pid || program->launch) && program->stage == RUNS && !program->exited &&
        (!uv_is_active((const uv_handle_t *)limit) || uv_timer_get_due_in(limit) > milliseconds))
        set_limit(program, milliseconds);
}

void program_leave(struct program *program)
{
    if (!program)
        return;
    program->done = NULL;
    program->line = NULL;
    close_all(program);
}

/* Starting a program. */

/* Build an environment array that holds PATH and `variables`, in one allocation. */
static char **environment_of(const struct program_variable *variables)
{
    const char *path = getenv("PATH");
    const struct program_variable first = {"PATH", path ? path : STANDARD_PATH};
    size_t count = 0, size = strlen(first.value) + 6;
    for (const struct program_variable *at = variables; at->name; at++, count++)
        size += at->value ? strlen(at->name) + strlen(at->value) + 2 : 0;
    char **environment = xmalloc((count + 2) * sizeof(*environment) + size);
    char **slot = environment, *text = (char *)(environment + count + 2);
    for (const struct program_variable *at = &first; at->name;
         at = at == &first ? variables : at + 1) {
        if (!at->value)
            continue;
        *slot++ = text;
        text = stpcpy(stpcpy(stpcpy(text, at->name), "="), at->value) + 1;
    }
    *slot = NULL;
    return environment;
}

/*
 * Return a file in memory that holds the input, or -1 with errno set. Unlike a pipe, it needs no
 * writer to feed it.
 */
static int open_input(const void *input, size_t size)
{
    int fd = memfd_create("input", MFD_CLOEXEC);
    if (fd >= 0 && file_write(fd, input, size) && !lseek(fd, 0, SEEK_SET))
        return fd;
    int error = errno;
    if (fd >= 0)
        close(fd);
    errno = error;
    return -1;
}

/*
 * Create a pipe for an output and start reading it. Return the program's end, or -1 with errno set.
 */
static int open_output(struct output *output, uv_loop_t *loop, size_t max)
{
    int ends[2], error;
    output->text = malloc(max + 1);
    output->max = max;
    if (!output->text || pipe2(ends, O_CLOEXEC))
        return -1;
    output->fd = ends[0];
    error = open_poll(output->program, &output->poll, loop, output->fd);
    if (!error)
        error = -uv_poll_start(&output->poll, UV_READABLE, on_output);
    if (!error)
        return ends[1];
    close(ends[1]);
    errno = error;
    return -1;
}

/* Open the program's three standard descriptors. On failure, return false with errno set. */
static bool open_files(struct program *program, uv_loop_t *loop,
                       const struct program_options *options, int files[3])
{
    if (options->input && (files[0] = open_input(options->input, options->input_size)) < 0)
        return false;
    if (options->socket && (files[0] = fcntl(*options->socket, F_DUPFD_CLOEXEC, 3)) < 0)
        return false;
    if (options->output_max &&
        (files[1] = open_output(&program->outputs[0], loop, options->output_max)) < 0)
        return false;
    if (options->into) {
        files[2] = files[1];
        files[1] = fcntl(*options->into, F_DUPFD_CLOEXEC, 3);
        if (options->joined && !options->output_max)
            files[2] = files[1];
        return files[1] >= 0;
    }
    if (options->joined)
        files[2] = files[1];
    else if (options->errors_max &&
             (files[2] = open_output(&program->outputs[1], loop, options->errors_max)) < 0)
        return false;
    return true;
}

/* Start watching for the process's exit, by pidfd or else by polling. */
static void watch(struct program *program, uv_loop_t *loop)
{
    program->pidfd = pidfd_of(program->pid);
    if (program->pidfd >= 0 && !open_poll(program, &program->exit, loop, program->pidfd) &&
        !uv_poll_start(&program->exit, UV_READABLE, on_exit_event))
        return;
    uv_timer_start(&program->look, on_look, LOOK_MS, LOOK_MS);
}

static void note_fault(struct program *program, enum program_fault fault, int error)
{
    program->result.fault = fault;
    program->result.error = error;
    set_limit(program, 0);
}

static void execute(void *arg, struct privilege_program *start)
{
    struct program *program = arg;
    program->launch = NULL;
    program->pid = privilege_start_program(start);
    if (program->pid)
        watch(program, program->limit.loop);
    else
        note_fault(program, start->fault, start->error);
}

static void start_process(struct program *program, uv_loop_t *loop,
                          const struct program_options *options)
{
    AUTO_FREE char **environment = options->variables ? environment_of(options->variables) : NULL;
    struct privilege_program start = {
        .arguments = options->arguments,
        .environment = options->variables ? environment : environ,
        .folder = options->folder ? options->folder : "/",
        .user = options->user,
        .configured = options->configured,
        .unconfined = options->unconfined,
        .files = {-1, -1, -1},
        .fault = PROGRAM_NO_PROCESS,
    };
    const bool opened = open_files(program, loop, options, start.files);
    if (opened && !(start.configured && *start.arguments && **start.arguments == '/'))
        execute(program, &start);
    else if (!opened || !(program->launch = launch_begin(loop, &start, execute, program)))
        note_fault(program, PROGRAM_NO_PROCESS, errno);
    if (!program->launch)
        launch_close_files(&start);
}

static struct program *program_new(uv_loop_t *loop)
{
    struct program *program = xcalloc(1, sizeof(*program));
    program->pidfd = program->outputs[0].fd = program->outputs[1].fd = -1;
    program->outputs[0].program = program->outputs[1].program = program;
    program->grace = GRACE_MS;
    open_timer(program, &program->limit, loop);
    open_timer(program, &program->look, loop);
    return program;
}

struct program *program_start(uv_loop_t *loop, const struct program_options *options)
{
    struct program *program = program_new(loop);
    program->line = options->line;
    program->done = options->done;
    program->arg = options->arg;
    if (options->grace_ms)
        program->grace = options->grace_ms;
    start_process(program, loop, options);
    if (!program->result.fault && options->limit_ms)
        set_limit(program, options->limit_ms);
    return program;
}

struct program *program_adopt(uv_loop_t *loop, pid_t pid,
                              void (*done)(void *arg, const struct program_result *result),
                              void *arg)
{
    if (getpgid(pid) < 0 && errno == ESRCH)
        return NULL;
    struct program *program = program_new(loop);
    program->adopted = true;
    program->pid = pid;
    program->done = done;
    program->arg = arg;
    watch(program, loop);
    return program;
}

pid_t program_pid(const struct program *program)
{
    return program->pid;
}

bool program_signal(const struct program *program, int number)
{
    errno = ESRCH;
    return program->pid && !program->exited && !privilege_signal_daemon(program->pid, number);
}
