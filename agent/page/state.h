/*
 * Reads what the status page shows: the node's state, as far as a user may read it.
 *
 * The state is a plain value that belongs to the thread that writes the page.
 */
#ifndef NORIA_PAGE_STATE_H
#define NORIA_PAGE_STATE_H

#include "agent/access/access.h"
#include "agent/core/agent.h"
#include "agent/core/operational.h"
#include "view/table.h"

/**
 * If the user may see at most this many virtual servers, the page reads them all. If there are
 * more, it reads only the faulty ones.
 */
#define PAGE_SERVERS_MOST 200

/** The node's state for the page. It owns its data trees. */
struct page_state {
    struct agent *source;
    struct access *access; /**< Borrowed. */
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
    /** How many of those have a fault, and are not in parts[1]. */
    size_t unread_faulty;
};

/**
 * Read the node's state for the page.
 * @param access The rights of the user. It must outlive the state.
 * @param[out] state Free it with page_state_free(), even after a failure.
 */
enum outcome page_state_read(struct agent *agent, struct access *access, struct page_state *state,
                             struct error *err);

/**
 * Read one metric, such as "node-load1", as far as the user may.
 * @return The container "metrics", which the caller frees, or NULL.
 */
struct lyd_node *page_state_read_metric(const struct page_state *state, const char *name);

/** Append the rows of `table` to `rows`. The rows point into `state`, which must outlive them. */
void page_state_rows(const struct page_state *state, const struct view_table *table,
                     struct view_rows *rows);

/** Free what a state owns, and empty it. */
void page_state_free(struct page_state *state);

#endif
