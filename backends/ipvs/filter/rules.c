/*
 * Each rule is built as nft(8) would build it, so that 'nft -f' can read what 'nft list ruleset'
 * prints. The comments show the rules in nft syntax. "meta priority" carries the number of the
 * packet's virtual server, or a value looked up by it.
 */
#include "backends/ipvs/filter/rules.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_nat.h>
#include <netinet/in.h>
#include <string.h>

#include "backends/ipvs/filter/settings.h"

#define LOOPBACK 1 /* the loopback's interface index in every namespace */
#define ORIGINAL 0 /* the directions of a conntrack entry */
#define REPLY 1
#define NO_DIRECTION (-1)
#define TCP_SYN 0x02
#define TCP_ACK 0x10
#define SCTP_INIT 1
#define FIRST_HIGH_PORT 1024
#define ICMP_UNREACHABLE 3
#define ICMPV6_TOO_BIG 2
#define ICMP_HEADER 8

/*
 * A rule under construction. Each load appends a field to the nftables registers, and the next
 * comparison or lookup consumes the loaded fields.
 */
struct making {
    struct nftnl_rule *rule;
    struct nftnl_expr *last;
    unsigned words; /* the number of 4-byte words loaded */
    unsigned field; /* the word at which the last field begins */
    bool failed;
};

/* -- Expressions ------------------------------------------------------------------------------ */

static void begin(struct making *making, const char *name)
{
    making->last = libnftnl.nftnl_expr_alloc(name);
    if (making->last)
        libnftnl.nftnl_rule_add_expr(making->rule, making->last);
    else
        making->failed = true;
}

static void put(struct making *making, uint16_t attribute, const void *data, size_t size)
{
    if (!making->last || libnftnl.nftnl_expr_set(making->last, attribute, data, (uint32_t)size) < 0)
        making->failed = true;
}

static void put_number(struct making *making, uint16_t attribute, uint32_t number)
{
    put(making, attribute, &number, sizeof number);
}

static void put_name(struct making *making, uint16_t attribute, struct filter_name name)
{
    char text[FILTER_NAME_SIZE];
    filter_name_text(&name, text);
    put(making, attribute, text, strlen(text) + 1);
}

/*
 * Return the nftables register that holds the 4-byte word `word`. Use the numbering of the kernel's
 * dumps, so that rules compare equal.
 */
static uint32_t register_of(unsigned word)
{
    return word % 4 ? NFT_REG32_00 + word : NFT_REG_1 + word / 4;
}

static void put_destination(struct making *making, uint16_t attribute, size_t size)
{
    making->field = making->words;
    making->words += (unsigned)(size + 3) / 4;
    put_number(making, attribute, register_of(making->field));
}

static void put_source(struct making *making, uint16_t attribute)
{
    making->words = 0;
    put_number(making, attribute, NFT_REG_1);
}

static void load_value(struct making *making, uint32_t to, const void *value, size_t size)
{
    begin(making, "immediate");
    put_number(making, NFTNL_EXPR_IMM_DREG, to);
    put(making, NFTNL_EXPR_IMM_DATA, value, size);
}

static void load_meta(struct making *making, uint32_t key)
{
    begin(making, "meta");
    put_number(making, NFTNL_EXPR_META_KEY, key);
    put_destination(making, NFTNL_EXPR_META_DREG, 4);
}

static void begin_payload(struct making *making, uint32_t base, uint32_t offset, uint32_t size)
{
    begin(making, "payload");
    put_number(making, NFTNL_EXPR_PAYLOAD_BASE, base);
    put_number(making, NFTNL_EXPR_PAYLOAD_OFFSET, offset);
    put_number(making, NFTNL_EXPR_PAYLOAD_LEN, size);
}

static void load_payload(struct making *making, uint32_t base, uint32_t offset, uint32_t size)
{
    begin_payload(making, base, offset, size);
    put_destination(making, NFTNL_EXPR_PAYLOAD_DREG, size);
}

static void load_conntrack(struct making *making, uint32_t key, int direction, size_t size)
{
    begin(making, "ct");
    put_number(making, NFTNL_EXPR_CT_KEY, key);
    if (direction != NO_DIRECTION)
        put(making, NFTNL_EXPR_CT_DIR, &(uint8_t){(uint8_t)direction}, 1);
    put_destination(making, NFTNL_EXPR_CT_DREG, size);
}

