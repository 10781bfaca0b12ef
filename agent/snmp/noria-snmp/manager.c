#include "agent/snmp/noria-snmp/manager.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <net-snmp/library/large_fd_set.h>
#include <stdlib.h>
#include <string.h>

#include "agent/snmp/noria-snmp/admission.h"
#include "agent/snmp/noria-snmp/ahead.h"
#include "agent/snmp/noria-snmp/answer.h"
#include "agent/snmp/noria-snmp/instructions.h"
#include "agent/snmp/noria-snmp/link.h"
#include "agent/snmp/noria-snmp/transport.h"
#include "agent/snmp/wire/pdu.h"
#include "agent/snmp/wire/response.h"
#include "agent/snmp/wire/step.h"
#include "base/array.h"

/*
 * The maximum size of a request over TCP, in bytes. It is enough for a SET of some ten thousand
 * variables.
 */
#define REQUEST_MAX 1048576

/*
 * The maximum number of requests that are answered on one socket before the other sockets get their
 * turn.
 */
#define TURN_MAX 64

/* A UDP socket or a TCP connection on which managers are served. */
struct manager {
    uint32_t number;
    netsnmp_transport *transport; /* Net-SNMP owns it. */
    void *session;                /* Net-SNMP's session handle. */
    bool answered;                /* The last read has led to a request being answered. */
    /*
     * A copy of the last request if it was a GETNEXT or GETBULK of a table walk over UDP, and
     * otherwise NULL. Owned.
     */
    netsnmp_pdu *step;
};

static struct {
    const struct snmp_engine_id *engine; /* The agent's engine ID. */
    /* Owned. Each element is allocated separately, because its session points to it. */
    struct manager **list;
    size_t count, room;
} managers;

/*
 * Return whether the socket has been closed, either on the agent's instruction or because the
 * connection has ended. A socket can be closed in the middle of a read, so the struct is not freed
 * until managers_forget() runs.
 */
static bool is_over(const struct manager *manager)
{
    return manager->transport->sock < 0;
}

/* --- requests --- */

static void send_answer(struct manager *manager, const netsnmp_pdu *request, netsnmp_pdu *answer)
{
    if (snmp_sess_send(manager->session, answer))
        return;
    bool too_long = snmp_sess_session(manager->session)->s_snmp_errno == SNMPERR_TOO_LONG;
    /*
     * The reply could not be sent, so send an error reply instead. The error reply repeats the
     * request's variables (RFC 1157, 4.1.2), which are known to be valid.
     */
    snmp_free_varbind(answer->variables);
    answer->variables = snmp_clone_varbind(request->variables);
    answer->errstat = too_long ? SNMP_ERR_TOOBIG : SNMP_ERR_GENERR;
    answer->errindex = 0;
    snmp_increment_statistic(too_long ? STAT_SNMPOUTTOOBIGS : STAT_SNMPOUTGENERRS);
    if (!snmp_sess_send(manager->session, answer))
        snmp_free_pdu(answer);
}

/* Create a reply from the request's header, which holds the recipient and the keys to use. */
static netsnmp_pdu *begin_answer(netsnmp_pdu *request)
{
    netsnmp_variable_list *variables = request->variables;
    request->variables = NULL;
    netsnmp_pdu *answer = snmp_clone_pdu(request);
    request->variables = variables;
    if (!answer)
        return NULL;
    answer->command = SNMP_MSG_RESPONSE;
    if (request->command == SNMP_MSG_GETBULK)
        answer->flags |= UCD_MSG_FLAG_BULK_TOOBIG; /* Send as many variables as fit. */
    return answer;
}

/*
 * Limit a reply to the size that the manager has given (msgMaxSize), and to the transport's
 * maximum.
 */
static void bound_answer(const netsnmp_transport *transport, netsnmp_pdu *pdu)
{
    long most = (long)transport->msgMaxSize;
    if (pdu->msgMaxSize > most || (!pdu->msgMaxSize && most < SNMP_MAX_PACKET_LEN))
        pdu->msgMaxSize = most;
}

