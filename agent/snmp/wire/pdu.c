#include "agent/snmp/wire/pdu.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

/* --- variables --- */

void pdu_put_variable(struct octets *octets, const netsnmp_variable_list *variable)
{
    uint32_t name[MAX_OID_LEN];
    size_t length = variable->name_length < MAX_OID_LEN ? variable->name_length : MAX_OID_LEN;
    for (size_t i = 0; i < length; i++)
        name[i] = (uint32_t)variable->name[i];
    octets_put(octets, 1);
    octets_put(octets, variable->type);
    octets_put_data(octets, name, length * sizeof(*name));
    octets_put_data(octets, variable->val.string, variable->val.string ? variable->val_len : 0);
}

void pdu_end_variables(struct octets *octets)
{
    octets_put(octets, 0);
}

void pdu_put_variables(struct octets *octets, const netsnmp_variable_list *variables)
{
    for (; variables; variables = variables->next_variable)
        pdu_put_variable(octets, variables);
    pdu_end_variables(octets);
}

/* Return whether `length` is a valid in-memory size for a value of the given type. */
static bool is_sound(unsigned type, size_t length)
{
    switch (type) {
    case ASN_INTEGER:
    case ASN_COUNTER:
    case ASN_GAUGE:
    case ASN_TIMETICKS:
    case ASN_UINTEGER:
        return length == sizeof(long);
    case ASN_OBJECT_ID:
        return length % sizeof(oid) == 0 && length <= MAX_OID_LEN * sizeof(oid);
    case ASN_COUNTER64:
    case ASN_OPAQUE_U64:
    case ASN_OPAQUE_I64:
    case ASN_OPAQUE_COUNTER64:
        return length == sizeof(struct counter64);
    case ASN_OPAQUE_FLOAT:
        return length == sizeof(float);
    case ASN_OPAQUE_DOUBLE:
        return length == sizeof(double);
    case ASN_OCTET_STR:
    case ASN_IPADDRESS:
    case ASN_OPAQUE:
    case ASN_NSAP:
    case ASN_BIT_STR:
        return true;
    case ASN_NULL:
    case SNMP_NOSUCHOBJECT:
    case SNMP_NOSUCHINSTANCE:
    case SNMP_ENDOFMIBVIEW:
        return !length;
    default:
        return false;
    }
}

/*
 * Read one variable. The caller has already read the flag that says that another variable follows.
 */
static bool read_variable(struct octets *octets, struct pdu_variable *variable)
{
    size_t size;
    variable->type = octets_get(octets);
    variable->name = octets_get_data(octets, &size);
    variable->name_length = size / sizeof(uint32_t);
    variable->value = octets_get_data(octets, &variable->length);
    if (size % sizeof(uint32_t) || variable->name_length > MAX_OID_LEN ||
        !is_sound(variable->type, variable->length))
        octets->bad = true;
    return !octets->bad;
}

bool pdu_next_variable(struct octets *octets, struct pdu_variable *variable)
{
    return octets->at < octets->length && octets_get(octets) && read_variable(octets, variable);
}

/*
 * Read one variable, and append it to a Net-SNMP list. Return NULL if it is malformed, or if out of
 * memory.
 */
static netsnmp_variable_list *get_variable(struct octets *octets, netsnmp_variable_list **end)
{
    oid name[MAX_OID_LEN];
    struct pdu_variable read;
    if (!read_variable(octets, &read))
        return NULL;
    const unsigned char *value = read.value;
    const unsigned type = read.type;
    const size_t length = read.length, count = read.name_length;
    for (size_t i = 0; i < count; i++)
        name[i] = pdu_name_at(&read, i);
    union {
        long number;
        oid name[MAX_OID_LEN];
        struct counter64 wide;
    } aligned;
    if (type != ASN_OCTET_STR && length <= sizeof(aligned)) {
        memcpy(&aligned, length ? (const void *)value : "", length);
        value = (const unsigned char *)&aligned;
    }
    /*
     * Net-SNMP cannot set a value of type ASN_OPAQUE_COUNTER64, so set it as ASN_OPAQUE_U64 and
     * then correct the type.
     */
    u_char like = (u_char)(type == ASN_OPAQUE_COUNTER64 ? ASN_OPAQUE_U64 : type);
    netsnmp_variable_list *made =
        snmp_varlist_add_variable(end, name, count, like, length ? value : NULL, length);
    if (made)
        made->type = (u_char)type;
    return made;
}

