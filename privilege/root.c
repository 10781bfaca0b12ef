/*
 * Start and stop the servers noria-root and noria-commands.
 */
#include "privilege/root.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/log.h"
#include "base/pidfd.h"
#include "privilege/companion.h"
#include "privilege/privilege.h"

/* How long to wait for noria-root to exit, since it may be in the middle of an operation. */
#define END_MS 5000

static pid_t process;
static int pidfd = -1;
static int commands = -1; /* The control socket of noria-commands. client.c owns it. */
static int ends = -1;     /* An epoll instance that becomes readable when either server exits. */

/* Start a server process. Return the control socket to it, or -1 with errno set. */
static int start_server(char *const *arguments, bool configured, pid_t *pid)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
        return -1;
    struct privilege_program program = {.arguments = arguments,
                                        .environment = environ,
                                        .folder = "/",
                                        .configured = configured,
                                        .files = {pair[1], -1, STDERR_FILENO}};
    *pid = privilege_start_program(&program);
    close(pair[1]);
    if (*pid)
        return pair[0];
    close(pair[0]);
    errno = program.error;
    return -1;
}

/*
 * Connect to noria-commands. If its systemd socket is not listening, start it as a child of the
 * agent in the node's mount namespace. It then sees the node's files, but keeps the other
 * restrictions of the agent's service.
 * @return The control socket, or -1 with errno set.
 */
static int reach_commands(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    char program[PATH_MAX];
    pid_t pid;
    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    int control = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    if (control < 0 || !connect(control, (const struct sockaddr *)&address, sizeof(address)))
        return control;
    log_warning(AREA_AGENT,
                "noria-commands.socket does not listen on %s (%s): the operator's commands cannot "
                "gain rights, as by sudo",
                path, strerror(errno));
    close(control);
    privilege_find_companion("noria-commands", program);
    return start_server((char *[]){"nsenter", "--target", "1", "--mount", program, NULL}, true,
                        &pid);
}

static bool watch_end(int fd)
{
    return fd >= 0 && !epoll_ctl(ends, EPOLL_CTL_ADD, fd, &(struct epoll_event){.events = EPOLLIN});
}

/*
 * Make the state folder become writable again when the operator remounts its file system
 * read-write. systemd gives the unit its own bind mount of that folder. If the file system is
 * read-only when the unit starts, the bind mount gets its own read-only flag, which would outlast a
 * remount. This function clears that flag.
 */
static void follow_remounts(const char *folder)
{
    struct statvfs status;
    if (!folder || statvfs(folder, &status) || !(status.f_flag & ST_RDONLY))
        return;
    /* These statvfs(3) flags have the same values as the corresponding mount(2) flags. */
    const unsigned long flags =
        MS_REMOUNT | MS_BIND | (status.f_flag & (ST_NOSUID | ST_NODEV | ST_NOEXEC));
    /*
     * If the folder is writable after the flag has been cleared, the file system itself was not
     * read-only. The operator must then have chosen the flag, so restore it.
     */
    if (!mount(NULL, folder, NULL, flags, NULL) && !statvfs(folder, &status) &&
        !(status.f_flag & ST_RDONLY))
        mount(NULL, folder, NULL, flags | MS_RDONLY, NULL);
}

int root_start(void)
{
    const char *path = getenv("NORIA_COMMANDS_SOCKET");
    const bool sandboxed = path && *path;
    privilege_continue_orphans();
    follow_remounts(getenv("STATE_DIRECTORY"));
    ends = epoll_create1(EPOLL_CLOEXEC);
    commands = ends >= 0 && sandboxed ? reach_commands(path) : -1;
    if (ends < 0 || (sandboxed && !watch_end(commands)))
        return -1;
    int control = start_server((char *[]){"noria-root", NULL}, false, &process);
    pidfd = control < 0 ? -1 : pidfd_of(process);
    if (!watch_end(pidfd))
        return -1;
    root_connect(control, false);
    if (sandboxed)
        root_connect(commands, true);
    return ends;
}

bool root_is_stopping(void)
{
    /* A server that has died has closed both directions, which adds POLLHUP. */
    struct pollfd control = {.fd = commands, .events = POLLIN};
    return poll(&control, 1, 0) > 0 && control.revents == POLLIN;
}

void root_end(void)
{
    struct pollfd end = {.fd = pidfd, .events = POLLIN};
    root_disconnect();
    commands = -1;
    if (pidfd < 0)
        return;
    if (poll(&end, 1, END_MS) > 0)
        waitpid(process, NULL, WNOHANG);
    close(pidfd);
    close(ends);
    pidfd = ends = -1;
}
