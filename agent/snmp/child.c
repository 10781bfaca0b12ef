#include "agent/snmp/child.h"

#include <net-snmp/agent/net-snmp-agent-includes.h>

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <uv.h>

#include "agent/snmp/boots.h"
#include "agent/snmp/instruction.h"
#include "agent/snmp/library/library_log.h"
#include "agent/snmp/start.h"
#include "agent/snmp/table.h"
#include "agent/snmp/wire/pdu.h"
#include "base/ip_address.h"
#include "base/log.h"
#include "base/stall.h"

/* The timeout for receiving the next message, in microseconds. */
#define WAIT 5000

/* The timeout for sending a reply to noria-snmp, in seconds. */
#define SEND_SECONDS 5

/*
 * The minimum time between two SNMP_HELLO messages, in nanoseconds. A genuine noria-snmp never
 * restarts faster.
 */
#define HELLO_APART UINT64_C(300000000)

/*
 * Notifications are dropped while this many instructions are queued, as when noria-snmp is not
 * running.
 */
#define WAITING_MAX 1000

struct snmp_child {
    int socket;
    const struct snmp_engine_id *id;
    struct precedence *precedence;
    struct snmp_clock clock;
    struct instructions instructions;
    void (*introduce)(void *owner);
    void *owner;
    bool woken;   /* The process has been told to fetch instructions. */
    bool settled; /* The process has carried out all instructions. */
    /* The session through which the agent library answers PDUs; NULL while SNMP is down. */
    netsnmp_session *session;
    struct snmp_tables *tables; /* The MIB tables; NULL while SNMP is down. */
    /*
     * True while a transaction waits in snmp_child_settle(). Managers' requests are deferred
     * meanwhile.
     */
    bool settling;
    bool answered;           /* The current request has been answered. */
    struct octets_head head; /* The header of the last message received. */
    struct octets question, answer;
    struct ipc_message message;
};

/* --- the agent library --- */

/*
 * Net-SNMP's encoding hook: serialise the PDU for noria-snmp instead of encoding it in BER. The
 * library gets a dummy packet of one byte, because it checks the packet's length.
 */
static int build(netsnmp_session *session, netsnmp_pdu *pdu, u_char **packet, size_t *size,
                 size_t *length)
{
    struct snmp_child *child = session->callback_magic;
    octets_clear(&child->answer);
    pdu_put_answer(&child->answer, pdu);
    **packet = 0;
    *length = 1;
    return child->answer.bad ? -1 : 0;
}

static void send_message(struct snmp_child *child, enum snmp_message kind, int file)
{
    const struct octets_head head = {.kind = kind, .number = child->head.number, .file = file};
    if (!octets_send(child->socket, &head, &child->answer, &child->message))
        log_error(AREA_SNMP, "noria-snmp does not take an answer: %s", strerror(errno));
}

static int send_answer(netsnmp_transport *transport, const void *octets, int length, void **ends,
                       int *ends_length)
{
    struct snmp_child *child = *(struct snmp_child **)transport->data;
    if (!child->answered)
        send_message(child, SNMP_RESPONSE, -1);
    child->answered = true;
    return length;
}

/* A dummy callback: the library never reads from this transport itself. */
static int receive(netsnmp_transport *transport, void *octets, int size, void **ends,
                   int *ends_length)
{
    return -1;
}

static int forget_socket(netsnmp_transport *transport)
{
    transport->sock = -1;
    return 0;
}

/* Format the peer's address as Net-SNMP's own transports do, for TCP wrappers. */
static char *write_address(netsnmp_transport *transport, const void *ends, int length)
{
    char address[INET6_ADDRSTRLEN];

    return xformat("noria-snmp: [%s]", ip_text(ip_of_socket(ends), address));
}

static netsnmp_transport *make_transport(struct snmp_child *child)
{
    netsnmp_transport *transport = xcalloc(1, sizeof(*transport));

    transport->data = xmemdup(&child, sizeof(struct snmp_child *));
    transport->data_length = sizeof(struct snmp_child *);
    transport->sock = child->socket;
    transport->domain = netsnmpUDPDomain;
    transport->domain_length = (int)netsnmpUDPDomain_len;
    transport->msgMaxSize = INT32_MAX;
    transport->f_recv = receive;
    transport->f_send = send_answer;
    transport->f_close = forget_socket;
    transport->f_fmtaddr = write_address;
    return transport;
}

