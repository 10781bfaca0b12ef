/*
 * noria-commands runs the commands and opens the files that the configuration names. It does so on
 * behalf of noriad, outside the sandbox of noriad's systemd service. It serves one agent, and exits
 * when that agent exits.
 */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log_queue.h"
#include "privilege/operations.h"
#include "privilege/root.h"

static int control; /* the socket to the agent */

static int socket_option(int name)
{
    int value = 0;
    socklen_t size = sizeof(value);
    return getsockopt(STDIN_FILENO, SOL_SOCKET, name, &value, &size) ? 0 : value;
}

/*
 * Enter the agent's network namespace, since an operator may have given the agent's service a
 * namespace of its own.
 */
static bool join_network(pid_t agent)
{
    char path[64];
    if (operation_shares_namespace(agent, PRIVILEGE_NETWORK) > 0)
        return true;
    snprintf(path, sizeof(path), "/proc/%d/ns/net", (int)agent);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && !setns(fd, CLONE_NEWNET) && !close(fd);
}

/*
 * Accept the connection of an agent that runs as the same user. Return the socket, or -1 with errno
 * set.
 */
static int accept_agent(void)
{
    struct ucred agent;
    socklen_t size = sizeof(agent);
    int fd = accept4(STDIN_FILENO, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0 || getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &agent, &size))
        return -1;
    errno = EPERM;
    return agent.uid == geteuid() && join_network(agent.pid) ? fd : -1;
}

/* Ask the agent to end (root_is_stopping()). Its requests are still served until it has ended. */
static void on_stop(int number)
{
    shutdown(control, SHUT_WR);
}

int main(void)
{
    if (socket_option(SO_TYPE) != SOCK_SEQPACKET) {
        fprintf(stderr, "noria-commands is started by noria-commands.socket.\n");
        return 2;
    }
    control = socket_option(SO_ACCEPTCONN) ? accept_agent() : STDIN_FILENO;
    if (control < 0) {
        fprintf(stderr, "noria-commands cannot serve its client: %s.\n", strerror(errno));
        return 1;
    }
    if (control != STDIN_FILENO || getenv("WATCHDOG_USEC"))
        root_end_when_stalled();
    signal(SIGTERM, on_stop);
    log_queue_start();
    root_serve(control, true);
    /* Exit without clean-up, because other threads may be blocked on a file system. */
    _exit(0);
}
