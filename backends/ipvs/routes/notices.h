/*
 * What is told of a director's routes: the log, and the event route-change. Core thread.
 */
#ifndef NORIA_IPVS_ROUTES_NOTICES_H
#define NORIA_IPVS_ROUTES_NOTICES_H

#include "backends/ipvs/routes/book.h"

/** Changes of routes that follow each other and have one cause; they are told as one. */
struct ipvs_route_changes {
    struct agent *agent;
    const char *director; /**< Borrowed. */
    size_t count;         /**< 0 at the beginning. */
    struct ipvs_book_route first;
};

/** A route has been added or removed. Tells those before it if they have another cause. */
void ipvs_route_changes_add(struct ipvs_route_changes *changes,
                            const struct ipvs_book_route *route);

/** Tell the changes that are not told yet. */
void ipvs_route_changes_end(struct ipvs_route_changes *changes);

#endif