netsnmp_variable_list *pdu_get_first_variables(struct octets *octets, size_t most)
{
    netsnmp_variable_list *first = NULL, **end = &first;
    while (most-- && octets_get(octets)) {
        netsnmp_variable_list *made = get_variable(octets, end);
        if (!made) {
            octets->bad = true;
            break;
        }
        end = &made->next_variable;
    }
    return first;
}

netsnmp_variable_list *pdu_get_variables(struct octets *octets)
{
    return pdu_get_first_variables(octets, SIZE_MAX);
}

/* --- requests --- */

void pdu_put_peer(struct octets *octets, const void *ends, int length)
{
    const struct sockaddr *peer = ends;
    size_t size = !peer || length < (int)sizeof(struct sockaddr_in) ? 0
                  : peer->sa_family == AF_INET                      ? sizeof(struct sockaddr_in)
                  : peer->sa_family == AF_INET6                     ? sizeof(struct sockaddr_in6)
                                                                    : 0;
    octets_put_data(octets, peer, size > (size_t)length ? 0 : size);
}

void pdu_put_request(struct octets *octets, const netsnmp_pdu *pdu)
{
    octets_put(octets, (uint32_t)pdu->command);
    octets_put(octets, (uint32_t)pdu->version);
    octets_put(octets, (uint32_t)pdu->reqid);
    /* In GETBULK, errstat holds the non-repeaters count. */
    octets_put(octets, (uint32_t)pdu->errstat);
    octets_put(octets, (uint32_t)pdu->errindex);
    octets_put(octets, (uint32_t)pdu->msgMaxSize);
    octets_put(octets, (uint32_t)pdu->securityModel);
    octets_put(octets, (uint32_t)pdu->securityLevel);
    octets_put_data(octets, pdu->community, pdu->community_len);
    octets_put_data(octets, pdu->securityName, pdu->securityNameLen);
    octets_put_data(octets, pdu->contextName, pdu->contextNameLen);
    pdu_put_peer(octets, pdu->transport_data, pdu->transport_data_length);
    pdu_put_variables(octets, pdu->variables);
}

/*
 * Read a block of data into a NUL-terminated copy, which the caller frees. *length excludes the
 * NUL. Return NULL if there are no data.
 */
static void *copy_data(struct octets *octets, size_t *length)
{
    const unsigned char *data = octets_get_data(octets, length);
    unsigned char *copy = data ? malloc(*length + 1) : NULL;
    if (copy) {
        memcpy(copy, data, *length);
        copy[*length] = '\0';
    }
    octets->bad = octets->bad || (data && !copy);
    return copy;
}

static bool is_request(int command)
{
    return command == SNMP_MSG_GET || command == SNMP_MSG_GETNEXT || command == SNMP_MSG_GETBULK ||
           command == SNMP_MSG_SET;
}

netsnmp_pdu *pdu_get_request(struct octets *octets)
{
    size_t length;
    netsnmp_pdu *pdu = snmp_pdu_create((int)octets_get(octets));
    if (!pdu)
        return NULL;
    pdu->version = (int)octets_get(octets);
    pdu->reqid = (int32_t)octets_get(octets);
    pdu->errstat = (int32_t)octets_get(octets);
    pdu->errindex = (int32_t)octets_get(octets);
    pdu->msgMaxSize = (int32_t)octets_get(octets);
    pdu->securityModel = (int)octets_get(octets);
    pdu->securityLevel = (int)octets_get(octets);
    pdu->community = copy_data(octets, &pdu->community_len);
    pdu->securityName = copy_data(octets, &pdu->securityNameLen);
    pdu->contextName = copy_data(octets, &pdu->contextNameLen);
    pdu->transport_data = copy_data(octets, &length);
    pdu->transport_data_length = (int)length;
    pdu->variables = pdu_get_variables(octets);
    if (!octets->bad && is_request(pdu->command) && pdu->msgMaxSize >= 0)
        return pdu;
    octets->bad = true;
    snmp_free_pdu(pdu);
    return NULL;
}

/* --- replies --- */

void pdu_begin_answer(struct octets *octets)
{
    octets_put(octets, SNMP_ERR_NOERROR);
    octets_put(octets, 0);
}

void pdu_put_answer(struct octets *octets, const netsnmp_pdu *pdu)
{
    octets_put(octets, (uint32_t)pdu->errstat);
    octets_put(octets, (uint32_t)pdu->errindex);
    pdu_put_variables(octets, pdu->variables);
}

bool pdu_get_answer(struct octets *octets, netsnmp_pdu *pdu, size_t most)
{
    pdu->errstat = (int32_t)octets_get(octets);
    pdu->errindex = (int32_t)octets_get(octets);
    pdu->variables = pdu_get_first_variables(octets, most);
    return !octets->bad;
}
