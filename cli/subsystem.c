#include "cli/subsystem.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include "base/file.h"
#include "cli/reach.h"

/* Copy until the input ends, or the reader has gone. */
static void copy(int from, int to)
{
    struct pollfd ends[] = {{.fd = from, .events = POLLIN}, {.fd = to}};
    char bytes[65536];
    ssize_t count;
    do
        count = poll(ends, 2, -1) > 0 && ends[1].revents ? 0 : read(from, bytes, sizeof(bytes));
    while (count > 0 ? file_write(to, bytes, (size_t)count) : count < 0 && errno == EINTR);
}

/*
 * Copy data in both directions. Each direction has its own process, so that one cannot block the
 * other.
 */
static bool carry(const struct reach *reach)
{
    const pid_t child = fork();
    if (child < 0)
        return false;
    if (!child) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        copy(STDIN_FILENO, reach->out);
        /* The agent replies to the pending requests, and then closes the session. */
        shutdown(reach->out, SHUT_WR);
        _exit(0);
    }
    copy(reach->in, STDOUT_FILENO);
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
    return true;
}

enum status subsystem_run(const char *socket)
{
    struct reach reach = {0};
    CLEANUP(error_clear) struct error err = {0};
    struct termios before;
    /* Some clients ask for a terminal, which would echo their requests and cut long lines. */
    const bool has_terminal = !tcgetattr(STDIN_FILENO, &before);
    if (has_terminal) {
        struct termios raw = before;
        cfmakeraw(&raw);
        tcsetattr(STDIN_FILENO, TCSANOW, &raw);
    }
    signal(SIGPIPE, SIG_IGN);
    enum outcome outcome = reach_local(socket, &reach, &err);
    if (outcome == DONE && !carry(&reach))
        outcome =
            fail(&err, TAG_OPERATION_FAILED, NULL, "Cannot start a process: %s.", strerror(errno));
    reach_end(&reach);
    if (outcome != DONE) /* Use stdout, because sshd discards a subsystem's stderr. */
        printf("%.*s\n", (int)strcspn(error_message(&err), "\n"), error_message(&err));
    if (has_terminal)
        tcsetattr(STDIN_FILENO, TCSANOW, &before);
    return outcome == DONE ? STATUS_WELL : STATUS_UNKNOWN;
}
