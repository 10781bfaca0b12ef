/*
 * Reading: from datastores and the server's own state to replies (get, get-config, get-data).
 *
 * All data goes into a reply by one function (add_entry() in reading.c): what is asked for of an
 * entry is selected, then reduced to what the view shows, then printed into rpc->data.
 *
 * With a filter of a path, rpc->output gets the top-level trees in its place. They hold what the
 * user may read of the entries on that path; the caller finds the node, and applies the view.
 */
#ifndef NORIA_RPC_READING_H
#define NORIA_RPC_READING_H

#include "agent/rpc/rpc.h"
#include "agent/rpc/selection/filter.h"
#include "agent/rpc/selection/view.h"

/** What is asked for. */
struct reading {
    struct filter filter;
    struct view view;
};

/**
 * Set a view to the mode of the parameter with-defaults (RFC 6243, 4.5.1).
 * @param fallback LYD_PRINT_WD_* where there is no such parameter.
 */
void reading_defaults(const struct rpc *rpc, uint32_t fallback, struct view *view);

/** Read a datastore's configuration into rpc->data. */
enum outcome reading_config(struct rpc *rpc, const struct reading *reading,
                            enum datastore datastore);

/** Read the configuration that a snapshot has into rpc->data. */
enum outcome reading_snapshot(struct rpc *rpc, const struct reading *reading,
                              const struct snapshot *snapshot);

/** Read the operational state into rpc->data: running, with state, and the server's own. */
enum outcome reading_operational(struct rpc *rpc, const struct reading *reading);

/** State of the server that is no unit of the configuration: whole top-level trees. */
struct extra_state {
    const char *module; /**< NULL ends a list. */
    /** @param[out] tree The first of them, to be freed with lyd_free_all(). */
    enum outcome (*read)(struct rpc *rpc, struct lyd_node **tree);
};

/** All such state (agent/parts.c). */
extern const struct extra_state extra_states[];

/** The streams of events (RFC 5277, 3.2.5.1), as extra_state.read. */
enum outcome streams_read(struct rpc *rpc, struct lyd_node **tree);

/** The YANG library (RFC 8525), as extra_state.read. library.c */
enum outcome library_read(struct rpc *rpc, struct lyd_node **tree);

/** The content-id of the library of a struct agent. @return To be freed; NULL: no memory. */
char *library_content_id(void *agent);

#endif
