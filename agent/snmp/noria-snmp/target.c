#include "agent/snmp/noria-snmp/target.h"

#include <errno.h>
#include <net-snmp/library/large_fd_set.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "agent/snmp/noria-snmp/link.h"
#include "agent/snmp/noria-snmp/report.h"
#include "agent/snmp/noria-snmp/transport.h"
#include "base/ip_address.h"
#include "base/log.h"

/*
 * The maximum number of unacknowledged informs for one target, so that they cannot pile up without
 * limit.
 */
#define WAITING_MAX 1000

#define MICROSECONDS 1000000L

/* A target with an open session. */
struct target {
    void *session; /* Net-SNMP's session handle. */
    netsnmp_transport *transport;
    char *name; /* Owned. */
    /*
     * The session's parameters as a string, from identity_of(). It is a secret, because it includes
     * the community. Owned.
     */
    char *identity;
    struct ip_address source; /* All zero if the kernel chooses. */
    bool lacks_source;        /* The log has said that `source` cannot be used. */
    bool inform;
    bool lost;        /* The last notification is known to be lost. This is logged only once. */
    unsigned waiting; /* The number of informs that are neither acknowledged nor timed out. */
    unsigned left_out;
};

static struct {
    /* Owned. Each element is allocated separately, because its pending informs point to it. */
    struct target **list;
    size_t count;
} targets;

/* --- sending --- */

/*
 * Record whether the last notification was lost, and log when that changes.
 * @param reason Why it was lost, or NULL if it was not.
 */
static void note_loss(struct target *target, const char *reason)
{
    if (reason && !target->lost)
        report(LOG_LEVEL_WARNING, "the target %s does not get notifications: %s", target->name,
               reason);
    else if (!reason && target->lost)
        report(LOG_LEVEL_NOTICE, "the target %s gets notifications again", target->name);
    if (!reason && target->left_out)
        report(LOG_LEVEL_NOTICE, "%u notifications were not sent to the target %s",
               target->left_out, target->name);
    target->left_out = reason ? target->left_out : 0;
    target->lost = reason;
}

/* Log when notifications cease to leave from the source address, and when they do so again. */
static void note_source(struct target *target)
{
    char source[INET6_ADDRSTRLEN];
    const bool lacks = target->source.family && transport_lacks_source(target->transport);
    if (lacks && !target->lacks_source)
        report(LOG_LEVEL_WARNING,
               "the target %s gets notifications from another address: this node cannot send from "
               "the source-address %s",
               target->name, ip_text(target->source, source));
    else if (!lacks && target->lacks_source)
        report(LOG_LEVEL_NOTICE, "the target %s gets notifications from %s again", target->name,
               ip_text(target->source, source));
    target->lacks_source = lacks;
}

/*
 * Handle the reply to an inform, or its timeout. In SNMPv3 the reply may be a Report PDU. A report
 * either says why the target rejects the inform, or only gives the target's time, in which case
 * Net-SNMP resends the inform.
 */
static int on_answer(int operation, netsnmp_session *session, int request, netsnmp_pdu *pdu,
                     void *magic)
{
    struct target *target = magic;
    const char *reason = NULL;
    if (operation == NETSNMP_CALLBACK_OP_TIMED_OUT) {
        reason = "it does not confirm them";
    } else if (operation != NETSNMP_CALLBACK_OP_RECEIVED_MESSAGE) {
        return 1;
    } else if (pdu->command == SNMP_MSG_REPORT) {
        int type = snmpv3_get_report_type(pdu);
        if (type == SNMPERR_NOT_IN_TIME_WINDOW)
            return 1;
        reason = snmp_api_errstring(type);
    }
    target->waiting -= target->waiting > 0;
    note_loss(target, reason);
    return 1;
}

