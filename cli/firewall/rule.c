/*
 * An interpreter for nftables expressions (<linux/netfilter/nf_tables.h>). It tracks for each bit
 * of the registers whether the bit is known.
 */
#include "cli/firewall/rule.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>
#include <string.h>

#include "base/array.h"
#include "base/ip_address.h"

#define SIZE NFT_DATA_VALUE_MAXLEN /* The size of all registers together. */

/*
 * A byte string of which only some bits may be known. It holds a value, a packet header, or all
 * registers.
 */
struct bits {
    uint8_t value[SIZE];
    uint8_t known[SIZE]; /* A mask of the bits that are known. */
};

struct evaluation {
    const struct firewall *firewall;
    const struct firewall_chain *chain;
    struct firewall_bytes expression; /* The attributes of the current expression. */
    struct bits registers;
    struct firewall_effect effect;
};

void firewall_require(struct firewall_effect *effect, bool known, bool fulfilled)
{
    const enum firewall_match match = !known      ? FIREWALL_MAYBE
                                      : fulfilled ? FIREWALL_YES
                                                  : FIREWALL_NO;
    if (match < effect->match)
        effect->match = match;
}

void firewall_may_accept(struct firewall_effect *effect)
{
    firewall_require(effect, false, false);
    effect->verdict = NF_ACCEPT;
}

unsigned firewall_destination_type(const struct firewall_packet *packet)
{
    return packet->multicast ? RTN_MULTICAST : packet->to_local ? RTN_LOCAL : RTN_UNICAST;
}

/* -- Registers -------------------------------------------------------------------------------- */

/* Set `size` bytes at offset `at`. If `data` is NULL, mark them as unknown. */
static void set_bits(struct bits *bits, size_t at, const void *data, size_t size)
{
    for (size_t i = 0; i < size && at + i < SIZE; i++) {
        bits->value[at + i] = data ? ((const uint8_t *)data)[i] : 0;
        bits->known[at + i] = data ? UINT8_MAX : 0;
    }
}

static struct bits bits_from(const struct bits *all, size_t at)
{
    struct bits part = {0};
    if (at < SIZE) {
        memcpy(part.value, all->value + at, SIZE - at);
        memcpy(part.known, all->known + at, SIZE - at);
    }
    return part;
}

static bool is_known(const struct bits *bits, size_t size)
{
    for (size_t i = 0; i < size; i++)
        if (i == SIZE || bits->known[i] != UINT8_MAX)
            return false;
    return size > 0;
}

static uint32_t number(const struct evaluation *run, uint16_t type)
{
    return (uint32_t)firewall_number(run->expression, type);
}

static struct firewall_bytes constant(const struct evaluation *run, uint16_t type)
{
    return firewall_value(firewall_value(run->expression, type), NFTA_DATA_VALUE);
}

/*
 * Return the byte offset of the register that an attribute names, or SIZE if it names no data
 * register.
 */
static size_t place_of(const struct evaluation *run, uint16_t type)
{
    const size_t name = number(run, type);
    if (name >= NFT_REG_1 && name <= NFT_REG_4)
        return (name - NFT_REG_1) * NFT_REG_SIZE;
    return name >= NFT_REG32_00 && name <= NFT_REG32_15 ? (name - NFT_REG32_00) * NFT_REG32_SIZE
                                                        : SIZE;
}

static struct bits load(const struct evaluation *run, uint16_t type)
{
    return bits_from(&run->registers, place_of(run, type));
}

/*
 * Store a value in the register that an attribute names. Like the kernel, pad the last register
 * with zeros.
 */
static void store_bits(struct evaluation *run, uint16_t type, const struct bits *bits, size_t size)
{
    for (size_t i = 0, at = place_of(run, type); at < SIZE && (i < size || i % NFT_REG32_SIZE);
         i++, at++) {
        run->registers.value[at] = i < size ? bits->value[i] : 0;
        run->registers.known[at] = i < size ? bits->known[i] : UINT8_MAX;
    }
}

/* Store bytes in the register that an attribute names. If `data` is NULL, they are unknown. */
static void store(struct evaluation *run, uint16_t type, const void *data, size_t size)
{
    struct bits bits = {0};
    set_bits(&bits, 0, data, size);
    store_bits(run, type, &bits, size);
}

static void store_number(struct evaluation *run, uint16_t type, bool known, uint32_t value)
{
    store(run, type, known ? &value : NULL, sizeof value);
}

