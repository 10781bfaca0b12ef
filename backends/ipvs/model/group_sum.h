/*
 * Sums the kernel's counters over all services of a virtual server group. The functions are pure.
 * Any thread.
 */
#ifndef NORIA_IPVS_GROUP_SUM_H
#define NORIA_IPVS_GROUP_SUM_H

#include "backends/ipvs/kernel/service.h"

/** The totals of a group. */
struct ipvs_group_sum {
    size_t wanted;  /**< The number of configured services. */
    size_t present; /**< How many of the configured services the kernel's table has. */
    /**
     * All services of the group merged into one, with the identity of the first configured service.
     * The destinations are sorted, and have the identities that they would have in that first
     * service. A destination takes its weight and its method from the first service that contains
     * it.
     */
    struct ipvs_service service;
};

/** Sum the counters of a group's services. `index` is an index of the kernel's table. */
void ipvs_group_sum(const struct lyd_node *node, const struct ipvs_index *index,
                    struct ipvs_group_sum *sum);

/** Sum the services of one group member, without destinations. */
void ipvs_group_sum_member(const struct lyd_node *member, const struct ipvs_index *index,
                           struct ipvs_group_sum *sum);

/** Free what a sum owns, and empty it. */
void ipvs_group_sum_clear(struct ipvs_group_sum *sum);

#endif