/*
 * Return whether a PDU is a request. Any other PDU is counted as an error, as in Net-SNMP's agents.
 */
static bool is_request(const netsnmp_pdu *pdu)
{
    switch (pdu->command) {
    case SNMP_MSG_GET:
    case SNMP_MSG_GETNEXT:
    case SNMP_MSG_GETBULK:
    case SNMP_MSG_SET:
        return true;
    case SNMP_MSG_TRAP:
    case SNMP_MSG_TRAP2:
    case SNMP_MSG_INFORM:
        snmp_increment_statistic(STAT_SNMPUNKNOWNPDUHANDLERS);
        return false;
    default:
        snmp_increment_statistic(STAT_SNMPINASNPARSEERRS);
        return false;
    }
}

/*
 * Pass a request to the agent. Return whether the agent has sent a response, which is then in
 * link_answer().
 */
static bool ask(const struct manager *manager, netsnmp_pdu *pdu)
{
    enum snmp_message answer = SNMP_LATER;
    while (answer == SNMP_LATER && !is_over(manager)) {
        ahead_write(pdu);
        answer = link_ask(SNMP_REQUEST);
        if (answer == SNMP_LATER)
            instructions_do(managers.engine);
    }
    return answer == SNMP_RESPONSE;
}

static void answer_by_agent(struct manager *manager, netsnmp_pdu *request)
{
    netsnmp_pdu *answer = ask(manager, request) ? begin_answer(request) : NULL;
    if (!answer || !pdu_get_answer(link_answer(), answer, ahead_count(request))) {
        snmp_free_pdu(answer);
        return;
    }
    ahead_keep(request, answer, link_answer());
    send_answer(manager, request, answer);
    ahead_ask(request);
}

/* Answer a request with `count` variables from the read-ahead buffer. */
static void answer_ahead(struct manager *manager, netsnmp_pdu *request, struct octets *variables,
                         size_t count)
{
    static struct response response;
    netsnmp_pdu *answer;
    if (response_write(&response, request, *variables)) {
        manager->transport->f_send(manager->transport, response.octets, (int)response.length,
                                   &request->transport_data, &request->transport_data_length);
    } else if ((answer = begin_answer(request))) {
        answer->variables = pdu_get_first_variables(variables, count);
        answer->errstat = variables->bad ? SNMP_ERR_GENERR : SNMP_ERR_NOERROR;
        answer->errindex = 0;
        send_answer(manager, request, answer);
    }
    ahead_ask(request);
}

/*
 * Answer a request. Return true if the answer came from the read-ahead buffer, which happens only
 * during a table walk.
 */
static bool answer_request(struct manager *manager, netsnmp_pdu *request)
{
    struct octets variables;
    manager->answered = true;
    const size_t count = ahead_take(request, &variables);
    if (count)
        answer_ahead(manager, request, &variables, count);
    else
        answer_by_agent(manager, request);
    return count;
}

static int on_message(int operation, netsnmp_session *session, int number, netsnmp_pdu *pdu,
                      void *magic)
{
    struct manager *manager = magic;
    if (operation != NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE || !is_request(pdu))
        return 1;
    bound_answer(manager->transport, pdu);
    const bool walks = answer_request(manager, pdu) && step_can_follow(pdu) &&
                       !(manager->transport->flags & NETSNMP_TRANSPORT_FLAG_STREAM);
    snmp_free_pdu(manager->step);
    manager->step = walks ? snmp_clone_pdu(pdu) : NULL;
    return 1;
}

/* --- sockets --- */

/*
 * Return the length of a message, or -1 if it is too long. The length arrives before the sender is
 * authenticated, and Net-SNMP would buffer up to two gigabytes.
 */
static int measure(u_char *packet, size_t length)
{
    int whole = asn_check_packet(packet, length);
    return whole > REQUEST_MAX ? -1 : whole;
}

void managers_begin(const struct snmp_engine_id *engine)
{
    managers.engine = engine;
}