/* -- Expressions that read the packet --------------------------------------------------------- */

static void set_address(struct bits *header, size_t at, bool is_v6, const char *text)
{
    struct ip_address address;
    if (ip_parse(text, &address) && address.family == (is_v6 ? AF_INET6 : AF_INET))
        set_bits(header, at, address.octets, address.length / 8);
}

static void set_port(struct bits *header, size_t at, uint16_t port)
{
    set_bits(header, at, port ? &(uint16_t){htons(port)} : NULL, sizeof port);
}

static void run_payload(struct evaluation *run)
{
    const struct firewall_packet *packet = &run->effect.packet;
    const uint8_t *protocol = packet->protocol ? &packet->protocol : NULL;
    const uint32_t base = number(run, NFTA_PAYLOAD_BASE);
    struct bits header = {0};
    if (base == NFT_PAYLOAD_TRANSPORT_HEADER) {
        set_port(&header, offsetof(struct tcphdr, th_sport), packet->from.port);
        set_port(&header, offsetof(struct tcphdr, th_dport), packet->to.port);
        if (packet->protocol == IPPROTO_TCP)
            set_bits(&header, offsetof(struct tcphdr, th_flags), &packet->tcp_flags, 1);
    } else if (base == NFT_PAYLOAD_NETWORK_HEADER && packet->is_v6) {
        set_bits(&header, offsetof(struct ip6_hdr, ip6_nxt), protocol, 1);
        set_address(&header, offsetof(struct ip6_hdr, ip6_src), true, packet->from.address);
        set_address(&header, offsetof(struct ip6_hdr, ip6_dst), true, packet->to.address);
    } else if (base == NFT_PAYLOAD_NETWORK_HEADER) {
        set_bits(&header, offsetof(struct ip, ip_p), protocol, 1);
        set_address(&header, offsetof(struct ip, ip_src), false, packet->from.address);
        set_address(&header, offsetof(struct ip, ip_dst), false, packet->to.address);
    }
    header = bits_from(&header, number(run, NFTA_PAYLOAD_OFFSET));
    store_bits(run, NFTA_PAYLOAD_DREG, &header, number(run, NFTA_PAYLOAD_LEN));
}

static void store_interface(struct evaluation *run, const char *interface, bool by_name)
{
    char name[IF_NAMESIZE] = "";
    if (interface)
        memcpy(name, interface, strnlen(interface, sizeof name - 1));
    if (by_name)
        store(run, NFTA_META_DREG, interface ? name : NULL, sizeof name);
    else
        store_number(run, NFTA_META_DREG, interface, *name ? if_nametoindex(name) : 0);
}

static void run_meta(struct evaluation *run)
{
    struct firewall_packet *packet = &run->effect.packet;
    const uint32_t key = number(run, NFTA_META_KEY);
    if (key == NFT_META_MARK && number(run, NFTA_META_SREG)) {
        const struct bits mark = load(run, NFTA_META_SREG);
        memcpy(&packet->mark, mark.value, sizeof packet->mark);
        packet->mark_unknown = !is_known(&mark, sizeof packet->mark);
        run->effect.marks = true;
    } else if (key == NFT_META_MARK) {
        store_number(run, NFTA_META_DREG, !packet->mark_unknown, packet->mark);
    } else if (key == NFT_META_IIF || key == NFT_META_IIFNAME) {
        store_interface(run, packet->from.interface, key == NFT_META_IIFNAME);
    } else if (key == NFT_META_OIF || key == NFT_META_OIFNAME) {
        store_interface(run, packet->to.interface, key == NFT_META_OIFNAME);
    } else if (key == NFT_META_NFPROTO) {
        store(run, NFTA_META_DREG, &(uint8_t){packet->is_v6 ? NFPROTO_IPV6 : NFPROTO_IPV4}, 1);
    } else if (key == NFT_META_L4PROTO && packet->protocol) {
        store(run, NFTA_META_DREG, &packet->protocol, 1);
    } else if (key == NFT_META_PKTTYPE) {
        store(run, NFTA_META_DREG, &(uint8_t){packet->multicast ? PACKET_MULTICAST : PACKET_HOST},
              1);
    } else {
        store(run, NFTA_META_DREG, NULL, NFT_REG_SIZE);
    }
}

/*
 * Evaluate a conntrack expression. The status bit "dnat" is taken to be clear, because NAT by IPVS
 * does not set it.
 */
