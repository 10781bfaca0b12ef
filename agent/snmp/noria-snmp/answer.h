/*
 * Answers that a manager can take: how messages to managers are built.
 *
 * Net-SNMP 5.9 sends nothing where even its answer tooBig, which repeats the request, is too large,
 * and builds an answer to GETBULK for ever if the manager takes less than SNMP_MAX_MSG_SIZE octets.
 * Both are prevented in the hook by which it has a session's messages built.
 */
#ifndef NORIA_SNMP_CHILD_ANSWER_H
#define NORIA_SNMP_CHILD_ANSWER_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

/**
 * Build a message; the hook frbuild of snmp_sess_add_ex(). An answer to GETBULK keeps as many
 * variables as fit, another one that is too large becomes tooBig without variables (RFC
 * 3416, 4.2.1).
 * @param[in,out] packet Allocated; grows as needed. The message begins where it does.
 * @param[in,out] size Of packet.
 * @param[out] length Of the message. One above pdu->msgMaxSize is not sent: Net-SNMP answers tooBig
 *        then, or calls again for an answer to GETBULK.
 * @return 0, or below 0: the session says why.
 */
int answer_build(netsnmp_session *session, netsnmp_pdu *pdu, u_char **packet, size_t *size,
                 size_t *length);

#endif
