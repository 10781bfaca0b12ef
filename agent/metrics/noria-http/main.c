/*
 * noria-http: speaks HTTP and TLS for noriad, as a user without rights.
 *
 * The agent starts it, with a socket for messages as standard input, and gives it the sockets that
 * it serves (agent/metrics/http_messages.h). When the agent ends, the socket does, and so does this
 * process.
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
    background_enter(BACKGROUND_WORK); /* commits go first */
    fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);
    if (!sandbox_enter(SANDBOX_CLIENTS)) {
        fprintf(stderr, "cannot give up its rights: %s\n", strerror(errno));
        return 1;
    }
    return serve(STDIN_FILENO);
}
