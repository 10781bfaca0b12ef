#include "agent/program/node_file.h"

#include <errno.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/offload.h"
#include "privilege/privilege.h"

FILE *node_file_open(const char *path)
{
    AUTO_CLOSE int fd = privilege_open_file(path);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
    if (file)
        fd = -1; /* the stream owns it */
    return file;
}

bool node_file_stat_blocking(const char *path, struct stat *status)
{
    AUTO_CLOSE const int fd = privilege_find_file(path);
    return fd >= 0 && !fstat(fd, status);
}

bool node_file_system_stat_blocking(const char *path, struct statfs64 *status)
{
    AUTO_CLOSE const int fd = privilege_find_file(path);
    return fd >= 0 && !fstatfs64(fd, status);
}

int node_file_watch_blocking(int inotify, const char *path, unsigned events)
{
    char same[40];
    AUTO_CLOSE const int fd = privilege_find_file(path);
    if (fd < 0)
        return -1;
    snprintf(same, sizeof(same), "/proc/self/fd/%d", fd);
    return inotify_add_watch(inotify, same, events);
}

ssize_t node_file_read_blocking(const char *path, char *text, size_t size)
{
    AUTO_CLOSE const int fd = privilege_open_file(path);
    const ssize_t length = fd < 0 ? -1 : read(fd, text, size - 1);
    text[length < 0 ? 0 : length] = '\0';
    return length;
}

/* The variants with a timeout. */

enum question { READ, STAT, SYSTEM_STAT };

struct inquiry {
    enum question question;
    ssize_t result;
    int error;
    union {
        char text[NODE_FILE_READ_SIZE];
        struct stat file;
        struct statfs64 system;
    } answer;
};

static void inquire(const char *path, void *data)
{
    struct inquiry *inquiry = data;
    if (inquiry->question == READ)
        inquiry->result = node_file_read_blocking(path, inquiry->answer.text, NODE_FILE_READ_SIZE);
    else if (inquiry->question == STAT)
        inquiry->result = node_file_stat_blocking(path, &inquiry->answer.file) ? 0 : -1;
    else
        inquiry->result = node_file_system_stat_blocking(path, &inquiry->answer.system) ? 0 : -1;
    inquiry->error = errno;
}

static ssize_t ask(enum question question, const char *path, void *answer, size_t size)
{
    struct inquiry inquiry = {.question = question, .result = -1};
    const struct offload_call call = {path, inquire, &inquiry, sizeof(inquiry)};
    if (offload_wait(&call, OFFLOAD_MS, NULL))
        errno = inquiry.error;
    memcpy(answer, &inquiry.answer, size);
    explicit_bzero(&inquiry.answer, size); /* may hold a password */
    return inquiry.result;
}

ssize_t node_file_read(const char *path, char text[NODE_FILE_READ_SIZE])
{
    return ask(READ, path, text, NODE_FILE_READ_SIZE);
}

bool node_file_stat(const char *path, struct stat *status)
{
    return !ask(STAT, path, status, sizeof(*status));
}

bool node_file_system_stat(const char *path, struct statfs64 *status)
{
    return !ask(SYSTEM_STAT, path, status, sizeof(*status));
}
