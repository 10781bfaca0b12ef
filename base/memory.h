/*
 * Control how much freed memory malloc(3) keeps.
 *
 * libyang's trees consist of many small allocations. After a large operation has freed them, the
 * memory stays with the process unless malloc is told to release it.
 */
#ifndef NORIA_MEMORY_H
#define NORIA_MEMORY_H

#include <stddef.h>

/** Set malloc's parameters (mallopt(3)). Call it once, before the first thread is started. */
void memory_set_up(void);

/**
 * Record that a number of configuration entries (small libyang trees) have been freed together, or
 * soon will be. If the number is large, the next memory_give_back() returns the memory to the
 * system. Any thread.
 */
void memory_freed(size_t entries);

/**
 * Return freed memory to the system with malloc_trim(3), if much was freed since the last time.
 * This takes some milliseconds, so call it after a request has been answered.
 */
void memory_give_back(void);

#endif
