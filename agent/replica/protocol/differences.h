/*
 * The differences between the two sides of a merge, both for the protocol and for display to users.
 *
 * The protocol treats entries as named texts, which only its host can parse. These are plain
 * values. Any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_DIFFERENCES_H
#define NORIA_REPLICA_PROTOCOL_DIFFERENCES_H

#include "agent/replica/protocol/wire.h"

/** A side of a merge, as the member that merges sees it. */
enum side { SIDE_OURS, SIDE_THEIRS, SIDE_BOTH };

/** One data node that differs, for display. The strings are owned. */
struct shown_setting {
    char *path;
    /** Indexed by side. NULL if the side lacks the node; "" if it has no value to show. */
    char *values[2];
    /** The side whose value the merge takes, unless the setting is in a conflict. */
    enum side taken;
};

/** A list of settings. All zero is an empty list. */
struct shown_settings {
    struct shown_setting *list; /**< Owned. */
    size_t count, room;
};

/** Append a copy of a setting. Return false if out of memory. */
bool shown_settings_add(struct shown_settings *settings, const char *path, const char *ours,
                        const char *theirs, enum side taken);

/** A part of an entry that a merge takes as a whole from one side. */
struct difference {
    char *path; /**< Owned. An entry's differences with the same path are decided together. */
    enum side changed; /**< Which side has changed the part since the common version. */
    struct shown_settings settings; /**< Each node in the part that differs. */
    char *subtree; /**< Member rows at or below this path follow the part. Owned, or NULL. */
    size_t choice; /**< The index of the plan's choice that decides this difference. */
};

/** The differences of one entry. All zero is an empty list. */
struct differences {
    struct difference *list; /**< Owned. */
    size_t count, room;
};

/** Append a difference without settings. Return NULL if out of memory. */
struct difference *differences_add(struct differences *differences, const char *path,
                                   const char *subtree, enum side changed);

/** Free the differences, and empty the list. */
void differences_clear(struct differences *differences);

/**
 * An entry's text on both sides, and their common version. All strings are borrowed, and a text may
 * be NULL.
 */
struct entry_versions {
    const char *name, *base, *texts[2];
};

/**
 * The host's callbacks for this member's shared entries. They do not show an unconfirmed commit.
 */
struct entry_store {
    /** The text of an entry, or NULL. Borrowed until the entries change. */
    const char *(*text)(void *arg, const char *name);
    /** Call a function for each entry. Return false if out of memory. */
    bool (*each)(void *arg, void (*function)(void *context, const char *name, const char *text),
                 void *context);
    /** List an entry's differences. Return false if a text cannot be parsed or if out of memory. */
    bool (*compare)(void *arg, const struct entry_versions *entry, struct differences *found);
    /**
     * Combine both sides' versions into one entry.
     * @param taken The side to take for each difference, in the order of compare().
     * @param[out] text The result, to be freed, or NULL if the entry is deleted.
     * @return The same as compare().
     */
    bool (*combine)(void *arg, const struct entry_versions *entry, const enum side *taken,
                    char **text);
    /**
     * Find what a member row (a member value or a placement) refers to.
     * @param[out] node, owner The path of the node that the row names, and the name of that node's
     *     entry. The caller frees them. Both stay NULL if name is not a row.
     * @return false if out of memory.
     */
    bool (*row_target)(void *arg, const char *name, char **node, char **owner);
    void *arg;
};

/** A choice in a merge that an operator must make. The strings are owned. */
struct conflict {
    char *name;     /**< The entry's name. */
    char *notes[2]; /**< Who last changed the entry on each side, or NULL. */
    /**
     * The settings that the choice decides, at least one. The conflict is named after the first.
     */
    struct shown_settings settings;
    enum side advised; /**< The only side that is known to give a valid merge, or SIDE_BOTH. */
    size_t choice;     /**< The index of the choice in the merging member's plan. */
};

/** What an operator is shown of a merge. All zero is empty. */
struct conflicts {
    struct conflict *list; /**< Owned. */
    size_t count, room;
    struct shown_settings merged; /**< The settings that the merge changes without a conflict. */
    /**
     * Full length of the list `merged`. If it exceeds merged.count, the list has not arrived yet.
     */
    size_t merged_total;
    /** False if the list comes from an earlier version, which gives only one setting per entry. */
    bool detailed;
};

/** Append an empty conflict. Return NULL if out of memory. */
struct conflict *conflicts_add(struct conflicts *conflicts);

/** Append to a message the fields of the conflicts that every version of Noria reads. */
void conflicts_write(struct text *out, const struct conflicts *conflicts);

/**
 * Append to a message the fields of the conflicts that earlier versions of Noria ignore.
 * @param merged Whether to include the list conflicts->merged, whose size is unlimited.
 */
void conflicts_write_details(struct text *out, const struct conflicts *conflicts, bool merged);

/**
 * Parse what the two functions above write, in the same order. Running out of memory also sets
 * reader->bad.
 */
void conflicts_read(struct wire_reader *reader, struct conflicts *conflicts);
void conflicts_read_details(struct wire_reader *reader, struct conflicts *conflicts);

/**
 * If a message has left out the list `merged`, move that list over from an earlier message about
 * the same conflicts.
 */
void conflicts_keep_merged(struct conflicts *conflicts, struct conflicts *earlier);

/** Free the conflicts, and empty the list. */
void conflicts_clear(struct conflicts *conflicts);

/** Whether path equals the path `node`, or lies below it. */
bool path_is_within(const char *path, const char *node);

#endif
