/*
 * Member rows are the configuration entries that say what differs between the members of a device
 * group (noria-group-sync).
 *
 * There are two kinds. A "member value" gives one member its own value of a leaf. A "placement"
 * restricts a list entry to some members. Both identify their target node by its path, which is
 * their first key, so all rows for one entry are adjacent in a snapshot. Any thread.
 */
#ifndef NORIA_DATASTORE_MEMBER_ROWS_H
#define NORIA_DATASTORE_MEMBER_ROWS_H

#include "agent/datastore/snapshot.h"

#define MEMBER_VALUES "/noria-group-sync:group-sync/member-value"
#define PLACEMENTS "/noria-group-sync:group-sync/placement"

/** Identifies a configuration entry, which need not exist, by its kind (`unit`) and its key. */
struct entry_place {
    const struct unit *unit;
    char *key; /**< Owned. */
};

/**
 * Find the kind and the key of the configuration entry that contains the node at a path. The path
 * has the form that lyd_path() writes.
 * @return false if no kind of entry covers the path.
 */
bool entry_place_of(const struct schema *schema, const char *path, struct entry_place *place);

/** Return the snapshot's entry that contains the node at a path, or NULL. Borrowed. */
const struct entry *entry_at_path(const struct schema *schema, const struct snapshot *snapshot,
                                  const char *path);

/**
 * Return the node at a path in the tree of the entry that entry_at_path() gives, or NULL. Unlike
 * lyd_find_path(), this uses the indexes of child_index.h, and finds shared defaults.
 * @param path Must not end in a key.
 */
const struct lyd_node *entry_tree_find(const struct lyd_node *tree, const char *path);

/** Whether `unit` is one of the two lists of per-member overrides, MEMBER_VALUES or PLACEMENTS. */
bool member_row_unit(const struct unit *unit);

/**
 * Given the path of a per-member override, return the path of the node that it overrides. That path
 * is the override's first key.
 * @param[out] length The length of the result, which points into `row` and is not NUL-terminated.
 * @return NULL if `row` is not the path of a per-member override.
 */
const char *member_row_target(const char *row, size_t *length);

/** Whether a snapshot has any per-member override (MEMBER_VALUES or PLACEMENTS). */
bool member_rows_exist(const struct schema *schema, const struct snapshot *snapshot);

/**
 * Call a function for each per-member override that applies to a node of the given configuration
 * entry. Stop at the first failure.
 */
enum outcome member_rows_each(const struct schema *schema, const struct snapshot *snapshot,
                              const struct entry *entry,
                              enum outcome (*function)(const struct entry *row, void *arg),
                              void *arg);

/** Return the entry of MEMBER_VALUES for a member and the leaf at a path, or NULL. Borrowed. */
const struct entry *member_value_find(const struct schema *schema, const struct snapshot *snapshot,
                                      const char *path, const char *member);

/**
 * Whether the list entry at a path is restricted to certain members of the device group (a
 * "placement"), and the given member is not among them.
 */
bool member_is_left_out(const struct schema *schema, const struct snapshot *snapshot,
                        const char *path, const char *member);

/**
 * Apply the per-member overrides to a configuration entry, giving the version for one member of the
 * device group. An entry with a long list keeps each member's last version for further calls.
 * @param[out] own Gets one reference. It is the entry itself if no override concerns the member,
 *     and otherwise a copy that may still need validation. It is NULL if the entry is restricted
 *     to other members.
 */
enum outcome member_rows_apply(const struct schema *schema, const struct snapshot *snapshot,
                               const struct entry *entry, const char *member, struct entry **own,
                               struct error *err);

/**
 * Check the per-member overrides after an edit. Refuse new overrides that refer to an unsuitable
 * node, and drop old overrides whose node has been deleted.
 * @param[in,out] target The edited snapshot; holds one reference.
 */
enum outcome member_rows_settle(const struct schema *schema, const struct snapshot *base,
                                struct snapshot **target, struct error *err);

#endif
