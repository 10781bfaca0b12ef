#include "privilege/filter_message.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <string.h>

#include "privilege/privilege.h"

#define HEADERS (NLMSG_HDRLEN + sizeof(struct nfgenmsg))

/* In every kind of nftables message, the attribute with the table's name has this type number. */
#define TABLE_ATTRIBUTE NFTA_TABLE_NAME

size_t privilege_netlink_header(const char *messages, size_t size, struct nlmsghdr *header)
{
    if (size < sizeof *header)
        return 0;
    memcpy(header, messages, sizeof *header);
    const size_t distance = NLMSG_ALIGN((size_t)header->nlmsg_len);
    return header->nlmsg_len < sizeof *header || distance > size ? 0 : distance;
}

/*
 * Return whether a message's attributes name the table `name`. If the name attribute is repeated,
 * the kernel uses the last one, so every occurrence must match.
 * @param alone Also refuse any other attribute, except the table's flags.
 */
static bool names_table(const char *attributes, size_t size, const char *name, bool alone)
{
    const size_t name_size = strlen(name) + 1;
    bool named = false;
    struct nlattr attribute;
    for (size_t at = 0; at < size; at += NLA_ALIGN((size_t)attribute.nla_len)) {
        if (size - at < sizeof attribute)
            return false;
        memcpy(&attribute, attributes + at, sizeof attribute);
        if (attribute.nla_len < sizeof attribute || attribute.nla_len > size - at)
            return false;
        if ((attribute.nla_type & NLA_TYPE_MASK) != TABLE_ATTRIBUTE) {
            if (alone && attribute.nla_type != NFTA_TABLE_FLAGS)
                return false;
            continue;
        }
        if (attribute.nla_len != sizeof attribute + name_size ||
            memcmp(attributes + at + sizeof attribute, name, name_size) != 0)
            return false;
        named = true;
    }
    return named;
}

static bool is_of_table(const char *message, const struct nlmsghdr *header, const char *name,
                        bool alone)
{
    return NFNL_SUBSYS_ID(header->nlmsg_type) == NFNL_SUBSYS_NFTABLES &&
           header->nlmsg_len >= HEADERS && message[NLMSG_HDRLEN] == NFPROTO_INET &&
           names_table(message + HEADERS, header->nlmsg_len - HEADERS, name, alone);
}

bool privilege_is_of_filter(const char *message)
{
    struct nlmsghdr header;
    memcpy(&header, message, sizeof header);
    return is_of_table(message, &header, PRIVILEGE_FILTER_TABLE, false);
}

static bool may_change(const char *message, const struct nlmsghdr *header, bool alone)
{
    return is_of_table(message, header, PRIVILEGE_FILTER_TABLE, alone) ||
           is_of_table(message, header, PRIVILEGE_OWNED_NAT_TABLE, alone) ||
           is_of_table(message, header, PRIVILEGE_LASTING_NAT_TABLE, alone);
}

static bool is_allowed(const char *message, const struct nlmsghdr *header, bool changes)
{
    switch (NFNL_MSG_TYPE(header->nlmsg_type)) {
    case NFT_MSG_NEWTABLE:
    /*
     * For table requests, allow only the name and the flags, since a handle attribute would
     * override the table's name.
     */
    case NFT_MSG_DELTABLE:
        return changes && may_change(message, header, true);
    case NFT_MSG_NEWCHAIN:
    case NFT_MSG_DELCHAIN:
    case NFT_MSG_NEWRULE:
    case NFT_MSG_DELRULE:
    case NFT_MSG_NEWSET:
    case NFT_MSG_DELSET:
    case NFT_MSG_NEWSETELEM:
    case NFT_MSG_DELSETELEM:
        return changes && may_change(message, header, false);
    case NFT_MSG_GETTABLE:
    case NFT_MSG_GETCHAIN:
    case NFT_MSG_GETRULE:
    case NFT_MSG_GETSET:
    case NFT_MSG_GETSETELEM:
        return !changes && is_of_table(message, header, PRIVILEGE_FILTER_TABLE, false);
    default:
        return false;
    }
}

bool privilege_stay_in_filter(const char *messages, size_t size, bool changes)
{
    struct nlmsghdr header;
    for (size_t at = 0, distance; at < size; at += distance) {
        distance = privilege_netlink_header(messages + at, size - at, &header);
        if (!distance || !(header.nlmsg_flags & NLM_F_REQUEST) ||
            !is_allowed(messages + at, &header, changes))
            return false;
    }
    return size;
}
