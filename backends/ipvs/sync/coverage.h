/*
 * Judges by the kernel's settings whether the master daemon reports every connection in a form that
 * the tap can read. Pure functions. Any thread.
 */
#ifndef NORIA_IPVS_SYNC_COVERAGE_H
#define NORIA_IPVS_SYNC_COVERAGE_H

#include "backends/ipvs/model/settings.h"

/** Return a static sentence about a parameter that leaves connections out, or NULL. */
const char *sync_find_omission(const struct ipvs_settings *held);

/**
 * Return the seconds within which each connection is reported again or expires, or 0 if the daemon
 * may leave connections out.
 * @param held The kernel's settings. A master daemon that does not run is not judged.
 * @param mtu That of the daemon's interface.
 */
uint32_t sync_find_coverage(const struct ipvs_settings *held, unsigned mtu);

#endif
