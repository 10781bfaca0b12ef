/*
 * Encodes messages to managers so that they fit the manager's maximum message size.
 *
 * Net-SNMP 5.9 has two bugs here. It sends nothing if even its tooBig reply, which repeats the
 * request, is too large. It also loops for ever on a reply to GETBULK if the manager accepts fewer
 * than SNMP_MAX_MSG_SIZE bytes. The session's hook for encoding messages works around both.
 */
#ifndef NORIA_SNMP_CHILD_ANSWER_H
#define NORIA_SNMP_CHILD_ANSWER_H

#include <net-snmp/net-snmp-config.h>

#include <net-snmp/net-snmp-includes.h>

/**
 * Encode a message. This is the hook frbuild of snmp_sess_add_ex(). A reply to GETBULK keeps as
 * many variables as fit. Any other reply that is too large becomes tooBig without variables (RFC
 * 3416, 4.2.1).
 * @param[in,out] packet An allocated buffer, which grows as needed. The message starts at its first
 *     byte.
 * @param[in,out] size The size of the buffer.
 * @param[out] length The length of the message. If it exceeds pdu->msgMaxSize, Net-SNMP does not
 *     send the message. It then replies tooBig, or for GETBULK calls this hook again.
 * @return 0, or a negative number with the error stored in the session.
 */
int answer_build(netsnmp_session *session, netsnmp_pdu *pdu, u_char **packet, size_t *size,
                 size_t *length);

#endif
