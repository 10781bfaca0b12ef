/*
 * Growable arrays. Pure functions. Any thread.
 */
#ifndef NORIA_ARRAY_H
#define NORIA_ARRAY_H

#include <stdbool.h>
#include <stddef.h>

/**
 * Make room for one more element. The capacity doubles, so the amortised cost is low.
 * @param array The address of the pointer to the first element. The pointer may be NULL if the
 *     capacity is 0. The caller frees it with free().
 * @param count The number of elements in use.
 * @param[in,out] room The capacity, in elements.
 * @param size The size of an element, in bytes.
 * @return false if out of memory. The array is then unchanged.
 */
bool array_grow(void *array, size_t count, size_t *room, size_t size);

#endif
