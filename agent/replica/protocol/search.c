#include "agent/replica/protocol/search.h"

#include <stdlib.h>
#include <string.h>

/*
 * After this many attempts in one pass of the search, all changes that are still suspected become
 * conflicts.
 */
#define TRIES_MAX 128

static void reverse(const struct merge_search *search, struct merge_plan *plan, size_t first,
                    size_t count, bool reversed)
{
    for (size_t i = first; i < first + count; i++)
        plan->choices[search->suspects[i]].reversed = reversed;
}

/*
 * Start the first pass, numbered `pass` or higher, that has any changes to leave out of the merge.
 * If there is no such pass, finish the search and return false.
 */
static bool begin_pass(struct merge_search *search, struct merge_plan *plan, unsigned pass)
{
    for (; pass < SIDE_BOTH || (pass == SIDE_BOTH && !search->found); pass++) {
        search->pass = (enum side)pass;
        search->tries = 0;
        search->count = search->at = 0;
        search->again = false;
        for (size_t i = 0; i < plan->choice_count; i++)
            if (plan->choices[i].side ==
                (pass == SIDE_BOTH ? plan->choices[i].changed : search->pass))
                search->suspects[search->count++] = i;
        reverse(search, plan, 0, search->count, true);
        if (search->count)
            return true;
    }
    for (size_t i = 0; i < plan->choice_count; i++) {
        const enum side other = plan->choices[i].side == SIDE_OURS ? SIDE_THEIRS : SIDE_OURS;
        plan->choices[i].advised = search->found == 1 ? other : SIDE_BOTH;
        plan->choices[i].open = plan->choices[i].open || !search->found;
    }
    return false;
}

static bool end_pass(struct merge_search *search, struct merge_plan *plan, bool found)
{
    reverse(search, plan, 0, search->count, false);
    for (size_t i = 0; found && i < search->count; i++)
        plan->choices[search->suspects[i]].open = true;
    search->found += found;
    return begin_pass(search, plan, search->pass + 1U);
}

bool merge_search_begin(struct merge_search *search, struct merge_plan *plan)
{
    merge_search_clear(search);
    search->suspects = xcalloc(plan->choice_count, sizeof(*search->suspects));
    return !plan->failed && begin_pass(search, plan, SIDE_OURS);
}

static void note_try(struct merge_search *search, struct merge_plan *plan, bool valid)
{
    if (valid) {
        size_t *tried = search->suspects + search->at;
        search->count -= search->width;
        memmove(tried, tried + search->width, (search->count - search->at) * sizeof(*tried));
        search->again = search->again || search->at;
        search->width *= 2;
        return;
    }
    reverse(search, plan, search->at, search->width, true);
    if (search->width > 1)
        search->width /= 2;
    else
        search->at++;
}

bool merge_search_next(struct merge_search *search, struct merge_plan *plan, bool valid)
{
    if (search->tries++)
        note_try(search, plan, valid);
    else if (valid)
        search->width = search->count;
    else
        return end_pass(search, plan, false);
    if (search->at == search->count && search->again) {
        search->at = 0;
        search->again = false;
    }
    if (search->width > search->count - search->at)
        search->width = search->count - search->at;
    /*
     * Never add back all suspected changes at once, since that gives the merge that is known to be
     * invalid.
     */
    if (search->width == search->count)
        search->width /= 2;
    if (!search->width || search->tries >= TRIES_MAX)
        return end_pass(search, plan, true);
    reverse(search, plan, search->at, search->width, false);
    return true;
}

void merge_search_clear(struct merge_search *search)
{
    free(search->suspects);
    *search = (struct merge_search){0};
}
