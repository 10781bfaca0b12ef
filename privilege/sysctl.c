/*
 * Read and write kernel parameters in /proc/sys/net/ipv4. A file there belongs to the network
 * namespace of the thread that opens it.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "privilege/operations.h"

#define FOLDER "/proc/sys/net/ipv4/"
#define VALUE_SIZE 512 /* longer than any value */

/* A kernel parameter that the agent may read, and the values that it may write to it. */
struct parameter {
    const char *name;
    /*
     * The allowed range of each number. If both limits are 0, the parameter is read-only, unless
     * `list` is set.
     */
    int64_t least, most;
    unsigned numbers; /* how many numbers the value has; 0 means one */
    bool list;        /* The value is a CPU list: comma-separated numbers and ranges, or a word. */
};

/*
 * The kernel parameters that the agent may use. The ranges are the kernel's
 * (net/netfilter/ipvs/ip_vs_ctl.c) rather than the YANG module's. Rolling back a commit must be
 * able to restore any value that another program had set.
 */
static const struct parameter parameters[] = {
    {.name = "conf/%s/accept_local"},
    {.name = "conf/%s/rp_filter"},
    {.name = "conf/all/accept_local", .most = 1},
    {.name = "conf/all/arp_announce", .most = 2},
    {.name = "conf/all/arp_ignore", .most = 1},
    {.name = "vs/am_droprate", .most = UINT_MAX},
    {.name = "vs/amemthresh", .most = UINT_MAX},
    {.name = "vs/backup_only", .most = INT_MAX},
    {.name = "vs/cache_bypass", .most = INT_MAX},
    {.name = "vs/conn_reuse_mode", .most = INT_MAX},
    {.name = "vs/conntrack", .most = INT_MAX},
    {.name = "vs/drop_entry", .most = 3},
    {.name = "vs/drop_packet", .most = 3},
    {.name = "vs/est_cpulist", .list = true},
    {.name = "vs/est_nice", .least = -20, .most = 19},
    {.name = "vs/expire_nodest_conn", .most = INT_MAX},
    {.name = "vs/expire_quiescent_template", .most = INT_MAX},
    {.name = "vs/ignore_tunneled", .most = INT_MAX},
    {.name = "vs/lblc_expiration", .most = INT_MAX},
    {.name = "vs/lblcr_expiration", .most = INT_MAX},
    {.name = "vs/nat_icmp_send", .most = INT_MAX},
    {.name = "vs/pmtu_disc", .most = INT_MAX},
    {.name = "vs/run_estimation", .most = INT_MAX},
    {.name = "vs/schedule_icmp", .most = INT_MAX},
    {.name = "vs/secure_tcp", .most = 3},
    {.name = "vs/sloppy_sctp", .most = INT_MAX},
    {.name = "vs/sloppy_tcp", .most = INT_MAX},
    {.name = "vs/snat_reroute", .most = INT_MAX},
    {.name = "vs/sync_persist_mode", .most = INT_MAX},
    {.name = "vs/sync_ports", .most = INT_MAX},
    {.name = "vs/sync_qlen_max", .most = INT64_MAX},
    {.name = "vs/sync_refresh_period", .most = UINT_MAX},
    {.name = "vs/sync_retries", .most = INT_MAX},
    {.name = "vs/sync_sock_size", .most = INT_MAX},
    {.name = "vs/sync_threshold", .most = INT_MAX, .numbers = 2},
    {.name = "vs/sync_version", .most = 1},
};

static const struct parameter *find(const struct privilege_sysctl *sysctl)
{
    bool named = sysctl->interface && privilege_is_interface(sysctl->interface);
    for (size_t i = 0; i < COUNT(parameters); i++)
        if (!strcmp(parameters[i].name, sysctl->name))
            return !strstr(sysctl->name, "%s") || named ? &parameters[i] : NULL;
    return NULL;
}

static bool is_list(const char *value)
{
    static const char allowed[] = "0123456789,-:/abcdefghijklmnopqrstuvwxyz";
    return value[strspn(value, allowed)] == '\0';
}

/*
 * Return whether a value may be written to a parameter. Numbers must be in range, and be separated
 * by single spaces or tabs.
 */
static bool is_allowed(const struct parameter *parameter, const char *value)
{
    unsigned left = parameter->numbers ? parameter->numbers : 1;
    if (!value || strlen(value) >= VALUE_SIZE)
        return false;
    if (parameter->list || !parameter->most)
        return parameter->list && is_list(value);
    for (; left; left--) {
        char *end;
        errno = 0;
        long long number = strtoll(value, &end, 10);
        if (end == value || errno || number < parameter->least || number > parameter->most)
            return false;
        value = end + (left > 1 && (*end == ' ' || *end == '\t'));
    }
    return !*value;
}