enum outcome snmp_child_open(struct snmp_child *child, struct snmp_tables *tables,
                             struct error *err)
{
    netsnmp_session session;
    netsnmp_transport *transport = make_transport(child);
    snmp_sess_init(&session);
    session.version = SNMP_DEFAULT_VERSION;
    session.callback_magic = child;
    session.isAuthoritative = SNMP_SESS_AUTHORITATIVE;
    child->session = snmp_add_full(&session, transport, NULL, NULL, NULL, NULL, build, NULL, NULL);
    child->tables = tables;
    return child->session ? DONE : fail_memory(err);
}

void snmp_child_close(struct snmp_child *child)
{
    if (child->session)
        snmp_close(child->session);
    child->session = NULL;
    child->tables = NULL;
}

/* --- instructions --- */

static void wake(struct snmp_child *child)
{
    const struct octets_head head = {.kind = SNMP_WAKE, .file = -1};
    const struct octets nothing = {0};
    child->settled = false;
    if (!child->woken)
        child->woken = octets_send(child->socket, &head, &nothing, &child->message);
}

void snmp_child_set_managers(struct snmp_child *child, const struct snmp_settings *settings)
{
    instructions_drop(&child->instructions, SNMP_MANAGERS, 0);
    messages_put_managers(&instructions_add(&child->instructions, SNMP_MANAGERS)->octets, settings);
    wake(child);
}

void snmp_child_serve_socket(struct snmp_child *child, int socket, uint32_t number)
{
    struct instruction *instruction = instructions_add(&child->instructions, SNMP_SOCKET);

    instruction->number = number;
    instruction->file = socket;
    octets_put(&instruction->octets, number);
    wake(child);
}

void snmp_child_close_socket(struct snmp_child *child, uint32_t number)
{
    if (instructions_drop(&child->instructions, SNMP_SOCKET, number))
        return;
    octets_put(&instructions_add(&child->instructions, SNMP_CLOSE)->octets, number);
    wake(child);
}

void snmp_child_notify(struct snmp_child *child, const netsnmp_variable_list *variables)
{
    if (child->instructions.count < WAITING_MAX)
        pdu_put_variables(&instructions_add(&child->instructions, SNMP_NOTIFY)->octets, variables);
    wake(child);
}

/* --- messages from noria-snmp --- */

/*
 * Answer the SNMP_HELLO of a newly started noria-snmp. Queue all settings for it again, and then
 * the pending notifications.
 */
static void answer_hello(struct snmp_child *child)
{
    if (child->clock.boots && uv_hrtime() - child->clock.since < HELLO_APART) {
        send_message(child, SNMP_NOTHING, -1);
        return;
    }
    /* Managers must see a restart of noria-snmp as a new boot of the SNMP engine. */
    if (child->clock.boots) {
        snmp_library_boot_after(snmpv3_local_snmpEngineBoots());
        snmp_boots_keep(get_persistent_directory());
        snmp_store(netsnmp_ds_get_string(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_APPTYPE));
    }
    child->clock = (struct snmp_clock){(uint32_t)snmpv3_local_snmpEngineBoots(), uv_hrtime()};
    struct instruction *waiting = instructions_take_all(&child->instructions);
    octets_put_data(&child->answer, child->id->octets, child->id->length);
    octets_put(&child->answer, child->clock.boots);
    send_message(child, SNMP_ENGINE, -1);
    child->woken = true; /* A new process fetches its instructions without an SNMP_WAKE. */
    child->settled = false;
    child->introduce(child->owner);
    instructions_return(&child->instructions, waiting, SNMP_NOTIFY);
}

static void answer_fetch(struct snmp_child *child)
{
    struct instruction *instruction = instructions_take(&child->instructions);
    child->woken = instruction;
    child->settled = !instruction;
    if (!instruction) {
        send_message(child, SNMP_NOTHING, -1);
        return;
    }
    const struct octets_head head = {instruction->kind, child->head.number, instruction->file};
    if (!octets_send(child->socket, &head, &instruction->octets, &child->message))
        log_error(AREA_SNMP, "noria-snmp does not take what it fetches: %s", strerror(errno));
    explicit_bzero(child->message.texts, child->message.length); /* The message may hold keys. */
    instruction_free(instruction);
}

/*
 * Check a manager's address with TCP wrappers. Net-SNMP's check increments snmpInPkts for an
 * admitted packet. noria-snmp counts that packet too, so undo the increment.
 */
static void answer_admit(struct snmp_child *child)
{
    size_t length;
    union socket_address peer = {0};
    const unsigned char *data = octets_get_data(&child->question, &length);
    bool may = data && length <= sizeof(peer);
    if (may) {
        memcpy(&peer, data, length);
        may = netsnmp_agent_check_packet(child->session,
                                         snmp_sess_transport(snmp_sess_pointer(child->session)),
                                         &peer, (int)length);
    }
    if (may)
        snmp_increment_statistic_by(STAT_SNMPINPKTS, -1);
    send_message(child, may ? SNMP_YES : SNMP_NOTHING, -1);
}

