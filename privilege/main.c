/*
 * noria-root: carries out the operations that need root privileges on behalf of noriad, and does
 * nothing else.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/log_queue.h"
#include "privilege/root.h"

int main(void)
{
    int type = 0;
    socklen_t size = sizeof(type);
    if (getsockopt(STDIN_FILENO, SOL_SOCKET, SO_TYPE, &type, &size) || type != SOCK_SEQPACKET) {
        fprintf(stderr, "noria-root is started by noriad.\n");
        return 2;
    }
    /*
     * Ignore termination signals. noria-root must outlive the agent, which may need it until the
     * end of its shutdown.
     */
    signal(SIGHUP, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    if (getenv("WATCHDOG_USEC"))
        root_end_when_stalled();
    log_queue_start();
    root_serve(STDIN_FILENO, false);
    /* Exit without clean-up, because other threads may be blocked on a device or a file system. */
    _exit(0);
}
