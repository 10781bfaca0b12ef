/*
 * Member rows: what differs between the members of a device group (noria-group-sync).
 *
 * A member value gives one member its own value of a leaf. A placement keeps a list entry from all
 * members but some. Both name their node by its path, which is their first key, so the rows of an
 * entry stand together in a snapshot. Pure functions; any thread.
 */
#ifndef NORIA_DATASTORE_MEMBER_ROWS_H
#define NORIA_DATASTORE_MEMBER_ROWS_H

#include "agent/datastore/snapshot.h"

#define MEMBER_VALUES "/noria-group-sync:group-sync/member-value"
#define PLACEMENTS "/noria-group-sync:group-sync/placement"

/** Where an entry is, or would be. */
struct entry_place {
    const struct unit *unit;
    char *key; /**< Owned. */
};

/**
 * The entry that has the node of a path, as lyd_path() writes one.
 * @return false if the path is in no unit, or for want of memory.
 */
bool entry_place_of(const struct schema *schema, const char *path, struct entry_place *place);

/** The entry of a snapshot that has the node of a path, or NULL. Borrowed. */
const struct entry *entry_at_path(const struct schema *schema, const struct snapshot *snapshot,
                                  const char *path);

/** Whether a unit is one of the two lists of rows. */
bool member_row_unit(const struct unit *unit);

/**
 * The path that a row names, within the path of the row itself.
 * @param[out] length Of the result, which is borrowed and has no end of its own.
 * @return NULL if the path is no row's.
 */
const char *member_row_target(const char *row, size_t *length);

/** Whether a snapshot has any row. */
bool member_rows_exist(const struct schema *schema, const struct snapshot *snapshot);

/** Call a function for each row of a snapshot that names a node of an entry, until one fails. */
enum outcome member_rows_each(const struct schema *schema, const struct snapshot *snapshot,
                              const struct entry *entry,
                              enum outcome (*function)(const struct entry *row, void *arg),
                              void *arg);

/** Whether a member has a value of its own for the leaf at a path. */
bool member_has_value(const struct schema *schema, const struct snapshot *snapshot,
                      const char *path, const char *member);

/** Whether the list entry at a path is placed on other members alone. */
bool member_is_left_out(const struct schema *schema, const struct snapshot *snapshot,
                        const char *path, const char *member);

/**
 * An entry as one member has it.
 * @param[out] own With one reference: the entry itself if no row concerns the member, else one that
 *        is still to be validated; NULL if it is placed on other members.
 */
enum outcome member_rows_apply(const struct schema *schema, const struct snapshot *snapshot,
                               const struct entry *entry, const char *member, struct entry **own,
                               struct error *err);

/**
 * Refuse new rows that name no fitting node, and drop the old rows whose node has gone.
 * @param[in,out] target One reference.
 */
enum outcome member_rows_settle(const struct schema *schema, const struct snapshot *base,
                                struct snapshot **target, struct error *err);

#endif
