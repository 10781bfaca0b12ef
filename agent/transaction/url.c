/*
 * Configurations in files that a client names by URL.
 */
#include "agent/transaction/url.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent/datastore/document.h"
#include "agent/datastore/lookup.h"
#include "agent/transaction/transaction.h"
#include "base/file.h"

#define TEMPORARY ".noria.new"
#define NAME_MOST 255

/* One writer at a time, because of the temporary file. */
static pthread_mutex_t writing = PTHREAD_MUTEX_INITIALIZER;

/* A file that was found: its folder is open, its name is the last one of the URL. */
struct place {
    const char *url;
    int folder;
    char *path; /* of all names, decoded; owned */
    const char *name;
};

static enum outcome refuse_url(struct error *err, enum error_tag tag, const char *url,
                               const char *why)
{
    refuse(err, tag, NULL, "%.200s: %s", url, why);
    if (err && !err->element)
        err->element = xstrdup("url");
    return REFUSED;
}

/* What went wrong with a file, as the asker's fault where it is. */
static enum outcome refuse_file(struct error *err, const struct place *place, int reason)
{
    switch (reason) {
    case ENOENT:
        return refuse_url(err, TAG_DATA_MISSING, place->url,
                          "there is no such file or folder below the url-directory.");
    case ELOOP:
    case ENOTDIR:
    case EISDIR:
    case ENXIO:
        return refuse_url(err, TAG_INVALID_VALUE, place->url,
                          "only regular files can be named, and no links.");
    case EFBIG:
        return refuse_url(err, TAG_RESOURCE_DENIED, place->url, "the file is too large.");
    default:
        return fail(err, TAG_OPERATION_FAILED, NULL, "%.200s: %s.", place->url, strerror(reason));
    }
}

static int hex(char c)
{
    return isdigit((unsigned char)c) ? c - '0' : tolower((unsigned char)c) - 'a' + 10;
}

/* The path of a URL without its first slash, %XX decoded, or NULL. */
static char *decode(const char *path)
{
    AUTO_FREE char *decoded = xmalloc(strlen(path) + 1);
    char *to = decoded;
    for (; *path; path++) {
        char c = *path;
        if (c == '%') {
            if (!isxdigit((unsigned char)path[1]) || !isxdigit((unsigned char)path[2]))
                return NULL;
            c = (char)(hex(path[1]) << 4 | hex(path[2]));
            path += 2;
            if (c == '/')
                return NULL;
        } else if (c == '?' || c == '#') {
            return NULL;
        }
        if ((unsigned char)c < ' ' || c == 127)
            return NULL;
        *to++ = c;
    }
    *to = '\0';
    return TAKE(decoded);
}

/* RFC 8089: file:/path, file:///path, file://localhost/path. */
static const char *path_of(const char *url)
{
    static const char *const beginnings[] = {"file:///", "file://localhost/", "file:/"};
    for (size_t i = 0; i < 3; i++)
        if (!strncasecmp(url, beginnings[i], strlen(beginnings[i])))
            return url + strlen(beginnings[i]);
    return NULL;
}

static bool names_are_plain(const char *path)
{
    for (;; path++) {
        size_t length = strcspn(path, "/");
        if (!length || length > NAME_MOST || *path == '.')
            return false;
        path += length;
        if (!*path)
            return true;
    }
}

static enum outcome open_root(const char *folder, bool make, const struct place *place, int *fd,
                              struct error *err)
{
    struct stat st;
    if (make && mkdir(folder, 0700) && errno != EEXIST)
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot make the url-directory %s: %s.",
                    folder, strerror(errno));
    *fd = open(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (*fd < 0 && errno == ENOENT)
        return refuse_file(err, place, ENOENT);
    if (*fd < 0 || fstat(*fd, &st))
        return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot open the url-directory %s: %s.",
                    folder, strerror(errno));
    if (st.st_uid == geteuid() && !(st.st_mode & 022))
        return DONE;
    return fail(err, TAG_OPERATION_FAILED, NULL,
                "The url-directory %s is not used: others can write there (it must belong to the "
                "agent's user, with mode 0755 or less).",
                folder);
}

