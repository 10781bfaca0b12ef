/*
 * Messages between two processes of Noria, over a socket of AF_UNIX that keeps messages whole
 * (SOCK_SEQPACKET): a kind, a number, some texts, and descriptors of files.
 *
 * Whoever receives a message need not trust the sender: what is too long or cut off is an error, a
 * text that is missing is NULL, and descriptors beyond IPC_FILES are closed by the kernel. A
 * message is used by one thread at a time.
 */
#ifndef NORIA_IPC_H
#define NORIA_IPC_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** All texts of a message together, with their ending zeros. */
#define IPC_TEXT_MAX ((size_t)64 << 10)

/** Descriptors that one message takes along. */
#define IPC_FILES 2

/** A message. */
struct ipc_message {
    uint32_t kind; /**< What it is about, as the two processes agree. */
    int64_t number;
    size_t length;        /**< Of texts. */
    int files[IPC_FILES]; /**< -1: none. Received ones are the caller's to close. */
    char texts[IPC_TEXT_MAX];
};

/** Begin a message without texts and files. */
void ipc_begin(struct ipc_message *message, uint32_t kind, int64_t number);

/** Add a text. @return false if there is no room for it. */
bool ipc_add(struct ipc_message *message, const char *text);

/** Send a message; files stay the caller's. @return false with errno. */
bool ipc_send(int socket, const struct ipc_message *message);

/**
 * Wait for a message.
 * @return 1: there is one; 0: the other process has closed its end; -1 with errno: EBADMSG for what
 *         is no whole message.
 */
int ipc_receive(int socket, struct ipc_message *message);

/** A text of a message by its position, from 0 on. @return Borrowed; NULL if there is none. */
const char *ipc_text(const struct ipc_message *message, size_t position);

/** Close the files of a received message. */
void ipc_close(struct ipc_message *message);

/** The kind of a probe: its receiver takes it from the socket, and ignores it. */
#define IPC_PROBE UINT32_MAX

/** Send a probe, if the socket has room. */
void ipc_send_probe(int socket);

/** Whether a message in a socket is a probe. @param octets Its first 16 at least. */
bool ipc_is_probe(const void *octets);

#endif
