/*
 * The chains, rules, sets and elements of the table, as plain values. README.md shows how a packet
 * goes through them. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_OBJECT_H
#define NORIA_IPVS_FILTER_OBJECT_H

#include <stdint.h>

/** Where packets are looked at. */
enum filter_stage {
    STAGE_REQUESTS,
    STAGE_NAT,
    STAGE_REPLIES,
    STAGE_MARKING,       /**< Requests get the mark of their extra ports. */
    STAGE_LOCAL_MARKING, /**< The same for the director's own requests. */
    STAGE_STRAYS,        /**< Replies to a fixed source address that conntrack does not know. */
    FILTER_STAGES,
};

/** How a packet finds its service, in the order in which IPVS tries. */
enum filter_match {
    MATCH_MARK,
    MATCH_PORT,
    MATCH_HIGH_PORT, /**< Data connections of FTP, which belong to the service on port 21. */
    MATCH_ADDRESS,
};

/** Kinds of chains and of sets. Each comment names the members of filter_name that apply. */
enum filter_container {
    CHAIN_HOOK,       /**< Stage: finds the virtual server. */
    CHAIN_FOUND,      /**< Stage: does what the virtual server wants. */
    CHAIN_IDENTIFY,   /**< Finds the virtual server of a request again. */
    CHAIN_CLIENTS,    /**< Drops clients that are not allowed. */
    CHAIN_LIMITS,     /**< Gets the first packet of a connection. */
    CHAIN_VALUE,      /**< Feature, value: for a limit, a code point, source addresses or ports. */
    SET_SERVICES,     /**< Stage, match, family: from services to their virtual server's number. */
    SET_OTHERS,       /**< Match, family: services that a later match must not take. */
    SET_RESTRICTED,   /**< Virtual servers that have allowed clients. */
    SET_CLIENTS,      /**< Family, value: allowed networks of this prefix length. */
    SET_VALUES,       /**< Feature: from virtual servers to their value. */
    SET_CHAINS,       /**< Feature: from values to their chains. */
    SET_METER,        /**< Feature, family, value: the kernel's notes on each client. */
    SET_COUNTERS,     /**< Feature: virtual servers, each with a counter. */
    SET_PORT_CHAINS,  /**< Family: from virtual addresses to the chains that mark their ports. */
    SET_SOURCES,      /**< Family: the fixed addresses of source NAT. */
    SET_REAL_SERVERS, /**< Family: the servers of these addresses, and of FTP with source NAT. */
};

/** A chain or a set. Members that do not apply are 0. */
struct filter_name {
    uint8_t container; /**< enum filter_container. */
    uint8_t use;       /**< enum filter_stage or enum filter_feature. */
    uint8_t match;     /**< enum filter_match. */
    uint8_t family;    /**< AF_INET or AF_INET6. */
    uint32_t value;
};

/** Kinds of rules, in the order that they have in a chain. */
enum filter_rule_kind {
    RULE_PASS_LOCAL,
    RULE_PASS_PROTOCOL,
    RULE_PASS_REPLIES,
    RULE_PASS_MARKED,
    RULE_FIND, /**< In SET_SERVICES or SET_OTHERS. */
    RULE_CHECK_CLIENT,
    RULE_PASS_UNRESTRICTED,
    RULE_PASS_CLIENT,
    RULE_DENY,
    RULE_CHECK_LIMITS,
    RULE_FOLLOW_VALUE,
    RULE_IDENTIFY,
    RULE_METER,
    RULE_SET_DSCP,
    RULE_FOLLOW_ADDRESS,
    RULE_MARK,
    RULE_MARK_ICMP,
    RULE_DROP_STRAY,
    RULE_FOLLOW_SOURCE,
    RULE_SET_SOURCE,
    RULE_MASQUERADE,
    RULE_END,
};

/** A rule. Those of one kind are ordered by their bytes. */
struct filter_rule {
    uint8_t kind; /**< enum filter_rule_kind. */
    uint8_t match;
    uint8_t others; /**< RULE_FIND looks in SET_OTHERS. */
    uint8_t family;
    uint8_t protocol;
    uint8_t detail; /**< A feature, or a prefix length. */
};

/** Room for a key. The longest has an IPv6 address, and four bytes each for protocol and port. */
#define FILTER_KEY_MOST 32

/** Kinds of objects, in the order in which the kernel can make them. */
enum filter_kind { FILTER_CHAIN, FILTER_SET, FILTER_ELEMENT, FILTER_RULE };

/** An object. It has no padding, and is compared as bytes. */
struct filter_object {
    struct filter_name name; /**< Its own, or that of its chain or set. */
    uint8_t kind;            /**< enum filter_kind. */
    uint8_t key_size;        /**< Of an element. */
    struct filter_rule rule;
    union {
        struct {
            uint8_t first[16], last[16];
        } sources; /**< Of RULE_SET_SOURCE. */
        struct {
            uint8_t address[16];
            uint16_t first, last; /**< In network order. */
            uint8_t unused[12];   /**< All members of the union have one size. */
        } ports;                  /**< Of RULE_MARK and RULE_MARK_ICMP. */
        uint8_t key[FILTER_KEY_MOST];
    };
    uint32_t data; /**< Of an element in a map; the mark that a rule sets. */
};

/** Room for the name of a chain or a set. */
#define FILTER_NAME_SIZE 48

/** The name of a chain or a set in the kernel. @return text. */
const char *filter_name_text(const struct filter_name *name, char text[FILTER_NAME_SIZE]);

/** The set that a rule of RULE_FIND looks in. */
struct filter_name filter_set_of_find(enum filter_stage stage, const struct filter_rule *rule);

/** The feature under whose name a feature's chains are: requests and replies share theirs. */
uint8_t filter_chains_use(uint8_t feature);

#endif
