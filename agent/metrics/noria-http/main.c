/*
 * The program noria-http speaks HTTP and TLS for noriad, as an unprivileged user.
 *
 * The agent starts it with a message socket as standard input, and passes it the sockets to serve
 * (agent/metrics/http_messages.h). When the agent exits, the message socket closes, and this
 * process exits too.
 */
#include <unistd.h>

#include "agent/http/noria-servers/child.h"
#include "agent/metrics/noria-http/server.h"
#include "base/background.h"

int main(void)
{
    background_enter(BACKGROUND_WORK); /* lower the priority, so that commits go first */
    http_child_begin();
    return serve(STDIN_FILENO);
}
