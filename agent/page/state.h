/*
 * What the status page shows: the state of the node as far as a user may read it.
 *
 * A plain value of the thread that makes the page.
 */
#ifndef NORIA_PAGE_STATE_H
#define NORIA_PAGE_STATE_H

#include "agent/core/agent.h"
#include "agent/core/operational.h"

/** Virtual servers that are read whole; of more, only those with an alarm. */
#define PAGE_SERVERS_MOST 200

/** The container of the device group. */
#define PAGE_GROUP "/noria-device-group:device-group"

/** The state. Trees belong to it. */
struct page_state {
    struct operational parts[2];  /**< All but the virtual servers, and these. */
    const struct lyd_node *agent; /**< /noria-agent:agent, or NULL where it may not be read. */
    const struct lyd_node *alarms, *verdict; /**< Likewise. */
    size_t server_count;                     /**< All that the user may know of. */
    bool metrics;                            /**< The user may read metrics. */
};

/**
 * Read it.
 * @param user Whose access control holds; NULL: nobody's.
 * @param[out] state To be ended with page_state_free(), also after a failure.
 */
enum outcome page_state_read(struct agent *agent, const char *user, struct page_state *state,
                             struct error *err);

/** A top-level container, without its lists; NULL where it may not be read. */
const struct lyd_node *page_state_container(const struct page_state *state, const char *path);

/** The next instance of a list below a top-level container; NULL: the first. */
const struct lyd_node *page_state_next(const struct page_state *state, const char *path,
                                       size_t *place);

/** Free what a state owns, and empty it. */
void page_state_free(struct page_state *state);

#endif
