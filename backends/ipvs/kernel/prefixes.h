/*
 * Sets of IP prefixes, to ask whether one of them covers an address.
 *
 * Plain values of their owner.
 */
#ifndef NORIA_IPVS_PREFIXES_H
#define NORIA_IPVS_PREFIXES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** A prefix; an address is one of full length. It has no padding, and is compared as bytes. */
struct ipvs_prefix {
    uint8_t length;
    uint8_t family;
    uint8_t address[16]; /**< IPv4 in the first 4 octets. The bits behind the length are 0. */
};

/** A set; {0} is empty. */
struct ipvs_prefixes {
    struct ipvs_prefix *list; /**< Owned. */
    size_t count, room;
};

/** Read an address; a zone or a length behind it is ignored. @return Whether it is one. */
bool ipvs_prefix_parse(const char *text, struct ipvs_prefix *address);

/** Add a prefix. @return Whether there was memory. */
bool ipvs_prefixes_add(struct ipvs_prefixes *prefixes, const struct ipvs_prefix *prefix);

/** Sort a set, after the last addition. */
void ipvs_prefixes_sort(struct ipvs_prefixes *prefixes);

/** Whether a prefix of a sorted set covers an address. */
bool ipvs_prefixes_have(const struct ipvs_prefixes *prefixes, const struct ipvs_prefix *address);

/**
 * The longest prefix of a sorted set that covers an address.
 * @return Its place in the list, the same for equal prefixes; the set's count if there is none.
 */
size_t ipvs_prefixes_match(const struct ipvs_prefixes *prefixes, const struct ipvs_prefix *address);

/** Free what a set owns, and empty it. */
void ipvs_prefixes_clear(struct ipvs_prefixes *prefixes);

#endif
