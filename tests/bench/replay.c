/*
 * The least that an agent of SNMPv2c takes: it repeats the answers of another one.
 *
 *   replay PORT AGENT_PORT
 *
 * The first walk is passed on to the agent and kept. Later walks are answered from memory, with two
 * system calls a request and no other work. Both ports are of 127.0.0.1.
 */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#define EXCHANGES_MAX 20000
#define MESSAGE_MAX 1500

struct message {
    unsigned char octets[MESSAGE_MAX];
    size_t length;
    size_t id, rest; /* Where the request-id begins, and what follows it. */
};

static struct {
    struct message request, answer;
} kept[EXCHANGES_MAX];

/* Behind the tag and the length of BER at a place. */
static size_t content(const unsigned char *octets, size_t at)
{
    return at + 2 + (octets[at + 1] & 0x80 ? octets[at + 1] & 0x7f : 0);
}

static void receive(int socket, struct message *message, struct sockaddr_in *from)
{
    socklen_t size = sizeof(*from);
    ssize_t length =
        recvfrom(socket, message->octets, MESSAGE_MAX, 0, (struct sockaddr *)from, &size);
    if (length <= 0)
        exit(1);
    size_t at = content(message->octets, 0);
    for (int i = 0; i < 2; i++) /* version and community */
        at += 2 + (size_t)message->octets[at + 1];
    message->length = (size_t)length;
    message->id = content(message->octets, at);
    message->rest = message->id + 2 + message->octets[message->id + 1];
}

static void send_to(int socket, const struct message *message, const struct sockaddr_in *to)
{
    sendto(socket, message->octets, message->length, 0, (const struct sockaddr *)to, sizeof(*to));
}

static int is_same(const struct message *one, const struct message *other)
{
    return one->length == other->length && one->rest == other->rest &&
           !memcmp(one->octets + one->rest, other->octets + one->rest, one->length - one->rest);
}

static struct sockaddr_in loopback(const char *port)
{
    return (struct sockaddr_in){.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

int main(int count, char **arguments)
{
    if (count != 3)
        return 2;
    struct sockaddr_in own = loopback(arguments[1]), agent = loopback(arguments[2]), manager;
    int front = socket(AF_INET, SOCK_DGRAM, 0), back = socket(AF_INET, SOCK_DGRAM, 0);
    if (bind(front, (struct sockaddr *)&own, sizeof(own)) < 0)
        return 1;
    for (size_t next = 0;; next = (next + 1) % EXCHANGES_MAX) {
        struct message request = {0};
        receive(front, &request, &manager);
        if (is_same(&request, &kept[0].request))
            next = 0; /* a walk begins */
        struct message *answer = &kept[next].answer;
        if (is_same(&request, &kept[next].request)) {
            memcpy(answer->octets + answer->id, request.octets + request.id,
                   request.rest - request.id);
        } else {
            kept[next].request = request;
            send_to(back, &request, &agent);
            receive(back, answer, &agent);
        }
        send_to(front, answer, &manager);
    }
}
