#include "backends/ipvs/routes/control_socket.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/array.h"
#include "base/file.h"
#include "base/milliseconds.h"
#include "base/string_match.h"
#include "base/text.h"

#define LIMIT_MS 5000
#define STOP_MS 50 /* how often the flag `stop` is polled */
#define REPLY_MAX (32 << 20)
#define COMMAND_SIZE 160

struct dialogue {
    bool frr;
    const atomic_bool *stop;
    int64_t deadline;
    int fd;
    struct ipvs_exports *exports;
};

/* Finding the daemon's control socket. */

/*
 * Find a Unix socket whose path ends with `ending`. Only sockets in the daemon's network namespace
 * are listed, so another namespace's daemon is never queried.
 */
static bool find_socket(pid_t process, const char *ending, struct sockaddr_un *address)
{
    char line[256];
    bool found = false;
    snprintf(line, sizeof line, "/proc/%d/net/unix", (int)process);
    AUTO_FCLOSE FILE *list = fopen(line, "re");
    while (list && !found && fgets(line, sizeof line, list)) {
        line[strcspn(line, "\n")] = '\0';
        const char *blank = strstr(line, " /");
        const size_t length = blank ? strlen(blank + 1) : 0;
        found = blank && length < sizeof address->sun_path && ends_with(blank + 1, ending);
        if (found)
            memcpy(address->sun_path, blank + 1, length + 1);
    }
    return found;
}

static bool find_bird(pid_t process, struct sockaddr_un *address)
{
    const char *ending = "/bird.ctl";
    char path[32];
    size_t size = 0;
    snprintf(path, sizeof path, "/proc/%d/cmdline", (int)process);
    AUTO_FREE char *words = file_read_at(AT_FDCWD, path, 65536, &size);
    for (size_t at = 0; words && at + 3 < size; at += strlen(words + at) + 1)
        if (!strncmp(words + at, "-s", 2))
            ending = words + at + (words[at + 2] ? 2 : 3);
    return *ending && find_socket(process, ending, address);
}

/* Return whether frr runs a protocol other than BGP, which may carry the routes instead of bgpd. */
static bool has_other_frr_daemon(pid_t process)
{
    static const char *const endings[] = {"/ospfd.vty", "/ospf6d.vty", "/isisd.vty",
                                          "/ripd.vty",  "/ripngd.vty", "/babeld.vty"};
    struct sockaddr_un address;
    for (size_t i = 0; i < COUNT(endings); i++)
        if (find_socket(process, endings[i], &address))
            return true;
    return false;
}

/* Commands and replies. */

/*
 * Return whether a reply is complete. frr ends it with three NULs and a status byte. bird ends it
 * with a line whose code is followed by a space.
 */
static bool is_whole(const struct dialogue *dialogue, const struct text *reply)
{
    if (reply->length < 4)
        return false;
    const char *end = reply->data + reply->length;
    if (dialogue->frr)
        return !end[-4] && !end[-3] && !end[-2];
    const char *before = memrchr(reply->data, '\n', reply->length - 1);
    const char *line = before ? before + 1 : reply->data;
    return end[-1] == '\n' && strspn(line, "0123456789") == 4 && line[4] == ' ';
}

static int receive(const struct dialogue *dialogue, struct text *reply)
{
    char buffer[16384];
    while (!is_whole(dialogue, reply)) {
        if (*dialogue->stop || milliseconds_now() > dialogue->deadline)
            return ETIMEDOUT;
        if (poll(&(struct pollfd){.fd = dialogue->fd, .events = POLLIN}, 1, STOP_MS) <= 0)
            continue;
        const ssize_t size = recv(dialogue->fd, buffer, sizeof buffer, 0);
        if (size <= 0)
            return ECONNRESET;
        text_add(reply, buffer, (size_t)size);
        if (reply->failed || reply->length > REPLY_MAX)
            return EMSGSIZE;
    }
    return 0;
}

