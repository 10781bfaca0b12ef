#include "agent/snmp/wire/step.h"

#include <string.h>

#define SEQUENCE (ASN_SEQUENCE | ASN_CONSTRUCTOR)

/*
 * The unparsed rest of a message. Net-SNMP's parsers require a non-const pointer, although they do
 * not write through it.
 */
struct rest {
    u_char *at; /* NULL after a parse error. */
    size_t length;
};

bool step_can_follow(const netsnmp_pdu *request)
{
    return request->version == SNMP_VERSION_2c && request->variables &&
           !request->variables->next_variable && request->variables->type == ASN_NULL &&
           (request->command == SNMP_MSG_GETNEXT || request->command == SNMP_MSG_GETBULK);
}

/*
 * Parse the header of a BER element. Return whether the element has the given tag and extends to
 * the end of the message.
 */
static bool enter(struct rest *rest, int tag)
{
    const u_char *end = rest->at + rest->length;
    u_char found;
    rest->at = asn_parse_header(rest->at, &rest->length, &found);
    return rest->at && found == tag && rest->at + rest->length == end;
}

static bool read_integer(struct rest *rest, long *value)
{
    u_char tag;
    rest->at = asn_parse_int(rest->at, &rest->length, &tag, value, sizeof(*value));
    return rest->at;
}

static bool has_integer(struct rest *rest, long wanted)
{
    long value;
    return read_integer(rest, &value) && value == wanted;
}

static bool has_community(struct rest *rest, const netsnmp_pdu *request)
{
    u_char community[COMMUNITY_MAX_LEN], tag;
    size_t length = sizeof(community);
    rest->at = asn_parse_string(rest->at, &rest->length, &tag, community, &length);
    return rest->at && tag == ASN_OCTET_STR && length == request->community_len &&
           (!length || !memcmp(community, request->community, length));
}

bool step_read(netsnmp_pdu *request, const unsigned char *octets, size_t length)
{
    struct rest rest = {(u_char *)octets, length};
    oid name[MAX_OID_LEN];
    size_t name_length = MAX_OID_LEN;
    long id;
    u_char tag;
    if (!enter(&rest, SEQUENCE) || !has_integer(&rest, SNMP_VERSION_2c) ||
        !has_community(&rest, request) || !enter(&rest, request->command) ||
        !read_integer(&rest, &id) || !has_integer(&rest, request->errstat) ||
        !has_integer(&rest, request->errindex) || !enter(&rest, SEQUENCE) ||
        !enter(&rest, SEQUENCE))
        return false;
    rest.at = asn_parse_objid(rest.at, &rest.length, &tag, name, &name_length);
    if (!rest.at || tag != ASN_OBJECT_ID || !enter(&rest, ASN_NULL) || rest.length ||
        snmp_set_var_objid(request->variables, name, name_length))
        return false;
    request->reqid = id;
    return true;
}
