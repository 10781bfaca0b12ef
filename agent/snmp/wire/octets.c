#include "agent/snmp/wire/octets.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/*
 * octets_clear() frees a buffer that has grown beyond this size, instead of keeping it for reuse.
 */
#define KEPT_MAX ((size_t)1 << 20)

void octets_clear(struct octets *octets)
{
    if (octets->room > KEPT_MAX)
        octets_free(octets);
    octets->length = octets->at = 0;
    octets->bad = false;
}

void octets_free(struct octets *octets)
{
    if (octets->data)
        explicit_bzero(octets->data, octets->room);
    free(octets->data);
    *octets = (struct octets){0};
}

/* Make room for `more` bytes. realloc() is avoided, because it could leave keys in freed memory. */
static bool grow(struct octets *octets, size_t more)
{
    size_t room = octets->room ? octets->room : 1024;
    if (octets->bad || more > OCTETS_MAX - octets->length)
        return false;
    while (room < octets->length + more)
        room *= 2;
    if (room == octets->room)
        return true;
    unsigned char *data = malloc(room);
    if (!data)
        return false;
    if (octets->data) {
        memcpy(data, octets->data, octets->length);
        explicit_bzero(octets->data, octets->length);
    }
    free(octets->data);
    octets->data = data;
    octets->room = room;
    return true;
}

static void put(struct octets *octets, const void *data, size_t length)
{
    if (octets->room - octets->length < length && !grow(octets, length))
        octets->bad = true;
    if (octets->bad || !length)
        return;
    memcpy(octets->data + octets->length, data, length);
    octets->length += length;
}

void octets_put(struct octets *octets, uint32_t number)
{
    put(octets, &number, sizeof(number));
}

void octets_put_data(struct octets *octets, const void *data, size_t length)
{
    octets_put(octets, (uint32_t)length);
    put(octets, data, length);
}

void octets_put_text(struct octets *octets, const char *text)
{
    octets_put_data(octets, text, text ? strlen(text) + 1 : 0);
}

/* Consume `length` bytes. If fewer are left, mark the buffer as bad and return NULL. */
static const unsigned char *get(struct octets *octets, size_t length)
{
    octets->bad = octets->bad || length > octets->length - octets->at;
    if (octets->bad)
        return NULL;
    const unsigned char *data = octets->data + octets->at;
    octets->at += length;
    return data;
}

uint32_t octets_get(struct octets *octets)
{
    uint32_t number = 0;
    const unsigned char *data = get(octets, sizeof(number));
    if (data)
        memcpy(&number, data, sizeof(number));
    return number;
}

const unsigned char *octets_get_data(struct octets *octets, size_t *length)
{
    *length = octets_get(octets);
    const unsigned char *data = *length ? get(octets, *length) : NULL;
    if (!data)
        *length = 0;
    return data;
}

char *octets_get_text(struct octets *octets)
{
    size_t length;
    const char *data = (const char *)octets_get_data(octets, &length);
    if (!data)
        return NULL;
    char *text = data[length - 1] ? NULL : strdup(data);
    octets->bad = octets->bad || !text;
    return text;
}

void octets_append(struct octets *octets, const struct octets *more)
{
    octets->length -= octets->at;
    if (octets->length)
        memmove(octets->data, octets->data + octets->at, octets->length);
    octets->at = 0;
    octets->bad = octets->bad || more->bad;
    put(octets, more->data + more->at, more->length - more->at);
}

/* --- messages --- */

/*
 * The maximum payload of one IPC message. One byte is reserved for the NUL that must terminate the
 * message's `texts` field.
 */
#define PART_MAX (IPC_TEXT_MAX - 1)

bool octets_send(int socket, const struct octets_head *head, const struct octets *octets,
                 struct ipc_message *message)
{
    size_t sent = 0;
    if (octets->bad) {
        errno = ENOMEM;
        return false;
    }
    do {
        size_t left = octets->length - sent, part = left < PART_MAX ? left : PART_MAX;
        ipc_begin(message, head->kind | (part < left ? OCTETS_MORE : 0), head->number);
        message->files[0] = sent ? -1 : head->file;
        if (part)
            memcpy(message->texts, octets->data + sent, part);
        message->texts[part] = '\0';
        message->length = part + 1;
        if (!ipc_send(socket, message))
            return false;
        sent += part;
    } while (sent < octets->length);
    return true;
}

int octets_receive(int socket, struct octets_head *head, struct octets *octets,
                   struct ipc_message *message)
{
    int got = ipc_receive(socket, message);
    if (got <= 0)
        return got;
    /*
     * Liveness probes are sent by another thread, so a probe can arrive between two parts of a
     * message.
     */
    if (message->kind == IPC_PROBE) {
        ipc_close(message);
        head->file = -1;
        if (octets->length)
            return 2;
        *head = (struct octets_head){.kind = IPC_PROBE, .file = -1};
        return 1;
    }
    uint32_t kind = message->kind & ~OCTETS_MORE;
    /* Discard an incomplete earlier message. Its sender may have exited in the middle of it. */
    if (octets->length && (head->kind != kind || head->number != message->number))
        octets_clear(octets);
    head->kind = kind;
    head->number = message->number;
    head->file = message->files[0];
    message->files[0] = -1;
    ipc_close(message);
    if (message->length)
        put(octets, message->texts, message->length - 1);
    return message->kind & OCTETS_MORE ? 2 : 1;
}
