#include "agent/snmp/wire/response.h"

#include <string.h>

/*
 * An upper bound in bytes for an encoded OID, a number, and all BER tags and lengths around them.
 */
#define SPARE (5 * MAX_OID_LEN + 64)

#define SEQUENCE (ASN_SEQUENCE | ASN_CONSTRUCTOR)

static void put(struct response *response, uint64_t octet)
{
    response->octets[response->length++] = (unsigned char)octet;
}

/* Start a BER element. Return the offset of its content, for end_element(). */
static size_t begin_element(struct response *response, unsigned tag)
{
    put(response, tag);
    put(response, 0);
    return response->length;
}

/*
 * Fill in the length of a BER element. If the length needs more than one byte, the content is moved
 * up to make room.
 */
static void end_element(struct response *response, size_t begin)
{
    unsigned char *content = response->octets + begin;
    const size_t length = response->length - begin;
    const size_t more = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
    content[-1] = (unsigned char)(more ? ASN_LONG_LEN | more : length);
    if (more)
        memmove(content + more, content, length);
    for (size_t i = 0; i < more; i++)
        content[i] = (unsigned char)(length >> 8 * (more - 1 - i));
    response->length += more;
}

/* Write a number in two's complement, with as few octets as possible. */
static void put_number(struct response *response, unsigned tag, uint64_t number, bool negative)
{
    const size_t begin = begin_element(response, tag);
    const uint64_t bits = negative ? ~number : number;
    unsigned count = 1;
    while (count < 8 && bits >> (8 * count - 1))
        count++;
    if (bits >> 63)
        put(response, 0);
    while (count--)
        put(response, number >> 8 * count);
    end_element(response, begin);
}

static void put_integer(struct response *response, int32_t number)
{
    put_number(response, ASN_INTEGER, (uint64_t)number, number < 0);
}

static void put_string(struct response *response, unsigned tag, const void *data, size_t length)
{
    const size_t begin = begin_element(response, tag);
    if (length)
        memcpy(response->octets + begin, data, length);
    response->length += length;
    end_element(response, begin);
}

/*
 * Write a variable's OID. Return false unless it starts with 1.3, as the OIDs of all MIBs do. BER
 * packs those two numbers into one octet.
 */
static bool put_name(struct response *response, const struct pdu_variable *variable)
{
    if (variable->name_length < 2 || pdu_name_at(variable, 0) != 1 || pdu_name_at(variable, 1) != 3)
        return false;
    const size_t begin = begin_element(response, ASN_OBJECT_ID);
    put(response, 1 * 40 + 3);
    for (size_t i = 2; i < variable->name_length; i++) {
        const uint32_t number = pdu_name_at(variable, i);
        for (unsigned shift = number < 0x80 ? 0 : 28; shift; shift -= 7)
            if (number >> shift)
                put(response, number >> shift | 0x80);
        put(response, number & 0x7f);
    }
    end_element(response, begin);
    return true;
}

static bool put_value(struct response *response, const struct pdu_variable *variable)
{
    long number;
    struct counter64 wide;
    switch (variable->type) {
    case ASN_INTEGER:
        memcpy(&number, variable->value, sizeof(number));
        put_integer(response, (int32_t)number);
        return number == (int32_t)number;
    case ASN_COUNTER:
    case ASN_GAUGE:
    case ASN_TIMETICKS:
        memcpy(&number, variable->value, sizeof(number));
        put_number(response, variable->type, (uint32_t)number, false);
        return true;
    case ASN_COUNTER64:
        memcpy(&wide, variable->value, sizeof(wide));
        put_number(response, ASN_COUNTER64, (uint64_t)wide.high << 32 | (uint32_t)wide.low, false);
        return true;
    case ASN_OCTET_STR:
    case ASN_IPADDRESS:
        put_string(response, variable->type, variable->value, variable->length);
        return true;
    default:
        return false;
    }
}

static bool put_variables(struct response *response, struct octets *variables)
{
    const size_t list = begin_element(response, SEQUENCE);
    struct pdu_variable variable;
    while (pdu_next_variable(variables, &variable)) {
        if (response->length + variable.length + SPARE > RESPONSE_MAX)
            return false;
        const size_t begin = begin_element(response, SEQUENCE);
        if (!put_name(response, &variable) || !put_value(response, &variable))
            return false;
        end_element(response, begin);
    }
    end_element(response, list);
    return !variables->bad;
}

bool response_write(struct response *response, const netsnmp_pdu *request, struct octets variables)
{
    if (request->version != SNMP_VERSION_2c || request->community_len > COMMUNITY_MAX_LEN)
        return false;
    response->length = 0;
    const size_t message = begin_element(response, SEQUENCE);
    put_integer(response, SNMP_VERSION_2c);
    put_string(response, ASN_OCTET_STR, request->community, request->community_len);
    const size_t pdu = begin_element(response, SNMP_MSG_RESPONSE);
    put_integer(response, (int32_t)request->reqid);
    put_integer(response, SNMP_ERR_NOERROR);
    put_integer(response, 0);
    if (!put_variables(response, &variables))
        return false;
    end_element(response, pdu);
    end_element(response, message);
    return !request->msgMaxSize || response->length <= (size_t)request->msgMaxSize;
}
