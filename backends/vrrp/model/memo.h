/*
 * A cache of the keepalived.conf text that was last generated for each instance. A change usually
 * affects few of hundreds of instances, so the text of the others is reused. The key is the
 * instance's immutable configuration (struct entry), plus whether the instance is in a sync group.
 *
 * Only one thread may use a cache at a time.
 */
#ifndef NORIA_VRRP_MEMO_H
#define NORIA_VRRP_MEMO_H

#include "agent/datastore/entry.h"

/** The position of one instance's text in the cache. */
struct vrrp_noted {
    struct entry *entry; /**< The instance's configuration. The cache holds a reference to it. */
    bool grouped;        /**< The instance was in a sync group. */
    size_t offset, length;
};

/**
 * A cache of the last generated keepalived.conf, with the position of each instance's text in it.
 * The positions are in the order of the configuration's entries. Initialise it to {0}.
 */
struct vrrp_memo {
    char *text; /**< Owned. */
    /** A reference to the global settings that the text was generated with, or NULL. */
    struct entry *top;
    struct vrrp_noted *noted;
    size_t count, room;
};

/**
 * Look up the cached text of an instance. Instances must be looked up in their sort order.
 * @param[in,out] at The position at which the search continues. Start with 0.
 * @return A borrowed pointer, or NULL if `entry` is not cached.
 */
const struct vrrp_noted *vrrp_memo_find(const struct vrrp_memo *memo, size_t *at,
                                        const struct entry *entry, bool grouped);

/**
 * Record where an instance's text is in the generated file. Add the instances in their sort order.
 */
void vrrp_memo_add(struct vrrp_memo *memo, const struct entry *entry, bool grouped, size_t offset,
                   size_t length);

/**
 * Replace the cache `memo` by the newly built cache `next`, and store in it a copy of `text`, which
 * `next` describes. `next` is left empty. If out of memory, both are left empty.
 */
void vrrp_memo_renew(struct vrrp_memo *memo, struct vrrp_memo *next, const char *text,
                     size_t length);

/** Free the cache's contents, and leave it empty. */
void vrrp_memo_clear(struct vrrp_memo *memo);

#endif
