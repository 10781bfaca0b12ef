#include "base/pool.h"

#include <stdlib.h>

#include "base/array.h"

void *pool_keep(struct pool *pool, void *block)
{
    ARRAY_APPEND(pool->blocks, pool->count, pool->room, block);
    return block;
}

void *pool_take(struct pool *pool, size_t count, size_t size)
{
    return count ? pool_keep(pool, xcalloc(count, size)) : NULL;
}

void pool_clear(struct pool *pool)
{
    for (size_t i = 0; i < pool->count; i++)
        free(pool->blocks[i]);
    free((void *)pool->blocks);
    *pool = (struct pool){0};
}
