/*
 * An entry is one independently stored piece of the configuration, such as one virtual server. Its
 * kind is described by a struct unit. It holds the validated data, and the numbers assigned to the
 * list instances ("rows") inside it.
 *
 * Entries are immutable and reference-counted, so snapshots and threads can share them. The last
 * entry_unref() may happen on any thread. The tree of a virtual server omits most defaults
 * (schema/defaults.h), but child_node() and leaf_value() still find them.
 */
#ifndef NORIA_DATASTORE_ENTRY_H
#define NORIA_DATASTORE_ENTRY_H

#include <stdatomic.h>
#include <stdint.h>

#include "agent/schema/schema.h"
#include "base/array.h"

/**
 * The number assigned to one list instance (a "row") inside a configuration entry, such as a real
 * server inside a virtual server. The lists directly below the entry are numbered, and so are
 * deeper lists that have a state leaf named "number".
 */
struct row_number {
    /** Relative to the entry, such as "/real-server[address='10.0.0.1'][port='80']". */
    char *path;
    uint32_t number; /**< Unique within the entry and never re-used there. */
};

/** A member's version of an entry, which member_rows_apply() has made. It owns all its fields. */
struct member_version {
    struct member_version *next;
    char *member;
    char *rows; /**< The texts of the member rows that were applied. */
    struct entry *own;
};

/**
 * One independently stored piece of the configuration, such as one virtual server. Other code may
 * read the fields, but must not change them.
 */
struct entry {
    atomic_uint refs;
    const struct unit *unit;
    char *key;             /**< Key predicates such as "[name='web']"; "" for a container. Owned. */
    struct lyd_node *tree; /**< The top-level container, holding only this entry. Owned. */
    /** The list instance within 'tree', or 'tree' itself for a container. */
    struct lyd_node *node;
    /**
     * The entry's number, which is unique among entries of this kind and never re-used. It is 0
     * until the entry is committed.
     */
    _Atomic uint32_t number;
    uint32_t last_row; /**< The highest number ever assigned to a list instance in this entry. */
    /**
     * The numbers of the list instances in this entry, sorted by path. Owned; one allocation holds
     * the array and the paths.
     */
    struct row_number *rows;
    size_t row_count;
    _Atomic(char *) text;            /**< The node as XML, generated on first use. Owned. */
    _Atomic(unsigned char *) digest; /**< The hash of 'text', computed on first use. Owned. */
    /** What entry_validate() has made of an entry that is not valid yet. One reference. */
    _Atomic(struct entry *) validated;
    struct member_version *versions; /**< Owned, and guarded by the lock in member_rows.c. */
    /** True if validated, with defaults added; false for unfinished work in a candidate. */
    bool valid;
};

/**
 * Return the entry's own node (its list instance or container), given the entry's tree or a copy of
 * that tree. Return NULL if the tree has no such node.
 */
struct lyd_node *entry_instance_in(const struct unit *unit, struct lyd_node *tree);

/**
 * Make a configuration entry from a tree.
 * @param unit The kind of entry.
 * @param tree The top-level container, holding only this instance. The function takes ownership,
 *     even on failure.
 * @param previous The entry that is being replaced, or NULL. The new entry inherits its entry
 *     number and the numbers of its list instances.
 * @param[out] entry Gets the new entry, with one reference.
 */
enum outcome entry_new(const struct unit *unit, struct lyd_node *tree, const struct entry *previous,
                       struct entry **entry, struct error *err);

/**
 * Like entry_new(), for a tree that is known to be valid and has its defaults. The function also
 * numbers the list instances in the tree.
 */
enum outcome entry_new_valid(const struct unit *unit, struct lyd_node *tree,
                             const struct entry *previous, struct entry **entry, struct error *err);

/**
 * Like entry_new(), but mark the entry valid at once if it passes the agent's fast checks
 * (structure.h, musts.h). Validation would discard the numbers of deleted list instances. So an
 * entry that lacks a list instance of `previous` stays unvalidated, and the instance keeps its
 * number if a later edit of the candidate brings it back.
 */
enum outcome entry_new_checked(const struct schema *schema, const struct unit *unit,
                               struct lyd_node *tree, const struct entry *previous,
                               struct entry **entry, struct error *err);

/**
 * Like entry_new_valid(), for a tree that was valid when it was stored without its defaults. The
 * defaults are added again, and nothing is checked.
 */
enum outcome entry_restore(const struct unit *unit, struct lyd_node *tree,
                           const struct entry *previous, struct entry **entry, struct error *err);

/**
 * Make a validated copy of an entry: add the defaults, check every constraint within the entry, and
 * number the list instances that have no number yet. The entry keeps the copy for further calls.
 * @param[out] valid Gets one reference. It is the input entry itself if that is already valid.
 */
enum outcome entry_validate(const struct schema *schema, struct entry *entry, struct entry **valid,
                            struct error *err);

