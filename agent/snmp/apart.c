#include "agent/snmp/apart.h"

#include <net-snmp/agent/net-snmp-agent-includes.h>

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <uv.h>

#include "agent/snmp/boots.h"
#include "agent/snmp/errand.h"
#include "agent/snmp/library/library_log.h"
#include "agent/snmp/start.h"
#include "agent/snmp/wire/pdu.h"
#include "base/log.h"

/* Microseconds that the next message is waited for. */
#define WAIT 5000

/* Seconds that the process gets to take an answer. */
#define SEND_SECONDS 5

/* Nanoseconds of silence after which the process is asked for a sign, and is taken to hang. */
#define QUIET UINT64_C(10000000000)
#define HANGS UINT64_C(40000000000)

/* Nanoseconds that no second process is there after, if it is what it should be. */
#define HELLO_APART UINT64_C(300000000)

/* Notifications that wait for a process that is not there. */
#define WAITING_MAX 1000

struct snmp_apart {
    int socket;
    const struct snmp_engine_id *id;
    struct precedence *precedence;
    struct snmp_clock clock;
    struct errands errands;
    void (*introduce)(void *owner);
    void *owner;
    uint64_t heard;           /* When it has asked something last, by uv_hrtime(). */
    bool woken;               /* It has been told to fetch. */
    bool settled;             /* It has done all. */
    netsnmp_session *session; /* Whose PDUs the agent library answers; NULL: it is down. */
    bool settling;            /* Requests have to wait: a transaction waits for this thread. */
    bool answered;            /* The request at hand. */
    struct octets_head head;  /* Of what was received last. */
    struct octets question, answer;
    struct parcel parcel;
};

/* --- the agent library --- */

/* In place of BER. The library is given one octet, for it compares lengths. */
static int build(netsnmp_session *session, netsnmp_pdu *pdu, u_char **packet, size_t *size,
                 size_t *length)
{
    struct snmp_apart *apart = session->callback_magic;
    octets_clear(&apart->answer);
    pdu_put_answer(&apart->answer, pdu);
    **packet = 0;
    *length = 1;
    return apart->answer.bad ? -1 : 0;
}

static void send_message(struct snmp_apart *apart, enum snmp_message kind, int file)
{
    const struct octets_head head = {.kind = kind, .number = apart->head.number, .file = file};
    if (!octets_send(apart->socket, &head, &apart->answer, &apart->parcel))
        log_error(AREA_SNMP, "noria-snmp does not take an answer: %s", strerror(errno));
}

static int send_answer(netsnmp_transport *transport, const void *octets, int length, void **ends,
                       int *ends_length)
{
    struct snmp_apart *apart = *(struct snmp_apart **)transport->data;
    if (!apart->answered)
        send_message(apart, SNMP_RESPONSE, -1);
    apart->answered = true;
    return length;
}

/* The library does not read itself. */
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

/* As Net-SNMP's transports write it, for TCP wrappers. */
static char *write_address(netsnmp_transport *transport, const void *ends, int length)
{
    const struct sockaddr *peer = ends;
    char address[INET6_ADDRSTRLEN] = "", *text;
    if (peer && peer->sa_family == AF_INET6)
        inet_ntop(AF_INET6, &((const struct sockaddr_in6 *)ends)->sin6_addr, address,
                  sizeof(address));
    else if (peer)
        inet_ntop(AF_INET, &((const struct sockaddr_in *)ends)->sin_addr, address, sizeof(address));
    return asprintf(&text, "noria-snmp: [%s]", address) < 0 ? NULL : text;
}

static netsnmp_transport *make_transport(struct snmp_apart *apart)
{
    netsnmp_transport *transport = calloc(1, sizeof(*transport));
    struct snmp_apart **data = calloc(1, sizeof(struct snmp_apart *));
    if (!transport || !data) {
        free(transport);
        free(data);
        return NULL;
    }
    *data = apart;
    transport->data = data;
    transport->data_length = sizeof(struct snmp_apart *);
    transport->sock = apart->socket;
    transport->domain = netsnmpUDPDomain;
    transport->domain_length = (int)netsnmpUDPDomain_len;
    transport->msgMaxSize = INT32_MAX;
    transport->f_recv = receive;
    transport->f_send = send_answer;
    transport->f_close = forget_socket;
    transport->f_fmtaddr = write_address;
    return transport;
}

