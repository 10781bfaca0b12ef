/*
 * noria-guard: removes a director's routes and addresses when the agent is dead or hangs, so that
 * another member of the device group serves their clients.
 *
 *     noria-guard FILE TOKEN
 *
 * ../director/guard_file.h describes the file. Standard input is a route netlink socket of the
 * director.
 */
#include <fcntl.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "backends/ipvs/director/guard_file.h"
#include "base/file.h"

#define FILE_MAX (64 << 20)
#define REFUSAL_MS 300

/*
 * One fault may have killed all agents, and then all guards would leave the clients to each other.
 * corosync ends with its agent, so a closed port means a dead agent.
 */
static bool has_agent(const union ipvs_guard_peer *peer)
{
    struct pollfd probe = {.fd = socket(peer->any.sa_family, SOCK_DGRAM, 0)};
    if (probe.fd < 0)
        return false;
    const bool open = !connect(probe.fd, &peer->any, sizeof *peer) &&
                      send(probe.fd, "", 1, 0) == 1 && !poll(&probe, 1, REFUSAL_MS);
    close(probe.fd);
    return open;
}

/* @param fd The file, behind its head. @return How many requests the kernel has carried out. */
static size_t send_requests(int fd)
{
    struct {
        struct nlmsghdr head;
        struct nlmsgerr body;
    } reply;
    size_t size, done = 0;
    char *data;
    if (!file_read(fd, FILE_MAX, &data, &size))
        return 0;
    for (struct nlmsghdr *msg = (void *)data; NLMSG_OK(msg, size); msg = NLMSG_NEXT(msg, size))
        done += send(STDIN_FILENO, msg, msg->nlmsg_len, 0) > 0 &&
                recv(STDIN_FILENO, &reply, sizeof reply, 0) == sizeof reply && !reply.body.error;
    free(data);
    return done;
}

static void act(int fd, const struct ipvs_guard_head *head)
{
    openlog("noria-guard", 0, LOG_DAEMON);
    for (size_t i = 0; i < GROUP_MEMBERS_MAX; i++)
        if (head->peers[i].any.sa_family && has_agent(&head->peers[i])) {
            syslog(LOG_WARNING, "noriad is dead or hangs: %zu routes and addresses removed",
                   send_requests(fd));
            return;
        }
    syslog(LOG_WARNING, "noriad is dead on all members: routes and addresses stay");
}

/* Looks are counted, not the time: a step of the clock, or a pause of the node, does no harm. */
int main(int argc, char **argv)
{
    struct timespec touched = {0};
    if (argc != 3) {
        fprintf(stderr, "noria-guard is started by noriad.\n");
        return 2;
    }
    for (unsigned silent = 0;; sleep(1)) {
        const int fd = open(argv[1], O_RDONLY | O_CLOEXEC);
        struct ipvs_guard_head head;
        struct stat file;
        if (fd < 0 || fstat(fd, &file) || read(fd, &head, sizeof head) != sizeof head ||
            head.token != strtoull(argv[2], NULL, 10))
            return 0;
        if (file.st_mtim.tv_sec != touched.tv_sec || file.st_mtim.tv_nsec != touched.tv_nsec)
            silent = 0;
        touched = file.st_mtim;
        if (silent++ >= IPVS_GUARD_SECONDS &&
            (silent > head.hang_seconds || !has_agent(&head.self))) {
            act(fd, &head);
            return 0;
        }
        close(fd);
    }
}
