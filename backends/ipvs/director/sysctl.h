/*
 * Reads and writes the IPVS sysctls of a network namespace. They are in /proc/sys/net/ipv4/vs,
 * which shows the namespace of the thread that opens it. Any thread.
 */
#ifndef NORIA_IPVS_SYSCTL_H
#define NORIA_IPVS_SYSCTL_H

#include "backends/ipvs/model/settings.h"

/**
 * Read all parameters.
 * @param path The path of the namespace, as in namespace.h.
 * @param settings Receives the parameters. Those that the kernel lacks are NULL.
 * @return 0 or an errno.
 */
int ipvs_sysctl_read(const char *path, struct ipvs_settings *settings);

/**
 * Write the parameters that differ between `from` and `to`.
 * @param go_on Whether to write the rest after an error.
 * @param[out] failed The first parameter that could not be written. Set only after an error.
 * @return 0 or an errno.
 */
int ipvs_sysctl_write(const char *path, const struct ipvs_settings *from,
                      const struct ipvs_settings *to, bool go_on, size_t *failed);

#endif
