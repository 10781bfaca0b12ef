/*
 * Services that follow a resource: units of systemd, or a start and a stop command. The functions
 * wait for programs: for the threads of jobs.
 */
#ifndef NORIA_VOLUME_SERVICES_H
#define NORIA_VOLUME_SERVICES_H

#include "backends/volume/use/ledger.h"

/**
 * How many services of a ledger, from the first one on, run as they are configured.
 * @param resource Its configuration.
 */
size_t services_count_right(const struct ledger *ledger, const struct lyd_node *resource);

/**
 * Stop the services of a ledger, the last one first. A stop that fails does not hold up the others:
 * the unmount shows whether the service still uses the volume.
 * @param keep So many of the first ones go on.
 * @param[out] fault Why the first stop failed, or "".
 */
void services_stop(struct ledger *ledger, size_t keep, char fault[VOLUME_FAULT_SIZE]);

/**
 * Start the configured services behind those that the ledger has, in order.
 * @return false with the fault of the first one that failed; the later ones are not started.
 */
bool services_start(struct ledger *ledger, const struct lyd_node *resource,
                    char fault[VOLUME_FAULT_SIZE]);

/**
 * Check the leaf "user" or a command of a configured service. Starts no program; any thread.
 * @return What this node lacks, "user" or "program"; or NULL.
 */
const char *service_find_lack(const struct lyd_node *service, const char *leaf);

/**
 * Examine a configured service on a secondary.
 * @param[out] lack Why the service could not start, or "".
 * @return Whether its unit runs.
 */
bool service_survey(const struct lyd_node *service, const atomic_bool *hurry,
                    char lack[VOLUME_FAULT_SIZE]);

/** Ask whether a service has ended; false if that is unknown. @param[out] fault The evidence. */
bool service_has_ended(const struct ledger_service *service, const atomic_bool *hurry,
                       char fault[VOLUME_FAULT_SIZE]);

#endif