static size_t address_size(uint8_t family)
{
    return family == AF_INET6 ? 16 : 4;
}

static void load_address(struct making *making, uint8_t family, bool source)
{
    const uint32_t size = (uint32_t)address_size(family), first = family == AF_INET6 ? 8 : 12;
    load_payload(making, NFT_PAYLOAD_NETWORK_HEADER, source ? first : first + size, size);
}

/* Apply the mask `kept` to the last field, and then set the bits of `set`, which may be NULL. */
static void mask(struct making *making, const void *kept, const void *set, size_t size)
{
    static const uint8_t none[16];
    begin(making, "bitwise");
    put_number(making, NFTNL_EXPR_BITWISE_SREG, register_of(making->field));
    put_number(making, NFTNL_EXPR_BITWISE_DREG, register_of(making->field));
    put_number(making, NFTNL_EXPR_BITWISE_LEN, (uint32_t)size);
    put(making, NFTNL_EXPR_BITWISE_MASK, kept, size);
    put(making, NFTNL_EXPR_BITWISE_XOR, set ? set : none, size);
}

static void compare(struct making *making, uint32_t operation, const void *value, size_t size)
{
    begin(making, "cmp");
    put_source(making, NFTNL_EXPR_CMP_SREG);
    put_number(making, NFTNL_EXPR_CMP_OP, operation);
    put(making, NFTNL_EXPR_CMP_DATA, value, size);
}

static void expect(struct making *making, const void *value, size_t size)
{
    compare(making, NFT_CMP_EQ, value, size);
}

static void expect_family(struct making *making, uint8_t family)
{
    load_meta(making, NFT_META_NFPROTO);
    expect(making, &(uint8_t){family == AF_INET6 ? NFPROTO_IPV6 : NFPROTO_IPV4}, 1);
}

static void expect_protocol(struct making *making, uint8_t protocol)
{
    load_meta(making, NFT_META_L4PROTO);
    expect(making, &protocol, 1);
}

static void look_up(struct making *making, struct filter_name set)
{
    begin(making, "lookup");
    put_source(making, NFTNL_EXPR_LOOKUP_SREG);
    put_name(making, NFTNL_EXPR_LOOKUP_SET, set);
}

static void store_meta(struct making *making, uint32_t key)
{
    begin(making, "meta");
    put_number(making, NFTNL_EXPR_META_KEY, key);
    put_source(making, NFTNL_EXPR_META_SREG);
}

/* Add "meta priority set FIELDS map @MAP", for the fields that are loaded. */
static void map_to_priority(struct making *making, struct filter_name map)
{
    look_up(making, map);
    put_number(making, NFTNL_EXPR_LOOKUP_DREG, NFT_REG_1);
    store_meta(making, NFT_META_PRIORITY);
}

/* Add "meta priority set none". */
static void clear_priority(struct making *making)
{
    load_value(making, NFT_REG_1, &(uint32_t){0}, 4);
    store_meta(making, NFT_META_PRIORITY);
}

/* Add the test "meta priority @SET". */
static void look_up_priority(struct making *making, enum filter_container container, uint8_t use)
{
    load_meta(making, NFT_META_PRIORITY);
    look_up(making, (struct filter_name){.container = container, .use = use});
}

static void decide(struct making *making, int verdict)
{
    begin(making, "immediate");
    put_number(making, NFTNL_EXPR_IMM_DREG, NFT_REG_VERDICT);
    put_number(making, NFTNL_EXPR_IMM_VERDICT, (uint32_t)verdict);
}

static void go(struct making *making, int verdict, enum filter_container chain, uint8_t use)
{
    decide(making, verdict);
    put_name(making, NFTNL_EXPR_IMM_CHAIN, (struct filter_name){.container = chain, .use = use});
}

/* -- Rules ------------------------------------------------------------------------------------ */

static void load_virtual_port(struct making *making, enum filter_stage stage)
{
    if (stage == STAGE_NAT)
        load_conntrack(making, NFT_CT_PROTO_DST, ORIGINAL, 2);
    else
        load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, stage == STAGE_REPLIES ? 0 : 2, 2);
}

