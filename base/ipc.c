#include "base/ipc.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/message.h"

/* The header that precedes a message's strings on the socket. */
struct head {
    uint32_t kind;
    uint32_t unused; /* Explicit padding, so that no uninitialised memory is sent. */
    int64_t number;
};

void ipc_begin(struct ipc_message *message, uint32_t kind, int64_t number)
{
    message->kind = kind;
    message->number = number;
    message->length = 0;
    for (size_t i = 0; i < IPC_FILES; i++)
        message->files[i] = -1;
}

bool ipc_add(struct ipc_message *message, const char *text)
{
    size_t size = strlen(text) + 1;
    if (size > sizeof(message->texts) - message->length)
        return false;
    memcpy(message->texts + message->length, text, size);
    message->length += size;
    return true;
}

bool ipc_send(int socket, const struct ipc_message *message)
{
    struct head head = {.kind = message->kind, .number = message->number};
    const struct iovec parts[] = {{&head, sizeof(head)}, {(char *)message->texts, message->length}};
    size_t count = 0;
    while (count < IPC_FILES && message->files[count] >= 0)
        count++;
    return message_send(socket, parts, 2, message->files, count);
}

int ipc_receive(int socket, struct ipc_message *message)
{
    struct head head;
    const struct iovec parts[] = {{&head, sizeof(head)}, {message->texts, sizeof(message->texts)}};
    size_t count = IPC_FILES;
    ipc_begin(message, 0, 0);
    ssize_t size = message_receive(socket, parts, 2, message->files, &count);
    if (size <= 0)
        return (int)size;
    bool whole = (size_t)size >= sizeof(head);
    size_t length = whole ? (size_t)size - sizeof(head) : 0;
    if (!whole || (length && message->texts[length - 1])) {
        ipc_close(message);
        errno = EBADMSG;
        return -1;
    }
    message->kind = head.kind;
    message->number = head.number;
    message->length = length;
    return 1;
}

const char *ipc_text(const struct ipc_message *message, size_t position)
{
    const char *text = message->texts, *end = text + message->length;
    while (text < end && position--)
        text += strlen(text) + 1;
    return text < end ? text : NULL;
}

void ipc_close(struct ipc_message *message)
{
    for (size_t i = 0; i < IPC_FILES; i++) {
        if (message->files[i] >= 0)
            close(message->files[i]);
        message->files[i] = -1;
    }
}

void ipc_send_probe(int socket)
{
    const struct head head = {.kind = IPC_PROBE};
    send(socket, &head, sizeof(head), MSG_DONTWAIT | MSG_NOSIGNAL);
}

bool ipc_is_probe(const void *octets)
{
    return !memcmp(octets, &(struct head){.kind = IPC_PROBE}, sizeof(struct head));
}