/*
 * Send a command, and parse the reply unless `parse` is NULL. An empty command sends nothing, and
 * only waits for bird's greeting.
 */
static int ask(const struct dialogue *dialogue, const char *command,
               bool (*parse)(char *reply, struct ipvs_exports *exports))
{
    struct text reply = {.may_fail = true};
    const size_t size = strlen(command) + dialogue->frr;
    int error = size && send(dialogue->fd, command, size, MSG_NOSIGNAL) < 0
                    ? ECONNRESET
                    : receive(dialogue, &reply);
    if (!error && parse && !parse(reply.data, dialogue->exports))
        error = EBADMSG;
    text_free(&reply);
    return error;
}

/* Give a session the prefixes that have just been parsed. */
static void assign_prefixes(struct ipvs_exports *exports, struct ipvs_session *session)
{
    session->prefixes = exports->prefixes;
    exports->prefixes = (struct ipvs_prefixes){0};
    ipvs_prefixes_sort(&session->prefixes);
}

static int ask_bird(const struct dialogue *dialogue)
{
    struct ipvs_exports *exports = dialogue->exports;
    char command[COMMAND_SIZE];
    int error = ask(dialogue, "", NULL);
    if (!error)
        error = ask(dialogue, "show status\n", ipvs_parse_bird_status);
    if (!error)
        error = ask(dialogue, "show protocols all\n", ipvs_parse_bird_sessions);
    for (size_t i = 0; i < exports->count && !error; i++) {
        snprintf(command, sizeof command, "show route export '%.64s'\n", exports->sessions[i].name);
        if (exports->sessions[i].established)
            error = ask(dialogue, command, ipvs_parse_bird_routes);
        assign_prefixes(exports, &exports->sessions[i]);
    }
    return error;
}

static int ask_frr(const struct dialogue *dialogue)
{
    struct ipvs_exports *exports = dialogue->exports;
    char command[COMMAND_SIZE];
    int error = ask(dialogue, "show bgp summary json", ipvs_parse_frr_sessions);
    if (!error)
        error = ask(dialogue, "show bgp neighbors json", ipvs_parse_frr_neighbors);
    for (size_t i = 0; i < exports->count; i++) {
        for (int version = 4; version <= 6 && exports->sessions[i].established && !error;
             version += 2) {
            snprintf(command, sizeof command,
                     "show bgp ipv%d unicast neighbors %.64s advertised-routes json", version,
                     exports->sessions[i].name);
            error = ask(dialogue, command, ipvs_parse_frr_routes);
        }
        assign_prefixes(exports, &exports->sessions[i]);
    }
    return error;
}

int ipvs_ask_routing_daemon(pid_t process, const char *name, const atomic_bool *stop,
                            struct ipvs_exports *exports)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct dialogue dialogue = {.frr = !strcmp(name, "zebra") || !strcmp(name, "bgpd"),
                                .stop = stop,
                                .deadline = milliseconds_now() + LIMIT_MS,
                                .exports = exports};
    /* bird 1 is not supported: it has a second daemon for IPv6, and neither knows all routes. */
    if (dialogue.frr ? !strcmp(name, "zebra") && has_other_frr_daemon(process)
                     : strcmp(name, "bird") != 0 || find_socket(process, "/bird6.ctl", &address))
        return ENOTSUP;
    if (dialogue.frr && !find_socket(process, "/bgpd.vty", &address))
        /* If only zebra runs, without bgpd, there are no sessions. */
        return find_socket(process, "/zebra.vty", &address) ? 0 : ENOENT;
    if (!dialogue.frr && !find_bird(process, &address))
        return ENOENT;
    if ((dialogue.fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) < 0)
        return errno;
    const int error = connect(dialogue.fd, (const struct sockaddr *)&address, sizeof address)
                          ? errno
                      : dialogue.frr ? ask_frr(&dialogue)
                                     : ask_bird(&dialogue);
    close(dialogue.fd);
    return error;
}
