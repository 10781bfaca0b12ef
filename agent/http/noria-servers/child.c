#include "agent/http/noria-servers/child.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/descriptor_limit.h"
#include "base/sandbox.h"

void http_child_begin(void)
{
    signal(SIGPIPE, SIG_IGN);
    descriptor_limit_raise();
    fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);
    if (!sandbox_enter(SANDBOX_CLIENTS)) {
        fprintf(stderr, "cannot give up its rights: %s\n", strerror(errno));
        exit(1);
    }
}

bool http_child_hear(int agent, size_t most, void (*take)(int agent, struct ipc_message *message))
{
    static struct ipc_message message;
    for (size_t i = 0; i < most; i++) {
        const int got = ipc_receive(agent, &message);
        if (got <= 0)
            return got < 0 && (errno == EAGAIN || errno == EBADMSG);
        take(agent, &message);
        ipc_close(&message);
    }
    return true;
}

int64_t http_child_next_number(void)
{
    static int64_t last;
    if (!last)
        last = (int64_t)getpid() << 32;
    return ++last;
}

void http_child_add_headers(struct MHD_Response *response, const struct ipc_message *message,
                            size_t first)
{
    const char *name, *value;
    for (size_t i = first; (name = ipc_text(message, i)) && (value = ipc_text(message, i + 1));
         i += 2)
        MHD_add_response_header(response, name, value);
}

int http_child_descriptor(struct MHD_Daemon *daemon, int *wait_ms)
{
    MHD_UNSIGNED_LONG_LONG timeout;
    if (MHD_get_timeout(daemon, &timeout) == MHD_YES && timeout < (unsigned)*wait_ms)
        *wait_ms = (int)timeout;
    return MHD_get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}