/**
 * Like entry_validate(), for an entry that only the caller holds. libyang validates the entry's
 * tree in place, without a copy.
 * @param entry An unvalidated entry with a single reference. The call takes that reference, even on
 *     failure.
 */
enum outcome entry_validate_taken(const struct schema *schema, struct entry *entry,
                                  struct entry **valid, struct error *err);

/**
 * Like entry_validate(), for an entry that refers to other entries. The copy is not kept.
 * @param company A copy of the entry's tree, with the entries that it refers to added; NULL if
 *     there are none. The function takes ownership.
 */
enum outcome entry_validate_with(const struct schema *schema, struct entry *entry,
                                 struct lyd_node *company, struct entry **valid, struct error *err);

/**
 * Make a valid entry consistent with the numbers (of the entry and of its list instances) that were
 * assigned in the entry it replaces. If necessary, `*entry` is replaced by an adjusted copy. That
 * happens in two cases:
 * - The entry comes from an older state (a rollback, the startup datastore), so it lacks the
 *   numbers assigned since.
 * - The entry was made without knowledge of `previous`. The copy then takes over the numbers of
 *   `previous`.
 * @param[in,out] entry Holds one reference.
 * @param previous The entry that is replaced. May be NULL.
 */
enum outcome entry_continue(struct entry **entry, const struct entry *previous, struct error *err);

/**
 * Make a copy of a valid entry with rows that the agent has added (transaction/added_rows.h).
 * Nothing is validated. An added row keeps the number that it has in `former`, or else that in its
 * own leaf "number", which is freed. Any other gets a number that no configured row will reach.
 * @param tree From entry_copy() of `own`. The function takes ownership.
 * @return One reference, or NULL if out of memory.
 */
[[nodiscard]] struct entry *entry_extend(const struct entry *own, struct lyd_node *tree,
                                         const struct entry *former);

/**
 * Copy the entry's tree, so that libyang may change and search it. Default values that the entry's
 * own tree omits (schema/defaults.h) are added to the copy as real nodes.
 * @param[out] tree The copy, which the caller frees; NULL on failure.
 * @param[out] node Gets the entry's node within the copy. May be NULL.
 * @return false if out of memory.
 */
bool entry_copy(const struct entry *entry, struct lyd_node **tree, struct lyd_node **node);

/** Like entry_copy(), but do not add the default values that the entry's tree omits. */
bool entry_copy_as_stored(const struct entry *entry, struct lyd_node **tree,
                          struct lyd_node **node);

/** Take another reference to an entry, and return the entry. */
struct entry *entry_ref(const struct entry *entry);

/** Release a reference. The argument may be NULL. */
void entry_unref(struct entry *entry);

/** For a local reference to entry_unref() at the end of its scope (base/cleanup.h). */
#define AUTO_ENTRY CLEANUP(cleanup_entry)

/** The function behind AUTO_ENTRY. */
static inline void cleanup_entry(struct entry *const *variable)
{
    entry_unref(*variable);
}

/**
 * Whether two entries hold the same configuration. The numbers assigned to the entries and to their
 * list instances are ignored.
 */
bool entry_same(const struct entry *a, const struct entry *b);

/**
 * Return the row number of a list instance inside the entry, or 0 if it has none. The node may
 * belong to a copy of the entry's tree.
 */
uint32_t entry_row_number(const struct entry *entry, const struct lyd_node *node);

/**
 * Return the entry's node as XML, without white space and with explicit values only (RFC 6243,
 * explicit mode).
 * @return A string that the entry owns, or NULL if out of memory.
 */
const char *entry_text(const struct entry *entry);

/**
 * Return a node's first child with the given schema name. If the tree omits that child because it
 * has its default value, return the default node that all entries share (schema/defaults.h).
 * @return NULL if there is neither, or if the node is NULL.
 */
const struct lyd_node *child_node(const struct lyd_node *node, const char *name);

/**
 * Return the value of the leaf at a relative path such as "weight" or "tunnel/type", or NULL if the
 * leaf is absent.
 */
const char *leaf_value(const struct lyd_node *node, const char *path);

/**
 * Whether the leaf at a relative path (as for leaf_value()) has the given value. The node may be
 * NULL.
 */
bool leaf_is(const struct lyd_node *node, const char *path, const char *value);

/** The next sibling with the same name, or NULL. */
static inline const struct lyd_node *next_of_name(const struct lyd_node *node)
{
    const struct lysc_node *schema = node->schema;
    while ((node = node->next) && node->schema != schema)
        ;
    return node;
}

/** Loop over the children of PARENT that are named NAME. PARENT may be NULL. */
#define CHILDREN(PARENT, NAME, CHILD)                                                              \
    for (const struct lyd_node *CHILD = child_node(PARENT, NAME); CHILD;                           \
         CHILD = next_of_name(CHILD))

/**
 * Return the key predicates of a list instance, such as "[name='web']", or "" for any other node.
 * The caller frees the string.
 */
char *entry_key_of(const struct lyd_node *node);

#endif
