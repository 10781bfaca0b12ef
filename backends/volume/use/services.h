/*
 * Starts and stops the services that run where a resource is primary. A service is a systemd unit,
 * or a pair of start and stop commands. The functions block on programs, so call them on the thread
 * of a job.
 */
#ifndef NORIA_VOLUME_SERVICES_H
#define NORIA_VOLUME_SERVICES_H

#include "backends/volume/use/ledger.h"

/**
 * Compare the started services that `ledger` records with the configured ones, in order. Return how
 * many of them, from the first, are running and match the configuration.
 * @param resource The resource's configuration.
 */
size_t services_count_right(const struct ledger *ledger, const struct lyd_node *resource);

/**
 * Stop the services that `ledger` records as started, in reverse order. If one fails to stop, the
 * others are still stopped; the later unmount shows whether the failed one still uses the volume.
 * @param keep The number of services at the start of the list that keep running.
 * @param[out] fault The error of the first service that failed to stop, or "".
 */
void services_stop(struct ledger *ledger, size_t keep, char fault[VOLUME_FAULT_SIZE]);

/**
 * Start, in order, the configured services that `ledger` does not yet record as started.
 * @return false if a service fails, with its error in `fault`. The later services are then not
 *     started.
 */
bool services_start(struct ledger *ledger, const struct lyd_node *resource,
                    char fault[VOLUME_FAULT_SIZE]);

/**
 * Wait two seconds, and check that the services from the index `first` on still run. A start cannot
 * tell that for a program that ends at once, as in a unit of Type=simple.
 * @return false if a service has ended, with its error in `fault`.
 */
bool services_confirm(struct ledger *ledger, size_t first, char fault[VOLUME_FAULT_SIZE]);

/**
 * Check that the user or program named by a leaf of a service exists on this node. The check runs
 * no program. Any thread.
 * @return "user" or "program", whichever is missing, or NULL if nothing is missing.
 */
const char *service_find_lack(const struct lyd_node *service, const char *leaf);

/**
 * Check on a secondary whether a configured service could start, and whether it is already running.
 * @param[out] lack Why the service could not start, or "" if it could.
 * @return Whether the service's systemd unit is running.
 */
bool service_check_standby(const struct lyd_node *service, const atomic_bool *hurry,
                           char lack[VOLUME_FAULT_SIZE]);

/**
 * Return whether a service has ended, or false if that is unknown.
 * @param[out] fault Says how the end was detected.
 */
bool service_has_ended(const struct ledger_service *service, const atomic_bool *hurry,
                       char fault[VOLUME_FAULT_SIZE]);

/** Return whether a service is running, or false if that is unknown. */
bool service_runs(const struct ledger_service *service, const atomic_bool *hurry);

#endif
