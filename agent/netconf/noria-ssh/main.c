/*
 * noria-ssh handles the SSH protocol for noriad, as an unprivileged user.
 *
 * The agent starts it with a message socket as standard input, and sends one message per connection
 * (ssh_questions.h). For each, this process forks a child that serves only that client. An attacker
 * who takes over the child gets that client's data and the host keys, but cannot reach other
 * clients or the node. When the agent exits, the socket closes and this process exits too.
 */
#include <libssh/libssh.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/netconf/noria-ssh/client.h"
#include "agent/netconf/wire/ssh_questions.h"
#include "base/sandbox.h"

/*
 * Whether the agent has shut the connection down. It does so to make room for other clients, even
 * while the connection is still queued for this process.
 */
static bool is_cut(int client)
{
    struct pollfd poll_client = {.fd = client};
    return poll(&poll_client, 1, 0) > 0 && poll_client.revents & (POLLHUP | POLLERR);
}

int main(void)
{
    static struct ipc_message message;
    int got;
    signal(SIGPIPE, SIG_IGN);
    signal(SIGCHLD, SIG_IGN); /* the kernel reaps the children */
    if (ssh_init() != SSH_OK || !sandbox_enter(SANDBOX_COPIES)) {
        perror("noria-ssh: cannot give up its rights");
        return 1;
    }
    while ((got = ipc_receive(STDIN_FILENO, &message)) > 0) {
        bool client = message.kind == SSH_CLIENT || message.kind == SSH_CLIENT_TRACED;
        if (client && message.files[1] >= 0 && !is_cut(message.files[0]) && !fork()) {
            close(STDIN_FILENO);
            _exit(sandbox_alone() ? client_serve(&message) : 1);
        }
        ipc_close(&message);
        explicit_bzero(message.texts, message.length); /* wipe the host keys */
    }
    if (got < 0)
        perror("noria-ssh: cannot hear the agent");
    return got < 0;
}
