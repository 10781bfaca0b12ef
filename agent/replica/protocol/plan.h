/*
 * The plan of a merge: all differences of two sides, and the side that each is taken from.
 *
 * Differences that must come from one side form a choice: the cases of a YANG choice, or a list
 * entry with its member values and placements. A choice that one side has changed takes that side.
 * A choice that both have changed is open until a person decides it. The result of the merge and
 * the list of conflicts are both made from the plan, so they cannot disagree.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_PLAN_H
#define NORIA_REPLICA_PROTOCOL_PLAN_H

#include "agent/replica/protocol/differences.h"

/** An entry whose texts differ. All is owned. */
struct planned_entry {
    char *name, *base, *texts[2], *notes[2];
    char *node, *owner; /**< Of a row; else NULL. */
    enum side changed;
    struct differences differences;
};

/** Differences that are taken from one side together. */
struct merge_choice {
    enum side changed;
    enum side side;    /**< SIDE_BOTH until a person has decided what both sides have changed. */
    bool open;         /**< It waits for a person. */
    enum side advised; /**< As a conflict has it. */
    bool reversed;     /**< The search tries the merge with the other side. */
};

/** A plan. Set the first two members, and end it with merge_plan_clear(). */
struct merge_plan {
    const struct entry_store *store;
    /** If not, an entry that one side has changed is one difference, and its text is not read. */
    bool detailed;
    struct planned_entry *entries; /**< Sorted by merge_plan_finish(). Owned. */
    size_t entry_count, entry_room;
    struct merge_choice *choices; /**< Owned. */
    size_t choice_count, choice_room;
    bool failed; /**< A text cannot be read, or memory is wanting. */
};

/** Add an entry. @param changed Who has. @param notes Of the two versions; each may be NULL. */
void merge_plan_add(struct merge_plan *plan, const struct entry_versions *entry, enum side changed,
                    const char *const notes[2]);

/**
 * Compare the last entry with one more common version. Where the versions disagree on who has
 * changed a part, both sides have.
 * @param base VERSION_FORGOTTEN disagrees on every part.
 */
void merge_plan_add_base(struct merge_plan *plan, const char *base);

/** Form the choices, after the last entry. */
void merge_plan_finish(struct merge_plan *plan);

/** How many choices wait for a person. */
size_t merge_plan_open(const struct merge_plan *plan);

/** The merged text of an entry of the plan; no choice may be SIDE_BOTH. @return To be freed. */
char *merge_plan_text(const struct merge_plan *plan, const char *name, bool *failed);

/** Write what the merge changes on each side, as a job has it. */
void merge_plan_changes(const struct merge_plan *plan, struct text changes[2]);

/**
 * List the first conflicts of a detailed plan, each whole, and all settings that need no decision.
 * @return false for want of memory.
 */
bool merge_plan_show(const struct merge_plan *plan, struct conflicts *conflicts);

/** Free what the plan owns, and empty it. */
void merge_plan_clear(struct merge_plan *plan);

#endif
