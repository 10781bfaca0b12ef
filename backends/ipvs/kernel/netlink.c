#include "backends/ipvs/kernel/netlink.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <netlink/attr.h>
#include <netlink/errno.h>
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>
#include <netlink/socket.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/alloc.h"
#include "privilege/privilege.h"

#define RECEIVE_SIZE (64 * 1024) /* a dump comes in messages of 32 KiB at most */
#define RECEIVE_COUNT 2          /* of one system call: a short dump and its end */
#define SEND_SIZE (32 * 1024)    /* of one system call; a request has 230 octets at most */
#define SILENCE_SECONDS 5        /* the kernel answers at once, or it never will */

static int errno_of(int nl_error)
{
    switch (nl_error < 0 ? -nl_error : nl_error) {
    case NLE_SUCCESS:
        return 0;
    case NLE_OBJ_NOTFOUND:
        return ENOENT;
    case NLE_NOMEM:
        return ENOMEM;
    case NLE_PERM:
    case NLE_NOACCESS:
        return EPERM;
    case NLE_AF_NOSUPPORT:
        return EAFNOSUPPORT;
    default:
        return EIO;
    }
}

/* @param fd Owned, also after an error. */
static int begin(struct ipvs_socket *sock, int fd)
{
    struct timeval silence = {.tv_sec = SILENCE_SECONDS};
    int one = 1;

    sock->sock = allocated(nl_socket_alloc());
    int error = errno_of(nl_socket_set_fd(sock->sock, NETLINK_GENERIC, fd));
    if (error) {
        close(fd);
        return error;
    }
    sock->fd = fd;
    if (setsockopt(sock->fd, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence) < 0)
        return errno;
    /* For the better: acks without a copy of the request. */
    setsockopt(sock->fd, SOL_NETLINK, NETLINK_CAP_ACK, &one, sizeof one);
    /* By name, for which the kernel loads the module (alias net-pf-16-proto-16-family-IPVS). */
    sock->family = genl_ctrl_resolve(sock->sock, IPVS_GENL_NAME);
    return sock->family < 0 ? errno_of(sock->family) : 0;
}

/* Make the last request longer. @return The new octets, with zeros in the padding; or NULL. */
static void *extend(struct ipvs_socket *sock, size_t size)
{
    const size_t padded = NLMSG_ALIGN(size);
    char *room = sock->batch + sock->batched;
    sock->overrun = sock->overrun || padded > SEND_SIZE - sock->batched;
    if (sock->overrun)
        return NULL;
    memset(room + padded - NLMSG_ALIGNTO, 0, NLMSG_ALIGNTO);
    sock->batched += padded;
    ((struct nlmsghdr *)(sock->batch + sock->request))->nlmsg_len =
        (uint32_t)(sock->batched - sock->request);
    return room;
}

void ipvs_request_begin(struct ipvs_socket *sock, int command, int flags)
{
    sock->request = sock->batched;
    struct nlmsghdr *header = extend(sock, NLMSG_HDRLEN + GENL_HDRLEN);
    if (!header)
        return;
    *header = (struct nlmsghdr){.nlmsg_len = header->nlmsg_len,
                                .nlmsg_type = (uint16_t)sock->family,
                                .nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags),
                                .nlmsg_seq = ++sock->sequence,
                                .nlmsg_pid = nl_socket_get_local_port(sock->sock)};
    *(struct genlmsghdr *)NLMSG_DATA(header) =
        (struct genlmsghdr){.cmd = (uint8_t)command, .version = IPVS_GENL_VERSION};
}

void ipvs_put(struct ipvs_socket *sock, int type, const void *data, size_t size)
{
    struct nlattr *attribute = extend(sock, NLA_HDRLEN + size);
    if (!attribute)
        return;
    *attribute = (struct nlattr){(uint16_t)(NLA_HDRLEN + size), (uint16_t)type};
    memcpy(attribute + 1, data, size);
}

size_t ipvs_nest_begin(struct ipvs_socket *sock, int type)
{
    const size_t nest = sock->batched;
    ipvs_put(sock, type | NLA_F_NESTED, "", 0);
    return nest;
}

void ipvs_nest_end(struct ipvs_socket *sock, size_t nest)
{
    if (!sock->overrun)
        ((struct nlattr *)(sock->batch + nest))->nla_len = (uint16_t)(sock->batched - nest);
}

int ipvs_send(struct ipvs_socket *sock)
{
    const size_t length = sock->batched;
    const bool overrun = sock->overrun;
    ssize_t sent;
    sock->batched = 0;
    sock->overrun = false;
    if (overrun)
        return EMSGSIZE;
    do
        sent = send(sock->fd, sock->batch, length, 0);
    while (sent < 0 && errno == EINTR);
    return sent < 0 ? errno : 0;
}

/* Hand what answers a request from number first on to a function, until that fails. */
static int hand_on(const struct ipvs_socket *sock, char *data, int length, uint32_t first,
                   ipvs_answer_fn answer, void *arg)
{
    int error = 0;
    struct nlmsghdr *msg = (struct nlmsghdr *)data;
    for (; nlmsg_ok(msg, length) && !error; msg = nlmsg_next(msg, &length)) {
        if (msg->nlmsg_seq - first <= sock->sequence - first)
            error = answer(msg, arg);
    }
    return error;
}

