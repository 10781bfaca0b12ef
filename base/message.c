#include "base/message.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The control buffer for the descriptors, aligned as the kernel requires. */
union control {
    struct cmsghdr head;
    char room[CMSG_SPACE(MESSAGE_FILES * sizeof(int))];
};

bool message_send(int socket, const struct iovec *parts, size_t part_count, const int *files,
                  size_t file_count)
{
    union control control = {0};
    struct msghdr message = {.msg_iov = (struct iovec *)parts, .msg_iovlen = part_count};
    if (file_count > MESSAGE_FILES) {
        errno = EMSGSIZE;
        return false;
    }
    if (file_count) {
        message.msg_control = &control;
        message.msg_controllen = CMSG_SPACE(file_count * sizeof(int));
        struct cmsghdr *head = CMSG_FIRSTHDR(&message);
        head->cmsg_level = SOL_SOCKET;
        head->cmsg_type = SCM_RIGHTS;
        head->cmsg_len = CMSG_LEN(file_count * sizeof(int));
        memcpy(CMSG_DATA(head), files, file_count * sizeof(int));
    }
    ssize_t sent;
    do
        sent = sendmsg(socket, &message, MSG_NOSIGNAL);
    while (sent < 0 && errno == EINTR);
    return sent >= 0;
}

/* Copy the received descriptors into `files`, and return their number. */
static size_t take_files(struct msghdr *message, int *files)
{
    struct cmsghdr *head = CMSG_FIRSTHDR(message);
    if (!head || head->cmsg_level != SOL_SOCKET || head->cmsg_type != SCM_RIGHTS)
        return 0;
    memcpy(files, CMSG_DATA(head), head->cmsg_len - CMSG_LEN(0));
    return (head->cmsg_len - CMSG_LEN(0)) / sizeof(int);
}

ssize_t message_receive(int socket, const struct iovec *parts, size_t part_count, int *files,
                        size_t *file_count)
{
    union control control;
    size_t room = *file_count < MESSAGE_FILES ? *file_count : MESSAGE_FILES;
    struct msghdr message = {.msg_iov = (struct iovec *)parts,
                             .msg_iovlen = part_count,
                             .msg_control = &control,
                             .msg_controllen = CMSG_LEN(room * sizeof(int))};
    ssize_t size;
    *file_count = 0;
    do
        size = recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    while (size < 0 && errno == EINTR);
    if (size <= 0)
        return size;
    *file_count = take_files(&message, files);
    if (!(message.msg_flags & (MSG_TRUNC | MSG_CTRUNC)))
        return size;
    while (*file_count)
        close(files[--*file_count]);
    errno = EBADMSG;
    return -1;
}
