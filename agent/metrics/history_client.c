#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "agent/metrics/history.h"

#define BLOCK 65536
#define ANSWER_MAX (64 << 20)

void history_socket(const struct agent *agent, char *path, size_t size)
{
    snprintf(path, size, "%s/history.sock", agent->options.run_dir);
}

static enum outcome fail_silent(struct error *err)
{
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "The program noria-history does not answer; the agent's log says why.");
}

enum outcome history_client_open(struct agent *agent, unsigned limit_ms,
                                 struct history_client *client, struct error *err)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct timeval limit = {.tv_sec = limit_ms / 1000,
                            .tv_usec = (suseconds_t)(limit_ms % 1000) * 1000};
    *client = (struct history_client){.fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0),
                                      .line.may_fail = true};
    history_socket(agent, address.sun_path, sizeof(address.sun_path));
    setsockopt(client->fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
    setsockopt(client->fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
    if (client->fd >= 0 && !connect(client->fd, (struct sockaddr *)&address, sizeof(address)))
        return DONE;
    history_client_close(client);
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "No history is kept: use 'noria set metrics-history enabled true', and commit. If "
                "it is enabled, look at the alarms and the log.");
}

/* Read until the end of a line. What follows it stays in the socket. */
static bool read_line(struct history_client *client)
{
    client->line.length = 0;
    while (client->line.length < ANSWER_MAX && !client->line.failed) {
        char block[BLOCK];
        ssize_t seen = recv(client->fd, block, sizeof(block), MSG_PEEK);
        if (seen <= 0)
            return false;
        const char *end = memchr(block, '\n', (size_t)seen);
        size_t size = end ? (size_t)(end - block) + 1 : (size_t)seen;
        if (recv(client->fd, block, size, MSG_WAITALL) != (ssize_t)size)
            return false;
        text_add(&client->line, block, size);
        if (end && !client->line.failed) {
            client->line.data[client->line.length - 1] = '\0';
            return true;
        }
    }
    return false;
}

char *history_client_ask(struct history_client *client, const char *request, struct error *err)
{
    size_t size = strlen(request);
    if (send(client->fd, request, size, MSG_NOSIGNAL | MSG_MORE) != (ssize_t)size ||
        send(client->fd, "\n", 1, MSG_NOSIGNAL) != 1 || !read_line(client)) {
        fail_silent(err);
        return NULL;
    }
    char *rest = strchr(client->line.data, '\t');
    if (rest && !strncmp(client->line.data, "ok\t", 3))
        return rest + 1;
    refuse(err, TAG_DATA_MISSING, NULL, "%s.", rest ? rest + 1 : "Nothing is kept of it");
    return NULL;
}

enum outcome history_client_take(struct history_client *client, size_t size, struct text *octets,
                                 struct error *err)
{
    while (size) {
        char block[BLOCK];
        ssize_t taken = recv(client->fd, block, size < sizeof(block) ? size : sizeof(block), 0);
        if (taken <= 0)
            return fail_silent(err);
        text_add(octets, block, (size_t)taken);
        size -= (size_t)taken;
    }
    return octets->failed ? fail_memory(err) : DONE;
}

void history_client_close(struct history_client *client)
{
    if (client->fd >= 0)
        close(client->fd);
    client->fd = -1;
    text_free(&client->line);
}
