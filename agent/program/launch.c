#include "agent/program/launch.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/node_file.h"
#include "agent/program/program.h"
#include "base/alloc.h"
#include "base/offload.h"

/* The kernel reads this many bytes of a script's first line (BINPRM_BUF_SIZE). */
#define FIRST_LINE_SIZE 256

struct launch {
    struct privilege_program start; /* its pointers refer to the four copies below */
    char **arguments, **environment, *folder;
    struct program_user *user;
    struct offload *probe;
    void (*ready)(void *arg, struct privilege_program *start);
    void *arg;
};

void launch_close_files(const struct privilege_program *start)
{
    for (int i = 0; i < 3; i++)
        if (start->files[i] >= 0 && (i < 2 || start->files[i] != start->files[1]))
            close(start->files[i]);
}

/* Copy a NULL-terminated vector of strings into one allocation. */
static char **copy_words(char *const *words)
{
    size_t count = 0, size = 0;
    for (; words[count]; count++)
        size += strlen(words[count]) + 1;
    char **copy = xmalloc((count + 1) * sizeof(*copy) + size);
    char *text = (char *)(copy + count + 1);
    for (size_t i = 0; i < count; i++) {
        copy[i] = text;
        text = stpcpy(text, words[i]) + 1;
    }
    copy[count] = NULL;
    return copy;
}

static void copy_start(struct launch *launch)
{
    struct privilege_program *start = &launch->start;
    if (start->user)
        start->user = launch->user = program_user_copy(start->user);
    start->arguments = launch->arguments = copy_words(start->arguments);
    start->environment = launch->environment = copy_words(start->environment);
    start->folder = launch->folder = xstrdup(start->folder);
}

static void free_launch(struct launch *launch)
{
    free(launch->arguments);
    free(launch->environment);
    free(launch->folder);
    free(launch->user);
    free(launch);
}

/*
 * Read the start of the program and of its "#!" interpreter, on the helper thread. Errors are
 * ignored here, because starting the program reports them.
 */
static void read_program(const char *path, void *unused)
{
    char line[FIRST_LINE_SIZE], octet[2];
    if (node_file_read_blocking(path, line, sizeof(line)) < 2 || strncmp(line, "#!", 2) != 0)
        return;
    char *interpreter = line + 2 + strspn(line + 2, " \t");
    interpreter[strcspn(interpreter, " \t\n")] = '\0';
    if (*interpreter == '/')
        node_file_read_blocking(interpreter, octet, sizeof(octet));
}

static void on_read(void *arg, const void *unused)
{
    struct launch *launch = arg;
    launch->probe = NULL;
    launch->ready(launch->arg, &launch->start);
    launch_cancel(launch);
}

struct launch *launch_begin(uv_loop_t *loop, const struct privilege_program *start,
                            void (*ready)(void *arg, struct privilege_program *start), void *arg)
{
    const struct offload_call call = {.subject = start->arguments[0], .function = read_program};
    struct launch *launch = xmalloc(sizeof(*launch));
    *launch = (struct launch){.start = *start, .ready = ready, .arg = arg};
    copy_start(launch);
    if ((launch->probe = offload_start(loop, &call, on_read, launch)))
        return launch;
    free_launch(launch);
    return NULL;
}

void launch_cancel(struct launch *launch)
{
    if (!launch)
        return;
    offload_cancel(launch->probe);
    launch_close_files(&launch->start);
    free_launch(launch);
}
