/*
 * Member rows are the configuration entries that say what differs between the members of a device
 * group (noria-group-sync).
 *
 * There are two kinds. A "member value" gives one member its own value of a leaf. A "placement"
 * restricts a list entry to some members. Both identify their target node by its path, which is
 * their first key, so all rows for one entry are adjacent in a snapshot. Pure functions; any
 * thread.
 */
#ifndef NORIA_DATASTORE_MEMBER_ROWS_H
#define NORIA_DATASTORE_MEMBER_ROWS_H

#include "agent/datastore/snapshot.h"

#define MEMBER_VALUES "/noria-group-sync:group-sync/member-value"
#define PLACEMENTS "/noria-group-sync:group-sync/placement"

/** The unit and key that identify an entry, whether or not it exists. */
struct entry_place {
    const struct unit *unit;
    char *key; /**< Owned. */
};

/**
 * Find the unit and key of the entry that contains the node at a path. The path has the form that
 * lyd_path() writes.
 * @return false if the path is in no unit, or if out of memory.
 */
bool entry_place_of(const struct schema *schema, const char *path, struct entry_place *place);

/** Return the snapshot's entry that contains the node at a path, or NULL. Borrowed. */
const struct entry *entry_at_path(const struct schema *schema, const struct snapshot *snapshot,
                                  const char *path);

/** Whether a unit is one of the two lists of member rows, MEMBER_VALUES or PLACEMENTS. */
bool member_row_unit(const struct unit *unit);

/**
 * Extract the target's path from the path of a member row, where it is the first key.
 * @param[out] length The length of the result, which points into 'row' and is not NUL-terminated.
 * @return NULL if the path is not that of a member row.
 */
const char *member_row_target(const char *row, size_t *length);

/** Whether a snapshot has any member row. */
bool member_rows_exist(const struct schema *schema, const struct snapshot *snapshot);

/**
 * Call a function for each member row whose target is inside the given entry. Stop at the first
 * failure.
 */
enum outcome member_rows_each(const struct schema *schema, const struct snapshot *snapshot,
                              const struct entry *entry,
                              enum outcome (*function)(const struct entry *row, void *arg),
                              void *arg);

/** Whether a member has a value of its own for the leaf at a path. */
bool member_has_value(const struct schema *schema, const struct snapshot *snapshot,
                      const char *path, const char *member);

/** Whether a placement restricts the list entry at a path to members other than the given one. */
bool member_is_left_out(const struct schema *schema, const struct snapshot *snapshot,
                        const char *path, const char *member);

/**
 * Apply the member rows to an entry, giving one member's version of it.
 * @param[out] own Gets one reference. It is the entry itself if no row concerns the member, and
 *     otherwise a new entry that must still be validated. It is NULL if the entry is placed only on
 *     other members.
 */
enum outcome member_rows_apply(const struct schema *schema, const struct snapshot *snapshot,
                               const struct entry *entry, const char *member, struct entry **own,
                               struct error *err);

/**
 * Check the member rows after an edit. Refuse new rows whose target is not a suitable node, and
 * drop old rows whose target has been deleted.
 * @param[in,out] target The edited snapshot; holds one reference.
 */
enum outcome member_rows_settle(const struct schema *schema, const struct snapshot *base,
                                struct snapshot **target, struct error *err);

#endif