/* Go down name by name: no name is "..", and no link is followed, so it never leaves the root. */
static enum outcome descend(struct place *place, struct error *err)
{
    char *name = place->path, *slash;
    for (; (slash = strchr(name, '/')); name = slash + 1) {
        *slash = '\0';
        int next = openat(place->folder, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        int reason = errno;
        close(place->folder);
        place->folder = next;
        if (next < 0)
            return refuse_file(err, place, reason);
    }
    place->name = name;
    return DONE;
}

static void leave(struct place *place)
{
    if (place->folder >= 0)
        close(place->folder);
    free(place->path);
}

static enum outcome find(struct agent *agent, const char *url, bool make, struct place *place,
                         struct error *err)
{
    *place = (struct place){.url = url, .folder = -1};
    const char *path = path_of(url);
    if (!path)
        return refuse_url(err, TAG_INVALID_VALUE, url,
                          "only file:///NAME can be used here (capability url, scheme file).");
    place->path = decode(path);
    if (!place->path || !names_are_plain(place->path))
        return refuse_url(err, TAG_INVALID_VALUE, url,
                          "names of files and folders must not be empty or begin with a dot, "
                          "and hold no control characters.");
    AUTO_SNAPSHOT struct snapshot *running = agent_configured(agent);
    const char *folder = leaf_value(
        lookup_container(agent->schema, running, "/noria-agent:netconf-server"), "url-directory");
    const enum outcome outcome =
        folder ? open_root(folder, make, place, &place->folder, err) : fail_memory(err);
    return outcome == DONE ? descend(place, err) : outcome;
}

static enum outcome check_regular(const struct place *place, bool must_be, struct error *err)
{
    struct stat st;
    if (fstatat(place->folder, place->name, &st, AT_SYMLINK_NOFOLLOW))
        return errno == ENOENT && !must_be ? DONE : refuse_file(err, place, errno);
    return S_ISREG(st.st_mode) ? DONE : refuse_file(err, place, ELOOP);
}

static enum outcome read_octets(const struct place *place, char **octets, size_t *size,
                                struct error *err)
{
    struct stat st;
    /* Not to wait where a pipe was put. */
    AUTO_CLOSE int fd = openat(place->folder, place->name,
                               O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (fd < 0)
        return refuse_file(err, place, errno);
    if (fstat(fd, &st) || !S_ISREG(st.st_mode))
        return refuse_file(err, place, ELOOP);
    return file_read(fd, URL_FILE_MAX, octets, size) ? DONE : refuse_file(err, place, errno);
}

enum outcome url_read(struct agent *agent, const char *url, struct lyd_node **owner,
                      struct lyd_node **config, struct error *err)
{
    CLEANUP(leave) struct place place = {.folder = -1};
    AUTO_FREE char *octets = NULL;
    size_t size = 0;
    *owner = NULL;
    enum outcome outcome = find(agent, url, false, &place, err);
    if (outcome == DONE)
        outcome = read_octets(&place, &octets, &size, err);
    if (outcome == DONE)
        outcome = document_read(agent->schema, octets, size, owner, config, err);
    return outcome;
}

enum outcome url_write(struct agent *agent, const char *url, const char *xml, size_t size,
                       struct error *err)
{
    CLEANUP(leave) struct place place = {.folder = -1};
    enum outcome outcome = find(agent, url, true, &place, err);
    if (outcome == DONE)
        outcome = check_regular(&place, false, err);
    if (outcome == DONE) {
        pthread_mutex_lock(&writing);
        if (!file_replace(place.folder, place.name, TEMPORARY, xml, size))
            outcome = refuse_file(err, &place, errno);
        pthread_mutex_unlock(&writing);
    }
    return outcome;
}

enum outcome url_delete(struct agent *agent, const char *url, struct error *err)
{
    CLEANUP(leave) struct place place = {.folder = -1};
    enum outcome outcome = find(agent, url, false, &place, err);
    if (outcome == DONE)
        outcome = check_regular(&place, true, err);
    if (outcome == DONE && !file_remove(place.folder, place.name))
        outcome = refuse_file(err, &place, errno);
    return outcome;
}
