/*
 * Caches a copy of a director's whole IPVS table for all readers. The table is dumped only once
 * within the age limit, however many readers there are. The first reader that needs a fresh copy
 * reads the kernel, and the others wait for it. The kernel updates its counters every two seconds,
 * so reading more often gains nothing.
 *
 * Any thread. A lock guards the cache, and is not held while the kernel is read.
 */
#ifndef NORIA_IPVS_CACHE_H
#define NORIA_IPVS_CACHE_H

#include <stdatomic.h>

#include "backends/ipvs/kernel/service.h"

struct ipvs_pool;

/** An immutable, reference-counted reading of the table. Its services have sorted destinations. */
struct ipvs_reading {
    atomic_uint refs;
    struct ipvs_table table;
    struct ipvs_index index; /**< An index of `table`. */
    uint64_t time;           /**< When the reading began, in uv_hrtime() time. */
    uint64_t generation;     /**< The cache's invalidation counter when the reading began. */
};

/** The cache with the last reading of a director's table. */
struct ipvs_cache;

/** Create an empty cache, which borrows `pool`. */
struct ipvs_cache *ipvs_cache_new(struct ipvs_pool *pool);

/** Free a cache, which may be NULL. No other thread must be using it. */
void ipvs_cache_free(struct ipvs_cache *cache);

/** Invalidate the cached reading, because the table may have changed. */
void ipvs_cache_expire(struct ipvs_cache *cache);

/**
 * Get a reading that was no older than `limit` when it was asked for, or has begun since. Read the
 * kernel if the cache has none.
 * @param asked By uv_hrtime().
 * @param limit In nanoseconds.
 * @param[out] reading To be released with ipvs_reading_unref().
 * @return 0, or an errno from ipvs_pool_take() or ipvs_read_services().
 */
int ipvs_cache_read(struct ipvs_cache *cache, uint64_t asked, uint64_t limit,
                    struct ipvs_reading **reading);

/** Like ipvs_cache_read(), but return NULL instead of reading the kernel. */
struct ipvs_reading *ipvs_cache_peek(struct ipvs_cache *cache, uint64_t asked, uint64_t limit);

/** Release a reading, which may be NULL. */
void ipvs_reading_unref(struct ipvs_reading *reading);

#endif
