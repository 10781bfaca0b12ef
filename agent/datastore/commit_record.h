/*
 * Commits in records (base/record.h): how they are written down, and read back.
 *
 * A payload of lines holds a commit, or several that became durable together, one after the other:
 * so they are there or not as a whole.
 *
 *     commit REVISION NANOSECONDS
 *     schema FINGERPRINT                          of the modules under which all of it was valid
 *     del LENGTH <unit path> LENGTH <note>        who made it: an entry that there cannot be, which
 *                                                   earlier versions pass over
 *     del LENGTH <unit path> LENGTH <with ...>    its attachment (attachments.h), likewise
 *     last NUMBER LENGTH <unit path>              highest number that was ever given in a unit
 *     put NUMBER LAST-ROW LENGTH <unit path>      an entry as it is from now on
 *     row NUMBER LENGTH <path>                      the number of one of its rows
 *     data LENGTH <XML>                             its top-level container
 *     del LENGTH <unit path> LENGTH <key>         an entry that is gone
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_COMMIT_RECORD_H
#define NORIA_DATASTORE_COMMIT_RECORD_H

#include <stdio.h>

#include "agent/datastore/foreign.h"
#include "agent/datastore/snapshot.h"
#include "base/record.h"

/** Where the numbers of units stand: the highest that was ever given, by rank. */
typedef uint32_t record_numbers;

/** Write a commit as a payload, or as the next part of one. @return false for want of memory. */
bool commit_record_write(FILE *stream, const struct schema *schema,
                         const struct change_set *changes);

/** Write the payload that holds a whole snapshot. @return false for want of memory. */
bool commit_record_write_all(FILE *stream, const struct schema *schema,
                             const struct snapshot *snapshot, const record_numbers *numbers);

/** Add an attachment, which may be NULL, to the commit that was written last. */
void commit_record_attach(FILE *stream, const struct schema *schema, const char *attachment);

/** A commit as a payload tells of it. */
struct commit_summary {
    uint64_t revision;
    int64_t committed; /**< As of a snapshot. */
    char *note;        /**< USER, PROTOCOL, HOST and COMMENT with tabs between them; NULL: it has
                            none. The receiver's. */
    char *attachment;  /**< Or NULL. Borrowed for the call. */
};

/**
 * Tell of all commits that a payload holds, in their order.
 * @param told Takes the note.
 * @return false if there is something that is not understood, or for want of memory.
 */
bool commit_record_list(const char *payload, size_t length,
                        void (*told)(void *arg, struct commit_summary *summary), void *arg);

/**
 * Whether a payload that cannot be replayed is of a version with other modules.
 * @return What to do about it, to follow a message; "" if it is of this version.
 */
const char *commit_record_advice(const struct schema *schema, const char *payload, size_t length);

/**
 * Make the snapshot that follows from a record. Commits that the base has already are passed over.
 * What was valid under the same modules is not validated again. Of the rest, entries with rules
 * that reach beyond them are not validated yet in what comes of it.
 * @param[in,out] numbers Raised to what the record says.
 * @param[in,out] foreign What is not understood is noted there, and is not in the snapshot: whoever
 *        uses the last one looks whether some is left.
 * @param[out] next With one reference; base again if nothing in the record is newer than it.
 */
enum outcome commit_record_replay(const struct schema *schema, const struct snapshot *base,
                                  const char *payload, size_t length, record_numbers *numbers,
                                  struct foreign *foreign, struct snapshot **next,
                                  struct error *err);

/** commit_record_replay() of the commits up to a revision. */
enum outcome commit_record_replay_to(const struct schema *schema, const struct snapshot *base,
                                     const char *payload, size_t length, uint64_t revision,
                                     record_numbers *numbers, struct foreign *foreign,
                                     struct snapshot **next, struct error *err);

#endif
