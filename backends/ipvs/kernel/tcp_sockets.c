#include "backends/ipvs/kernel/tcp_sockets.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "backends/ipvs/kernel/rtnetlink.h"
#include "base/cleanup.h"
#include "base/milliseconds.h"
#include "privilege/privilege.h"

#define STATES                                                                                     \
    (1U << TCP_LISTEN | 1U << TCP_ESTABLISHED | 1U << TCP_FIN_WAIT1 | 1U << TCP_FIN_WAIT2 |        \
     1U << TCP_CLOSE_WAIT | 1U << TCP_LAST_ACK | 1U << TCP_CLOSING)

struct listing {
    int64_t deadline;
    ipvs_tcp_take take;
    void *arg;
};

static struct ip_address read_local_address(const struct inet_diag_msg *entry)
{
    const uint32_t *words = entry->id.idiag_src;
    if (entry->idiag_family == AF_INET6 && !words[0] && !words[1] && words[2] == htonl(0xffff))
        return ip_of_octets(AF_INET, &words[3]);
    return ip_of_octets(entry->idiag_family, words);
}

static int take_socket(int fd, const struct nlmsghdr *msg, void *data)
{
    const struct listing *listing = data;
    const struct inet_diag_msg *entry = nlmsg_data(msg);
    struct tcp_info info = {0};
    nla_memcpy(&info, nlmsg_find_attr((struct nlmsghdr *)msg, sizeof *entry, INET_DIAG_INFO),
               sizeof info);
    const struct ipvs_tcp_socket tcp = {
        .address = read_local_address(entry),
        .port = ntohs(entry->id.idiag_sport),
        .listens = entry->idiag_state == TCP_LISTEN,
        .idle_seconds = MIN(info.tcpi_last_data_recv, info.tcpi_last_ack_recv) / 1000};
    /* A socket that its program has closed matters only while it has more to send than its FIN. */
    const bool closed = !entry->idiag_inode && entry->idiag_state != TCP_ESTABLISHED;
    if (tcp.listens || !closed || entry->idiag_wqueue > 1)
        listing->take(listing->arg, &tcp);
    return milliseconds_now() > listing->deadline ? E2BIG : 0;
}

int ipvs_list_tcp_sockets(int64_t limit_ms, ipvs_tcp_take take, void *arg)
{
    struct listing listing = {milliseconds_now() + limit_ms, take, arg};
    struct inet_diag_req_v2 request = {.sdiag_family = AF_INET,
                                       .sdiag_protocol = IPPROTO_TCP,
                                       .idiag_ext = 1 << (INET_DIAG_INFO - 1),
                                       .idiag_states = STATES};
    AUTO_CLOSE int fd = privilege_open_netlink(NULL, NETLINK_SOCK_DIAG, 0);
    if (fd < 0)
        return errno;
    const int error =
        ipvs_route_dump(fd, SOCK_DIAG_BY_FAMILY, &request, sizeof request, take_socket, &listing);
    if (error)
        return error;
    request.sdiag_family = AF_INET6;
    return ipvs_route_dump(fd, SOCK_DIAG_BY_FAMILY, &request, sizeof request, take_socket,
                           &listing);
}

/* A line has "src=A dst=B sport=N dport=N" twice: for the client's packets, and for the replies. */
static bool parse_translation(const char *line, struct ipvs_tcp_socket *tcp)
{
    char address[INET6_ADDRSTRLEN], target[INET6_ADDRSTRLEN], port[6], target_port[6];
    const char *request = strstr(line, " ESTABLISHED ") ? strstr(line, " dst=") : NULL;
    const char *reply = request ? strstr(request, " src=") : NULL;
    if (!reply || sscanf(request, " dst=%45s %*s dport=%5s", address, port) != 2 ||
        sscanf(reply, " src=%45s %*s sport=%5s", target, target_port) != 2)
        return false;
    tcp->port = (uint16_t)strtoul(port, NULL, 10);
    return ip_parse(address, &tcp->address) && ip_parse(target, &tcp->target) &&
           (!ip_equal(tcp->address, tcp->target) || strcmp(port, target_port) != 0);
}

int ipvs_list_tcp_translations(int64_t limit_ms, ipvs_tcp_take take, void *arg)
{
    const int64_t deadline = milliseconds_now() + limit_ms;
    AUTO_FCLOSE FILE *list = fopen("/proc/net/nf_conntrack", "re");
    if (!list)
        return errno;
    for (char line[1024]; fgets(line, sizeof line, list);) {
        struct ipvs_tcp_socket tcp = {0};
        if (parse_translation(line, &tcp))
            take(arg, &tcp);
        if (milliseconds_now() > deadline)
            return E2BIG;
    }
    return ferror(list) ? EIO : 0;
}
