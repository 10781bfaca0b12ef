/*
 * Reads datastores and the server's own state into replies (get, get-config, get-data).
 *
 * The configuration is stored as many small trees, called entries. All data enters a reply through
 * one function, add_entry() in reading.c. It selects the requested part of an entry, prunes that
 * part according to the struct view, and prints it into rpc->data.
 *
 * With a path filter (for RESTCONF), nothing is printed, and rpc->output gets the top-level trees
 * instead. They hold what the user may read of the entries on the path. The caller then finds the
 * node and applies the view.
 */
#ifndef NORIA_RPC_READING_H
#define NORIA_RPC_READING_H

#include "agent/rpc/rpc.h"
#include "agent/rpc/selection/filter.h"
#include "agent/rpc/selection/view.h"

/** The parameters of a read: which data to select, and how to show them. */
struct reading {
    struct filter filter;
    struct view view;
    /** If the view shows defaults, also show the derived ones (derived_defaults.h). */
    bool derived_defaults;
    /**
     * Only for a path filter, and may be NULL. It gets each virtual server, which then is not in
     * rpc->output. There may be too many of them to hold all as trees.
     * @param top A private copy of their container with that one instance. The function frees it.
     */
    enum outcome (*take_server)(struct lyd_node *top, void *arg);
    void *arg;
    /**
     * Only for a path filter, and may be NULL. A read of the state shows the settings of this
     * snapshot in place of those that this member of a device group uses.
     */
    const struct snapshot *settings;
};

/**
 * Set view->defaults from the request's parameter with-defaults (RFC 6243, 4.5.1).
 * @param fallback The LYD_PRINT_WD_* mode to use if the parameter is absent.
 */
void reading_defaults(const struct rpc *rpc, uint32_t fallback, struct view *view);

/** Read a datastore's configuration into rpc->data. */
enum outcome reading_config(struct rpc *rpc, const struct reading *reading,
                            enum datastore datastore);

/** Read the configuration of a snapshot into rpc->data. */
enum outcome reading_snapshot(struct rpc *rpc, const struct reading *reading,
                              const struct snapshot *snapshot);

/**
 * Read the operational data into rpc->data: the running configuration with its state, and the
 * server's own state. Only two reads of very many whole entries run at a time. A further one waits,
 * and is refused after a minute.
 */
enum outcome reading_operational(struct rpc *rpc, const struct reading *reading);

/**
 * A source of server state that has no configuration, such as the YANG library. It supplies whole
 * top-level trees.
 */
struct extra_state {
    const char *module; /**< The YANG module of the state. NULL terminates an array of sources. */
    /**
     * Read the state.
     * @param[out] tree The first top-level tree. The caller frees the trees with lyd_free_all().
     */
    enum outcome (*read)(struct rpc *rpc, struct lyd_node **tree);
};

/** All sources of server state that has no configuration. Defined in agent/parts.c. */
extern const struct extra_state extra_states[];

/** Read the list of event streams (RFC 5277, 3.2.5.1). This is an extra_state.read callback. */
enum outcome streams_read(struct rpc *rpc, struct lyd_node **tree);

/** Read the YANG library (RFC 8525). This is an extra_state.read callback, defined in library.c. */
enum outcome library_read(struct rpc *rpc, struct lyd_node **tree);

/**
 * Return the content-id of the YANG library. The caller frees it.
 * @param agent A struct agent.
 */
char *library_content_id(void *agent);

#endif