static void notify(struct target *target, netsnmp_variable_list *variables)
{
    if (target->inform && target->waiting >= WAITING_MAX) {
        note_loss(target, "it confirms them too late");
        target->left_out++;
        return;
    }
    netsnmp_pdu *pdu = snmp_pdu_create(target->inform ? SNMP_MSG_INFORM : SNMP_MSG_TRAP2);
    if (!pdu)
        return;
    pdu->variables = snmp_clone_varbind(variables);
    int sent = target->inform ? snmp_sess_async_send(target->session, pdu, on_answer, target)
                              : snmp_sess_send(target->session, pdu);
    if (!sent) {
        note_loss(target, snmp_api_errstring(snmp_sess_session(target->session)->s_snmp_errno));
        snmp_free_pdu(pdu);
    } else if (target->inform) {
        target->waiting++;
    } else {
        note_loss(target, NULL);
    }
    note_source(target);
}

void targets_notify(netsnmp_variable_list *variables)
{
    for (size_t i = 0; i < targets.count; i++)
        notify(targets.list[i], variables);
}

/* --- sessions --- */

static int level_of(const struct snmp_user *user)
{
    return user->privacy.length ? SNMP_SEC_LEVEL_AUTHPRIV
           : user->auth.length  ? SNMP_SEC_LEVEL_AUTHNOPRIV
                                : SNMP_SEC_LEVEL_NOAUTH;
}

/*
 * Return the parameters of a destination's session as one string. Destinations with equal strings
 * can use the same session. The users' keys are not included, because they are looked up for each
 * message.
 */
static char *identity_of(const struct snmp_destination *destination,
                         const struct snmp_settings *settings)
{
    const struct snmp_user *user = snmp_destination_user(destination, settings);
    char engine[2 * SNMP_ENGINE_ID_MAX + 1] = "";
    for (size_t i = 0; i < destination->engine.length; i++)
        snprintf(engine + 2 * i, 3, "%02x", destination->engine.octets[i]);
    return xformat("%s\n%s %u\n%d %u %u\n%s\n%d %s\n%s", destination->name, destination->address,
                   destination->port, destination->inform, destination->timeout,
                   destination->retries, engine, user ? level_of(user) : 0, user ? user->name : "",
                   destination->community ? destination->community : "");
}

/*
 * Configure a session for SNMPv3. For a trap, the sender is the authoritative engine (RFC 3414,
 * 1.5.1), so the agent's own user is used. For an inform, the receiver is authoritative, and its
 * clock is learnt from its first reply.
 */
static void set_user(netsnmp_session *session, const struct snmp_user *user,
                     const struct snmp_engine_id *id, const struct snmp_engine_id *authoritative)
{
    session->version = SNMP_VERSION_3;
    session->securityModel = SNMP_SEC_MODEL_USM;
    session->securityName = user->name;
    session->securityNameLen = strlen(user->name);
    session->securityLevel = level_of(user);
    session->contextEngineID = (unsigned char *)id->octets;
    session->contextEngineIDLen = id->length;
    session->securityEngineID = (unsigned char *)authoritative->octets;
    session->securityEngineIDLen = authoritative->length;
    session->isAuthoritative =
        authoritative == id ? SNMP_SESS_AUTHORITATIVE : SNMP_SESS_NONAUTHORITATIVE;
    session->flags |= SNMP_FLAGS_DONT_PROBE;
}

static netsnmp_transport *open_transport(const struct snmp_destination *destination)
{
    union socket_address to;

    socket_address_parse(destination->address, destination->port, &to);
    int file = socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    return file < 0 ? NULL : transport_new(file, &to);
}

/*
 * Open a target's session. It succeeds even if there is no route to the address, but notifications
 * are then lost.
 */
static void open_session(struct target *target, const struct snmp_destination *destination,
                         const struct snmp_settings *settings, const struct snmp_engine_id *id)
{
    netsnmp_session session;
    const struct snmp_user *user = snmp_destination_user(destination, settings);
    snmp_sess_init(&session);
    session.timeout = (long)destination->timeout * MICROSECONDS;
    session.retries = (int)destination->retries;
    if (destination->community) {
        session.version = SNMP_VERSION_2c;
        session.community = (unsigned char *)destination->community;
        session.community_len = strlen(destination->community);
    } else if (user) {
        set_user(&session, user, id, destination->remote.name ? &destination->engine : id);
    } else {
        return;
    }
    target->transport = open_transport(destination);
    if (target->transport && destination->inform)
        transport_set_resends(target->transport);
    if (target->transport)
        target->session = snmp_sess_add(&session, target->transport, NULL, NULL);
    if (!target->session)
        report(LOG_LEVEL_ERROR, "notifications cannot be sent to %s (%s): %s", destination->name,
               destination->address, strerror(errno));
}

