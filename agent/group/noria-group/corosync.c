/*
 * The private corosync: its files and its process.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent/group/noria-group/child.h"
#include "base/file.h"
#include "base/milliseconds.h"
#include "distribution.h"

/* How long a previous corosync may take to exit and release its port. */
#define END_MS 1500
#define PAUSE_US 10000

/*
 * A reload is retried at this interval, because corosync refuses it while starting and while
 * forming a ring.
 */
#define RELOAD_MS 250
#define RELOADS_MAX 60

static char program[PATH_MAX];
static pid_t corosync, reloader;
/* When to make corosync reload. 0 if no reload is needed, or if one is already running. */
static int64_t reload_due;
static unsigned failed_reloads;

void corosync_find(void)
{
    for (const char *folder = getenv("PATH"); folder && *folder;) {
        const int length = (int)strcspn(folder, ":");
        snprintf(program, sizeof(program), "%.*s/corosync", length, folder);
        if (!access(program, X_OK))
            return;
        folder += length + (folder[length] == ':');
    }
    child_fail("corosync is not installed: install the package " NORIA_PACKAGE_COROSYNC
               ", as by '" NORIA_INSTALL_COMMAND " " NORIA_PACKAGE_COROSYNC "'.");
}

/*
 * This check is needed because knet sets SO_REUSEADDR, and would silently share its port with
 * another corosync.
 */
bool corosync_check_port(const char *address, unsigned port)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
                                   .ai_socktype = SOCK_DGRAM};
    const int64_t deadline = milliseconds_now() + END_MS;
    struct addrinfo *place;
    char service[12];
    snprintf(service, sizeof(service), "%u", port);
    if (getaddrinfo(address, service, &hints, &place))
        child_fail("%s is no address.", address);
    int fd = socket(place->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool has_address = true;
    while (fd < 0 || bind(fd, place->ai_addr, place->ai_addrlen)) {
        if (errno == EADDRNOTAVAIL) {
            has_address = false;
            break;
        }
        if (errno != EADDRINUSE)
            child_fail("Cannot use UDP port %u of %s: %s.", port, address, strerror(errno));
        if (milliseconds_now() > deadline)
            child_fail("UDP port %u of %s is taken: 'ss -ulpn sport = :%u' shows by which program.",
                       port, address, port);
        usleep(PAUSE_US);
    }
    close(fd);
    freeaddrinfo(place);
    return has_address;
}

static void put_file(const char *path, const void *data, size_t size, const char *more)
{
    static const char temporary[] = RING_FOLDER "/new";
    int fd = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0 || !file_write(fd, data, size) || !file_write(fd, more, strlen(more)) || close(fd) ||
        rename(temporary, path))
        child_fail("Cannot write the files of corosync: %s.", strerror(errno));
}

void corosync_set_key(const void *key, size_t size)
{
    put_file(RING_KEY_FILE, key, size, "");
}

static pid_t start(char *const *arguments)
{
    const pid_t parent = getpid(), pid = fork();
    if (pid < 0)
        child_fail("Cannot start %s: %s.", arguments[0], strerror(errno));
    if (pid)
        return pid;
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    /* With padding in the heap, calloc() touches 20 MiB of libknet's idle receive buffers. */
    setenv("GLIBC_TUNABLES", "glibc.malloc.top_pad=0", 1);
    /*
     * The child must not outlive noria-group. It must also not inherit stdin, which is the socket
     * to the agent, because that socket must close when noria-group exits.
     */
    if (!prctl(PR_SET_PDEATHSIG, SIGKILL) && getppid() == parent &&
        dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO) == STDIN_FILENO)
        execvp(arguments[0], arguments);
    dprintf(STDOUT_FILENO, RING_FAULT "Cannot start %s: %s.\n", arguments[0], strerror(errno));
    _exit(127);
}

/*
 * corosync-cfgtool -R makes corosync reload on all members, not only on this node. That is
 * harmless, because each member rereads its own file.
 */
int corosync_poll(void)
{
    const int64_t rest = reload_due - milliseconds_now();
    if (!reload_due || reloader)
        return -1;
    if (rest > 0)
        return (int)rest;
    reload_due = 0;
    reloader = start((char *[]){"corosync-cfgtool", "-R", NULL});
    return -1;
}

void corosync_configure(const void *text, size_t size)
{
    char user[64];
    snprintf(user, sizeof(user), "uidgid {\n uid: %u\n}\n", (unsigned)geteuid());
    put_file(RING_CONF_FILE, text, size, user);
    if (corosync)
        reload_due = milliseconds_now();
    else
        corosync = start((char *[]){program, "-f", "-c", (RING_CONF_FILE), NULL});
}

void corosync_reap(void)
{
    int status;
    if (corosync && waitpid(corosync, &status, WNOHANG) == corosync) {
        corosync = 0;
        if (WIFSIGNALED(status))
            child_fail("corosync was ended by signal %d.", WTERMSIG(status));
        child_fail("corosync has ended with exit status %d.", WEXITSTATUS(status));
    }
    if (!reloader || waitpid(reloader, &status, WNOHANG) != reloader)
        return;
    reloader = 0;
    failed_reloads = status ? failed_reloads + 1 : 0;
    if (failed_reloads == RELOADS_MAX)
        child_fail("corosync has not taken the new list of members and links.");
    if (status)
        reload_due = milliseconds_now() + RELOAD_MS;
}

void corosync_end(void)
{
    const int64_t deadline = milliseconds_now() + END_MS;
    if (!corosync)
        return;
    kill(corosync, SIGTERM);
    while (!waitpid(corosync, NULL, WNOHANG) && milliseconds_now() < deadline)
        usleep(PAUSE_US);
}
