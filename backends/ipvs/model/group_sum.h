/*
 * Sums the kernel's counters over all services of a group. The functions are pure. Any thread.
 */
#ifndef NORIA_IPVS_GROUP_SUM_H
#define NORIA_IPVS_GROUP_SUM_H

#include "backends/ipvs/kernel/service.h"

/** The totals of a group. */
struct ipvs_group_sum {
    size_t wanted;  /**< The number of configured services. */
    size_t present; /**< How many of these the kernel's table has. */
    /**
     * All services merged into one, with the identity of the first configured service. Its
     * destinations are sorted, and have the identities that they would have in that service. Each
     * has the weight and the method from the first service that has it.
     */
    struct ipvs_service service;
};

/** Sum a group's services. `index` is of the kernel's table. Return false if out of memory. */
bool ipvs_group_sum(const struct lyd_node *node, const struct ipvs_index *index,
                    struct ipvs_group_sum *sum);

/** Sum the services of one group member, without destinations. Return false if out of memory. */
bool ipvs_group_sum_member(const struct lyd_node *member, const struct ipvs_index *index,
                           struct ipvs_group_sum *sum);

/** Free what a sum owns, and empty it. */
void ipvs_group_sum_clear(struct ipvs_group_sum *sum);

#endif
