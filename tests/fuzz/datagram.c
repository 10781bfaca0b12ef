/*
 * Datagrams. Byte 0 is 'b', 'r' or 's' for a real server's answer by BFD, RADIUS or SIP, and 'w'
 * for the next request of a walk by SNMP.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "agent/snmp/wire/step.h"
#include "backends/health/messages/bfd_session.h"
#include "backends/health/messages/radius_packet.h"
#include "backends/health/messages/sip_message.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A packet that is taken is written as it was read, and no session fails by it. */
static void read_bfd(const uint8_t *data, size_t size)
{
    static const struct bfd_settings settings = {.min_tx = 50000, .min_rx = 50000, .multiplier = 3};
    struct bfd_packet packet, again;
    struct bfd_session session;
    unsigned char octets[BFD_PACKET_SIZE];
    if (!bfd_packet_read(data, size, &packet))
        return;
    bfd_packet_write(&packet, octets);
    if (!bfd_packet_read(octets, sizeof(octets), &again) || again.state != packet.state ||
        again.mine != packet.mine || again.yours != packet.yours || again.min_tx != packet.min_tx)
        abort();
    bfd_session_begin(&session, &settings, packet.yours ? packet.yours : 1);
    for (int i = 0; i < 3; i++) {
        bfd_session_receive(&session, &packet);
        bfd_session_packet(&session, true);
        if (session.state > BFD_UP || (session.state == BFD_UP && !bfd_session_detection(&session)))
            abort();
    }
    bfd_session_expire(&session);
}

/* The fuzzer sees what digests are compared with, and so answers as a server does. */
static void read_radius(const uint8_t *data, size_t size)
{
    static const unsigned char authenticator[RADIUS_AUTHENTICATOR] = "0123456789abcde";
    static const struct radius_request request = {
        .secret = "word", .identifier = 'i', .authenticator = authenticator};
    radius_read_answer(&request, data, size);
}

/* An answer that is whole is not so without its last octet. */
static void read_sip(const uint8_t *data, size_t size)
{
    struct sip_answer answer, shorter;
    if (sip_read_answer((const char *)data, size, 0x1234, &answer) != SIP_WHOLE)
        return;
    if (answer.size > size || answer.status < 100 || answer.status > 699 ||
        sip_read_answer((const char *)data, answer.size - 1, 0x1234, &shorter) == SIP_WHOLE)
        abort();
}

/* Net-SNMP reads the same from a request that is taken. */
static void read_step(const uint8_t *data, size_t size)
{
    static const oid start[] = {1, 3};
    netsnmp_session session = {.version = SNMP_DEFAULT_VERSION};
    netsnmp_pdu *step = snmp_pdu_create(SNMP_MSG_GETBULK), *whole = snmp_pdu_create(0);
    step->version = SNMP_VERSION_2c;
    step->community = (u_char *)strdup("public");
    step->community_len = 6;
    step->errstat = 0;
    step->errindex = 10;
    snmp_add_null_var(step, start, 2);
    if (step_read(step, data, size) &&
        (snmp_parse(NULL, &session, whole, (u_char *)data, size) || !step_can_follow(whole) ||
         whole->command != step->command || whole->reqid != step->reqid ||
         whole->errindex != step->errindex ||
         snmp_oid_compare(whole->variables->name, whole->variables->name_length,
                          step->variables->name, step->variables->name_length)))
        abort();
    snmp_free_pdu(step);
    snmp_free_pdu(whole);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2)
        return -1;
    switch (*data) {
    case 'b':
        read_bfd(data + 1, size - 1);
        return 0;
    case 'r':
        read_radius(data + 1, size - 1);
        return 0;
    case 'w':
        read_step(data + 1, size - 1);
        return 0;
    case 's':
        read_sip(data + 1, size - 1);
        return 0;
    default:
        return -1;
    }
}
