/*
 * The log of versions: what a member needs to bring another one up to date, and to merge with it.
 *
 * Each shared entry that has changed since the last checkpoint has a history, as a file has in git:
 * its root, which is the entry at the checkpoint, and its versions with their parents. A commit in
 * which all members take part is a checkpoint, so the log is short unless a member is away.
 *
 * The log changes by deltas alone: texts that are stored with their commit in the journal, and that
 * members send each other. A plain value of one thread; {0} is that of a node without a group.
 */
#ifndef NORIA_REPLICA_VERSIONS_H
#define NORIA_REPLICA_VERSIONS_H

#include "agent/replica/protocol/vector.h"
#include "base/hash_table.h"

/** Bytes of text beyond which former versions are forgotten: such entries conflict as a whole. */
#define VERSION_LOG_SIZE ((size_t)64 << 20)

/** The id of a history's root. */
#define VERSION_ROOT ((struct commit_id){0, 1})

/** Stands for a text that was forgotten. No entry is empty text of this kind. */
#define VERSION_FORGOTTEN "?"

/** One version of an entry. */
struct version {
    struct commit_id id;
    struct commit_id parents[2];
    char *text; /**< NULL: the entry is deleted. Owned by the log. */
    char *note; /**< Who made it and when, or NULL. Owned by the log. */
};

/** The versions of one entry: first the root, parents before their children, last the head. */
struct version_history {
    struct hash_link link;
    char *name; /**< The entry's path. Owned. */
    struct version *versions;
    size_t count, room;
};

/** The log. Read its members; change none. */
struct version_log {
    struct vector vector;     /**< All commits that the member has; empty without a group. */
    struct vector checkpoint; /**< Those up to the last checkpoint. */
    struct hash_table histories;
    size_t size; /**< Of the texts that were added since some were last forgotten. */
};

/** A change of one entry. Strings are borrowed. */
struct entry_change {
    const char *name;
    const char *before, *after; /**< NULL: there is no such entry. */
};

/** How a delta begins. */
enum delta_kind {
    DELTA_APPEND,     /**< It adds to the log. */
    DELTA_CHECKPOINT, /**< The log's vector becomes its checkpoint, and all histories go. */
    DELTA_WHOLE,      /**< It replaces the log. */
    DELTA_CONFIRM,    /**< A mark without content: the commit confirms the unconfirmed commit. */
};

/** The history of an entry, or NULL. */
const struct version_history *version_history(const struct version_log *log, const char *name);

/** The last version of a history. */
static inline const struct version *version_head(const struct version_history *history)
{
    return &history->versions[history->count - 1];
}

/** Begin a delta that appends, or is a checkpoint, and adds a commit (or {0}) to the vector. */
void delta_begin(struct text *out, enum delta_kind kind, struct commit_id id);

/** Add a version to a delta. @param root The entry's text, used if it has no history yet. */
void delta_add(struct text *out, const char *name, const char *root, const struct version *version);

/** End a delta. */
void delta_end(struct text *out);

/** Write the whole delta of a commit. */
void delta_of_commit(struct text *out, const struct version_log *log, enum delta_kind kind,
                     struct commit_id id, const char *note, const struct entry_change *changes,
                     size_t count);

/** Write the delta that brings another log to this one. @param known Its vector; NULL: replace. */
void delta_of_log(struct text *out, const struct version_log *log, const struct vector *known);

/** Write the delta that begins a log with its first commit. */
void delta_of_founding(struct text *out, struct commit_id id);

/** Whether deltas begin with the mark DELTA_CONFIRM. */
bool delta_confirms(const char *deltas);

/**
 * Change the log by one delta or several.
 * @return false if they cannot be read, or for want of memory: the log is then of no use.
 */
bool version_log_apply(struct version_log *log, const char *deltas);

/** Free what the log owns, and empty it. */
void version_log_clear(struct version_log *log);

#endif