/*
 * Load the key that identifies a packet's service. In postrouting, a request already has the real
 * server's address, so the virtual one is taken from conntrack.
 */
static void load_service(struct making *making, enum filter_stage stage,
                         const struct filter_rule *rule)
{
    if (rule->protocol)
        expect_protocol(making, rule->protocol);
    if (rule->match == MATCH_HIGH_PORT) {
        load_virtual_port(making, stage);
        compare(making, NFT_CMP_GTE, &(uint16_t){htons(FIRST_HIGH_PORT)}, 2);
    }
    expect_family(making, rule->family);
    /*
     * The packet must go to a known real server, since other programs may also forward high ports
     * of the virtual address.
     */
    if (rule->match == MATCH_HIGH_PORT && stage == STAGE_NAT) {
        load_address(making, rule->family, false);
        look_up(making,
                (struct filter_name){.container = SET_REAL_SERVERS, .family = rule->family});
    }
    if (rule->match == MATCH_MARK) {
        load_meta(making, NFT_META_MARK);
        return;
    }
    if (stage == STAGE_NAT)
        load_conntrack(making, rule->family == AF_INET6 ? NFT_CT_DST_IP6 : NFT_CT_DST_IP, ORIGINAL,
                       address_size(rule->family));
    else
        load_address(making, rule->family, stage == STAGE_REPLIES);
    load_meta(making, NFT_META_L4PROTO);
    if (rule->match == MATCH_PORT)
        load_virtual_port(making, stage);
}

/*
 * Build the rule that finds a packet's virtual server:
 *     meta priority set ip daddr . meta l4proto . th dport map @SERVICES goto FOUND
 */
static void find(struct making *making, const struct filter_name *chain,
                 const struct filter_rule *rule)
{
    const struct filter_name set = filter_set_of_find(chain->use, rule);
    load_service(making, chain->use, rule);
    if (rule->others)
        look_up(making, set);
    else
        map_to_priority(making, set);
    if (rule->others || chain->container == CHAIN_IDENTIFY)
        decide(making, NFT_RETURN);
    else
        go(making, NFT_GOTO, CHAIN_FOUND, chain->use);
}

static void load_client(struct making *making, uint8_t family)
{
    expect_family(making, family);
    load_meta(making, NFT_META_PRIORITY);
    load_address(making, family, true);
}

/*
 * Build the rule that lets allowed clients pass:
 *     meta priority . ip saddr & 255.255.255.0 @clients_v4_24 return
 */
static void pass_client(struct making *making, const struct filter_rule *rule)
{
    uint8_t kept[16] = {0};
    for (unsigned bit = 0; bit < rule->detail; bit++)
        kept[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
    load_client(making, rule->family);
    if (rule->detail < address_size(rule->family) * 8)
        mask(making, kept, NULL, address_size(rule->family));
    look_up(making, (struct filter_name){
                        .container = SET_CLIENTS, .family = rule->family, .value = rule->detail});
    decide(making, NFT_RETURN);
}

/*
 * Match the first packet of a connection: "tcp flags syn / syn,ack" for TCP, an INIT as the first
 * chunk for SCTP, and otherwise "ct status ! confirmed".
 */
static void expect_first_packet(struct making *making, uint8_t protocol)
{
    expect_protocol(making, protocol);
    if (protocol == IPPROTO_TCP) {
        load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1);
        mask(making, &(uint8_t){TCP_SYN | TCP_ACK}, NULL, 1);
        expect(making, &(uint8_t){TCP_SYN}, 1);
    } else if (protocol == IPPROTO_SCTP) {
        load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, 12, 1);
        expect(making, &(uint8_t){SCTP_INIT}, 1);
    } else {
        load_conntrack(making, NFT_CT_STATUS, NO_DIRECTION, 4);
        mask(making, &(uint32_t){IPS_CONFIRMED}, NULL, 4);
        expect(making, &(uint32_t){0}, 4);
    }
}

/* Add "meta priority vmap @CHAINS", which jumps to the chain for the value. */
static void follow_priority(struct making *making, uint8_t feature)
{
    look_up_priority(making, SET_CHAINS, filter_chains_use(feature));
    put_number(making, NFTNL_EXPR_LOOKUP_DREG, NFT_REG_VERDICT);
}