/*
 * A dump ends with a datagram of its own, which is there as soon as the one before has been taken:
 * to take two in one call saves a third of the calls where there are many short dumps.
 */
int ipvs_receive(struct ipvs_socket *sock, uint32_t first, ipvs_answer_fn answer, void *data)
{
    struct iovec parts[RECEIVE_COUNT];
    struct mmsghdr heads[RECEIVE_COUNT] = {0};
    int count, error = 0;
    for (size_t i = 0; i < RECEIVE_COUNT; i++) {
        parts[i] = (struct iovec){sock->buffer + i * RECEIVE_SIZE, RECEIVE_SIZE};
        heads[i].msg_hdr = (struct msghdr){.msg_iov = &parts[i], .msg_iovlen = 1};
    }
    do
        count = recvmmsg(sock->fd, heads, RECEIVE_COUNT, MSG_WAITFORONE, NULL);
    while (count < 0 && errno == EINTR);
    if (count < 0)
        return errno == EAGAIN ? ETIMEDOUT : errno;
    for (int i = 0; i < count && !error; i++)
        error = hand_on(sock, parts[i].iov_base, (int)heads[i].msg_len, first, answer, data);
    return error;
}

int ipvs_error_in(struct nlmsghdr *msg)
{
    const struct nlmsgerr *body = nlmsg_data(msg);
    if (nlmsg_datalen(msg) < (int)sizeof body->error)
        return EBADMSG;
    return -body->error;
}

/* What a dump is read into. */
struct dump {
    ipvs_answer_fn take;
    void *data;
    bool done;
};

static int take_dumped(struct nlmsghdr *msg, void *data)
{
    struct dump *dump = data;
    int error = 0;

    if (msg->nlmsg_type == NLMSG_DONE || msg->nlmsg_type == NLMSG_ERROR) {
        dump->done = true;
        if (msg->nlmsg_type == NLMSG_ERROR || nlmsg_datalen(msg) >= (int)sizeof(int))
            error = ipvs_error_in(msg); /* DONE starts with the same number */
    } else if (msg->nlmsg_type >= NLMSG_MIN_TYPE) {
        error = dump->take(msg, dump->data);
    }
    return error;
}

int ipvs_dump(struct ipvs_socket *sock, ipvs_answer_fn take, void *data)
{
    int error = ipvs_send(sock);
    struct dump dump = {.take = take, .data = data};
    while (!error && !dump.done)
        error = ipvs_receive(sock, sock->sequence, take_dumped, &dump);
    return error;
}

/* The one answer to a request. */
static int take_one(struct nlmsghdr *msg, void *data)
{
    struct dump *one = data;
    if (one->done)
        return 0;
    one->done = true;
    if (msg->nlmsg_type == NLMSG_ERROR)
        return ipvs_error_in(msg);
    return one->take ? one->take(msg, one->data) : 0;
}

int ipvs_ask(struct ipvs_socket *sock, ipvs_answer_fn take, void *data)
{
    int error = ipvs_send(sock);
    struct dump one = {.take = take, .data = data};
    while (!error && !one.done)
        error = ipvs_receive(sock, sock->sequence, take_one, &one);
    return error;
}

/* -- Opening ---------------------------------------------------------------------------------- */

static int take_info(struct nlmsghdr *msg, void *data)
{
    struct ipvs_info *info = data;
    struct nlattr *attrs[IPVS_INFO_ATTR_MAX + 1];
    if (!genlmsg_valid_hdr(msg, 0) || genlmsg_parse(msg, 0, attrs, IPVS_INFO_ATTR_MAX, NULL) < 0)
        return EBADMSG;
    if (attrs[IPVS_INFO_ATTR_VERSION])
        info->version = nla_get_u32(attrs[IPVS_INFO_ATTR_VERSION]);
    if (attrs[IPVS_INFO_ATTR_CONN_TAB_SIZE])
        info->connection_table_size = nla_get_u32(attrs[IPVS_INFO_ATTR_CONN_TAB_SIZE]);
    return 0;
}

/* Who may not ask for this may ask for nothing. */
int ipvs_read_info(struct ipvs_socket *sock)
{
    ipvs_request_begin(sock, IPVS_CMD_GET_INFO, 0);
    int error = ipvs_ask(sock, take_info, &sock->info);
    return error == EACCES ? EPERM : error;
}

int ipvs_open(const char *path, struct ipvs_socket **opened, bool *entered)
{
    int fd = privilege_open_netlink(path, NETLINK_GENERIC, 0);
    *opened = NULL;
    if (entered)
        *entered = fd >= 0;
    if (fd < 0)
        return errno;
    struct ipvs_socket *sock = xcalloc(1, sizeof *sock);
    sock->fd = -1;
    sock->buffer = xmalloc((size_t)RECEIVE_COUNT * RECEIVE_SIZE);
    sock->batch = xmalloc(SEND_SIZE);
    int error = begin(sock, fd);
    if (!error)
        error = ipvs_read_info(sock);
    if (error)
        ipvs_close(sock);
    else
        *opened = sock;
    return error;
}

void ipvs_close(struct ipvs_socket *sock)
{
    if (!sock)
        return;
    nl_socket_free(sock->sock);
    free(sock->buffer);
    free(sock->batch);
    free(sock);
}
