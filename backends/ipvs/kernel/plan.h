/*
 * The planner computes the operations that turn the kernel's table ("held") into the desired one.
 * The functions are pure. Any thread.
 */
#ifndef NORIA_IPVS_PLAN_H
#define NORIA_IPVS_PLAN_H

#include "backends/ipvs/kernel/service.h"

/** What to do with a service or a destination. */
enum ipvs_verb {
    IPVS_ADD,
    IPVS_EDIT,
    IPVS_DELETE, /**< Deleting a service also deletes its destinations. */
};

/**
 * One operation on a service or, if a destination is set, on that destination of the service. The
 * pointers are borrowed from the two tables that were compared.
 */
struct ipvs_operation {
    enum ipvs_verb verb;
    const struct ipvs_service_id *id;           /**< Identifies the service. */
    const struct ipvs_service *service;         /**< The new service, or NULL if it is deleted. */
    const struct ipvs_service *old_service;     /**< The old service, or NULL if it is added. */
    const struct ipvs_destination *destination; /**< The new destination. */
    const struct ipvs_destination *old_destination; /**< The old destination. */
    int result;  /**< 0 if done, else an errno, IPVS_NOT_RUN or IPVS_LOST. Set by ipvs_run(). */
    bool undoes; /**< The operation undoes somebody else's change. Set by ipvs_engine_run(). */
};

/** The result of an operation that was not sent to the kernel. */
#define IPVS_NOT_RUN (-1)

/** The result of an operation whose reply was lost. It may or may not have been done. */
#define IPVS_LOST (-2)

/** Operations in the order in which they must run. {0} is an empty list. */
struct ipvs_operations {
    struct ipvs_operation *list; /**< Owned. */
    size_t count;
    size_t room;
};

/**
 * Compute the shortest list of operations that turns the kernel's table `held` into `desired`.
 * Services that are only in `held` are deleted. All deletions come last, so that a service always
 * has destinations, and a service that changes its address is always reachable at the old or the
 * new one. A duplicate in `desired` counts once.
 * @param desired The table that the kernel should have.
 * @param held The part of the kernel's table that may be changed. Its destinations get sorted.
 * @param[out] operations Borrows from both tables. Free it with ipvs_operations_clear().
 */
void ipvs_plan(const struct ipvs_table *desired, struct ipvs_table *held,
               struct ipvs_operations *operations);

/**
 * Compute the operations that roll back the completed ones (result 0 or IPVS_LOST), in reverse
 * order. A deleted service is added with all the destinations that it had.
 * @param[out] inverse Borrows from the same tables as `operations`. Free it with
 *     ipvs_operations_clear().
 */
void ipvs_invert(const struct ipvs_operations *operations, struct ipvs_operations *inverse);

/**
 * Return whether the netlink socket failed while the operations ran. That is the case if some
 * operations were not sent or their replies were lost, unless the run stopped because the kernel
 * rejected an earlier operation.
 * @param go_on Whether the run was meant to continue after failures.
 */
bool ipvs_operations_cut(const struct ipvs_operations *operations, bool go_on);

/** Return whether an operation changes a destination, as opposed to a service. */
static inline bool ipvs_on_destination(const struct ipvs_operation *operation)
{
    return operation->destination || operation->old_destination;
}

/** Return the id of the destination that an operation changes. */
static inline const struct ipvs_destination_id *
ipvs_destination_of(const struct ipvs_operation *operation)
{
    return operation->destination ? &operation->destination->id : &operation->old_destination->id;
}

/** Free what a list of operations owns, and empty it. */
void ipvs_operations_clear(struct ipvs_operations *operations);

#endif