static void run_ct(struct evaluation *run)
{
    const enum firewall_state state = run->effect.packet.state;
    const uint32_t key = number(run, NFTA_CT_KEY);
    struct bits other = {0};
    if (!number(run, NFTA_CT_DREG))
        return;
    if (key == NFT_CT_STATE) {
        store_number(run, NFTA_CT_DREG, state != FIREWALL_STATE_UNKNOWN, state);
        return;
    }
    firewall_require(&run->effect, true, state != FIREWALL_INVALID && state != FIREWALL_UNTRACKED);
    if (key == NFT_CT_STATUS)
        memcpy(other.known, &(uint32_t){IPS_DST_NAT | IPS_EXPECTED}, sizeof(uint32_t));
    store_bits(run, NFTA_CT_DREG, &other, NFT_REG_SIZE);
}

static void run_fib(struct evaluation *run)
{
    if (number(run, NFTA_FIB_RESULT) == NFT_FIB_RESULT_ADDRTYPE &&
        number(run, NFTA_FIB_FLAGS) == NFTA_FIB_F_DADDR)
        store_number(run, NFTA_FIB_DREG, true, firewall_destination_type(&run->effect.packet));
    else
        store(run, NFTA_FIB_DREG, NULL, NFT_REG_SIZE);
}

/* -- Expressions that compute and compare ----------------------------------------------------- */

/* Evaluate a bitwise expression. A shift has no mask, so its result is left unknown. */
static void run_bitwise(struct evaluation *run)
{
    const struct firewall_bytes mask = constant(run, NFTA_BITWISE_MASK);
    const struct firewall_bytes flip = constant(run, NFTA_BITWISE_XOR);
    const struct bits source = load(run, NFTA_BITWISE_SREG);
    struct bits result = {0};
    for (size_t i = 0; i < SIZE && i < mask.size && i < flip.size; i++) {
        result.value[i] = (source.value[i] & mask.data[i]) ^ flip.data[i];
        result.known[i] = source.known[i] | (uint8_t)~mask.data[i];
    }
    store_bits(run, NFTA_BITWISE_DREG, &result, number(run, NFTA_BITWISE_LEN));
}

static void run_cmp(struct evaluation *run)
{
    const struct firewall_bytes other = constant(run, NFTA_CMP_DATA);
    const struct bits own = load(run, NFTA_CMP_SREG);
    const uint32_t operation = number(run, NFTA_CMP_OP);
    int order = 0;
    for (size_t i = 0; !order && i < SIZE && i < other.size; i++)
        order = (own.value[i] & own.known[i]) - (other.data[i] & own.known[i]);
    const bool results[] = {
        [NFT_CMP_EQ] = order == 0,  [NFT_CMP_NEQ] = order != 0, [NFT_CMP_LT] = (order < 0),
        [NFT_CMP_LTE] = order <= 0, [NFT_CMP_GT] = (order > 0), [NFT_CMP_GTE] = order >= 0};
    firewall_require(&run->effect,
                     is_known(&own, other.size) || (order && operation <= NFT_CMP_NEQ),
                     operation <= NFT_CMP_GTE && results[operation]);
}

static void run_range(struct evaluation *run)
{
    const struct firewall_bytes first = constant(run, NFTA_RANGE_FROM_DATA);
    const struct firewall_bytes last = constant(run, NFTA_RANGE_TO_DATA);
    const struct bits own = load(run, NFTA_RANGE_SREG);
    const bool known = is_known(&own, first.size) && first.size == last.size;
    const bool within = known && memcmp(own.value, first.data, first.size) >= 0 &&
                        memcmp(own.value, last.data, last.size) <= 0;
    firewall_require(&run->effect, known, within == (number(run, NFTA_RANGE_OP) == NFT_RANGE_EQ));
}

/* Apply NFTA_DATA_* attributes, which hold either a verdict or a value for a register. */
static void take_data(struct evaluation *run, uint16_t type, struct firewall_bytes data)
{
    const struct firewall_bytes verdict = firewall_value(data, NFTA_DATA_VERDICT);
    const struct firewall_bytes value = firewall_value(data, NFTA_DATA_VALUE);
    store(run, type, value.data, value.data ? value.size : SIZE);
    if (!verdict.data)
        return;
    run->effect.verdict = (int32_t)firewall_number(verdict, NFTA_VERDICT_CODE);
    run->effect.target =
        firewall_find_chain(run->firewall, run->chain, firewall_text(verdict, NFTA_VERDICT_CHAIN));
}

