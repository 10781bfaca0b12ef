/*
 * Reads many datagrams of a socket by one system call. An inbox belongs to one thread.
 */
#ifndef NORIA_IPVS_SYNC_INBOX_H
#define NORIA_IPVS_SYNC_INBOX_H

#include <stdint.h>
#include <sys/socket.h>

#include "base/ip_address.h"

/** The most datagrams of one reading. */
#define SYNC_INBOX_ROOM 32

/** The most octets of one. A datagram has at most 255 entries, and one of IPv6 takes 72 octets. */
#define SYNC_INBOX_SIZE 20480

/** The datagrams of the last reading. It needs no initialisation. */
struct sync_inbox {
    struct mmsghdr headers[SYNC_INBOX_ROOM]; /**< `msg_len` is the size of a datagram. */
    struct iovec vectors[SYNC_INBOX_ROOM];
    union socket_address senders[SYNC_INBOX_ROOM];
    uint8_t datagrams[SYNC_INBOX_ROOM][SYNC_INBOX_SIZE];
};

/** Read without waiting. Return the number of datagrams, which is 0 after an error. */
size_t sync_inbox_fill(struct sync_inbox *inbox, int fd);

#endif
