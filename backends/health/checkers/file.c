/*
 * Files that are followed: a number in a file makes a check pass or fail, or changes the weight.
 *
 * The file is read when it is time, and when inotify(7) says that it has changed: its folder is
 * watched, so that a file may come, go and be replaced. A helper thread does all that touches the
 * file system, which may hang.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/inotify.h>
#include <sys/queue.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/node_file.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/io/poller.h"
#include "backends/health/model/tracked.h"
#include "base/offload.h"
#include "privilege/root.h"

#define CHANGES (IN_CREATE | IN_CLOSE_WRITE | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE)

/* Never closed: a helper thread that hangs may use the number after the checks have ended. */
static int inotify = -1;

/* The time of the agent's first file check, by the clock that stamps files. */
static struct timespec began;

/* What all of them share. */
struct followers {
    struct health_poller *poller;
    struct health_watch watch; /* of inotify; fd -1: it is not to be had */
    LIST_HEAD(, follower) all;
};

struct follower {
    struct followers *followers; /* NULL before the first run; then it is in the list */
    LIST_ENTRY(follower) link;
    struct check_job *job;
    struct offload *reading; /* of the run that is under way */
    bool outdated;           /* the file may have changed since that reading began */
    char *path;
    const char *name; /* in path */
    int watched;      /* inotify's number of the folder, or -1 */
    int32_t weight;
    bool reverse;
    bool absent; /* what counts is whether it is there */
    int32_t initial;
    bool resets; /* a file from before `began` stands for `initial` */
};

/* The arguments and the result of a helper thread's call. */
struct reading {
    bool absent;
    struct timespec since; /* a file that is older counts as missing; 0: none does */
    int inotify;           /* to watch the folder by; or -1 */
    int watched;
    int error;
    size_t size;
    char text[65];
};

static void note_change(const struct followers *followers, const struct inotify_event *event)
{
    struct follower *one;
    LIST_FOREACH(one, &followers->all, link) {
        const bool concerned = !event->len || !strcmp(event->name, one->name);
        /* A reading may have added a watch whose number is not known here yet. */
        one->outdated |= concerned && (one->watched < 0 || one->watched == event->wd);
        if (one->watched != event->wd)
            continue;
        if (event->mask & IN_IGNORED)
            one->watched = -1; /* the folder is gone */
        if (concerned)
            check_again(one->job);
    }
}

static void changed(struct health_watch *watch, uint32_t events)
{
    const struct followers *followers = watch->arg;
    _Alignas(struct inotify_event) char buffer[4096];
    ssize_t size = read(watch->fd, buffer, sizeof(buffer));
    for (ssize_t at = 0; at < size;) {
        const struct inotify_event *event = (const struct inotify_event *)(buffer + at);
        note_change(followers, event);
        at += (ssize_t)(sizeof(*event) + event->len);
    }
}

static void *followers_begin(struct health_poller *poller, uv_loop_t *loop)
{
    struct followers *followers = xcalloc(1, sizeof(*followers));
    followers->poller = poller;
    followers->watch = (struct health_watch){.ready = changed, .arg = followers};
    if (!began.tv_sec)
        clock_gettime(CLOCK_REALTIME_COARSE, &began);
    if (inotify < 0)
        inotify = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    followers->watch.fd = inotify;
    if (inotify >= 0 && health_watch_start(poller, &followers->watch, EPOLLIN))
        followers->watch.fd = -1;
    return followers;
}

static void followers_end(void *shared)
{
    struct followers *followers = shared;
    if (followers->watch.fd >= 0)
        health_watch_stop(followers->poller, &followers->watch);
    free(followers);
}

static bool is_older(const char *path, struct timespec time)
{
    struct stat status;
    if (!time.tv_sec || !node_file_stat_blocking(path, &status))
        return false;
    return status.st_ctim.tv_sec == time.tv_sec ? status.st_ctim.tv_nsec < time.tv_nsec
                                                : status.st_ctim.tv_sec < time.tv_sec;
}

