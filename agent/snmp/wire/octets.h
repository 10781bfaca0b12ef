/*
 * Octets: what the agent and noria-snmp write into a message and read from it, field by field.
 *
 * A reader need not trust the writer: behind the first field that is not whole, all are empty and
 * the message is bad. Messages of any length up to OCTETS_MAX travel as messages (ipc.h). On one
 * thread at a time.
 */
#ifndef NORIA_SNMP_WIRE_OCTETS_H
#define NORIA_SNMP_WIRE_OCTETS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/ipc.h"

/** The longest message: a request of 1 MiB in BER is longer here. */
#define OCTETS_MAX ((size_t)32 << 20)

/** A message; zero-initialise before use. */
struct octets {
    unsigned char *data; /**< Owned. */
    size_t length, room;
    size_t at; /**< Where reading goes on. */
    bool bad;  /**< It lacks something: there was no memory, or it was not as expected. */
};

/** Forget the content, and keep the room unless it is large. */
void octets_clear(struct octets *octets);

/** Overwrite and free what it owns. */
void octets_free(struct octets *octets);

/** Add a number. */
void octets_put(struct octets *octets, uint32_t number);

/** Add data, with its length. */
void octets_put_data(struct octets *octets, const void *data, size_t length);

/** Add a text; NULL is legal. */
void octets_put_text(struct octets *octets, const char *text);

/** Read a number; 0 if there is none. */
uint32_t octets_get(struct octets *octets);

/** Read data. @return Borrowed, not aligned; NULL if there is none, and then of no length. */
const unsigned char *octets_get_data(struct octets *octets, size_t *length);

/** Read a text. @return To be freed; NULL if there is none, or no memory, which makes it bad. */
char *octets_get_text(struct octets *octets);

/** Have what is left to be read of one message follow that of another one. */
void octets_append(struct octets *octets, const struct octets *more);

/** What tells messages apart. */
struct octets_head {
    uint32_t kind; /**< As the two processes agree; below OCTETS_MORE. */
    int64_t number;
    int file; /**< That comes with it, or -1. Received, it is the caller's to close. */
};

/** Marks messages that others of the same message follow. */
#define OCTETS_MORE UINT32_C(0x80000000)

/** Send a message. @param message To work with. @return false with errno. */
bool octets_send(int socket, const struct octets_head *head, const struct octets *octets,
                 struct ipc_message *message);

/**
 * Receive a message, or a part of it.
 * @param[in,out] head As it was left by the part before.
 * @param[in,out] octets Cleared before the first part of a message.
 * @return 1: the message is whole; 2: more is to come; 0 and -1 as ipc_receive().
 */
int octets_receive(int socket, struct octets_head *head, struct octets *octets,
                   struct ipc_message *message);

#endif
