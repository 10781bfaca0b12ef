/*
 * Sends the clients' side of TCP connections to port 80 of 192.0.2.80, as Ethernet frames.
 *
 *   packets INTERFACE connections|busy FIRST COUNT SECONDS
 *
 * 'connections' sends COUNT connections of seven packets, whose clients have the numbers from FIRST
 * on. 'busy' sends COUNT packets of a hundred open connections. The packets are spread over the
 * seconds. The program prints its processor time, which includes the kernel's forwarding. It ends
 * with its input.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define BURST 70
#define BUSY_CLIENTS 100
#define SECOND 1000000000L

struct packet {
    struct iphdr ip;
    struct tcphdr tcp;
    char request[200];
};

/* The director sees only these packets with direct routing. The third has the request. */
static const uint8_t life[] = {TH_SYN,          TH_ACK, TH_ACK | TH_PUSH, TH_ACK, TH_ACK,
                               TH_ACK | TH_FIN, TH_ACK};

static size_t make_packet(struct packet *packet, uint32_t client, uint8_t flags)
{
    const size_t size = flags & TH_PUSH ? sizeof *packet : offsetof(struct packet, request);
    uint16_t words[sizeof packet->ip / 2];
    uint32_t sum = 0;
    packet->ip = (struct iphdr){.version = 4,
                                .ihl = 5,
                                .tot_len = htons((uint16_t)size),
                                .ttl = 64,
                                .protocol = IPPROTO_TCP,
                                .saddr = htonl(0xc6120001 + client % 60013),
                                .daddr = htonl(0xc0000250)};
    packet->tcp = (struct tcphdr){.th_sport = htons((uint16_t)(1024 + client % 50021)),
                                  .th_dport = htons(80),
                                  .th_off = 5,
                                  .th_flags = flags};
    memcpy(words, &packet->ip, sizeof words);
    for (size_t i = 0; i < sizeof words / 2; i++)
        sum += words[i];
    packet->ip.check = (uint16_t)~(sum % 0xffff);
    return size;
}

static long read_clock(clockid_t clock)
{
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

int main(int argc, char **argv)
{
    static struct packet packets[BURST];
    struct mmsghdr messages[BURST];
    struct iovec vectors[BURST];
    if (argc != 6)
        return 2;
    struct sockaddr_ll director = {.sll_family = AF_PACKET,
                                   .sll_protocol = htons(ETHERTYPE_IP),
                                   .sll_ifindex = (int)if_nametoindex(argv[1]),
                                   .sll_halen = ETH_ALEN,
                                   .sll_addr = {2, 0, 0, 0, 0, 1}};
    const bool is_busy = !strcmp(argv[2], "busy");
    const long first = atol(argv[3]), total = atol(argv[4]) * (is_busy ? 1 : (long)sizeof life);
    const long pause = atol(argv[5]) * SECOND / (total / BURST);
    const int fd = socket(AF_PACKET, SOCK_DGRAM, 0);
    const long used = read_clock(CLOCK_PROCESS_CPUTIME_ID);
    long due = read_clock(CLOCK_MONOTONIC);
    for (long sent = 0; sent < total; due += pause) {
        for (int i = 0; i < BURST; i++, sent++) {
            const long client = is_busy ? sent % BUSY_CLIENTS : first + sent / (long)sizeof life;
            const uint8_t flags = is_busy ? TH_ACK | TH_PUSH : life[sent % sizeof life];
            vectors[i] =
                (struct iovec){&packets[i], make_packet(&packets[i], (uint32_t)client, flags)};
            messages[i].msg_hdr = (struct msghdr){.msg_name = &director,
                                                  .msg_namelen = sizeof director,
                                                  .msg_iov = &vectors[i],
                                                  .msg_iovlen = 1};
        }
        if (sendmmsg(fd, messages, BURST, 0) != BURST)
            return 1;
        clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME,
                        &(struct timespec){due / SECOND, due % SECOND}, NULL);
    }
    printf("%.9f\n", (double)(read_clock(CLOCK_PROCESS_CPUTIME_ID) - used) / SECOND);
    fflush(stdout);
    return getchar() != EOF;
}
