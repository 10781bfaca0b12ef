/*
 * Putting the volumes of a resource to use, and taking them out of use:
 *
 *     primary ─► mount ─► start the services        stop the services ─► unmount ─► secondary
 *
 * Both ways begin with what the kernel holds and the ledger says, so that they can be run again at
 * any point. The functions wait for programs: for the thread of a job that has the resource's turn.
 */
#ifndef NORIA_VOLUME_USE_H
#define NORIA_VOLUME_USE_H

#include "backends/volume/model/version.h"
#include "backends/volume/use/ledger.h"

/** A volume as the kernel has it. */
struct use_volume {
    unsigned number, minor;
    bool current; /**< This node or a connected peer has current data. */
    bool forced;  /**< An operator has declared the local data current. */
    bool erased;  /**< Erased on an operator's order, and not writable since. */
    bool used;    /**< In and out: has held data, so mkfs is never run. */
    bool leaves;  /**< use_end() takes it out of use. */
};

/** A resource on its way into use or out of it. Its members are borrowed. */
struct use {
    struct ledger *ledger;
    const struct lyd_node *node; /**< The resource's configuration; NULL after its removal. */
    enum drbd_version version;
    bool primary;        /**< As the kernel has it. */
    bool peer_primary;   /**< Another node is primary. */
    bool without_quorum; /**< An operator wants it primary though it has no quorum. */
    bool whole;          /**< use_end() is for the resource, and not for some volumes. */
    struct use_volume *volumes;
    size_t count;

    bool disturbed;   /**< Out: a file system or a service was taken away. */
    bool first_mount; /**< Out: the fault is that of a file system that was not mounted before. */
    char fault[VOLUME_FAULT_SIZE]; /**< Out: the error. */
};

/**
 * Make the resource primary, and have its file systems and services as they are configured.
 * @return false with the fault.
 */
bool use_begin(struct use *use);

/**
 * Stop the services, unmount the volumes that leave, and give up their role.
 * @return false with the fault, which names what still uses a volume.
 */
bool use_end(struct use *use);

#endif
