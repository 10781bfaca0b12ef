/*
 * noria-ssh: speaks SSH for noriad, as a user without rights.
 *
 * The agent starts it, with a socket for messages as standard input. For each connection a message
 * comes (ssh_questions.h), and a copy of this process serves that client alone: who breaks into it
 * has that client's bytes and the host keys, and no way to other clients or into the node. When the
 * agent ends, the socket does, and so does this process.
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

/* The agent cuts clients that have to make room for others, also while they wait here. */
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
    signal(SIGCHLD, SIG_IGN); /* the kernel takes the copies away when they end */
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
        explicit_bzero(message.texts, message.length); /* host keys */
    }
    if (got < 0)
        perror("noria-ssh: cannot hear the agent");
    return got < 0;
}