/* On the helper thread. The watch comes first, so that no change is missed. */
static void read_file(const char *path, void *data)
{
    struct reading *reading = data;
    char folder[PATH_MAX];
    ssize_t size;
    snprintf(folder, sizeof(folder), "%.*s", (int)(strrchr(path, '/') - path) + 1, path);
    if (reading->inotify >= 0)
        reading->watched = node_file_watch_blocking(reading->inotify, folder, CHANGES);
    if (is_older(path, reading->since)) {
        reading->error = ENOENT;
        return;
    }
    if (reading->absent)
        size = node_file_stat_blocking(path, &(struct stat){0}) ? 0 : -1;
    else
        size = node_file_read_blocking(path, reading->text, sizeof(reading->text));
    reading->error = size < 0 ? errno : 0;
    reading->size = size < 0 ? 0 : (size_t)size;
}

static void end_with(struct check_job *job, int64_t number)
{
    const struct follower *follower = job->parameters;
    if (follower->weight)
        check_end_adjust(job, tracked_product(number, follower->weight, follower->reverse));
    else if ((number != 0) == follower->reverse)
        check_pass(job);
    else
        check_fail(job, "%s holds %lld", follower->path, (long long)number);
}

static void judge(struct check_job *job, const struct reading *reading)
{
    const struct follower *follower = job->parameters;
    const bool there = !reading->error;
    int64_t number = 0;
    if (reading->error == EINVAL)
        check_fail(job, "%s is not a regular file", follower->path);
    else if (!there && reading->error != ENOENT && reading->error != ENOTDIR)
        check_end_errno(job, follower->absent ? "access" : "open", reading->error);
    else if (follower->absent && there == follower->reverse)
        check_pass(job);
    else if (follower->absent)
        check_fail(job, "%s is %sthere", follower->path, there ? "" : "not ");
    else if (!there)
        end_with(job, follower->initial);
    else if (!tracked_number(reading->text, reading->size, &number))
        check_fail(job, "%s does not hold a whole number", follower->path);
    else
        end_with(job, number);
}

static void on_read(void *arg, const void *data)
{
    struct follower *follower = arg;
    const struct reading *reading = data;
    follower->reading = NULL;
    if (reading->inotify >= 0)
        follower->watched = reading->watched;
    judge(follower->job, reading);
    if (follower->outdated)
        check_again(follower->job);
}

static void file_start(struct check_job *job)
{
    struct follower *follower = job->parameters;
    if (!follower->followers) {
        follower->followers = job->shared;
        follower->job = job;
        LIST_INSERT_HEAD(&follower->followers->all, follower, link);
    }
    struct reading reading = {.absent = follower->absent,
                              .since = follower->resets ? began : (struct timespec){0},
                              .inotify =
                                  follower->watched < 0 ? follower->followers->watch.fd : -1};
    const struct offload_call call = {follower->path, read_file, &reading, sizeof(reading)};
    job->phase = "waiting for the file system";
    follower->outdated = false;
    follower->reading = offload_start(job->loop, &call, on_read, follower);
    if (!follower->reading)
        check_end_errno(job, "open", errno);
}

static void file_cancel(struct check_job *job)
{
    struct follower *follower = job->parameters;
    if (root_commands_is_late() || !offload_hangs(follower->reading))
        job->silence = CHECK_UNDECIDED; /* the file is not to blame */
    offload_cancel(follower->reading);
    follower->reading = NULL;
}

static void file_free(void *parameters)
{
    struct follower *follower = parameters;
    if (follower->followers)
        LIST_REMOVE(follower, link);
    free(follower->path);
    free(follower);
}

static enum outcome file_parse(const struct lyd_node *config, struct check_target *target,
                               void **parameters, struct error *err)
{
    struct follower *follower = *parameters = xcalloc(1, sizeof(*follower));
    follower->watched = -1;
    follower->path = xstrdup(leaf_value(config, "path"));
    follower->name = strrchr(follower->path, '/') + 1;
    follower->weight = (int32_t)strtol(leaf_value(config, "weight"), NULL, 10);
    follower->reverse = leaf_flag(config, "reverse");
    follower->absent = leaf_flag(config, "absent");
    follower->initial = (int32_t)strtol(leaf_value(config, "initial"), NULL, 10);
    follower->resets = !follower->absent && leaf_flag(config, "initial-at-start");
    return DONE;
}

const struct checker file_checker = {
    .name = "file",
    .in_agent = true,
    .portless = true,
    .begin = followers_begin,
    .end = followers_end,
    .parse = file_parse,
    .free_parameters = file_free,
    .start = file_start,
    .cancel = file_cancel,
};
