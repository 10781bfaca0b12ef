/*
 * Reading what the commands of sanlock print, which take no lock.
 *
 * A node renews its locks on the disks every 2 io_timeout. After 8 io_timeout without a renewal it
 * has failed, and 60 seconds later its watchdog has reset it, so that others get the locks: see
 * calc_host_dead_seconds() in sanlock's timeouts.c. Pure functions, any thread.
 */
#ifndef NORIA_STORAGE_SANLOCK_H
#define NORIA_STORAGE_SANLOCK_H

#include <stdbool.h>
#include <stdint.h>

/** What is known of a node that shares a group. Times are seconds. */
struct sanlock_host {
    uint64_t renewal; /**< When this node saw the last renewal (monotonic). */
    uint64_t silence; /**< From then to this node's last check of the disks. */
    unsigned fails;   /**< A longer silence means that the node is lost. */
    unsigned dead;    /**< The silence after which others get the locks. */
};

/**
 * Find a node in what 'sanlock client host_status -D' prints.
 * @param id Its number.
 * @return false: it is not there.
 */
bool sanlock_host_read(const char *status, unsigned id, struct sanlock_host *host);

/** Whether 'sanlock client status -D' says that no watchdog resets this node. */
bool sanlock_is_unwatched(const char *status);

/** The state of this node's lease on a lockspace. */
enum sanlock_lease { SANLOCK_RENEWED, SANLOCK_FAILING, SANLOCK_ABSENT };

/** Find the lease of a volume group in what 'sanlock client status -D' prints. */
enum sanlock_lease sanlock_lease_read(const char *status, const char *group);

#endif
