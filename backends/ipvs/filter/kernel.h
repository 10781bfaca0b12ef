/*
 * Changes of the kernel for the packet filter, with the reasons of their failures in words. A
 * reason is a clause without a full stop. Core thread.
 */
#ifndef NORIA_IPVS_FILTER_KERNEL_H
#define NORIA_IPVS_FILTER_KERNEL_H

#include "backends/ipvs/filter/batch.h"

/** Room for a reason. */
#define FILTER_REASON_SIZE 384

/**
 * Whether this node has all that rules need: libnftnl, and nftables for IP. It is asked until it
 * has.
 * @param[out] reason What it lacks.
 */
bool filter_is_supported(char reason[FILTER_REASON_SIZE]);

/**
 * Have the kernel carry out a batch, whole or not at all, and free the batch.
 * @param handle Of privilege_open_filter().
 */
bool filter_send(int handle, struct filter_batch *batch, char reason[FILTER_REASON_SIZE]);

/**
 * Read IPVS's parameter conntrack.
 * @param path Of the network namespace; NULL: our own.
 */
bool filter_read_conntrack(const char *path, bool *on, char reason[FILTER_REASON_SIZE]);

/** Set it. */
bool filter_set_conntrack(const char *path, bool on, char reason[FILTER_REASON_SIZE]);

#endif
