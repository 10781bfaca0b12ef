/*
 * Inquiries of a director's routing daemon: whether it runs, its sessions, and which routes of the
 * book it exports. Each inquiry has a thread of its own.
 *
 * Core thread. Readers take the keeper's lock for the results.
 */
#ifndef NORIA_IPVS_ROUTES_INQUIRY_H
#define NORIA_IPVS_ROUTES_INQUIRY_H

#include "backends/ipvs/routes/keeper.h"
#include "base/namespace.h"

/**
 * Begin an inquiry if one is due. Its results come to keeper->routing, to the book's routes, and to
 * the keeper's owner as an observation.
 * @param wanted The leaf routing-daemon, or NULL.
 */
void ipvs_inquiry_begin(struct ipvs_keeper *keeper, const char *wanted,
                        const struct namespace_id *namespace);

/** End an inquiry that is under way, without a result. It waits for 50 ms at most. */
void ipvs_inquiry_cancel(struct ipvs_keeper *keeper);

#endif