/*
 * Build the rule that looks up a virtual server's value of a feature, and jumps to its chain:
 *     meta priority set meta priority map @VALUES meta priority vmap @CHAINS
 */
static void follow_value(struct making *making, uint8_t feature)
{
    if (feature >= FILTER_REQUEST_DSCP)
        look_up_priority(making, SET_COUNTERS, feature);
    load_meta(making, NFT_META_PRIORITY);
    map_to_priority(making, (struct filter_name){.container = SET_VALUES, .use = feature});
    follow_priority(making, feature);
}

/*
 * Create a limit like "limit rate over 10/second burst 20 packets" or "ct count over 5". Return
 * NULL if out of memory.
 */
static struct nftnl_expr *new_limit(const struct filter_name *chain)
{
    struct nftnl_expr *limit =
        libnftnl.nftnl_expr_alloc(chain->use == FILTER_RATE ? "limit" : "connlimit");
    if (limit && chain->use == FILTER_RATE) {
        libnftnl.nftnl_expr_set_u64(limit, NFTNL_EXPR_LIMIT_RATE, FILTER_RATE_OF(chain->value));
        libnftnl.nftnl_expr_set_u64(limit, NFTNL_EXPR_LIMIT_UNIT, 1);
        libnftnl.nftnl_expr_set_u32(limit, NFTNL_EXPR_LIMIT_BURST, FILTER_BURST_OF(chain->value));
        libnftnl.nftnl_expr_set_u32(limit, NFTNL_EXPR_LIMIT_TYPE, NFT_LIMIT_PKTS);
        libnftnl.nftnl_expr_set_u32(limit, NFTNL_EXPR_LIMIT_FLAGS, NFT_LIMIT_F_INV);
    } else if (limit) {
        libnftnl.nftnl_expr_set_u32(limit, NFTNL_EXPR_CONNLIMIT_COUNT, chain->value);
        libnftnl.nftnl_expr_set_u32(limit, NFTNL_EXPR_CONNLIMIT_FLAGS, NFT_CONNLIMIT_F_INV);
    }
    return limit;
}

/*
 * Build the rule that counts and drops the packets of a client over its limit:
 *     update @METER { meta priority . ip saddr LIMIT } meta priority @COUNTERS drop
 */
static void meter(struct making *making, const struct filter_name *chain, uint8_t family)
{
    load_client(making, family);
    begin(making, "dynset");
    put_source(making, NFTNL_EXPR_DYNSET_SREG_KEY);
    put_number(making, NFTNL_EXPR_DYNSET_OP,
               chain->use == FILTER_RATE ? NFT_DYNSET_OP_UPDATE : NFT_DYNSET_OP_ADD);
    put_name(
        making, NFTNL_EXPR_DYNSET_SET_NAME,
        (struct filter_name){
            .container = SET_METER, .use = chain->use, .family = family, .value = chain->value});
    struct nftnl_expr *limit = making->last ? new_limit(chain) : NULL;
    if (limit)
        put(making, NFTNL_EXPR_DYNSET_EXPR, limit, 0); /* takes ownership of `limit` */
    else
        making->failed = true;
    look_up_priority(making, SET_COUNTERS, chain->use);
    decide(making, NF_DROP);
}

/* Build a rule like "ip dscp set 46". The ECN bits are preserved. */
static void set_dscp(struct making *making, uint8_t family, uint32_t code_point)
{
    const unsigned shift = family == AF_INET6 ? 6 : 2;
    const uint16_t kept = htons((uint16_t)~(0x3fU << shift));
    const uint16_t set = htons((uint16_t)(code_point << shift));
    expect_family(making, family);
    load_payload(making, NFT_PAYLOAD_NETWORK_HEADER, 0, 2);
    mask(making, &kept, &set, 2);
    begin_payload(making, NFT_PAYLOAD_NETWORK_HEADER, 0, 2);
    put_source(making, NFTNL_EXPR_PAYLOAD_SREG);
    if (family == AF_INET6)
        return;
    put_number(making, NFTNL_EXPR_PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_INET);
    put_number(making, NFTNL_EXPR_PAYLOAD_CSUM_OFFSET, 10);
}

