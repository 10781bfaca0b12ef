/*
 * Writes commits into journal records (base/record.h), and reads them back.
 *
 * The payload of a record consists of lines. It holds one commit, or several that became durable
 * together, so that they are stored all or not at all. A "unit" is a kind of configuration entry,
 * and a "row" is a list instance inside an entry. The lines are:
 *
 *     commit REVISION NANOSECONDS
 *     schema FINGERPRINT                        the modules under which the commit was valid
 *     del LENGTH <unit path> LENGTH <note>      who made the commit, written as the deletion of
 *                                                 an impossible entry so that old versions skip it
 *     del LENGTH <unit path> LENGTH <with ...>  its attachment (attachments.h), in the same way
 *     last NUMBER LENGTH <unit path>            the highest number ever assigned in a unit
 *     put NUMBER LAST-ROW LENGTH <unit path>    a new or changed entry
 *     row NUMBER LENGTH <path>                    the number of one of the entry's rows
 *     data LENGTH <XML>                           the entry's top-level container
 *     del LENGTH <unit path> LENGTH <key>       a deleted entry
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_COMMIT_RECORD_H
#define NORIA_DATASTORE_COMMIT_RECORD_H

#include <stdio.h>

#include "agent/datastore/foreign.h"
#include "agent/datastore/snapshot.h"
#include "base/record.h"

/**
 * The highest number ever assigned to a configuration entry of one kind (struct unit). Arrays of
 * this type are indexed by the unit's `rank`.
 */
typedef uint32_t record_numbers;

/**
 * Write a commit to a record's payload, after any commits already there. @return false if out of
 * memory.
 */
bool commit_record_write(FILE *stream, const struct schema *schema,
                         const struct change_set *changes);

/** Write a payload that holds a whole snapshot. @return false if out of memory. */
bool commit_record_write_all(FILE *stream, const struct schema *schema,
                             const struct snapshot *snapshot, const record_numbers *numbers);

/**
 * Add an attachment (an opaque string, see attachments.h) to the commit that was written last.
 * `attachment` may be NULL.
 */
void commit_record_attach(FILE *stream, const struct schema *schema, const char *attachment);

/** The metadata of one commit, as read from a payload. */
struct commit_summary {
    uint64_t revision;
    int64_t committed; /**< The commit time, in nanoseconds since 1970 UTC. */
    /**
     * Who made the commit, and why: USER, PROTOCOL, HOST and COMMENT, separated by tabs. NULL if
     * this was not recorded. The callback must free the string.
     */
    char *note;
    char *attachment; /**< May be NULL. Valid only during the callback. */
    bool is_empty;    /**< The commit changes no entry. */
};

/**
 * Call a function for each commit in a payload, in order.
 * @param told The callback. It takes ownership of summary->note.
 * @return false if the payload cannot be parsed, or if out of memory.
 */
bool commit_record_list(const char *payload, size_t length,
                        void (*told)(void *arg, struct commit_summary *summary), void *arg);

/**
 * Return advice to append to the error message for a payload that cannot be replayed.
 * @return What to do if the payload was written with other YANG modules, and "" otherwise.
 */
const char *commit_record_advice(const struct schema *schema, const char *payload, size_t length);

/**
 * Apply the commits of a journal record to a base snapshot, giving a new snapshot. Commits that the
 * base already includes are skipped.
 *
 * Configuration entries that were valid under the current YANG modules are not validated again.
 * Other entries are validated here, unless their constraints refer to other entries; in that case
 * they remain unvalidated in the result.
 * @param[in,out] numbers The highest entry number of each kind of entry. Each element is raised to
 *     the value in the record.
 * @param[in,out] foreign Collects the entries that this version does not understand, which are left
 *     out of the snapshot. After the last record, the caller must check whether any remain.
 * @param[out] next Gets one reference. It is `base` again if the record has nothing newer.
 */
enum outcome commit_record_replay(const struct schema *schema, const struct snapshot *base,
                                  const char *payload, size_t length, record_numbers *numbers,
                                  struct foreign *foreign, struct snapshot **next,
                                  struct error *err);

/** Like commit_record_replay(), but apply only the commits up to the given revision. */
enum outcome commit_record_replay_to(const struct schema *schema, const struct snapshot *base,
                                     const char *payload, size_t length, uint64_t revision,
                                     record_numbers *numbers, struct foreign *foreign,
                                     struct snapshot **next, struct error *err);

#endif