static void answer_request(struct snmp_child *child)
{
    messages_get_counters(&child->question);
    if (child->settling) {
        send_message(child, SNMP_LATER, -1);
        return;
    }
    precedence_yield(child->precedence);
    netsnmp_pdu *pdu = pdu_get_request(&child->question);
    /* Watch for stalls, except in a SET, which may legitimately wait long for its commit. */
    if (pdu && pdu->command != SNMP_MSG_SET)
        stall_work_begin("SNMP");
    child->answered = pdu && child->tables && snmp_tables_walk(child->tables, pdu, &child->answer);
    if (child->answered)
        send_message(child, SNMP_RESPONSE, -1);
    else if (pdu)
        handle_snmp_packet(NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE, child->session, (int)pdu->reqid,
                           pdu, NULL);
    else
        log_error(AREA_SNMP, "noria-snmp sends what is no request");
    stall_work_end();
    snmp_free_pdu(pdu);
    if (!child->answered) {
        octets_clear(&child->answer);
        send_message(child, SNMP_NOTHING, -1);
    }
    child->answered = true; /* Discard any later reply from the library. */
}

static void log_statement(struct octets *statement, bool of_library)
{
    uint32_t level = octets_get(statement);
    AUTO_FREE char *line = octets_get_text(statement);
    if (!line)
        return;
    if (level < LOG_LEVEL_ERROR)
        level = LOG_LEVEL_ERROR;
    if (level > LOG_LEVEL_DEBUG)
        level = LOG_LEVEL_DEBUG;
    if (of_library)
        snmp_library_log_line((enum log_level)level, line);
    else
        log_line((enum log_level)level, AREA_SNMP, "%s", line);
}

/* Answer one message from noria-snmp. Return whether it was a manager's request. */
static bool answer_question(struct snmp_child *child)
{
    octets_clear(&child->answer);
    switch (child->head.kind) {
    case SNMP_HELLO:
        answer_hello(child);
        return false;
    case SNMP_FETCH:
        answer_fetch(child);
        return false;
    case SNMP_ADMIT:
        answer_admit(child);
        return false;
    case SNMP_REQUEST:
        answer_request(child);
        return true;
    case SNMP_LOG:
    case SNMP_LIBRARY_LOG:
        log_statement(&child->question, child->head.kind == SNMP_LIBRARY_LOG);
        return false;
    default:
        log_error(AREA_SNMP, "noria-snmp asks what the agent does not know (%u)", child->head.kind);
        return false;
    }
}

bool snmp_child_read(struct snmp_child *child)
{
    int got;
    do
        got = octets_receive(child->socket, &child->head, &child->question, &child->message);
    while (got == 2);
    if (got != 1)
        return false;
    if (child->head.file >= 0)
        close(child->head.file);
    bool request = answer_question(child);
    octets_clear(&child->question);
    return request;
}

enum outcome snmp_child_settle(struct snmp_child *child, unsigned milliseconds, struct error *err)
{
    uint64_t end = uv_hrtime() + milliseconds * UINT64_C(1000000);
    child->settling = true;
    while (!child->settled && uv_hrtime() < end)
        snmp_child_read(child);
    child->settling = false;
    return child->settled
               ? DONE
               : fail(err, TAG_OPERATION_FAILED, NULL,
                      "noria-snmp, which speaks with managers, does not answer: the log says why");
}

/* --- accessors, creation and destruction --- */

const struct snmp_clock *snmp_child_clock(const struct snmp_child *child)
{
    return &child->clock;
}

struct snmp_child *snmp_child_new(int socket, const struct snmp_engine_id *id,
                                  struct precedence *precedence, void (*introduce)(void *owner),
                                  void *owner)
{
    const struct timeval wait = {.tv_usec = WAIT}, patience = {.tv_sec = SEND_SECONDS};
    struct snmp_child *child = xcalloc(1, sizeof(*child));

    child->socket = socket;
    child->id = id;
    child->precedence = precedence;
    child->introduce = introduce;
    child->owner = owner;
    instructions_clear(&child->instructions);
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait));
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    return child;
}

void snmp_child_free(struct snmp_child *child)
{
    if (!child)
        return;
    instructions_clear(&child->instructions);
    octets_free(&child->question);
    octets_free(&child->answer);
    free(child);
}
