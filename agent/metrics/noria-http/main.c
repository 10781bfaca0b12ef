/*
 * The program noria-http speaks HTTP and TLS for noriad, as an unprivileged user.
 *
 * The agent starts it with a message socket as standard input, and passes it the sockets to serve
 * (agent/metrics/http_messages.h). When the agent exits, the message socket closes, and this
 * process exits too.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/metrics/noria-http/server.h"
#include "base/background.h"
#include "base/descriptor_limit.h"
#include "base/sandbox.h"

int main(void)
{
    signal(SIGPIPE, SIG_IGN);
    descriptor_limit_raise();
    background_enter(BACKGROUND_WORK); /* lower the priority, so that commits go first */
    fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);
    if (!sandbox_enter(SANDBOX_CLIENTS)) {
        fprintf(stderr, "cannot give up its rights: %s\n", strerror(errno));
        return 1;
    }
    return serve(STDIN_FILENO);
}
