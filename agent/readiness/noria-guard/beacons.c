#include "agent/readiness/noria-guard/beacons.h"

#include <linux/filter.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/readiness/guard_file.h"
#include "base/array.h"
#include "base/milliseconds.h"

#define SERVICES_MAX (1 << 20)
#define BUFFER_SIZE (4 << 20)

/*
 * The most header bytes before a received datagram's payload. A raw IPv4 socket also delivers the
 * IP header, which has no options in these datagrams.
 */
#define HEADERS_MAX (sizeof(struct iphdr) + sizeof(struct udphdr))

static const struct family {
    int number;
    uint32_t headers;
} families[] = {{AF_INET, HEADERS_MAX}, {AF_INET6, sizeof(struct udphdr)}};

static struct {
    struct pollfd sockets[2]; /* One for each of families[]. */
    struct guard_head head;
    uint64_t services[SERVICES_MAX];
    size_t count;
} heard;

/*
 * Open a raw UDP socket. A BPF filter accepts only datagrams that start with our cookie, which
 * keeps the node's other UDP traffic out of the buffer.
 */
static int open_socket(const struct family *family)
{
    uint32_t word;
    memcpy(&word, &heard.head.cookie, sizeof(word));
    struct sock_filter code[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, family->headers),
                                 BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ntohl(word), 0, 1),
                                 BPF_STMT(BPF_RET | BPF_K, IP_MAXPACKET),
                                 BPF_STMT(BPF_RET | BPF_K, 0)};
    const struct sock_fprog filter = {COUNT(code), code};
    const int fd = socket(family->number, SOCK_RAW | SOCK_NONBLOCK, IPPROTO_UDP);
    if (fd >= 0) {
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter));
        setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &(int){BUFFER_SIZE}, sizeof(int));
    }
    return fd;
}

bool beacons_open(const struct guard_head *head)
{
    heard.head = *head;
    for (size_t i = 0; i < 2; i++)
        heard.sockets[i] = (struct pollfd){.fd = open_socket(&families[i]), .events = POLLIN};
    return heard.sockets[0].fd >= 0; /* a node may lack IPv6 */
}

void beacons_close(void)
{
    for (size_t i = 0; i < 2; i++)
        if (heard.sockets[i].fd >= 0)
            close(heard.sockets[i].fd);
}

/*
 * Return whether a packet goes to a port of the ring, so that a firewall for these ports also stops
 * forged beacons. The sender is not checked: a member's routes choose its source address.
 */
static bool is_for_ring(const char *headers, const struct family *family)
{
    struct iphdr ip;
    struct udphdr udp;
    memcpy(&ip, headers, sizeof(ip));
    memcpy(&udp, headers + family->headers - sizeof(udp), sizeof(udp));
    if (family->number == AF_INET && ip.ihl != sizeof(ip) / 4)
        return false; /* IP options lie where the port is expected. */
    return ntohs(udp.dest) >= heard.head.first_port && ntohs(udp.dest) <= heard.head.last_port;
}

/*
 * Receive one packet. If it is a beacon (another member's list of the services that it can take
 * over), record those services and return true.
 */
static bool receive_packet(int fd, const struct family *family)
{
    char headers[HEADERS_MAX] = {0};
    struct guard_beacon beacon = {0};
    struct iovec parts[] = {{headers, family->headers}, {&beacon, sizeof(beacon)}};
    if (recvmsg(fd, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, 0) < 0 ||
        beacon.cookie != heard.head.cookie || !is_for_ring(headers, family))
        return false;
    for (size_t i = 0; i < GUARD_BEACON_SERVICES && heard.count < SERVICES_MAX; i++)
        if (beacon.services[i])
            heard.services[heard.count++] = beacon.services[i];
    return true;
}

static int compare(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(uint64_t));
}

bool beacons_receive(void)
{
    const int64_t end = milliseconds_now() + 1000;
    bool any = false;
    heard.count = 0;
    for (int64_t rest; (rest = end - milliseconds_now()) > 0;) {
        if (poll(heard.sockets, 2, (int)rest) <= 0)
            continue;
        for (size_t i = 0; i < 2; i++)
            if (heard.sockets[i].revents)
                any |= receive_packet(heard.sockets[i].fd, &families[i]);
    }
    qsort(heard.services, heard.count, sizeof(*heard.services), compare);
    return any;
}

bool beacons_name(uint64_t service)
{
    return bsearch(&service, heard.services, heard.count, sizeof(service), compare);
}
