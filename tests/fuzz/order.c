/*
 * What the agent says to its processes without rights, as they read it. Byte 0 says who reads: 'm',
 * 'a' and 'v' noria-snmp (users and targets, an answer, a notification), 'h' noria-http (the texts
 * of an answer to a client that waits). The others read numbers, and XML that the agent has
 * validated.
 */
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/metrics/http_messages.h"
#include "agent/metrics/noria-http/server.h"
#include "agent/netconf/internal.h"
#include "agent/snmp/messages.h"
#include "agent/snmp/wire/pdu.h"
#include "base/ipc.h"
#include "tests/fuzz/fuzz.h"

static int http[2];
static struct sockaddr_in address = {.sin_family = AF_INET};
static struct ipc_message message;

static void *run_http(void *arg)
{
    serve(http[1]);
    return NULL;
}

static void send_answer(int64_t number, const uint8_t *data, size_t size)
{
    ipc_begin(&message, HTTP_ANSWER, number);
    memcpy(message.texts, data, size);
    message.texts[size] = '\0';
    message.length = size + 1;
    if (!ipc_send(http[0], &message))
        abort();
}

static void begin(void)
{
    socklen_t size = sizeof(address);
    int listening = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (listening < 0 || bind(listening, (struct sockaddr *)&address, size) ||
        listen(listening, 8) || getsockname(listening, (struct sockaddr *)&address, &size) ||
        socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, http))
        abort();
    fcntl(http[1], F_SETFL, O_NONBLOCK);
    ipc_begin(&message, HTTP_SERVE, 1);
    message.files[0] = listening;
    if (!ipc_send(http[0], &message) || !server_thread(run_http, NULL))
        abort();
}

/* Ask as a browser does, give the answer of the agent, and wait for what comes of it. */
static void answer_client(const uint8_t *data, size_t size)
{
    static const char request[] = "GET / HTTP/1.0\r\n\r\n";
    char answer[4096];
    int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (client < 0 || connect(client, (struct sockaddr *)&address, sizeof(address)) ||
        send(client, request, strlen(request), 0) < 0 || ipc_receive(http[0], &message) <= 0)
        abort();
    send_answer(message.number, data, size);
    if (recv(client, answer, sizeof(answer), 0) < 0)
        abort();
    close(client);
}

/* What is read of variables is written, and read again, as it was. */
static void read_variables(struct octets *octets)
{
    struct octets written = {.length = 0}, again = {.length = 0};
    netsnmp_variable_list *variables = pdu_get_variables(octets), *same;
    pdu_put_variables(&written, variables);
    same = pdu_get_variables(&written);
    pdu_put_variables(&again, same);
    if (written.bad || written.length != again.length ||
        memcmp(written.data, again.data, written.length) != 0)
        abort();
    snmp_free_varbind(variables);
    snmp_free_varbind(same);
    octets_free(&written);
    octets_free(&again);
}

static void read_answer(struct octets *octets)
{
    netsnmp_pdu answer = {.errstat = 0};
    pdu_get_answer(octets, &answer, SIZE_MAX);
    snmp_free_varbind(answer.variables);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static bool begun;
    if (size < 2 || size > IPC_TEXT_MAX / 2)
        return -1;
    if (!begun)
        begin();
    begun = true;
    struct octets octets = {.data = malloc(size), .length = size - 1, .room = size};
    memcpy(octets.data, data + 1, size - 1);
    switch (*data) {
    case 'm':
        snmp_settings_free(messages_get_managers(&octets));
        break;
    case 'a':
        read_answer(&octets);
        break;
    case 'v':
        read_variables(&octets);
        break;
    case 'h':
        answer_client(data + 1, size - 1);
        break;
    default:
        break;
    }
    octets_free(&octets);
    return 0;
}
