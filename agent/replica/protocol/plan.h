/*
 * The plan of a merge: all differences between two sides, and the side that each is taken from.
 *
 * Differences that must come from the same side form a "choice": the cases of a YANG choice, or a
 * list entry with its member values and placements. If only one side has changed a choice, that
 * side is taken. If both have, the choice is open until an operator decides it. The result of the
 * merge and the list of conflicts are both derived from the plan, so they cannot disagree.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_PLAN_H
#define NORIA_REPLICA_PROTOCOL_PLAN_H

#include "agent/replica/protocol/differences.h"

/** An entry whose text differs between the sides. It owns all its strings. */
struct planned_entry {
    char *name, *base, *texts[2], *notes[2];
    /** For a member row: the node that it names, and that node's entry. Otherwise NULL. */
    char *node, *owner;
    enum side changed;
    struct differences differences;
};

/** Differences that are taken from one side together. */
struct merge_choice {
    enum side changed;
    /** The side to take. If both have changed, it is SIDE_BOTH until an operator decides. */
    enum side side;
    bool open;         /**< The choice waits for an operator's decision. */
    enum side advised; /**< See `advised` in struct conflict. */
    bool reversed;     /**< The search (search.h) is trying the merge with the other side taken. */
};

/** The plan of a merge. Set store and detailed, and free it with merge_plan_clear(). */
struct merge_plan {
    const struct entry_store *store;
    /**
     * If false, an entry that only one side has changed counts as one difference, and its text is
     * not parsed.
     */
    bool detailed;
    struct planned_entry *entries; /**< Sorted by merge_plan_finish(). Owned. */
    size_t entry_count, entry_room;
    struct merge_choice *choices; /**< Owned. */
    size_t choice_count, choice_room;
    bool failed; /**< A text could not be parsed, or memory ran out. */
};

/**
 * Add an entry that differs to the plan.
 * @param changed Which side has changed the entry.
 * @param notes Who made each side's version, and when. Each may be NULL.
 */
void merge_plan_add(struct merge_plan *plan, const struct entry_versions *entry, enum side changed,
                    const char *const notes[2]);

/**
 * Compare the entry added last with another common version. If the common versions disagree on
 * which side has changed a part, both sides count as having changed it.
 * @param base The version's text. VERSION_FORGOTTEN disagrees on every part.
 */
void merge_plan_add_base(struct merge_plan *plan, const char *base);

/** Group the differences into choices. Call it after adding the last entry. */
void merge_plan_finish(struct merge_plan *plan);

/** Return how many choices wait for an operator's decision. */
size_t merge_plan_open(const struct merge_plan *plan);

/**
 * Return the merged text of one of the plan's entries, to be freed. No choice may still be
 * SIDE_BOTH.
 */
char *merge_plan_text(const struct merge_plan *plan, const char *name, bool *failed);

/** Serialise what the merge changes on each side, in the format of protocol_job.changes. */
void merge_plan_changes(const struct merge_plan *plan, struct text changes[2]);

/**
 * List a merge's conflicts for the operator: the first conflicts, each with all its settings, and
 * all settings that merge without a decision. plan->detailed must be set.
 * @return false if out of memory.
 */
bool merge_plan_show(const struct merge_plan *plan, struct conflicts *conflicts);

/** Free what the plan owns, and empty it. */
void merge_plan_clear(struct merge_plan *plan);

#endif