static void run_immediate(struct evaluation *run)
{
    take_data(run, NFTA_IMMEDIATE_DREG, firewall_value(run->expression, NFTA_IMMEDIATE_DATA));
}

static void run_lookup(struct evaluation *run)
{
    const char *set = firewall_text(run->expression, NFTA_LOOKUP_SET);
    const struct bits own = load(run, NFTA_LOOKUP_SREG);
    const struct firewall_bytes key = {own.value,
                                       firewall_key_size(run->firewall, run->chain, set)};
    const bool inverted = number(run, NFTA_LOOKUP_FLAGS) & NFT_LOOKUP_F_INV;
    struct firewall_bytes data = {0};
    uint8_t answer[FIREWALL_ANSWER_SIZE];
    const int error = is_known(&own, key.size)
                          ? firewall_look_up(run->firewall, run->chain, set, key, answer, &data)
                          : EINVAL;
    firewall_require(&run->effect, !error || error == ENOENT, (error == 0) != inverted);
    take_data(run, NFTA_LOOKUP_DREG, data);
    if (error && firewall_value(run->expression, NFTA_LOOKUP_DREG).data &&
        number(run, NFTA_LOOKUP_DREG) == NFT_REG_VERDICT)
        firewall_may_accept(&run->effect);
}

/* -- Rules ------------------------------------------------------------------------------------ */

/*
 * Evaluate an expression that uses no registers. The packet is assumed to be within all rate
 * limits.
 */
static void run_statement(struct evaluation *run, const char *name)
{
    struct firewall_effect *effect = &run->effect;
    if (!strcmp(name, "match")) {
        firewall_match_extension(effect, run->expression);
    } else if (!strcmp(name, "target")) {
        firewall_target_extension(effect, run->expression);
    } else if (!strcmp(name, "limit")) {
        firewall_require(effect, true, !(number(run, NFTA_LIMIT_FLAGS) & NFT_LIMIT_F_INV));
    } else if (!strcmp(name, "reject") || !strcmp(name, "nat") || !strcmp(name, "redir")) {
        effect->verdict = NF_DROP;
    } else if (!strcmp(name, "notrack")) {
        effect->packet.state = FIREWALL_UNTRACKED;
    } else if (!strcmp(name, "queue") || !strcmp(name, "synproxy")) {
        firewall_may_accept(effect);
    } else if (!strcmp(name, "objref")) {
        firewall_require(effect, number(run, NFTA_OBJREF_IMM_TYPE) == NFT_OBJECT_COUNTER, true);
    } else if (strcmp(name, "counter") != 0 && strcmp(name, "log") != 0) {
        firewall_require(effect, false, false);
        run->registers = (struct bits){0};
    }
}

static void run_expression(struct evaluation *run, const char *name)
{
    static const struct {
        const char *name;
        void (*function)(struct evaluation *run);
    } expressions[] = {
        {"payload", run_payload}, {"meta", run_meta},           {"ct", run_ct},
        {"fib", run_fib},         {"bitwise", run_bitwise},     {"cmp", run_cmp},
        {"range", run_range},     {"immediate", run_immediate}, {"lookup", run_lookup},
    };
    for (size_t i = 0; i < COUNT(expressions); i++)
        if (!strcmp(name, expressions[i].name)) {
            expressions[i].function(run);
            return;
        }
    run_statement(run, name);
}

struct firewall_effect firewall_evaluate(const struct firewall *firewall,
                                         const struct firewall_chain *chain,
                                         struct firewall_bytes rule,
                                         const struct firewall_packet *packet)
{
    struct evaluation run = {
        .firewall = firewall,
        .chain = chain,
        .effect = {.match = FIREWALL_YES, .verdict = NFT_CONTINUE, .packet = *packet}};
    struct firewall_bytes list = firewall_value(rule, NFTA_RULE_EXPRESSIONS);
    while (run.effect.match != FIREWALL_NO && run.effect.verdict == NFT_CONTINUE) {
        const struct firewall_bytes one = firewall_next(&list, NFTA_LIST_ELEM);
        if (!one.data)
            break;
        run.expression = firewall_value(one, NFTA_EXPR_DATA);
        run_expression(&run, firewall_text(one, NFTA_EXPR_NAME));
    }
    return run.effect;
}
