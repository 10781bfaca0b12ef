#include "agent/snmp/noria-snmp/manager.h"

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

#include <net-snmp/library/large_fd_set.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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

/* Octets of a request by TCP: a SET of some ten thousand variables. */
#define REQUEST_MAX 1048576

/* So many requests of one socket are answered before others have their turn. */
#define TURN_MAX 64

/* A socket. */
struct manager {
    uint32_t number;
    netsnmp_transport *transport; /* Net-SNMP's. */
    void *session;                /* Net-SNMP's. */
    bool answered;                /* Since this was last set to false. */
    netsnmp_pdu *step; /* The last request, if it was one of a walk by UDP; else NULL. Owned. */
};

static struct {
    const struct snmp_engine_id *engine; /* The agent's. */
    struct manager **list;               /* Each is known to its session. Owned. */
    size_t count, room;
} managers;

/* Whether its socket is closed, by the agent's will or as its connection has ended. It may be read
 * at the time, and is freed by managers_forget(). */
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
    /* It repeats the request (RFC 1157, 4.1.2), which is sure to be sound. */
    snmp_free_varbind(answer->variables);
    answer->variables = snmp_clone_varbind(request->variables);
    answer->errstat = too_long ? SNMP_ERR_TOOBIG : SNMP_ERR_GENERR;
    answer->errindex = 0;
    snmp_increment_statistic(too_long ? STAT_SNMPOUTTOOBIGS : STAT_SNMPOUTGENERRS);
    if (!snmp_sess_send(manager->session, answer))
        snmp_free_pdu(answer);
}

/* The request's header, which knows whom it is answered to and with which keys. */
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
        answer->flags |= UCD_MSG_FLAG_BULK_TOOBIG; /* as many variables as there is room for */
    return answer;
}

/* Limit an answer to the size that the manager gives (msgMaxSize), or else to its transport's. */
static void bound_answer(const netsnmp_transport *transport, netsnmp_pdu *pdu)
{
    long most = (long)transport->msgMaxSize;
    if (pdu->msgMaxSize > most || (!pdu->msgMaxSize && most < SNMP_MAX_PACKET_LEN))
        pdu->msgMaxSize = most;
}

/* @return Whether it is a request; else it is counted as Net-SNMP's agents do. */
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

/* @return Whether there is an answer, which link_answer() has. */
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

/* Answer with so many variables that were read ahead. */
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

/* @return Whether the request was one of a walk, and its answer was read ahead. */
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

/* A message says how long it is before anybody knows whose it is, and Net-SNMP gathers up to two
 * gigabytes of it. */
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
    struct manager *manager = calloc(1, sizeof(*manager));
    if (!manager ||
        !array_grow(&managers.list, managers.count, &managers.room, sizeof(struct manager *))) {
        free(manager);
        close(file);
        return;
    }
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
        managers.list[managers.count++] = manager;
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

/* Answer the next request of a walk without Net-SNMP, which gets any other datagram. */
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

/* A manager that walks sends its next request at once. So after an answer, the next one is waited
 * for by the same system call that reads it. */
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