enum outcome snmp_apart_open(struct snmp_apart *apart, struct error *err)
{
    netsnmp_session session;
    netsnmp_transport *transport = make_transport(apart);
    snmp_sess_init(&session);
    session.version = SNMP_DEFAULT_VERSION;
    session.callback_magic = apart;
    session.isAuthoritative = SNMP_SESS_AUTHORITATIVE;
    if (transport)
        apart->session =
            snmp_add_full(&session, transport, NULL, NULL, NULL, NULL, build, NULL, NULL);
    return apart->session ? DONE : fail_memory(err);
}

void snmp_apart_close(struct snmp_apart *apart)
{
    if (apart->session)
        snmp_close(apart->session);
    apart->session = NULL;
}

/* --- errands --- */

static void wake(struct snmp_apart *apart)
{
    const struct octets_head head = {.kind = SNMP_WAKE, .file = -1};
    const struct octets nothing = {0};
    apart->settled = false;
    if (!apart->woken)
        apart->woken = octets_send(apart->socket, &head, &nothing, &apart->parcel);
}

void snmp_apart_set_managers(struct snmp_apart *apart, const struct snmp_settings *settings)
{
    errands_drop(&apart->errands, SNMP_MANAGERS, 0);
    struct errand *errand = errands_add(&apart->errands, SNMP_MANAGERS);
    if (errand)
        messages_put_managers(&errand->octets, settings);
    wake(apart);
}

void snmp_apart_serve_socket(struct snmp_apart *apart, int socket, uint32_t number)
{
    struct errand *errand = errands_add(&apart->errands, SNMP_SOCKET);
    if (errand) {
        errand->number = number;
        errand->file = socket;
        octets_put(&errand->octets, number);
    }
    wake(apart);
}

void snmp_apart_close_socket(struct snmp_apart *apart, uint32_t number)
{
    if (errands_drop(&apart->errands, SNMP_SOCKET, number))
        return;
    struct errand *errand = errands_add(&apart->errands, SNMP_CLOSE);
    if (errand)
        octets_put(&errand->octets, number);
    wake(apart);
}

void snmp_apart_notify(struct snmp_apart *apart, const netsnmp_variable_list *variables)
{
    struct errand *errand =
        apart->errands.count < WAITING_MAX ? errands_add(&apart->errands, SNMP_NOTIFY) : NULL;
    if (errand)
        pdu_put_variables(&errand->octets, variables);
    wake(apart);
}

/* --- questions --- */

/* What the process before had to know, this one has to know, too. Notifications come after that. */
static void answer_hello(struct snmp_apart *apart)
{
    if (apart->clock.boots && uv_hrtime() - apart->clock.since < HELLO_APART) {
        send_message(apart, SNMP_NOTHING, -1);
        return;
    }
    if (apart->clock.boots) { /* for managers, it is another boot */
        snmp_library_boot_after(snmpv3_local_snmpEngineBoots());
        snmp_boots_keep(get_persistent_directory());
        snmp_store(netsnmp_ds_get_string(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_APPTYPE));
    }
    apart->clock = (struct snmp_clock){(uint32_t)snmpv3_local_snmpEngineBoots(), uv_hrtime()};
    struct errand *waiting = errands_take_all(&apart->errands);
    octets_put_data(&apart->answer, apart->id->octets, apart->id->length);
    octets_put(&apart->answer, apart->clock.boots);
    send_message(apart, SNMP_ENGINE, -1);
    apart->woken = true; /* it fetches */
    apart->settled = false;
    apart->introduce(apart->owner);
    errands_return(&apart->errands, waiting, SNMP_NOTIFY);
}

static void answer_fetch(struct snmp_apart *apart)
{
    struct errand *errand = errands_take(&apart->errands);
    apart->woken = errand;
    apart->settled = !errand;
    if (!errand) {
        send_message(apart, SNMP_NOTHING, -1);
        return;
    }
    const struct octets_head head = {errand->kind, apart->head.number, errand->file};
    if (!octets_send(apart->socket, &head, &errand->octets, &apart->parcel))
        log_error(AREA_SNMP, "noria-snmp does not take what it fetches: %s", strerror(errno));
    explicit_bzero(apart->parcel.texts, apart->parcel.length); /* keys */
    errand_free(errand);
}

/* TCP wrappers; Net-SNMP counts who passes, which the process does. */
static void answer_admit(struct snmp_apart *apart)
{
    size_t length;
    union {
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } peer = {0};
    const unsigned char *data = octets_get_data(&apart->question, &length);
    bool may = data && length <= sizeof(peer);
    if (may) {
        memcpy(&peer, data, length);
        may = netsnmp_agent_check_packet(apart->session,
                                         snmp_sess_transport(snmp_sess_pointer(apart->session)),
                                         &peer, (int)length);
    }
    if (may)
        snmp_increment_statistic_by(STAT_SNMPINPKTS, -1);
    send_message(apart, may ? SNMP_YES : SNMP_NOTHING, -1);
}

