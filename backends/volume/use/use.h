/*
 * Puts the volumes of a resource into use, and takes them out of use:
 *
 *     primary -> mount -> start the services        stop the services -> unmount -> secondary
 *
 * Both directions start from the kernel's state and from the agent's record of mounts and services
 * (ledger.h), so they can be run again after an interruption at any point. The functions block on
 * programs. Call them on the thread of a job that holds the resource's lock (turn.h).
 */
#ifndef NORIA_VOLUME_USE_H
#define NORIA_VOLUME_USE_H

#include "backends/volume/model/version.h"
#include "backends/volume/use/ledger.h"

/** The current state of one volume that exists in the kernel. */
struct use_volume {
    unsigned number, minor;
    bool current; /**< This node or a connected peer has current data. */
    bool forced;  /**< An operator has declared the local data current. */
    /** The disk was erased at an operator's request, and has not been writable since. */
    bool erased;
    bool used;   /**< Input and output: the volume has held data, so mkfs is never run on it. */
    bool leaves; /**< use_end() must take this volume out of use. */
};

/**
 * The input and output of use_begin() and use_end() for one resource. The struct does not own what
 * its pointers point to.
 */
struct use {
    struct ledger *ledger;
    const struct lyd_node *node; /**< The resource's configuration; NULL after its removal. */
    enum drbd_version version;
    bool primary;      /**< The resource is currently primary in the kernel. */
    bool peer_primary; /**< Another node is primary. */
    /** An operator wants the resource to become primary although it has no quorum. */
    bool without_quorum;
    /** use_end() applies to the whole resource, and not only to the volumes with `leaves` set. */
    bool whole;
    /**
     * The caller cannot take a refusal: a cluster manager would fence the node, and a shutdown goes
     * on anyway. Processes and mounts that are in the way are then ended.
     */
    bool compelled;
    struct use_volume *volumes;
    size_t count;

    bool disturbed;   /**< Output: a file system was unmounted, or a service was stopped. */
    bool first_mount; /**< Output: the fault concerns a file system that was not mounted before. */
    char fault[VOLUME_FAULT_SIZE]; /**< Output: the error message. */
};

/**
 * Make the resource primary, and bring its file systems and services in line with the
 * configuration.
 * @return false on failure, with the error in use->fault.
 */
bool use_begin(struct use *use);

/**
 * Stop the services, unmount the volumes that are taken out of use, and make them secondary.
 * @return false on failure. use->fault then has the error, which names what still uses a volume.
 */
bool use_end(struct use *use);

#endif
