#include "cli/firewall/ruleset.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/array.h"

#define DATAGRAM_SIZE 65536 /* More than the kernel puts into one datagram. */
#define TYPE(MESSAGE) (NFNL_SUBSYS_NFTABLES << 8 | (MESSAGE))

/* The header of an nftables netlink message. */
struct head {
    struct nlmsghdr netlink;
    union {
        struct nfgenmsg nftables;
        int error; /* The negative errno of NLMSG_ERROR or NLMSG_DONE. */
    };
};

/* -- Messages --------------------------------------------------------------------------------- */

/*
 * Consume a message or an attribute of `length` bytes. Return what follows its header, or {0} if it
 * is malformed.
 */
static struct firewall_bytes take(struct firewall_bytes *all, size_t header, size_t length)
{
    if (length < header || length > all->size)
        return *all = (struct firewall_bytes){0};
    const struct firewall_bytes content = {all->data + header, length - header};
    const size_t step = NLA_ALIGN(length) < all->size ? NLA_ALIGN(length) : all->size;
    *all = (struct firewall_bytes){all->data + step, all->size - step};
    return content;
}

static struct head head_of(struct firewall_bytes messages)
{
    struct head head = {0};
    if (messages.size >= sizeof head)
        memcpy(&head, messages.data, sizeof head);
    return head;
}

struct firewall_bytes firewall_next_message(struct firewall_bytes *messages)
{
    return take(messages, sizeof(struct head), head_of(*messages).netlink.nlmsg_len);
}

struct firewall_bytes firewall_next(struct firewall_bytes *attributes, uint16_t type)
{
    for (struct nlattr header; attributes->size >= sizeof header;) {
        memcpy(&header, attributes->data, sizeof header);
        const struct firewall_bytes value = take(attributes, sizeof header, header.nla_len);
        if ((header.nla_type & NLA_TYPE_MASK) == type)
            return value;
    }
    return (struct firewall_bytes){0};
}

struct firewall_bytes firewall_value(struct firewall_bytes attributes, uint16_t type)
{
    return firewall_next(&attributes, type);
}

uint64_t firewall_number(struct firewall_bytes attributes, uint16_t type)
{
    const struct firewall_bytes value = firewall_value(attributes, type);
    uint64_t number = 0;
    for (size_t i = 0; i < value.size; i++)
        number = number << 8 | value.data[i];
    return number;
}

const char *firewall_text(struct firewall_bytes attributes, uint16_t type)
{
    const struct firewall_bytes value = firewall_value(attributes, type);
    return value.size && !value.data[value.size - 1] ? (const char *)value.data : "";
}

/* -- Chains ----------------------------------------------------------------------------------- */

static int compare_chains(const void *a, const void *b)
{
    const struct firewall_chain *one = a, *other = b;
    const int order = one->family != other->family ? one->family - other->family
                                                   : strcmp(one->table, other->table);
    return order ? order : strcmp(one->name, other->name);
}

struct firewall_chain *firewall_find_chain(const struct firewall *firewall,
                                           const struct firewall_chain *beside, const char *name)
{
    const struct firewall_chain key = {
        .family = beside->family, .table = beside->table, .name = name};
    return bsearch(&key, firewall->chains, firewall->count, sizeof key, compare_chains);
}

static struct firewall_chain read_chain(uint8_t family, struct firewall_bytes chain)
{
    const struct firewall_bytes hook = firewall_value(chain, NFTA_CHAIN_HOOK);
    return (struct firewall_chain){.family = family,
                                   .table = firewall_text(chain, NFTA_CHAIN_TABLE),
                                   .name = firewall_text(chain, NFTA_CHAIN_NAME),
                                   .attached = hook.data,
                                   .is_nat = !strcmp(firewall_text(chain, NFTA_CHAIN_TYPE), "nat"),
                                   .hook = (uint32_t)firewall_number(hook, NFTA_HOOK_HOOKNUM),
                                   .priority = (int32_t)firewall_number(hook, NFTA_HOOK_PRIORITY),
                                   .drops = firewall_number(chain, NFTA_CHAIN_POLICY) == NF_DROP};
}

