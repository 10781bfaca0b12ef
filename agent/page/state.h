/*
 * What the status page shows: the state of the node as far as a user may read it.
 *
 * A plain value of the thread that makes the page.
 */
#ifndef NORIA_PAGE_STATE_H
#define NORIA_PAGE_STATE_H

#include "agent/core/agent.h"
#include "agent/core/operational.h"
#include "view/table.h"

/** Virtual servers that are read whole; of more, only those with a fault. */
#define PAGE_SERVERS_MOST 200

/** The state. Trees belong to it. */
struct page_state {
    /** Most of the node; the virtual servers; and all conditions, if the status's are cut. */
    struct operational parts[3];
    const struct lyd_node *agent;  /**< /noria-agent:agent, or NULL where it may not be read. */
    const struct lyd_node *alarms; /**< Likewise. */
    struct view_status node_status;
    size_t server_count; /**< All that the user may know of. */
    bool metrics;        /**< The user may read metrics. */
};

/**
 * Read it.
 * @param user Whose access control holds; NULL: nobody's.
 * @param[out] state To be ended with page_state_free(), also after a failure.
 */
enum outcome page_state_read(struct agent *agent, const char *user, struct page_state *state,
                             struct error *err);

/** Add the rows that a table has. They borrow from the state. */
void page_state_rows(const struct page_state *state, const struct view_table *table,
                     struct view_rows *rows);

/** Free what a state owns, and empty it. */
void page_state_free(struct page_state *state);

#endif
