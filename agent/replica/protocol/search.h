/*
 * Searches for the changes that make a merge invalid. It works by trying merges, and parses no
 * error text.
 *
 * A pass reverses all choices of one side, which gives the other side's configuration. If that is
 * valid, the pass restores by bisection as many choices as stay valid. The remaining choices are
 * conflicts: deciding them for the other side gives a merge that was tried. If neither side's
 * configuration is valid on all members, a third pass starts without the changes of both. If that
 * is invalid too, all choices are conflicts.
 *
 * The functions are pure. Any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_SEARCH_H
#define NORIA_REPLICA_PROTOCOL_SEARCH_H

#include "agent/replica/protocol/plan.h"

/** The state of a search. Its fields are private. */
struct merge_search {
    enum side pass;   /**< The side whose choices this pass reverses. */
    unsigned found;   /**< How many passes have found conflicts. */
    unsigned tries;   /**< How many merges this pass has tried. */
    size_t *suspects; /**< The choices that this pass has not yet restored permanently. Owned. */
    size_t count;
    size_t at, width; /**< The range of suspects that is restored for the current try. */
    /**
     * Try the suspects again: one may have failed only because it needs another that was restored
     * later.
     */
    bool again;
};

/**
 * Start a search on a plan that is invalid and has no open choice.
 * @return true if the plan now holds a merge to try. false if the search has ended; the choices
 *     that it has found are then open.
 */
bool merge_search_begin(struct merge_search *search, struct merge_plan *plan);

/**
 * Continue the search with the result of a try. The return value is as for merge_search_begin().
 */
bool merge_search_next(struct merge_search *search, struct merge_plan *plan, bool valid);

/** Free what the search owns. */
void merge_search_clear(struct merge_search *search);

#endif
