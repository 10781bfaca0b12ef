#include "base/array.h"

#include <string.h>

/* Elements that the first room is for. */
#define FIRST_ROOM 4

void array_grow(void *array, size_t count, size_t *room, size_t size)
{
    void *elements;
    if (count < *room)
        return;
    *room = *room ? *room * 2 : FIRST_ROOM;
    /* By memcpy(), since a pointer to a T * is no pointer to a void *. */
    memcpy(&elements, array, sizeof(elements));
    elements = xreallocarray(elements, *room, size);
    memcpy(array, &elements, sizeof(elements));
}

size_t array_lower_bound(const void *key, const void *array, size_t count, size_t size,
                         int (*compare)(const void *key, const void *element))
{
    size_t low = 0, high = count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (compare(key, (const char *)array + middle * size) > 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}
