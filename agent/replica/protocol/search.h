/*
 * The search for the changes that make a merge invalid. It tries merges, and reads no error text.
 *
 * A pass reverses all choices of one side, which gives the other side's configuration. If that is
 * valid, the pass restores as many choices as stay valid, by bisection. The rest are conflicts: to
 * decide them for the other side gives a merge that was tried. If neither side's configuration is
 * valid on all members, a third pass begins without the changes of both. If that is not valid
 * either, all choices are conflicts.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_REPLICA_PROTOCOL_SEARCH_H
#define NORIA_REPLICA_PROTOCOL_SEARCH_H

#include "agent/replica/protocol/plan.h"

/** A search under way. Its members are private. */
struct merge_search {
    enum side pass;   /**< Whose choices are reversed. */
    unsigned found;   /**< Passes that have found conflicts. */
    unsigned tries;   /**< In this pass. */
    size_t *suspects; /**< The choices that this pass has not restored for good. Owned. */
    size_t count;
    size_t at, width; /**< The suspects that are restored for the present try. */
    bool again;       /**< A suspect may have failed for want of one that was restored later. */
};

/**
 * Begin, with a plan that is invalid and has no open choice.
 * @return Whether the plan now holds a merge to be tried. If not, the search has ended, and the
 *         choices that it has found are open.
 */
bool merge_search_begin(struct merge_search *search, struct merge_plan *plan);

/** Go on with the result of a try. @return As merge_search_begin(). */
bool merge_search_next(struct merge_search *search, struct merge_plan *plan, bool valid);

/** Free what the search owns. */
void merge_search_clear(struct merge_search *search);

#endif
