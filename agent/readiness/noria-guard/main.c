/*
 * noria-guard watches the agent. While the agent is dead or hangs, noria-guard gives up each
 * service that another member of the device group is ready to take over. It resumes the service
 * when no member is ready for it any more.
 *
 *     noria-guard FILE TOKEN
 *
 * ../guard_file.h describes FILE, which is in the working folder. Standard input is the socket for
 * netlink requests. Timeouts are counted in polls of FILE, not in elapsed time, so a pause of the
 * whole node does not trigger them.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include "agent/readiness/guard_file.h"
#include "agent/readiness/noria-guard/beacons.h"
#include "base/file.h"
#include "base/sandbox.h"

#define FILE_MAX (64 << 20)

enum agent_state { AGENT_RUNS, AGENT_SILENT, AGENT_DISMISSES };

/* The progress of giving up one item (a route, an address or a file that keepalived tracks). */
struct progress {
    enum { KEPT, STEPS_DOWN, GIVEN_UP } stage;
    uint64_t untaken; /* Consecutive seconds in which no member was ready to take the item. */
};

static struct {
    const char *path;
    uint64_t token;
    struct timespec touched;
    struct guard_head head;
    char *data;                     /* The input file, as stand_in() has read it. */
    const struct guard_item *items; /* They lie in `data`. */
    struct progress *progress;      /* One for each item. */
    size_t count;
    bool wrote_tracked; /* A file that keepalived tracks has been written. */
} guard;

/* Log like syslog(3), but never block. syslog() would wait while the journal hangs. */
__attribute__((format(printf, 2, 3))) static void report(int level, const char *format, ...)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = _PATH_LOG};
    char line[256];
    const size_t length =
        (size_t)snprintf(line, sizeof(line), "<%d>noria-guard: ", LOG_DAEMON | level);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line + length, sizeof(line) - length, format, arguments);
    va_end(arguments);
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return;
    sendto(fd, line, strlen(line), MSG_DONTWAIT, (const struct sockaddr *)&address,
           sizeof(address));
    close(fd);
}

static enum agent_state look_at_file(void)
{
    const struct timespec before = guard.touched;
    const int fd = open(guard.path, O_RDONLY | O_CLOEXEC);
    struct stat file;
    if (fd < 0)
        return AGENT_DISMISSES;
    const bool whole =
        !fstat(fd, &file) && read(fd, &guard.head, sizeof(guard.head)) == sizeof(guard.head);
    close(fd);
    if (!whole || guard.head.token != guard.token)
        return AGENT_DISMISSES;
    guard.touched = file.st_mtim;
    return before.tv_sec == guard.touched.tv_sec && before.tv_nsec == guard.touched.tv_nsec
               ? AGENT_SILENT
               : AGENT_RUNS;
}

/*
 * Load the items to give up from the input file that the agent wrote. On failure, return false with
 * errno set.
 */
static bool read_items(void)
{
    size_t size;
    guard.data = file_read_at(AT_FDCWD, guard.path, FILE_MAX, &size);
    if (!guard.data || size < sizeof(guard.head))
        return false;
    guard.items = (const void *)(guard.data + sizeof(guard.head));
    guard.count = (size - sizeof(guard.head)) / sizeof(*guard.items);
    return (guard.progress = calloc(guard.count + 1, sizeof(*guard.progress)));
}

/* The actions that give up or resume a service. Each returns whether it succeeded. */

static bool send_request(const struct guard_request *request)
{
    struct {
        struct nlmsghdr head;
        struct nlmsgerr body;
    } reply;
    return request->head.nlmsg_len && send(STDIN_FILENO, request, request->head.nlmsg_len, 0) > 0 &&
           recv(STDIN_FILENO, &reply, sizeof(reply), 0) == sizeof(reply) && !reply.body.error;
}

static bool write_number(const char *path, int number)
{
    const int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);
    if (fd < 0)
        return false;
    guard.wrote_tracked = true;
    const bool written = dprintf(fd, "%d\n", number) > 0;
    return !close(fd) && written;
}

/*
 * Give up an item (a route, address or tracked file) if another member is ready to take it over,
 * and resume the item if no member has been ready for some time.
 * @param taken Another member is ready for the item.
 * @param heard A beacon datagram has arrived, so another member's agent is running.
 * @return -1 if the item was given up, 1 if it was resumed, otherwise 0.
 */
