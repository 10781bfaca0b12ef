#include "cli/reach.h"

#include <errno.h>
#include <fcntl.h>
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
        return fail(err, TAG_ACCESS_DENIED, NULL,
                    "No right to use %s, which is root's: use sudo, or log in as a user of the "
                    "agent, with -H USER@localhost.",
                    path);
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

enum outcome reach_local(const char *path, struct reach *reach, struct error *err)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof(address.sun_path))
        return explain_failure(path, ENAMETOOLONG, err);
    memcpy(address.sun_path, path, strlen(path) + 1);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof(address)) < 0) {
        int number = errno;
        if (fd >= 0)
            close(fd);
        return explain_failure(path, number, err);
    }
    return take_socket(fd, reach, err);
}

/* Cut "host:port" and "[address]:port". Returns the port. */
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
    char *command = strdup(given && *given ? given : "ssh"), *target = strdup(host), *rest, *word;
    char *words[WORDS_MOST + 8];
    int ends[2], count = 0, number;
    if (!*host) {
        free(command);
        free(target);
        return fail(err, TAG_OPERATION_FAILED, NULL, "Name a host: -H USER@HOST");
    }
    if (!command || !target || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0) {
        free(command);
        free(target);
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot start ssh: %s", strerror(errno));
    }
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
    free(command);
    free(target);
    return number ? FAILED : take_socket(ends[0], reach, err);
}

void reach_end(struct reach *reach)
{
    if (reach->in)
        close(reach->in);
    if (reach->out)
        close(reach->out);
    if (reach->child) /* it ends with its input */
        waitpid(reach->child, NULL, 0);
    *reach = (struct reach){0};
}
