#include "backends/ipvs/sync/inbox.h"

size_t sync_inbox_fill(struct sync_inbox *inbox, int fd)
{
    for (size_t i = 0; i < SYNC_INBOX_ROOM; i++) {
        inbox->vectors[i] = (struct iovec){inbox->datagrams[i], SYNC_INBOX_SIZE};
        inbox->headers[i].msg_hdr = (struct msghdr){.msg_name = &inbox->senders[i],
                                                    .msg_namelen = sizeof inbox->senders[i],
                                                    .msg_iov = &inbox->vectors[i],
                                                    .msg_iovlen = 1};
    }
    const int count = recvmmsg(fd, inbox->headers, SYNC_INBOX_ROOM, MSG_DONTWAIT, NULL);
    return count < 0 ? 0 : (size_t)count;
}
