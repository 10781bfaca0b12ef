#include "privilege/exchange.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

/*
 * The maximum size of a request that is sent inside the message. A longer request is passed in a
 * memfd. The kernel would accept messages of about three times this size.
 */
#define INLINE_MAX ((size_t)64 << 10)

/* An upper limit on the size of a request, well above any real one. */
#define REQUEST_MAX ((size_t)128 << 20)

struct request_head {
    /* the number of bytes that follow, or that are in the memfd (the first descriptor) */
    uint64_t size;
    uint64_t places; /* Bit i is set if the request's files[i] is passed with the message. */
};

struct answer_head {
    int64_t result, process;
    int32_t error, detail;
    uint64_t places;
};

/*
 * Pack the valid descriptors of an array together for sending, and set a bit in *places for the
 * index of each. Return their number.
 */
static size_t gather(const int *files, size_t count, int *gathered, uint64_t *places)
{
    size_t there = 0;
    for (size_t i = 0; i < count; i++) {
        if (files[i] < 0)
            continue;
        *places |= (uint64_t)1 << i;
        gathered[there++] = files[i];
    }
    return there;
}

/*
 * Undo gather(): put received descriptors back at their original indexes. If the number of
 * descriptors differs from the number of bits set in `places`, close them and return false.
 */
static bool spread(const int *gathered, size_t there, uint64_t places, int *files, size_t count)
{
    size_t used = 0;
    for (size_t i = 0; i < count; i++)
        files[i] = places >> i & 1 && used < there ? gathered[used++] : -1;
    if (used == there && (size_t)__builtin_popcountll(places) == there)
        return true;
    for (size_t i = 0; i < there; i++)
        close(gathered[i]);
    memset(files, -1, count * sizeof(*files));
    return false;
}

/* Create a memfd with these bytes. Return its descriptor, or -1 with errno set. */
static int file_of(const char *octets, size_t size)
{
    int fd = memfd_create("request", MFD_CLOEXEC);
    if (fd < 0 || (file_write(fd, octets, size) && !lseek(fd, 0, SEEK_SET)))
        return fd;
    int error = errno;
    close(fd);
    errno = error;
    return -1;
}

bool exchange_ask(int socket, const struct request *request)
{
    struct request_head head = {0};
    int files[REQUEST_FILES + 1];
    char *octets;
    size_t size;
    if (!request_write(request, &octets, &size)) {
        errno = ENOMEM;
        return false;
    }
    const bool in_file = size > INLINE_MAX;
    const struct iovec parts[] = {{&head, sizeof(head)}, {octets, size}};
    int fd = in_file ? file_of(octets, size) : -1;
    head.size = size;
    files[0] = fd;
    size_t count = gather(request->files, REQUEST_FILES, files + in_file, &head.places) + in_file;
    bool sent = (!in_file || fd >= 0) && message_send(socket, parts, 2 - in_file, files, count);
    int error = errno;
    if (fd >= 0)
        close(fd);
    free(octets);
    errno = error;
    return sent;
}

/*
 * Read a long request from its memfd, and close the descriptor. Only a regular file is accepted,
 * because anything else could block the reader.
 * @return The bytes, which the caller frees, or NULL if reading fails or the size is wrong.
 */
static char *read_octets(int fd, size_t size)
{
    char *octets = NULL;
    size_t read = 0;
    struct stat status;
    if (fstat(fd, &status) || !S_ISREG(status.st_mode) ||
        !file_read(fd, REQUEST_MAX, &octets, &read))
        octets = NULL;
    close(fd);
    if (octets && read == size)
        return octets;
    free(octets);
    return NULL;
}

int exchange_hear(int socket, char **octets, struct request *request)
{
    struct request_head head;
    int files[REQUEST_FILES + 1], *rest = files;
    size_t count = REQUEST_FILES + 1;
    char *text = malloc(INLINE_MAX);
    const struct iovec parts[] = {{&head, sizeof(head)}, {text, INLINE_MAX}};
    ssize_t size = text ? message_receive(socket, parts, 2, files, &count) : -1;
    if (size <= 0) {
        free(text);
        return (int)size;
    }
    bool whole = (size_t)size >= sizeof(head);
    if (whole && head.size > INLINE_MAX && count) {
        free(text);
        text = read_octets(*rest++, head.size);
        count--;
    } else {
        whole = whole && head.size == (size_t)size - sizeof(head);
    }
    int places[REQUEST_FILES];
    bool matched = spread(rest, count, whole ? head.places : 0, places, REQUEST_FILES);
    if (whole && matched && text && request_read(text, head.size, request)) {
        memcpy(request->files, places, sizeof(places));
        *octets = text;
        return 1;
    }
    for (size_t i = 0; i < REQUEST_FILES; i++)
        if (places[i] >= 0)
            close(places[i]);
    free(text);
    errno = EBADMSG;
    return -1;
}

bool exchange_answer(int socket, const struct answer *answer)
{
    struct answer_head head = {.result = answer->result,
                               .process = getpid(),
                               .error = answer->error,
                               .detail = answer->detail};
    const struct iovec part = {&head, sizeof(head)};
    int files[MESSAGE_FILES];
    size_t count = gather(answer->files, MESSAGE_FILES, files, &head.places);
    return message_send(socket, &part, 1, files, count);
}

bool exchange_learn(int socket, struct answer *answer)
{
    struct answer_head head;
    const struct iovec part = {&head, sizeof(head)};
    int files[MESSAGE_FILES];
    size_t count = MESSAGE_FILES;
    ssize_t size = message_receive(socket, &part, 1, files, &count);
    if (size == sizeof(head) && spread(files, count, head.places, answer->files, MESSAGE_FILES)) {
        answer->result = head.result;
        answer->process = (pid_t)head.process;
        answer->error = head.error;
        answer->detail = head.detail;
        return true;
    }
    errno = size < 0 && errno == EBADMSG ? EMFILE : ESRCH;
    return false;
}