/* Build "ip daddr vmap @port_chains_v4", which jumps to the chain that marks an address's ports. */
static void follow_address(struct making *making, uint8_t family)
{
    expect_family(making, family);
    load_address(making, family, false);
    look_up(making, (struct filter_name){.container = SET_PORT_CHAINS, .family = family});
    put_number(making, NFTNL_EXPR_LOOKUP_DREG, NFT_REG_VERDICT);
}

/*
 * Load the source port from the packet that is embedded in an ICMP "packet too big" error. The ICMP
 * packet needs the service's firewall mark for the IPVS parameter schedule-icmp to work.
 */
static void load_quoted_port(struct making *making, const struct filter_rule *rule)
{
    const bool ipv6 = rule->family == AF_INET6;
    expect_protocol(making, ipv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
    load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1);
    expect(making, &(uint8_t){ipv6 ? ICMPV6_TOO_BIG : ICMP_UNREACHABLE}, 1);
    load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, ICMP_HEADER + (ipv6 ? 6 : 9), 1);
    expect(making, &rule->protocol, 1);
    load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, ICMP_HEADER + (ipv6 ? 40 : 20), 2);
}

/*
 * Build the rule that marks packets for extra ports:
 *     ip daddr 192.0.2.80 tcp dport 30000-30100 meta mark set MARK accept
 */
static void mark(struct making *making, const struct filter_object *object)
{
    const struct filter_rule *rule = &object->rule;
    expect_family(making, rule->family);
    load_address(making, rule->family, false);
    expect(making, object->ports.address, address_size(rule->family));
    if (rule->kind == RULE_MARK_ICMP) {
        load_quoted_port(making, rule);
    } else {
        expect_protocol(making, rule->protocol);
        load_virtual_port(making, STAGE_MARKING);
    }
    if (object->ports.first == object->ports.last) {
        expect(making, &object->ports.first, 2);
    } else {
        compare(making, NFT_CMP_GTE, &object->ports.first, 2);
        compare(making, NFT_CMP_LTE, &object->ports.last, 2);
    }
    load_value(making, NFT_REG_1, &object->data, sizeof object->data);
    store_meta(making, NFT_META_MARK);
    decide(making, NF_ACCEPT);
}

/*
 * Build the rule that drops a real server's packets if conntrack does not know their connection:
 *     ip daddr @sources_v4 ip saddr @real_servers_v4 tcp flags ! syn ct state invalid,new drop
 */
static void drop_stray(struct making *making, uint8_t family)
{
    expect_family(making, family);
    load_address(making, family, false);
    look_up(making, (struct filter_name){.container = SET_SOURCES, .family = family});
    load_address(making, family, true);
    look_up(making, (struct filter_name){.container = SET_REAL_SERVERS, .family = family});
    expect_protocol(making, IPPROTO_TCP);
    load_payload(making, NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1);
    mask(making, &(uint8_t){TCP_SYN}, NULL, 1);
    expect(making, &(uint8_t){0}, 1);
    load_conntrack(making, NFT_CT_STATE, NO_DIRECTION, 4);
    mask(making, &(uint32_t){NF_CT_STATE_INVALID_BIT | NF_CT_STATE_BIT(IP_CT_NEW)}, NULL, 4);
    compare(making, NFT_CMP_NEQ, &(uint32_t){0}, 4);
    decide(making, NF_DROP);
}

/*
 * Build "masquerade" or "snat ip to FIRST-LAST persistent". With "persistent", the kernel chooses
 * the source by the client's address alone, so all directors choose the same.
 */
static void translate(struct making *making, const struct filter_object *object)
{
    look_up_priority(making, SET_COUNTERS, FILTER_SOURCE_NAT);
    clear_priority(making);
    if (object->rule.kind == RULE_MASQUERADE) {
        begin(making, "masq");
        return;
    }
    const size_t size = address_size(object->rule.family);
    const bool range = memcmp(object->sources.first, object->sources.last, size) != 0;
    load_value(making, NFT_REG_1, object->sources.first, size);
    if (range)
        load_value(making, NFT_REG_2, object->sources.last, size);
    begin(making, "nat");
    put_number(making, NFTNL_EXPR_NAT_TYPE, NFT_NAT_SNAT);
    put_number(making, NFTNL_EXPR_NAT_FAMILY,
               object->rule.family == AF_INET6 ? NFPROTO_IPV6 : NFPROTO_IPV4);
    put_number(making, NFTNL_EXPR_NAT_REG_ADDR_MIN, NFT_REG_1);
    put_number(making, NFTNL_EXPR_NAT_REG_ADDR_MAX, range ? NFT_REG_2 : NFT_REG_1);
    put_number(making, NFTNL_EXPR_NAT_FLAGS, NF_NAT_RANGE_MAP_IPS | NF_NAT_RANGE_PERSISTENT);
}

