/*
 * Helpers for the privileged operations: run a function in another network namespace, and log
 * refusals.
 */
#include <ctype.h>
#include <errno.h>
#include <net/if.h>
#include <pthread.h>
#include <sched.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "base/namespace.h"
#include "privilege/operations.h"

struct visit {
    const char *path;
    int (*work)(void *arg);
    void *arg;
    int error;
};

static void *go(void *data)
{
    struct visit *visit = data;
    int fd = namespace_open(visit->path);
    /* setns() gives EINVAL if the file is not a network namespace. Report that as ENOENT. */
    visit->error = fd < 0 ? errno : !setns(fd, CLONE_NEWNET) ? 0 : errno == EINVAL ? ENOENT : errno;
    if (fd >= 0)
        close(fd);
    if (!visit->error)
        visit->error = visit->work(visit->arg);
    return NULL;
}

int privilege_visit(const char *path, int (*work)(void *arg), void *arg)
{
    struct visit visit = {.path = path, .work = work, .arg = arg};
    pthread_t thread;
    if (!path)
        return work(arg);
    if (*path != '/') {
        privilege_refuse(EINVAL, "enter the network namespace %s", path);
        return EINVAL;
    }
    int error = pthread_create(&thread, NULL, go, &visit);
    if (error)
        return error;
    pthread_join(thread, NULL);
    return visit.error;
}

int privilege_refuse(int number, const char *format, ...)
{
    char what[256];
    va_list values;
    va_start(values, format);
    vsnprintf(what, sizeof(what), format, values);
    va_end(values);
    log_error(AREA_AGENT, "refused to %s: %s", what,
              number == EINVAL ? "an argument is malformed" : "the agent has no reason to");
    errno = number;
    return -1;
}

bool privilege_is_interface(const char *name)
{
    size_t length = name ? strnlen(name, IF_NAMESIZE) : 0;
    if (!length || length == IF_NAMESIZE || !strcmp(name, ".") || !strcmp(name, ".."))
        return false;
    for (; *name; name++)
        if (*name == '/' || *name == ':' || isspace((unsigned char)*name))
            return false;
    return true;
}
