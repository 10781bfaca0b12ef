#include "cli/reach.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORDS_MOST 64

/* The name of the socket for ordinary users, in the same folder as the socket for root. */
#define USERS_SOCKET "users.sock"

/*
 * How long to wait for the agent to admit a user. The agent may itself wait 10 s for the name
 * service.
 */
#define ADMISSION_MS 15000

#define NO_RIGHT                                                                                   \
    "No right to use %s, which is root's: use sudo, or log in as a user of the agent, with -H "    \
    "USER@localhost."

extern char **environ;

static enum outcome explain_failure(const char *path, int number, struct error *err)
{
    if (number == ENOENT)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "No agent runs here: there is no %s. Start it with 'systemctl start noriad', "
                    "or name another one's socket by --socket or its host by -H.",
                    path);
    if (number == ECONNREFUSED)
        return fail(err, TAG_OPERATION_FAILED, NULL,
                    "The agent has ended: nobody answers at %s. Start it with 'systemctl start "
                    "noriad'; 'journalctl -u noriad' says why it ended.",
                    path);
    if (number == EACCES || number == EPERM)
        return fail(err, TAG_ACCESS_DENIED, NULL, NO_RIGHT, path);
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot connect to %s: %s", path,
                strerror(number));
}

static enum outcome take_socket(int fd, struct reach *reach, struct error *err)
{
    reach->in = fd;
    reach->out = fcntl(fd, F_DUPFD_CLOEXEC, 0);
    if (reach->out >= 0)
        return DONE;
    reach->out = 0;
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot talk to the agent: %s", strerror(errno));
}

/*
 * Connect to a Unix socket.
 * @param folder The socket's folder with a trailing slash. Only the first length bytes are used.
 * @return The socket, or -1 with errno set.
 */
static int connect_to(const char *folder, int length, const char *name)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (snprintf(address.sun_path, sizeof(address.sun_path), "%.*s%s", length, folder, name) >=
        (int)sizeof(address.sun_path)) {
        errno = ENAMETOOLONG;
        return -1;
    }
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || !connect(fd, (struct sockaddr *)&address, sizeof(address)))
        return fd;
    const int number = errno;
    close(fd);
    errno = number;
    return -1;
}

/*
 * Connect to the socket for ordinary users. The agent first sends either its NETCONF hello, or the
 * reason why it refuses the user.
 */
static enum outcome reach_as_user(const char *path, struct reach *reach, struct error *err)
{
    const char *slash = strrchr(path, '/');
    const int fd = connect_to(path, slash ? (int)(slash + 1 - path) : 0, USERS_SOCKET);
    if (fd < 0)
        return explain_failure(path, errno == ECONNREFUSED ? errno : EACCES, err);
    struct pollfd input = {.fd = fd, .events = POLLIN};
    char reason[512] = "";
    if (poll(&input, 1, ADMISSION_MS) != 1)
        snprintf(reason, sizeof(reason), "The agent does not answer.");
    else if (recv(fd, reason, sizeof(reason) - 1, MSG_PEEK) <= 0)
        snprintf(reason, sizeof(reason), "The agent has closed the connection: see its log.");
    if (*reason == '<')
        return take_socket(fd, reach, err);
    close(fd);
    return fail(err, TAG_ACCESS_DENIED, NULL, "%s\n" NO_RIGHT, reason, path);
}

enum outcome reach_local(const char *path, struct reach *reach, struct error *err)
{
    if (!path)
        path = NORIA_RUN_DIR "/netconf.sock";
    const int fd = connect_to("", 0, path);
    if (fd >= 0)
        return take_socket(fd, reach, err);
    return errno == EACCES ? reach_as_user(path, reach, err) : explain_failure(path, errno, err);
}

/*
 * Strip the port from "host:port" or "[address]:port" in place, and return it. The default is
 * "830".
 */
static const char *cut_port(char *host)
{
    char *name = strrchr(host, '@') ? strrchr(host, '@') + 1 : host, *end = strchr(name, ']');
    if (*name == '[' && end) {
        char *port = end[1] == ':' ? end + 2 : "830";
        *end = '\0';
        memmove(name, name + 1, strlen(name));
        return port;
    }
    char *colon = strchr(name, ':');
    if (!colon || strchr(colon + 1, ':'))
        return "830";
    *colon = '\0';
    return colon + 1;
}

static int start(char **words, int peer, pid_t *child)
{
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, peer, 0);
    posix_spawn_file_actions_adddup2(&actions, peer, 1);
    int number = posix_spawnp(child, words[0], &actions, NULL, words, environ);
    posix_spawn_file_actions_destroy(&actions);
    return number;
}

enum outcome reach_host(const char *host, struct reach *reach, struct error *err)
{
    const char *given = getenv("NORIA_SSH");
    AUTO_FREE char *command = xstrdup(given && *given ? given : "ssh"), *target = xstrdup(host);
    char *rest, *word;
    char *words[WORDS_MOST + 8];
    int ends[2], count = 0, number;
    if (!*host)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Name a host: -H USER@HOST");
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start ssh: %s", strerror(errno));
    for (word = strtok_r(command, " ", &rest); word && count < WORDS_MOST;
         word = strtok_r(NULL, " ", &rest))
        words[count++] = word;
    words[count++] = "-p";
    words[count++] = (char *)cut_port(target);
    words[count++] = "-s";
    words[count++] = "--";
    words[count++] = target;
    words[count++] = "netconf";
    words[count] = NULL;
    number = start(words, ends[1], &reach->child);
    close(ends[1]);
    if (number) {
        close(ends[0]);
        fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start %s: %s", words[0], strerror(number));
    }
    return number ? FAILED : take_socket(ends[0], reach, err);
}

void reach_end(struct reach *reach)
{
    if (reach->in)
        close(reach->in);
    if (reach->out)
        close(reach->out);
    if (reach->child) /* ssh exits once its input is closed */
        waitpid(reach->child, NULL, 0);
    *reach = (struct reach){0};
}
