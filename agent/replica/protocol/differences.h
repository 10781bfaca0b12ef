/*
 * What the two sides of a merge differ in, as the protocol has it and as people see it.
 *
 * Entries are named texts here, which only the host can read. Plain values; any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_DIFFERENCES_H
#define NORIA_REPLICA_PROTOCOL_DIFFERENCES_H

#include "agent/replica/protocol/wire.h"

/** A side of a merge, as the member that merges sees it. */
enum side { SIDE_OURS, SIDE_THEIRS, SIDE_BOTH };

/** One node that differs, for people. The strings are owned. */
struct shown_setting {
    char *path;
    char *values[2]; /**< By side. NULL: the side lacks the node; "": there is no value to show. */
    enum side taken; /**< Whose value the merge takes, if the setting is in no conflict. */
};

/** Settings; {0} is none. */
struct shown_settings {
    struct shown_setting *list; /**< Owned. */
    size_t count, room;
};

/** Append a copy of a setting. @return false for want of memory. */
bool shown_settings_add(struct shown_settings *settings, const char *path, const char *ours,
                        const char *theirs, enum side taken);

/** A part of an entry that a merge takes whole from one side. */
struct difference {
    char *path; /**< Owned. The differences of an entry that have one path are decided together. */
    enum side changed;              /**< Who has changed the part since the common version. */
    struct shown_settings settings; /**< Each node in the part that differs. */
    char
        *subtree; /**< Owned, or NULL. Rows that name this node or one below it go with the part. */
    size_t choice; /**< Set by the plan. */
};

/** The differences of one entry; {0} is none. */
struct differences {
    struct difference *list; /**< Owned. */
    size_t count, room;
};

/** Append a difference without settings. @return NULL for want of memory. */
struct difference *differences_add(struct differences *differences, const char *path,
                                   const char *subtree, enum side changed);

/** Free them, and empty the list. */
void differences_clear(struct differences *differences);

/** An entry on both sides, and their common version. All is borrowed; a text may be NULL. */
struct entry_versions {
    const char *name, *base, *texts[2];
};

/** The shared entries of this member, without an unconfirmed commit. */
struct entry_store {
    /** The text of an entry, or NULL. Borrowed until the entries change. */
    const char *(*text)(void *arg, const char *name);
    /** Call a function for each entry. @return false for want of memory. */
    bool (*each)(void *arg, void (*function)(void *context, const char *name, const char *text),
                 void *context);
    /** List the differences. @return false if a text cannot be read, or for want of memory. */
    bool (*compare)(void *arg, const struct entry_versions *entry, struct differences *found);
    /**
     * Make one entry of both sides.
     * @param taken A side for each difference, in the order of compare().
     * @param[out] text To be freed; NULL: no entry.
     * @return As compare().
     */
    bool (*combine)(void *arg, const struct entry_versions *entry, const enum side *taken,
                    char **text);
    /**
     * What a row (a member value or a placement) belongs to.
     * @param[out] node, owner The node that it names, and that node's entry. To be freed. Both stay
     *        NULL if the name is no row's.
     * @return false for want of memory.
     */
    bool (*row_target)(void *arg, const char *name, char **node, char **owner);
    void *arg;
};

/** A choice that waits for a person. The strings are owned. */
struct conflict {
    char *name;     /**< Of the entry. */
    char *notes[2]; /**< Who changed it last on each side, or NULL. */
    /** All that the choice decides; at least one. The first gives the conflict its name. */
    struct shown_settings settings;
    enum side advised; /**< The only side that is known to give a valid merge, or SIDE_BOTH. */
    size_t choice;     /**< In the plan of the member that merges. */
};

/** What a person is shown of a merge; {0} is nothing. */
struct conflicts {
    struct conflict *list; /**< Owned. */
    size_t count, room;
    struct shown_settings merged; /**< What the merge changes beside the conflicts. */
    size_t merged_total;          /**< More than `merged` has: that list has not come yet. */
    bool detailed; /**< If not, an earlier version has listed one setting of each entry. */
};

/** Add an empty conflict. @return NULL for want of memory. */
struct conflict *conflicts_add(struct conflicts *conflicts);

/** Append the fields that all versions read. */
void conflicts_write(struct text *out, const struct conflicts *conflicts);

/** Append those that earlier versions ignore. @param merged With that list, which has no limit. */
void conflicts_write_details(struct text *out, const struct conflicts *conflicts, bool merged);

/** Read them in that order. The reader is bad for want of memory, too. */
void conflicts_read(struct wire_reader *reader, struct conflicts *conflicts);
void conflicts_read_details(struct wire_reader *reader, struct conflicts *conflicts);

/** Move the list `merged` from an earlier message about the same conflicts, if it was left out. */
void conflicts_keep_merged(struct conflicts *conflicts, struct conflicts *earlier);

/** Free them, and empty the list. */
void conflicts_clear(struct conflicts *conflicts);

/** Whether a path is that of a node, or of one below that node. */
bool path_is_within(const char *path, const char *node);

#endif
