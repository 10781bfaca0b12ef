/*
 * Version vectors: which commits a member of a device group has.
 *
 * An author is a random number that an agent takes at each start, so that no id is used twice, also
 * not by a state folder from a backup. Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_VECTOR_H
#define NORIA_REPLICA_VECTOR_H

#include "agent/replica/protocol/wire.h"

/** Names a commit; {0} names none. Counters begin with 1, and may have gaps. */
struct commit_id {
    uint64_t author, counter;
};

/** The last commit of each author, in the order of the authors. {0} is empty. */
struct vector {
    struct commit_id *ids; /**< Owned. */
    size_t count, room;
};

/** Whether two ids are equal. */
static inline bool commit_id_same(struct commit_id one, struct commit_id other)
{
    return one.author == other.author && one.counter == other.counter;
}

/** Append an id. */
void commit_id_write(struct text *out, struct commit_id id);

/** Read an id. */
struct commit_id commit_id_read(struct wire_reader *reader);

/** Whether a vector has a commit. Each has those of the author 0. */
bool vector_has(const struct vector *vector, struct commit_id id);

/** Whether a vector has all commits of another. */
bool vector_covers(const struct vector *vector, const struct vector *other);

/** Whether two vectors have the same commits. */
bool vector_same(const struct vector *one, const struct vector *other);

/** Add a commit. @return false for want of memory. */
bool vector_add(struct vector *vector, struct commit_id id);

/** Add all commits of another vector. @return false for want of memory. */
bool vector_join(struct vector *vector, const struct vector *other);

/** A hash that tells a vector from others. */
uint64_t vector_hash(const struct vector *vector);

/** Append a vector. */
void vector_write(struct text *out, const struct vector *vector);

/** Add the commits of a vector that is read. The reader is bad for want of memory, too. */
void vector_read(struct wire_reader *reader, struct vector *vector);

/** Free what a vector owns, and empty it. */
void vector_clear(struct vector *vector);

#endif
