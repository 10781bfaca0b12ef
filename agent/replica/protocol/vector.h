/*
 * Version vectors record which commits a member of a device group has.
 *
 * A commit id consists of an "author" and a counter. The author is a random number that an agent
 * picks at each start, so no id is used twice, even if the agent's state is restored from a backup.
 * The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_VECTOR_H
#define NORIA_REPLICA_VECTOR_H

#include "agent/replica/protocol/wire.h"

/** The id of a commit; {0} means none. Counters begin at 1 and may have gaps. */
struct commit_id {
    uint64_t author, counter;
};

/** A version vector: the last commit of each author, sorted by author. {0} is empty. */
struct vector {
    struct commit_id *ids; /**< Owned. */
    size_t count, room;
};

/** Whether two ids are equal. */
static inline bool commit_id_same(struct commit_id one, struct commit_id other)
{
    return one.author == other.author && one.counter == other.counter;
}

/** Serialise a commit id into `out`, in the format of wire.h. */
void commit_id_write(struct text *out, struct commit_id id);

/** Read a commit id that commit_id_write() has written. */
struct commit_id commit_id_read(struct wire_reader *reader);

/**
 * Whether a version vector includes a commit. An id whose field `author` is 0 counts as included in
 * every vector.
 */
bool vector_has(const struct vector *vector, struct commit_id id);

/** Whether a vector has all commits of another. */
bool vector_covers(const struct vector *vector, const struct vector *other);

/** Whether two vectors have the same commits. */
bool vector_same(const struct vector *one, const struct vector *other);

/** Add a commit to a vector. */
void vector_add(struct vector *vector, struct commit_id id);

/** Add all commits of another vector. */
void vector_join(struct vector *vector, const struct vector *other);

/** Return a hash of a vector, for comparing it with others. */
uint64_t vector_hash(const struct vector *vector);

/** Serialise a version vector into `out`, in the format of wire.h. */
void vector_write(struct text *out, const struct vector *vector);

/** Read a vector, and add its commits to the given one. */
void vector_read(struct wire_reader *reader, struct vector *vector);

/** Free what a vector owns, and empty it. */
void vector_clear(struct vector *vector);

#endif
