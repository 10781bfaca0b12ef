/*
 * Keeps source NAT working for open connections when the agent's rules go away. The kernel
 * translates their packets only while some chain of type nat exists, and some rule uses conntrack.
 * Two small tables provide such a chain:
 *
 * - The owned table belongs to the socket of noria-root. 'flush ruleset' spares it, and it
 *   disappears with the agent.
 * - The lasting table outlives the agent. It exists only after the last source-nat has been
 *   removed.
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_FILTER_NAT_HOOKS_H
#define NORIA_IPVS_FILTER_NAT_HOOKS_H

#include <stdbool.h>
#include <stddef.h>

/** The NAT hooks that one network namespace needs and has. Zero-initialise it. */
struct filter_nat_hooks {
    size_t users;   /**< The number of virtual servers with source-nat. */
    bool used;      /**< Translated connections may be open. */
    bool first_use; /**< The last commit has set `used`. */
    bool unwanted;  /**< The director serves nothing, or has turned conntrack off. */
    bool inherited; /**< An earlier agent may have left the lasting table. */
    bool owned;     /**< The kernel has the owned table. */
    bool lasting;   /**< The kernel has the lasting table. */
    bool failed;    /**< The last update has failed, and that has been logged. */
};

/**
 * Create and delete the two tables as needed. A failure is logged, and the next call retries.
 * @param handle The descriptor from privilege_open_filter().
 * @param director The director's name, for the log.
 */
void filter_nat_hooks_update(struct filter_nat_hooks *hooks, int handle, const char *director);

#endif
