/*
 * Reports changes of a director's routes in the log and as the event route-change. Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_NOTICES_H
#define NORIA_IPVS_ROUTES_NOTICES_H

#include "backends/ipvs/routes/book.h"

/** A batch of consecutive route changes with the same cause, which are reported together. */
struct ipvs_route_changes {
    struct agent *agent;
    const char *director; /**< Borrowed. */
    size_t count;         /**< The number of changes in the batch. Initialise it to 0. */
    struct ipvs_book_route first;
};

/**
 * Record that a route was added or removed. If the pending changes have a different cause, report
 * them first.
 */
void ipvs_route_changes_add(struct ipvs_route_changes *changes,
                            const struct ipvs_book_route *route);

/** Report the pending changes. */
void ipvs_route_changes_end(struct ipvs_route_changes *changes);

#endif
