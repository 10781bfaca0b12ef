/*
 * Parses the kernel's status of thin pools (thin-provisioning.rst in Linux's manual). The function
 * is pure. Any thread.
 */
#ifndef NORIA_STORAGE_THIN_POOL_H
#define NORIA_STORAGE_THIN_POOL_H

/**
 * Return how full a pool's data or metadata are in percent, whichever is more. A pool that takes no
 * more data counts as 100, and one that is not active as 0.
 * @param status The output of 'dmsetup status --target thin-pool', or NULL.
 */
unsigned thin_pool_percent(const char *status, const char *group, const char *pool);

#endif
