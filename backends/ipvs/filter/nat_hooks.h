/*
 * The kernel translates the packets of open connections only while some chain of type nat exists,
 * and some rule uses conntrack. Two small tables keep such a chain when the agent's rules go:
 *
 * - The owned table belongs to the socket of noria-root. 'flush ruleset' spares it, and it ends
 *   with the agent.
 * - The lasting table outlives the agent. It exists only after the last source-nat.
 *
 * Core thread.
 */
#ifndef NORIA_IPVS_FILTER_NAT_HOOKS_H
#define NORIA_IPVS_FILTER_NAT_HOOKS_H

#include <stdbool.h>
#include <stddef.h>

/** The NAT hooks that one network namespace needs and has. Zero-initialise it. */
struct filter_nat_hooks {
    size_t users;   /**< Virtual servers with source-nat. */
    bool used;      /**< Translated connections may be open. */
    bool first_use; /**< The last commit has set that. */
    bool unwanted;  /**< The director serves nothing, or has turned conntrack off. */
    bool inherited; /**< An earlier agent may have left the lasting table. */
    bool owned;     /**< The kernel has the owned table. */
    bool lasting;   /**< The kernel has the lasting table. */
    bool failed;    /**< The last change has failed, and the log says so. */
};

/**
 * Make and delete the two tables as needed. A failure is logged; the next call tries again.
 * @param handle Of privilege_open_filter().
 * @param director Its name, for the log.
 */
void filter_nat_hooks_update(struct filter_nat_hooks *hooks, int handle, const char *director);

#endif