/* The arguments and results of the thread that opens or writes parameters in a namespace. */
struct batch {
    const struct privilege_sysctl *sysctls;
    size_t count;
    int *fds;
    bool go_on;
    size_t failed;
};

static int open_one(const struct privilege_sysctl *sysctl, int flags)
{
    char path[128];
    int length = snprintf(path, sizeof(path), FOLDER);
    const char *place = strstr(sysctl->name, "%s");
    if (place)
        snprintf(path + length, sizeof(path) - (size_t)length, "%.*s%s%s",
                 (int)(place - sysctl->name), sysctl->name, sysctl->interface, place + 2);
    else
        snprintf(path + length, sizeof(path) - (size_t)length, "%s", sysctl->name);
    return open(path, flags | O_CLOEXEC);
}

static int open_all(void *arg)
{
    const struct batch *batch = arg;
    for (size_t i = 0; i < batch->count; i++) {
        batch->fds[i] = open_one(&batch->sysctls[i], O_RDONLY);
        if (batch->fds[i] >= 0 || errno == ENOENT)
            continue;
        int error = errno;
        while (i--)
            if (batch->fds[i] >= 0)
                close(batch->fds[i]);
        return error;
    }
    return 0;
}

int operation_open_sysctls(const char *namespace, const struct privilege_sysctl *sysctls,
                           size_t count, int *fds)
{
    struct batch batch = {.sysctls = sysctls, .count = count, .fds = fds};
    for (size_t i = 0; i < count; i++)
        if (!find(&sysctls[i]))
            return privilege_refuse(EPERM, "read the kernel's parameter %s", sysctls[i].name);
    errno = privilege_visit(namespace, open_all, &batch);
    return errno ? -1 : 0;
}

static int write_one(const struct privilege_sysctl *sysctl)
{
    char line[VALUE_SIZE + 2];
    int length = snprintf(line, sizeof(line), "%s\n", sysctl->value);
    int fd = open_one(sysctl, O_WRONLY);
    if (fd < 0)
        return errno;
    int error = write(fd, line, (size_t)length) < 0 ? errno : 0;
    close(fd);
    return error;
}

static int write_all(void *arg)
{
    struct batch *batch = arg;
    int first = 0;
    for (size_t i = 0; i < batch->count && (!first || batch->go_on); i++) {
        int error = write_one(&batch->sysctls[i]);
        if (error && !first) {
            first = error;
            batch->failed = i;
        }
    }
    return first;
}

int operation_write_sysctls(const char *namespace, const struct privilege_sysctl *sysctls,
                            size_t count, bool go_on, size_t *failed)
{
    struct batch batch = {.sysctls = sysctls, .count = count, .go_on = go_on};
    for (size_t i = 0; i < count; i++) {
        const struct parameter *parameter = find(&sysctls[i]);
        *failed = i;
        if (!parameter || (!parameter->list && !parameter->most))
            return privilege_refuse(EPERM, "write the kernel's parameter %s", sysctls[i].name);
        if (!is_allowed(parameter, sysctls[i].value))
            return privilege_refuse(EINVAL, "set the kernel's parameter %s to '%s'",
                                    sysctls[i].name, sysctls[i].value ? sysctls[i].value : "");
    }
    errno = privilege_visit(namespace, write_all, &batch);
    *failed = batch.failed;
    return errno ? -1 : 0;
}

struct promotion {
    const char *interface;
    char wanted;
};

static int set_promotion(void *arg)
{
    const struct promotion *promotion = arg;
    const struct privilege_sysctl sysctl = {.name = "conf/%s/promote_secondaries",
                                            .interface = promotion->interface};
    char before;
    int fd = open_one(&sysctl, O_RDWR);
    if (fd < 0)
        return errno;
    bool set = read(fd, &before, 1) == 1 && before != promotion->wanted &&
               pwrite(fd, &promotion->wanted, 1, 0) == 1;
    close(fd);
    return set ? 0 : EALREADY;
}

bool operation_promote_secondaries(const char *namespace, const char *interface, bool promote)
{
    struct promotion promotion = {interface, promote ? '1' : '0'};
    if (!privilege_is_interface(interface)) {
        privilege_refuse(EINVAL, "promote addresses of an interface");
        return false;
    }
    errno = privilege_visit(namespace, set_promotion, &promotion);
    return !errno;
}
