/*
 * The packet filter's operations on the kernel. On failure, each returns false and writes a reason,
 * which is a clause without a full stop. Core thread.
 */
#ifndef NORIA_IPVS_FILTER_KERNEL_H
#define NORIA_IPVS_FILTER_KERNEL_H

#include "backends/ipvs/filter/batch.h"

/** The buffer size for a reason. */
#define FILTER_REASON_SIZE 384

/**
 * Return whether this node has what the rules need: libnftnl, and nftables for IP. Only a positive
 * answer is cached.
 * @param[out] reason What is missing.
 */
bool filter_is_supported(char reason[FILTER_REASON_SIZE]);

/**
 * Send a batch to the kernel, which applies it atomically, and free the batch.
 * @param handle The descriptor from privilege_open_filter().
 */
bool filter_send(int handle, struct filter_batch *batch, char reason[FILTER_REASON_SIZE]);

/**
 * Read the sysctl net.ipv4.vs.conntrack.
 * @param path The path of the network namespace, or NULL for the agent's own.
 */
bool filter_read_conntrack(const char *path, bool *on, char reason[FILTER_REASON_SIZE]);

/** Set the sysctl net.ipv4.vs.conntrack. */
bool filter_set_conntrack(const char *path, bool on, char reason[FILTER_REASON_SIZE]);

#endif
