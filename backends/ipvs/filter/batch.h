/*
 * Messages of nftables that make, change and ask for the table. Any thread, on the caller's values,
 * once libnftnl is open.
 */
#ifndef NORIA_IPVS_FILTER_BATCH_H
#define NORIA_IPVS_FILTER_BATCH_H

#include <linux/netlink.h>

#include "backends/ipvs/filter/ruleset.h"

/** Messages behind each other, numbered from 1; {0}: none. */
struct filter_batch {
    char *data; /**< Owned. */
    size_t size, room;
    uint32_t count;
    bool failed;       /**< Memory has run out. */
    const char *table; /**< Of the messages; NULL: that of the rules. */
};

/** Add what deletes the table, whether it is there or not. */
void filter_batch_remove(struct filter_batch *batch);

/** Add what makes the table with all that a ruleset wants. */
void filter_batch_make(struct filter_batch *batch, const struct filter_ruleset *ruleset);

/** Add what turns the objects that are held into those that are wanted. */
void filter_batch_change(struct filter_batch *batch, const struct filter_ruleset *ruleset);

/** Add what only a kernel takes that has nftables for IP: the table, and a chain with a hook. */
void filter_batch_probe(struct filter_batch *batch);

/** Fill an empty batch with what makes anew, or deletes, one of the tables of nat_hooks.h. */
void filter_batch_nat_hooks(struct filter_batch *batch, bool owned, bool wanted);

/** Add requests for the table, its chains, rules and sets. */
void filter_batch_ask_outline(struct filter_batch *batch);

/** Add a request for the elements of a set. */
void filter_batch_ask_elements(struct filter_batch *batch, const struct filter_name *set);

/** The first message, or that after another one. @return NULL behind the last. */
const struct nlmsghdr *filter_batch_next(const struct filter_batch *batch,
                                         const struct nlmsghdr *message);

/** Free what a batch owns, and empty it. */
void filter_batch_clear(struct filter_batch *batch);

#endif
