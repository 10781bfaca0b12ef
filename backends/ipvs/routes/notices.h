/*
 * What is told of a director's routes: the log, the event route-change, and the alarm route-failed.
 * Core thread.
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

/**
 * Raise the alarm route-failed of a director, or clear it.
 * @param path Of its namespace, or NULL.
 * @param error Why the routing tables cannot be read; 0: they can, and the book says what failed.
 * @return Whether anything has failed.
 */
bool ipvs_route_failures_report(struct agent *agent, const char *director, const char *path,
                                const struct ipvs_book *book, int error);

#endif
