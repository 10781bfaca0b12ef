/*
 * All rules of nftables in this network namespace, as the kernel's own messages. These are the
 * same whether nft, firewalld or iptables-nft has made a rule. Nothing is changed. One thread.
 */
#ifndef NORIA_FIREWALL_RULESET_H
#define NORIA_FIREWALL_RULESET_H

#include <netinet/in.h> /* before the kernel's headers, which then leave out what it has */

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Messages, attributes or a value. Borrowed; {0}: absent. */
struct firewall_bytes {
    const uint8_t *data;
    size_t size;
};

/** A chain. All is borrowed from the ruleset. */
struct firewall_chain {
    uint8_t family; /**< NFPROTO_* */
    const char *table, *name;
    bool filters; /**< It is at a hook, and not of the type nat. Only then the next three count. */
    uint32_t hook;
    int32_t priority;
    bool drops;                  /**< By its policy. */
    struct firewall_bytes rules; /**< Messages. */
};

/** A ruleset. */
struct firewall {
    int fd;            /**< Asks for elements of sets; or -1. */
    uint8_t *messages; /**< Chains, then tables and rules. Owned. */
    size_t size;
    struct firewall_chain *chains; /**< Sorted by family, table and name. Owned. */
    size_t count, room;
};

/** Room for the kernel's answer about an element. */
#define FIREWALL_ANSWER_SIZE 4096

/**
 * Read the rules. A kernel without nftables has none.
 * @param[out] firewall To be cleared, also after an error.
 * @return 0 or an errno; EAGAIN: another program has changed rules meanwhile.
 */
int firewall_read(struct firewall *firewall);

/** Find the chains in the messages, as firewall_read() does. @return Whether there was memory. */
bool firewall_index(struct firewall *firewall);

/** Free what a ruleset owns. */
void firewall_clear(struct firewall *firewall);

/** A chain in the table of another one, or NULL. */
struct firewall_chain *firewall_find_chain(const struct firewall *firewall,
                                           const struct firewall_chain *beside, const char *name);

/**
 * Have the kernel look a key up in a set of a chain's table.
 * @param[out] data The attributes NFTA_DATA_* to which a map leads; they lie in the answer.
 * @return 0 or an errno; ENOENT: the set lacks the key.
 */
int firewall_look_up(const struct firewall *firewall, const struct firewall_chain *beside,
                     const char *set, struct firewall_bytes key,
                     uint8_t answer[FIREWALL_ANSWER_SIZE], struct firewall_bytes *data);

/** The size of the keys of such a set; 0: unknown. */
size_t firewall_key_size(const struct firewall *firewall, const struct firewall_chain *beside,
                         const char *set);

/** Take the first of some messages. @return Its attributes; absent at the end. */
struct firewall_bytes firewall_next_message(struct firewall_bytes *messages);

/** Take attributes up to the next one of a type. @return Its value; absent at the end. */
struct firewall_bytes firewall_next(struct firewall_bytes *attributes, uint16_t type);

/** The value of the first attribute of a type. */
struct firewall_bytes firewall_value(struct firewall_bytes attributes, uint16_t type);

/** The same as a number; 0 if it is absent. */
uint64_t firewall_number(struct firewall_bytes attributes, uint16_t type);

/** The same as a text; "" if it is absent. */
const char *firewall_text(struct firewall_bytes attributes, uint16_t type);

#endif