static void forget(char *secret)
{
    if (secret)
        explicit_bzero(secret, strlen(secret));
    free(secret);
}

static void close_target(struct target *target)
{
    if (!target)
        return;
    if (target->session)
        snmp_sess_close(target->session);
    forget(target->identity);
    free(target->name);
    free(target);
}

/* Create a target and open its session. Takes ownership of `identity`, also on failure. */
static struct target *open_target(const struct snmp_destination *destination,
                                  const struct snmp_settings *settings,
                                  const struct snmp_engine_id *id, char *identity)
{
    struct target *target = xcalloc(1, sizeof(*target));

    target->identity = identity;
    target->name = xstrdup(destination->name);
    target->inform = destination->inform;
    open_session(target, destination, settings, id);
    if (target->session)
        return target;
    close_target(target);
    return NULL;
}

/*
 * Remove and return the previous target with the given identity, or return NULL. Reusing the target
 * keeps its pending informs.
 */
static struct target *take_target(struct target **former, size_t count, const char *identity)
{
    for (size_t i = 0; i < count; i++) {
        struct target *target = former[i];
        if (!target || strcmp(target->identity, identity) != 0)
            continue;
        former[i] = NULL;
        return target;
    }
    return NULL;
}

/* The source is no part of the identity, so that pending informs are resent from a new address. */
static void set_source(struct target *target, const char *text)
{
    const struct ip_address before = target->source;
    ip_parse(text, &target->source);
    transport_set_source(target->transport, target->source);
    if (!ip_equal(before, target->source))
        target->lacks_source = false;
}

void targets_set(const struct snmp_settings *settings, const struct snmp_engine_id *id)
{
    struct target **former = targets.list;
    size_t former_count = targets.count;
    targets.count = 0;
    targets.list = xcalloc(settings->destination_count, sizeof(struct target *));
    for (size_t i = 0; i < settings->destination_count; i++) {
        const struct snmp_destination *destination = &settings->destinations[i];
        char *identity = identity_of(destination, settings);
        struct target *target = take_target(former, former_count, identity);
        if (target)
            forget(identity);
        else
            target = open_target(destination, settings, id, identity);
        if (!target)
            continue;
        set_source(target, destination->source);
        targets.list[targets.count++] = target;
    }
    for (size_t i = 0; i < former_count; i++)
        close_target(former[i]);
    free(former);
}

/* --- replies from targets --- */

size_t targets_count(void)
{
    return targets.count;
}

int targets_poll(struct pollfd *polled)
{
    long least = -1;
    for (size_t i = 0; i < targets.count; i++) {
        netsnmp_large_fd_set unused;
        struct timeval time = {0};
        int count = 0, block = 1;
        netsnmp_large_fd_set_init(&unused, FD_SETSIZE);
        NETSNMP_LARGE_FD_ZERO(&unused);
        snmp_sess_select_info2(targets.list[i]->session, &count, &unused, &time, &block);
        netsnmp_large_fd_set_cleanup(&unused);
        polled[i] = (struct pollfd){.fd = targets.list[i]->transport->sock, .events = POLLIN};
        long wait = time.tv_sec * 1000 + (time.tv_usec + 999) / 1000;
        if (!block && (least < 0 || wait < least))
            least = wait;
    }
    return (int)least;
}

void targets_read(const struct pollfd *polled, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        netsnmp_large_fd_set readable;
        netsnmp_large_fd_set_init(&readable, FD_SETSIZE);
        NETSNMP_LARGE_FD_ZERO(&readable);
        netsnmp_large_fd_setfd(polled[i].fd, &readable);
        if (polled[i].revents)
            snmp_sess_read2(targets.list[i]->session, &readable);
        netsnmp_large_fd_set_cleanup(&readable);
        snmp_sess_timeout(targets.list[i]->session);
    }
}