static void note_table(struct firewall *firewall, uint8_t family, struct firewall_bytes table)
{
    if (!(firewall_number(table, NFTA_TABLE_FLAGS) & NFT_TABLE_F_DORMANT))
        return;
    for (size_t i = 0; i < firewall->count; i++)
        if (firewall->chains[i].family == family &&
            !strcmp(firewall->chains[i].table, firewall_text(table, NFTA_TABLE_NAME)))
            firewall->chains[i].attached = false;
}

/* Extend a chain's range of rules by one rule. The rules of a chain are adjacent in the dump. */
static void note_rule(struct firewall *firewall, uint8_t family, struct firewall_bytes rule)
{
    const struct firewall_chain beside = {.family = family,
                                          .table = firewall_text(rule, NFTA_RULE_TABLE)};
    struct firewall_chain *chain =
        firewall_find_chain(firewall, &beside, firewall_text(rule, NFTA_RULE_CHAIN));
    if (!chain || !rule.data)
        return;
    if (!chain->rules.data)
        chain->rules.data = rule.data - sizeof(struct head);
    chain->rules.size = (size_t)(rule.data + rule.size - chain->rules.data);
}

void firewall_index(struct firewall *firewall)
{
    struct firewall_bytes left = {firewall->messages, firewall->size};
    for (struct head head; (head = head_of(left)).netlink.nlmsg_type == TYPE(NFT_MSG_NEWCHAIN);)
        ARRAY_APPEND(firewall->chains, firewall->count, firewall->room,
                     read_chain(head.nftables.nfgen_family, firewall_next_message(&left)));
    if (!firewall->count)
        return;
    qsort(firewall->chains, firewall->count, sizeof *firewall->chains, compare_chains);
    while (left.size) {
        const struct head head = head_of(left);
        const struct firewall_bytes attributes = firewall_next_message(&left);
        if (head.netlink.nlmsg_type == TYPE(NFT_MSG_NEWTABLE))
            note_table(firewall, head.nftables.nfgen_family, attributes);
        else if (head.netlink.nlmsg_type == TYPE(NFT_MSG_NEWRULE))
            note_rule(firewall, head.nftables.nfgen_family, attributes);
    }
}

/* Requests to the kernel. Each reply is ready as soon as send(2) returns. */

/* A netlink request with room for two names and a key. */
struct request {
    struct head head;
    uint8_t attributes[4 * NFT_NAME_MAXLEN];
};

static struct head new_head(int message, uint8_t family, uint16_t flags)
{
    return (struct head){.netlink = {.nlmsg_len = sizeof(struct head),
                                     .nlmsg_type = (uint16_t)TYPE(message),
                                     .nlmsg_flags = NLM_F_REQUEST | flags},
                         .nftables = {.nfgen_family = family}};
}

/*
 * Dump all objects of one kind, and append them to firewall->messages. Return 0 or an errno value.
 */
static int dump(struct firewall *firewall, int message)
{
    const struct head request = new_head(message, NFPROTO_UNSPEC, NLM_F_DUMP);
    if (send(firewall->fd, &request, sizeof request, 0) < 0)
        return errno;
    for (;;) {
        uint8_t *grown = realloc(firewall->messages, firewall->size + DATAGRAM_SIZE);
        if (!grown)
            return ENOMEM;
        firewall->messages = grown;
        const ssize_t size = recv(firewall->fd, grown + firewall->size, DATAGRAM_SIZE, 0);
        if (size < 0)
            return errno;
        struct firewall_bytes left = {grown + firewall->size, (size_t)size};
        for (firewall->size += left.size; left.size; firewall_next_message(&left)) {
            const struct head head = head_of(left);
            if (head.netlink.nlmsg_flags & NLM_F_DUMP_INTR)
                return EAGAIN;
            if (head.netlink.nlmsg_type < NLMSG_MIN_TYPE)
                return -head.error;
        }
    }
}

int firewall_read(struct firewall *firewall)
{
    *firewall = (struct firewall){
        .fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER)};
    int error = firewall->fd < 0 ? errno : dump(firewall, NFT_MSG_GETCHAIN);
    if (error == EPROTONOSUPPORT || error == EINVAL)
        return 0;
    if (!error)
        error = dump(firewall, NFT_MSG_GETTABLE);
    if (!error)
        error = dump(firewall, NFT_MSG_GETRULE);
    if (!error)
        firewall_index(firewall);
    return error;
}

void firewall_clear(struct firewall *firewall)
{
    if (firewall->fd >= 0)
        close(firewall->fd);
    free(firewall->messages);
    free(firewall->chains);
    *firewall = (struct firewall){.fd = -1};
}

