/*
 * The version log holds what a member needs to bring another member up to date, and to merge with
 * it.
 *
 * Each shared entry that has changed since the last checkpoint has a history, like a file in git.
 * The history has a root, which is the entry at the checkpoint, and versions with their parents.
 * Every commit in which all members take part is a checkpoint, so the log is short unless a member
 * is away.
 *
 * The log changes only through deltas: texts that are stored with their commit in the journal, and
 * that members send to each other. A log is a plain value for one thread. {0} is the log of a node
 * without a group.
 */
#ifndef NORIA_REPLICA_VERSIONS_H
#define NORIA_REPLICA_VERSIONS_H

#include "agent/replica/protocol/vector.h"
#include "base/hash_table.h"

/**
 * Once the log's texts exceed this many bytes, those of old versions are dropped. An affected entry
 * can then only conflict as a whole.
 */
#define VERSION_LOG_SIZE ((size_t)64 << 20)

/** The id of a history's root. */
#define VERSION_ROOT ((struct commit_id){0, 1})

/** Replaces the text of a version that was dropped. No real entry has this text. */
#define VERSION_FORGOTTEN "?"

/** One version of an entry. */
struct version {
    struct commit_id id;
    struct commit_id parents[2];
    char *text; /**< NULL if the entry is deleted. Owned by the log. */
    char *note; /**< Who made the version and when, or NULL. Owned by the log. */
};

/**
 * The versions of one entry. The root is first, parents come before their children, and the head is
 * last.
 */
struct version_history {
    struct hash_link link;
    char *name; /**< The entry's path. Owned. */
    struct version *versions;
    size_t count, room;
};

/** The version log. Other files may read its fields, but must not change them. */
struct version_log {
    struct vector vector;     /**< All commits that the member has; empty without a group. */
    struct vector checkpoint; /**< The commits up to the last checkpoint. */
    struct hash_table histories;
    size_t size; /**< The bytes of text added since old texts were last dropped. */
};

/** A change of one entry. Strings are borrowed. */
struct entry_change {
    const char *name;
    const char *before, *after; /**< NULL if the entry does not exist. */
};

/** The kind of a delta, which is its first field. */
enum delta_kind {
    DELTA_APPEND, /**< The delta adds to the log. */
    /** The log's vector becomes its checkpoint, and all histories are dropped. */
    DELTA_CHECKPOINT,
    DELTA_WHOLE,   /**< The delta replaces the log. */
    DELTA_CONFIRM, /**< A mark without content: the commit confirms the unconfirmed commit. */
};

/** The history of an entry, or NULL. */
const struct version_history *version_history(const struct version_log *log, const char *name);

/** The last version of a history. */
static inline const struct version *version_head(const struct version_history *history)
{
    return &history->versions[history->count - 1];
}

/**
 * Start a delta of the kind DELTA_APPEND or DELTA_CHECKPOINT. It adds the commit id to the log's
 * vector, unless id is {0}.
 */
void delta_begin(struct text *out, enum delta_kind kind, struct commit_id id);

/**
 * Add a version to a delta.
 * @param root The text of the history's root, used only if the entry has no history yet.
 */
void delta_add(struct text *out, const char *name, const char *root, const struct version *version);

/** End a delta. */
void delta_end(struct text *out);

/** Write the whole delta of a commit. */
void delta_of_commit(struct text *out, const struct version_log *log, enum delta_kind kind,
                     struct commit_id id, const char *note, const struct entry_change *changes,
                     size_t count);

/**
 * Write the delta that brings another log up to date with this one.
 * @param known The other log's vector, or NULL for a delta that replaces the other log.
 */
void delta_of_log(struct text *out, const struct version_log *log, const struct vector *known);

/** Write the delta that starts a new log, with 'id' as its first commit. */
void delta_of_founding(struct text *out, struct commit_id id);

/** Whether deltas begin with the mark DELTA_CONFIRM. */
bool delta_confirms(const char *deltas);

/**
 * Apply one or more deltas to the log.
 * @return false if they cannot be parsed or if out of memory. The log is then unusable.
 */
bool version_log_apply(struct version_log *log, const char *deltas);

/** Free what the log owns, and empty it. */
void version_log_clear(struct version_log *log);

#endif
