/*
 * A cache of the text that was last generated for each instance. A change usually affects few of
 * hundreds of instances, so the text of the others is reused. The key is the immutable
 * configuration entry, plus whether the instance is in a sync group.
 *
 * Only one thread may use a cache at a time.
 */
#ifndef NORIA_VRRP_MEMO_H
#define NORIA_VRRP_MEMO_H

#include "agent/datastore/entry.h"

/** The position of one instance's text in the cache. */
struct vrrp_noted {
    struct entry *entry; /**< The cache holds a reference to the entry. */
    bool grouped;        /**< The instance was in a sync group. */
    size_t offset, length;
};

/**
 * The last generated text, and the position of each instance in it, in the order of the entries.
 * Initialise it to {0}.
 */
struct vrrp_memo {
    char *text; /**< Owned. */
    /** A reference to the global settings that the text was generated with, or NULL. */
    struct entry *top;
    struct vrrp_noted *noted;
    size_t count, room;
};

/**
 * Look an entry up in the cache. Entries must be looked up in their sort order.
 * @param[in,out] at The position at which the search continues. Start with 0.
 * @return A borrowed pointer, or NULL if the entry is not cached.
 */
const struct vrrp_noted *vrrp_memo_find(const struct vrrp_memo *memo, size_t *at,
                                        const struct entry *entry, bool grouped);

/**
 * Record the position of an entry's text. Add entries in their sort order. Return false if out of
 * memory.
 */
bool vrrp_memo_add(struct vrrp_memo *memo, const struct entry *entry, bool grouped, size_t offset,
                   size_t length);

/**
 * Move `next` into `memo`, together with a copy of the text that it describes. `next` is left
 * empty. If out of memory, both are left empty.
 */
void vrrp_memo_renew(struct vrrp_memo *memo, struct vrrp_memo *next, const char *text,
                     size_t length);

/** Free what a memo owns, and empty it. */
void vrrp_memo_clear(struct vrrp_memo *memo);

#endif
