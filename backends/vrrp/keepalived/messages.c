#include "backends/vrrp/keepalived/messages.h"

#include <fcntl.h>
#include <unistd.h>

#include "agent/program/program.h"

#define PIPE_SIZE (1 << 20)

int vrrp_messages_open(uv_loop_t *loop)
{
    char *arguments[] = {"noria-log", NULL};
    int ends[2];
    if (pipe2(ends, O_CLOEXEC))
        return -1;
    /* If the journal hangs, keepalived loses messages. It must not stop advertising. */
    fcntl(ends[1], F_SETPIPE_SZ, PIPE_SIZE);
    fcntl(ends[1], F_SETFL, O_NONBLOCK);
    /* Unconfined, it is in keepalived's unit, to which the journal then ascribes the messages. */
    const struct program_options options = {
        .arguments = arguments, .socket = &ends[0], .unconfined = true};
    const struct program *program = program_start(loop, &options);
    close(ends[0]);
    if (program && program_pid(program))
        return ends[1];
    close(ends[1]);
    return -1;
}