void managers_add(int file, uint32_t number)
{
    netsnmp_session session;
    struct manager *manager = xcalloc(1, sizeof(*manager));

    snmp_sess_init(&session);
    session.version = SNMP_DEFAULT_VERSION;
    session.callback = on_message;
    session.callback_magic = manager;
    session.isAuthoritative = SNMP_SESS_AUTHORITATIVE;
    manager->number = number;
    manager->transport = transport_new(file, NULL);
    if (manager->transport)
        manager->session = snmp_sess_add_ex(&session, manager->transport, admission_check, NULL,
                                            NULL, NULL, answer_build, measure, NULL);
    if (manager->session)
        ARRAY_APPEND(managers.list, managers.count, managers.room, manager);
    else
        free(manager);
}

static void close_at(size_t i)
{
    struct manager *manager = managers.list[i];
    managers.list[i] = managers.list[--managers.count];
    snmp_sess_close(manager->session);
    snmp_free_pdu(manager->step);
    free(manager);
}

void managers_close(uint32_t number)
{
    for (size_t i = 0; i < managers.count; i++) {
        netsnmp_transport *transport = managers.list[i]->transport;
        if (managers.list[i]->number == number)
            transport->f_close(transport);
    }
}

size_t managers_count(void)
{
    return managers.count;
}

int managers_poll(struct pollfd *polled)
{
    int least = -1;
    for (size_t i = 0; i < managers.count; i++) {
        const netsnmp_transport *transport = managers.list[i]->transport;
        int wait = transport_unsent(transport);
        polled[i] =
            (struct pollfd){.fd = transport->sock, .events = (short)(wait < 0 ? POLLIN : POLLOUT)};
        if (wait >= 0 && (least < 0 || wait < least))
            least = wait;
    }
    return least;
}

void managers_forget(void)
{
    for (size_t i = managers.count; i-- > 0;) {
        if (is_over(managers.list[i]))
            close_at(i);
    }
}

static void read_one(struct manager *manager)
{
    netsnmp_large_fd_set readable;
    netsnmp_large_fd_set_init(&readable, FD_SETSIZE);
    NETSNMP_LARGE_FD_ZERO(&readable);
    netsnmp_large_fd_setfd(manager->transport->sock, &readable);
    manager->answered = false;
    snmp_sess_read2(manager->session, &readable);
    netsnmp_large_fd_set_cleanup(&readable);
}

/*
 * Read a datagram. If it is the next request of the current walk, answer it without Net-SNMP.
 * Otherwise pass it to Net-SNMP.
 */
static void read_step(struct manager *manager)
{
    static struct transport_datagram datagram;
    netsnmp_pdu *step = manager->step;
    manager->answered = false;
    if (!transport_receive(manager->transport, &datagram))
        return;
    if (memcmp(&datagram.ends, step->transport_data, (size_t)step->transport_data_length) != 0 ||
        !step_read(step, datagram.octets, datagram.length)) {
        transport_put_back(manager->transport, &datagram);
        read_one(manager);
        transport_put_back(manager->transport, NULL);
    } else if (admission_check(NULL, manager->transport, &datagram.ends, sizeof(datagram.ends))) {
        answer_request(manager, step);
    }
}

/*
 * Serve a readable socket. A manager that walks a table sends its next request immediately. After
 * each reply, a blocking read therefore waits briefly for the next request, which saves a poll().
 */
static void serve(struct manager *manager)
{
    read_one(manager);
    transport_wait(manager->transport, true);
    for (int i = 0; i < TURN_MAX && manager->answered && !is_over(manager) && !link_is_woken() &&
                    transport_unsent(manager->transport) < 0;
         i++)
        (manager->step ? read_step : read_one)(manager);
    transport_wait(manager->transport, false);
}

void managers_read(const struct pollfd *polled, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct manager *manager = managers.list[i];
        if (!is_over(manager) && transport_resume(manager->transport) && polled[i].revents)
            serve(manager);
    }
    managers_forget();
}
