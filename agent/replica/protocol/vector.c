#include "agent/replica/protocol/vector.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"

void commit_id_write(struct text *out, struct commit_id id)
{
    wire_add_number(out, id.author);
    wire_add_number(out, id.counter);
}

struct commit_id commit_id_read(struct wire_reader *reader)
{
    const uint64_t author = wire_number(reader);
    return (struct commit_id){author, wire_number(reader)};
}

/*
 * Return the index in vector->ids of the id with this author, or the index at which it would be
 * inserted.
 */
static size_t place_of(const struct vector *vector, uint64_t author)
{
    size_t low = 0, high = vector->count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (vector->ids[middle].author < author)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

bool vector_has(const struct vector *vector, struct commit_id id)
{
    const size_t at = place_of(vector, id.author);
    return !id.author || (at < vector->count && vector->ids[at].author == id.author &&
                          vector->ids[at].counter >= id.counter);
}

bool vector_covers(const struct vector *vector, const struct vector *other)
{
    for (size_t i = 0; i < other->count; i++)
        if (!vector_has(vector, other->ids[i]))
            return false;
    return true;
}

bool vector_same(const struct vector *one, const struct vector *other)
{
    return one->count == other->count &&
           (!one->count || !memcmp(one->ids, other->ids, one->count * sizeof(*one->ids)));
}

void vector_add(struct vector *vector, struct commit_id id)
{
    if (vector_has(vector, id))
        return;
    const size_t at = place_of(vector, id.author);
    if (at == vector->count || vector->ids[at].author != id.author) {
        array_grow(&vector->ids, vector->count, &vector->room, sizeof(id));
        memmove(vector->ids + at + 1, vector->ids + at, (vector->count++ - at) * sizeof(id));
    }
    vector->ids[at] = id;
}

void vector_join(struct vector *vector, const struct vector *other)
{
    for (size_t i = 0; i < other->count; i++)
        vector_add(vector, other->ids[i]);
}

uint64_t vector_hash(const struct vector *vector)
{
    /* Hash the numbers, not their bytes, since members may differ in byte order. */
    uint64_t hash = 0;
    for (size_t i = 0; i < 2 * vector->count; i++) {
        hash ^= i % 2 ? vector->ids[i / 2].counter : vector->ids[i / 2].author;
        hash *= 0x9e3779b97f4a7c15ULL;
        hash ^= hash >> 29;
    }
    return hash;
}

void vector_write(struct text *out, const struct vector *vector)
{
    wire_add_number(out, vector->count);
    for (size_t i = 0; i < vector->count; i++)
        commit_id_write(out, vector->ids[i]);
}

void vector_read(struct wire_reader *reader, struct vector *vector)
{
    for (size_t left = wire_count(reader); left && !reader->bad; left--) {
        const struct commit_id id = commit_id_read(reader);
        if (!reader->bad)
            vector_add(vector, id);
    }
}

void vector_clear(struct vector *vector)
{
    free(vector->ids);
    *vector = (struct vector){0};
}
