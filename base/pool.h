/*
 * A pool holds allocations that end together. It belongs to one thread at a time.
 */
#ifndef NORIA_POOL_H
#define NORIA_POOL_H

#include <stddef.h>

/** Memory that is freed in one go. Begin with {0}. */
struct pool {
    void **blocks;
    size_t count, room;
};

/** Return a zeroed array that lives until pool_clear(), or NULL for no elements. */
void *pool_take(struct pool *pool, size_t count, size_t size);

/** Keep an allocated block until pool_clear(), and return it. */
void *pool_keep(struct pool *pool, void *block);

/** Free all that a pool holds. */
void pool_clear(struct pool *pool);

#endif
