/*
 * Reads what the status page shows: the node's state, as far as a user may read it.
 *
 * The state is a plain value that belongs to the thread that writes the page.
 */
#ifndef NORIA_PAGE_STATE_H
#define NORIA_PAGE_STATE_H

#include "agent/core/agent.h"
#include "agent/core/operational.h"
#include "view/table.h"

/**
 * If there are at most this many virtual servers, the page reads them all. If there are more, it
 * reads only the faulty ones.
 */
#define PAGE_SERVERS_MOST 200

/** The node's state for the page. It owns its data trees. */
struct page_state {
    /**
     * The results of three reads of the operational state: [0] most of the node's state, [1] the
     * virtual servers, [2] the full list of conditions (faults and other notable states). [2] is
     * read only if the list in the node's status is truncated.
     */
    struct operational parts[3];
    const struct lyd_node *agent;  /**< /noria-agent:agent, or NULL if the user may not read it. */
    const struct lyd_node *alarms; /**< /ietf-alarms:alarms, or NULL if the user may not read it. */
    struct view_status node_status;
    size_t server_count; /**< The number of virtual servers that the user may see. */
    bool metrics;        /**< The user may read metrics. */
};

/**
 * Read the node's state for the page.
 * @param user The user whose access rules apply, or NULL to apply none.
 * @param[out] state Free it with page_state_free(), even after a failure.
 */
enum outcome page_state_read(struct agent *agent, const char *user, struct page_state *state,
                             struct error *err);

/** Append the rows of `table` to `rows`. The rows point into `state`, which must outlive them. */
void page_state_rows(const struct page_state *state, const struct view_table *table,
                     struct view_rows *rows);

/** Free what a state owns, and empty it. */
void page_state_free(struct page_state *state);

#endif