/* Build a rule that returns from the chain if a packet matches, and does nothing else. */
static void pass(struct making *making, const struct filter_name *chain,
                 const struct filter_rule *rule)
{
    if (rule->kind == RULE_PASS_LOCAL) { /* "iif lo" or "oif lo" */
        load_meta(making, chain->use == STAGE_REQUESTS ? NFT_META_IIF : NFT_META_OIF);
        expect(making, &(uint32_t){LOOPBACK}, 4);
    } else if (rule->kind == RULE_PASS_PROTOCOL) {
        expect_protocol(making, rule->protocol);
    } else if (rule->kind == RULE_PASS_REPLIES) { /* ct direction reply */
        load_conntrack(making, NFT_CT_DIRECTION, NO_DIRECTION, 1);
        expect(making, &(uint8_t){REPLY}, 1);
    } else if (rule->kind == RULE_PASS_MARKED) { /* meta mark != 0 */
        load_meta(making, NFT_META_MARK);
        compare(making, NFT_CMP_NEQ, &(uint32_t){0}, 4);
    } else { /* meta priority != @restricted */
        look_up_priority(making, SET_RESTRICTED, 0);
        put_number(making, NFTNL_EXPR_LOOKUP_FLAGS, NFT_LOOKUP_F_INV);
    }
    decide(making, NFT_RETURN);
}

bool filter_rule_express(const struct filter_object *object, struct nftnl_rule *rule)
{
    struct making making = {.rule = rule};
    const struct filter_name *chain = &object->name;
    switch ((enum filter_rule_kind)object->rule.kind) {
    case RULE_PASS_LOCAL:
    case RULE_PASS_PROTOCOL:
    case RULE_PASS_REPLIES:
    case RULE_PASS_MARKED:
    case RULE_PASS_UNRESTRICTED:
        pass(&making, chain, &object->rule);
        break;
    case RULE_FIND:
        find(&making, chain, &object->rule);
        break;
    case RULE_CHECK_CLIENT:
        go(&making, NFT_JUMP, CHAIN_CLIENTS, 0);
        break;
    case RULE_PASS_CLIENT:
        pass_client(&making, &object->rule);
        break;
    case RULE_DENY:
        look_up_priority(&making, SET_COUNTERS, FILTER_CLIENTS);
        decide(&making, NF_DROP);
        break;
    case RULE_CHECK_LIMITS:
        expect_first_packet(&making, object->rule.protocol);
        go(&making, NFT_JUMP, CHAIN_LIMITS, 0);
        break;
    case RULE_FOLLOW_VALUE:
        follow_value(&making, object->rule.detail);
        break;
    case RULE_IDENTIFY:
        go(&making, NFT_JUMP, CHAIN_IDENTIFY, STAGE_REQUESTS);
        break;
    case RULE_METER:
        meter(&making, chain, object->rule.family);
        break;
    case RULE_SET_DSCP:
        set_dscp(&making, object->rule.family, chain->value);
        break;
    case RULE_FOLLOW_ADDRESS:
        follow_address(&making, object->rule.family);
        break;
    case RULE_MARK:
    case RULE_MARK_ICMP:
        mark(&making, object);
        break;
    case RULE_DROP_STRAY:
        drop_stray(&making, object->rule.family);
        break;
    case RULE_FOLLOW_SOURCE:
        follow_priority(&making, FILTER_SOURCE_NAT);
        break;
    case RULE_SET_SOURCE:
    case RULE_MASQUERADE:
        translate(&making, object);
        break;
    case RULE_END:
        clear_priority(&making);
        break;
    }
    return !making.failed;
}