static int follow_taker(const struct guard_item *item, struct progress *progress, bool taken,
                        bool heard)
{
    const bool tracked = item->kind == GUARD_TRACKED;
    /*
     * For VRRP, a second in which no other agent was heard does not count towards resuming the
     * item. VRRP itself detects a dead master, and a master that has only lost its agent should
     * stay master.
     */
    progress->untaken = taken ? 0 : progress->untaken + (heard || !tracked);
    if (progress->stage == STEPS_DOWN && write_number(item->tracked.path, item->tracked.give_up))
        progress->stage = GIVEN_UP;
    if (progress->stage == KEPT && taken &&
        (tracked ? write_number(item->tracked.path, item->tracked.step_down)
                 : send_request(&item->netlink.give_up))) {
        progress->stage = tracked ? STEPS_DOWN : GIVEN_UP;
        return -1;
    }
    if (progress->stage == GIVEN_UP && progress->untaken >= guard.head.seconds &&
        (tracked ? write_number(item->tracked.path, item->tracked.take_back)
                 : send_request(&item->netlink.take_back))) {
        progress->stage = KEPT;
        return 1;
    }
    return 0;
}

static void follow_beacons(bool heard)
{
    size_t given_up = 0, taken_back = 0;
    bool taken = heard;
    for (size_t i = 0; i < guard.count; i++) {
        if (guard.items[i].kind == GUARD_SERVICE) {
            taken = taken && beacons_name(guard.items[i].service);
            continue;
        }
        const int change = follow_taker(&guard.items[i], &guard.progress[i], taken, heard);
        given_up += change < 0;
        taken_back += change > 0;
        taken = heard;
    }
    if (given_up)
        report(LOG_WARNING, "services left to a ready member: %zu", given_up);
    if (taken_back)
        report(LOG_WARNING, "services taken back, as no member is ready for them: %zu", taken_back);
}

/*
 * Give up and resume services according to the other members' beacon datagrams, until the agent is
 * back. Return false if that is not possible.
 */
static bool stand_in(void)
{
    if (!read_items() || !beacons_open(&guard.head)) {
        report(LOG_ERR, "noriad is dead or hangs, and all services stay: %s", strerror(errno));
        return false;
    }
    report(LOG_WARNING,
           "noriad is dead or hangs: each service stays until a member is ready for it");
    for (bool heard = beacons_receive(); look_at_file() == AGENT_SILENT; heard = beacons_receive())
        follow_beacons(heard);
    beacons_close();
    free(guard.progress);
    free(guard.data);
    return true;
}

/*
 * Keep CAP_NET_RAW for beacons, and CAP_NET_ADMIN for netlink requests. The files are root's, but
 * --run-dir may name a folder of another user. On failure, return false with errno set.
 */
static bool give_up_rights(void)
{
    uint64_t kept = 1 << CAP_NET_RAW | 1 << CAP_NET_ADMIN;
    struct stat folder;
    if (!stat(".", &folder) && folder.st_uid != geteuid())
        kept |= 1 << CAP_DAC_OVERRIDE;
    return sandbox_keep_capabilities(kept) &&
           sandbox_enter(SANDBOX_FOLDER | SANDBOX_RAW_UDP | SANDBOX_SYSLOG);
}

int main(int argc, char **argv)
{
    if (argc != 3) {
        fprintf(stderr, "noria-guard is started by noriad.\n");
        return 2;
    }
    if (!give_up_rights()) {
        report(LOG_ERR, "cannot give up its rights: %s", strerror(errno));
        return 1;
    }
    guard.path = basename(argv[1]); /* The folders above may be closed to this process now. */
    guard.token = strtoull(argv[2], NULL, 10);
    for (uint64_t silent = 0;; sleep(1)) {
        const enum agent_state state = look_at_file();
        if (state == AGENT_DISMISSES)
            return 0;
        silent = state == AGENT_SILENT ? silent + 1 : 0;
        if (silent < guard.head.seconds)
            continue;
        if (!stand_in())
            return 1;
        /*
         * The kernel tells the agent of a removed route or address. Of a written file the agent
         * learns by this exit. Otherwise the guard stays, as the agent may die at once.
         */
        if (guard.wrote_tracked)
            return 0;
        silent = 0;
    }
}
