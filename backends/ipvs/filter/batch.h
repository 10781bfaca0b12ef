/*
 * Builds the nftables messages that create, change and query the agent's table. libnftnl must be
 * loaded. The functions use only their arguments. Any thread.
 */
#ifndef NORIA_IPVS_FILTER_BATCH_H
#define NORIA_IPVS_FILTER_BATCH_H

#include <linux/netlink.h>

#include "backends/ipvs/filter/ruleset.h"

/** A sequence of netlink messages, numbered from 1. {0} is an empty batch. */
struct filter_batch {
    char *data; /**< Owned. */
    size_t size, room;
    uint32_t count;
    bool failed;       /**< An allocation has failed. */
    const char *table; /**< The table that the messages refer to, or NULL for the main one. */
};

/** Add the messages that delete the table. They succeed even if it does not exist. */
void filter_batch_remove(struct filter_batch *batch);

/** Add the messages that create the table with all objects of a ruleset. */
void filter_batch_make(struct filter_batch *batch, const struct filter_ruleset *ruleset);

/** Add the messages that change the kernel's objects into those that the ruleset wants. */
void filter_batch_change(struct filter_batch *batch, const struct filter_ruleset *ruleset);

/**
 * Add messages that test whether the kernel supports nftables for IP. They create the table, and a
 * chain with a hook.
 */
void filter_batch_probe(struct filter_batch *batch);

/**
 * Fill an empty batch with messages that recreate, or without `wanted` delete, one of the two
 * tables that keep open connections translated (nat_hooks.h). `owned` selects the table that
 * belongs to the sending socket.
 */
void filter_batch_nat_hooks(struct filter_batch *batch, bool owned, bool wanted);

/** Add requests for the table, its chains, rules and sets. */
void filter_batch_ask_outline(struct filter_batch *batch);

/** Add a request for the elements of a set. */
void filter_batch_ask_elements(struct filter_batch *batch, const struct filter_name *set);

/** Return the message after `message`, or the first if that is NULL. Return NULL at the end. */
const struct nlmsghdr *filter_batch_next(const struct filter_batch *batch,
                                         const struct nlmsghdr *message);

/** Free what a batch owns, and empty it. */
void filter_batch_clear(struct filter_batch *batch);

#endif
