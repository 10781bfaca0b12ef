/*
 * Searches for the changes that make a merge invalid. It works by trying variants of the merge, and
 * parses no error text. The unit of the search is a "choice" (plan.h), a set of differences that is
 * taken from one side.
 *
 * A pass first leaves out all changes of one side, which gives the other side's configuration. If
 * that is valid, the pass adds back, by bisection, as many choices as stay valid. The remaining
 * choices become conflicts. Deciding them for the other side gives a merge that was tried and is
 * valid. If neither side's configuration is valid on all members, a third pass starts without the
 * changes of both. If that is invalid too, all choices become conflicts.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_SEARCH_H
#define NORIA_REPLICA_PROTOCOL_SEARCH_H

#include "agent/replica/protocol/plan.h"

/** The state of a search for the changes that make a merge invalid. Its fields are private. */
struct merge_search {
    enum side pass; /**< The side whose changes this pass leaves out of the merge. */
    unsigned found; /**< How many passes have found conflicts. */
    unsigned tries; /**< How many merges this pass has tried. */
    /**
     * The indexes in merge_plan.choices of the changes that are still left out, since they may be
     * at fault. Owned.
     */
    size_t *suspects;
    size_t count;
    /** The range of `suspects` that the current attempt adds back to the merge. */
    size_t at, width;
    /**
     * Go through `suspects` once more. A change may have failed only because it depends on another
     * change that was added back later.
     */
    bool again;
};

/**
 * Start searching for the changes that make a merge invalid. The plan must have no unresolved
 * conflicts.
 * @return true if the plan now holds a variant of the merge to try. false if the search has ended;
 *     the changes that it has found are then marked as conflicts.
 */
bool merge_search_begin(struct merge_search *search, struct merge_plan *plan);

/**
 * Continue the search, given whether the last variant of the merge was valid. The return value is
 * as for merge_search_begin().
 */
bool merge_search_next(struct merge_search *search, struct merge_plan *plan, bool valid);

/** Free what the search owns. */
void merge_search_clear(struct merge_search *search);

#endif
