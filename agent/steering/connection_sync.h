/*
 * The setting keep-connections of VRRP instances, as the IPVS and the VRRP backend both need it.
 * The setting stands for the sync daemons of the director "main", and for their parameters. Pure
 * functions. Any thread.
 */
#ifndef NORIA_STEERING_CONNECTION_SYNC_H
#define NORIA_STEERING_CONNECTION_SYNC_H

#include "agent/datastore/snapshot.h"

/** The configuration from which a director's kernel settings come. {0} is none. All is borrowed. */
struct director_setup {
    const struct lyd_node *director; /**< The director's entry, or NULL. */
    /** The VRRP instance whose keep-connections gives the daemons' interface, or NULL. */
    const struct lyd_node *keeper;
    /** The name of the VRRP instance that the daemons follow. With NULL, both run all the time. */
    const char *followed;
};

/** Find the setup of the director `name` in a configuration. */
struct director_setup connection_sync_setup(const struct schema *schema,
                                            const struct snapshot *configuration, const char *name);

/**
 * Return the value of a leaf below "parameters": the configured one, or else the one that
 * keep-connections implies. Return NULL if there is neither.
 */
const char *connection_sync_parameter(const struct director_setup *setup, const char *name);

#endif