/*
 * Append an attribute to a request. If `data` is NULL, the next `size` bytes of attributes are
 * nested in it.
 */
static void put(struct request *request, uint16_t type, const void *data, size_t size)
{
    const struct nlattr header = {(uint16_t)(NLA_HDRLEN + size), data ? type : type | NLA_F_NESTED};
    uint8_t *at = request->attributes + (request->head.netlink.nlmsg_len - sizeof request->head);
    memcpy(at, &header, sizeof header);
    if (data)
        memcpy(at + sizeof header, data, size);
    request->head.netlink.nlmsg_len += sizeof header + (data ? NLA_ALIGN(size) : 0);
}

static void put_name(struct request *request, uint16_t type, const char *name)
{
    put(request, type, name, strnlen(name, NFT_NAME_MAXLEN) + 1);
}

/* Send a request, and receive the attributes of the reply. Return 0 or an errno value. */
static int ask(int fd, const struct request *request, uint8_t answer[FIREWALL_ANSWER_SIZE],
               struct firewall_bytes *attributes)
{
    const ssize_t size = send(fd, request, request->head.netlink.nlmsg_len, 0) < 0
                             ? -1
                             : recv(fd, answer, FIREWALL_ANSWER_SIZE, 0);
    if (size < 0)
        return errno;
    struct firewall_bytes messages = {answer, (size_t)size};
    const struct head head = head_of(messages);
    if (head.netlink.nlmsg_type == NLMSG_ERROR)
        return -head.error;
    *attributes = firewall_next_message(&messages);
    return 0;
}

size_t firewall_key_size(const struct firewall *firewall, const struct firewall_chain *beside,
                         const char *set)
{
    struct request request = {.head = new_head(NFT_MSG_GETSET, beside->family, 0)};
    struct firewall_bytes found = {0};
    uint8_t answer[FIREWALL_ANSWER_SIZE];
    put_name(&request, NFTA_SET_TABLE, beside->table);
    put_name(&request, NFTA_SET_NAME, set);
    return ask(firewall->fd, &request, answer, &found) ? 0
                                                       : firewall_number(found, NFTA_SET_KEY_LEN);
}

int firewall_look_up(const struct firewall *firewall, const struct firewall_chain *beside,
                     const char *set, struct firewall_bytes key,
                     uint8_t answer[FIREWALL_ANSWER_SIZE], struct firewall_bytes *data)
{
    struct request request = {.head = new_head(NFT_MSG_GETSETELEM, beside->family, 0)};
    struct firewall_bytes found = {0};
    const size_t header = sizeof(struct nlattr), value = header + NLA_ALIGN(key.size);
    if (key.size > NFT_DATA_VALUE_MAXLEN)
        return EINVAL;
    put_name(&request, NFTA_SET_ELEM_LIST_TABLE, beside->table);
    put_name(&request, NFTA_SET_ELEM_LIST_SET, set);
    const size_t named = request.head.netlink.nlmsg_len;
    put(&request, NFTA_SET_ELEM_LIST_ELEMENTS, NULL, 2 * header + value);
    put(&request, NFTA_LIST_ELEM, NULL, header + value);
    put(&request, NFTA_SET_ELEM_KEY, NULL, value);
    put(&request, NFTA_DATA_VALUE, key.data, key.size);
    int error = ask(firewall->fd, &request, answer, &found);
    if (error == ENOENT) { /* Try the catch-all element "*", which matches all other keys. */
        const uint32_t flags = htonl(NFT_SET_ELEM_CATCHALL);
        request.head.netlink.nlmsg_len = (uint32_t)named;
        put(&request, NFTA_SET_ELEM_LIST_ELEMENTS, NULL, 2 * header + sizeof flags);
        put(&request, NFTA_LIST_ELEM, NULL, header + sizeof flags);
        put(&request, NFTA_SET_ELEM_FLAGS, &flags, sizeof flags);
        error = ask(firewall->fd, &request, answer, &found) ? ENOENT : 0;
    }
    found = firewall_value(firewall_value(found, NFTA_SET_ELEM_LIST_ELEMENTS), NFTA_LIST_ELEM);
    *data = firewall_value(found, NFTA_SET_ELEM_DATA);
    return error;
}
