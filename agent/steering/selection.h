/*
 * Finds the servers that an rpc selects by their tag or their address, and checks the caller's
 * rights on them. Core thread.
 */
#ifndef NORIA_STEERING_SELECTION_H
#define NORIA_STEERING_SELECTION_H

#include "agent/steering/drain_guard.h"

/** The servers of one order. The strings and nodes are borrowed from the call. */
struct selection {
    enum steering_selector selector;
    const char *word;         /**< The tag or the address. */
    struct drain_scope scope; /**< Owns its `hosts`. */
    /** The servers of all members, by virtual server. A real server stands for its sorry twin. */
    const struct lyd_node **servers;
    size_t count, room;
};

/** Find the servers of the call's input "tag" or "address". End it with selection_clear(). */
void selection_find(const struct backend_call *call, struct selection *selection);

/** Free what a selection owns. */
void selection_clear(struct selection *selection);

/**
 * Check that the selection has servers, and that the caller may call an action on each of them.
 * @param action Such as "drain".
 * @return REFUSED or FAILED with call->error set, or DONE.
 */
enum outcome selection_check(struct backend_call *call, const struct selection *selection,
                             const char *action);

/** Return whether the caller may give the call's order to a whole host, whoever gets that later. */
bool selection_allows_whole_host(const struct backend_call *call);

#endif
