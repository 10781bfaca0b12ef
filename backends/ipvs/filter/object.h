/*
 * The chains, rules, sets and elements of the agent's nftables table, as plain values. README.md
 * shows how a packet passes through them. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_OBJECT_H
#define NORIA_IPVS_FILTER_OBJECT_H

#include <stdint.h>

/** The points at which the table examines packets. */
enum filter_stage {
    STAGE_REQUESTS,
    STAGE_NAT,
    STAGE_REPLIES,
    STAGE_MARKING,       /**< Requests to a virtual server's extra ports get its firewall mark. */
    STAGE_LOCAL_MARKING, /**< Like STAGE_MARKING, for the director's own requests. */
    STAGE_STRAYS, /**< Drops replies to a source NAT address if conntrack does not know them. */
    FILTER_STAGES,
};

/** How a packet is matched to its service. IPVS tries the matches in this order. */
enum filter_match {
    MATCH_MARK,
    MATCH_PORT,
    MATCH_HIGH_PORT, /**< Data connections of FTP, which belong to the service on port 21. */
    MATCH_ADDRESS,
};

/**
 * The kinds of chains and sets. The parentheses in each comment list the fields of struct
 * filter_name that apply to that kind.
 */
enum filter_container {
    CHAIN_HOOK,  /**< Finds a packet's virtual server (stage). */
    CHAIN_FOUND, /**< Applies the settings of the virtual server that was found (stage). */
    /**
     * Looks up a request's virtual server again, after a limit's value has replaced its number in
     * "meta priority".
     */
    CHAIN_IDENTIFY,
    CHAIN_CLIENTS, /**< Drops clients that are not allowed. */
    CHAIN_LIMITS,  /**< Checks the limits on the first packet of a connection. */
    /**
     * Applies one limit, DSCP value, range of source addresses or list of ports (feature, value).
     */
    CHAIN_VALUE,
    SET_SERVICES, /**< Maps services to their virtual server's number (stage, match, family). */
    /**
     * Services that IPVS prefers to a wider one, so that the wider one's settings must not apply
     * (match, family).
     */
    SET_OTHERS,
    SET_RESTRICTED,  /**< The virtual servers that restrict their clients. */
    SET_CLIENTS,     /**< The allowed client networks of one prefix length (family, value). */
    SET_VALUES,      /**< Maps virtual servers to their value of a feature (feature). */
    SET_CHAINS,      /**< Maps a feature's values to their chains (feature). */
    SET_METER,       /**< The kernel's per-client state for a limit (feature, family, value). */
    SET_COUNTERS,    /**< Has a packet counter for each virtual server (feature). */
    SET_PORT_CHAINS, /**< Maps virtual addresses to the chains that mark their ports (family). */
    SET_SOURCES,     /**< The fixed addresses of source NAT (family). */
    /**
     * The real servers that are reached from fixed source addresses, or by FTP with source NAT
     * (family).
     */
    SET_REAL_SERVERS,
};

/** Identifies a chain or a set. Fields that do not apply are 0. */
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
    RULE_FIND, /**< Looks the packet up in SET_SERVICES or SET_OTHERS. */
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

/** A rule. Within a chain, rules of the same kind are sorted by the bytes of this struct. */
struct filter_rule {
    uint8_t kind; /**< enum filter_rule_kind. */
    uint8_t match;
    uint8_t others; /**< RULE_FIND looks in SET_OTHERS. */
    uint8_t family;
    uint8_t protocol;
    uint8_t detail; /**< An enum filter_feature or a prefix length, depending on `kind`. */
};

/**
 * The buffer size for a set element's key. The longest key has an IPv6 address, and four bytes each
 * for protocol and port.
 */
#define FILTER_KEY_MOST 32

/** The kinds of objects, in the order in which they must be created. */
enum filter_kind { FILTER_CHAIN, FILTER_SET, FILTER_ELEMENT, FILTER_RULE };

/** An nftables object. The struct has no padding, and is compared bytewise. */
struct filter_object {
    struct filter_name name; /**< The object's own name, or that of its chain or set. */
    uint8_t kind;            /**< enum filter_kind. */
    uint8_t key_size;        /**< The size of an element's key. */
    struct filter_rule rule;
    union {
        struct {
            uint8_t first[16], last[16];
        } sources; /**< The address range of a RULE_SET_SOURCE. */
        struct {
            uint8_t address[16];
            uint16_t first, last; /**< In network byte order. */
            uint8_t unused[12];   /**< Pads the struct to the size of the union. */
        } ports;                  /**< Used by RULE_MARK and RULE_MARK_ICMP. */
        uint8_t key[FILTER_KEY_MOST];
    };
    uint32_t data; /**< The value of a map element, or the mark that a rule sets. */
};

/** The buffer size for the name of a chain or a set. */
#define FILTER_NAME_SIZE 48

/** Write the name that a chain or a set has in the kernel to `text`, and return `text`. */
const char *filter_name_text(const struct filter_name *name, char text[FILTER_NAME_SIZE]);

/** Return the set that a RULE_FIND searches. */
struct filter_name filter_set_of_find(enum filter_stage stage, const struct filter_rule *rule);

/**
 * Return the feature under whose name the chains of `feature` are created. That is `feature`
 * itself, except that reply DSCP shares the chains of request DSCP.
 */
uint8_t filter_chains_use(uint8_t feature);

#endif