static void answer_request(struct snmp_apart *apart)
{
    messages_get_counters(&apart->question);
    if (apart->settling) {
        send_message(apart, SNMP_LATER, -1);
        return;
    }
    precedence_yield(apart->precedence);
    netsnmp_pdu *pdu = pdu_get_request(&apart->question);
    apart->answered = false;
    if (pdu)
        handle_snmp_packet(NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE, apart->session, (int)pdu->reqid,
                           pdu, NULL);
    else
        log_error(AREA_SNMP, "noria-snmp sends what is no request");
    snmp_free_pdu(pdu);
    if (!apart->answered) {
        octets_clear(&apart->answer);
        send_message(apart, SNMP_NOTHING, -1);
    }
    apart->answered = true; /* what comes later is none */
}

static void log_statement(struct octets *statement, bool of_library)
{
    uint32_t level = octets_get(statement);
    char *line = octets_get_text(statement);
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
    free(line);
}

/* @return Whether it was a manager's request. */
static bool answer_question(struct snmp_apart *apart)
{
    octets_clear(&apart->answer);
    switch (apart->head.kind) {
    case SNMP_HELLO:
        answer_hello(apart);
        return false;
    case SNMP_FETCH:
        answer_fetch(apart);
        return false;
    case SNMP_ADMIT:
        answer_admit(apart);
        return false;
    case SNMP_REQUEST:
        answer_request(apart);
        return true;
    case SNMP_LOG:
    case SNMP_LIBRARY_LOG:
        log_statement(&apart->question, apart->head.kind == SNMP_LIBRARY_LOG);
        return false;
    default:
        log_error(AREA_SNMP, "noria-snmp asks what the agent does not know (%u)", apart->head.kind);
        return false;
    }
}

bool snmp_apart_read(struct snmp_apart *apart)
{
    int got;
    do
        got = octets_receive(apart->socket, &apart->head, &apart->question, &apart->parcel);
    while (got == 2);
    if (got != 1)
        return false;
    apart->heard = uv_hrtime();
    if (apart->head.file >= 0)
        close(apart->head.file);
    bool request = answer_question(apart);
    octets_clear(&apart->question);
    return request;
}

enum outcome snmp_apart_settle(struct snmp_apart *apart, unsigned milliseconds, struct error *err)
{
    uint64_t end = uv_hrtime() + milliseconds * UINT64_C(1000000);
    apart->settling = true;
    while (!apart->settled && uv_hrtime() < end)
        snmp_apart_read(apart);
    apart->settling = false;
    return apart->settled
               ? DONE
               : fail(err, TAG_OPERATION_FAILED, NULL,
                      "noria-snmp, which speaks with managers, does not answer: the log says why");
}

void snmp_apart_look(struct snmp_apart *apart)
{
    if (uv_hrtime() - apart->heard > QUIET)
        wake(apart);
}

bool snmp_apart_hangs(struct snmp_apart *apart)
{
    uint64_t now = uv_hrtime();
    bool hangs = !apart->settled && now - apart->heard > HANGS;
    if (hangs)
        apart->heard = now; /* the next process has as much time */
    return hangs;
}

/* --- */

int snmp_apart_socket(const struct snmp_apart *apart)
{
    return apart->socket;
}

const struct snmp_clock *snmp_apart_clock(const struct snmp_apart *apart)
{
    return &apart->clock;
}

struct snmp_apart *snmp_apart_new(int socket, const struct snmp_engine_id *id,
                                  struct precedence *precedence, void (*introduce)(void *owner),
                                  void *owner)
{
    const struct timeval wait = {.tv_usec = WAIT}, patience = {.tv_sec = SEND_SECONDS};
    struct snmp_apart *apart = calloc(1, sizeof(*apart));
    if (!apart)
        return NULL;
    apart->socket = socket;
    apart->heard = uv_hrtime();
    apart->id = id;
    apart->precedence = precedence;
    apart->introduce = introduce;
    apart->owner = owner;
    errands_clear(&apart->errands);
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof(wait));
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
    return apart;
}

void snmp_apart_free(struct snmp_apart *apart)
{
    if (!apart)
        return;
    errands_clear(&apart->errands);
    octets_free(&apart->question);
    octets_free(&apart->answer);
    free(apart);
}
