/*
 * Tracks when the kernel's counters for each service and destination started.
 *
 * For an object that this run of the agent has added, the counters started when it was added. Any
 * other object is only known to have existed when the agent first read the table. If counters have
 * decreased, somebody has reset them (ipvsadm -Z). Any thread, as a lock guards the times.
 */
#ifndef NORIA_IPVS_SINCE_H
#define NORIA_IPVS_SINCE_H

#include "backends/ipvs/kernel/service.h"

/** The start times of one director's counters. */
struct ipvs_start_times;

/**
 * Create an empty record of counter start times. A service without a recorded start has the time of
 * this call. A destination without one has the time of its service.
 * @return To be freed with ipvs_start_times_free().
 */
struct ipvs_start_times *ipvs_start_times_new(void);

/** Free the record. */
void ipvs_start_times_free(struct ipvs_start_times *since);

/**
 * Record that counters start now.
 * @param destination NULL for the service itself.
 */
void ipvs_start_times_set(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                          const struct ipvs_destination_id *destination);

/** Record that the counters of a service and of all its destinations start now. */
void ipvs_start_times_set_all(struct ipvs_start_times *since, const struct ipvs_service *service);

/** Forget a start time. `destination` is NULL for the service itself. */
void ipvs_start_times_drop(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                           const struct ipvs_destination_id *destination);

/** The counter values that the caller has read from the kernel. They are used to detect a reset. */
struct ipvs_seen {
    const struct ipvs_statistics *statistics;
    uint64_t begun; /**< When the kernel was read, in uv_hrtime() time. */
    /** The counters are the totals of a virtual server group, identified by its first service. */
    bool group;
};

/**
 * Return when the counters started, in nanoseconds since 1970 UTC.
 * @param destination NULL for the service itself.
 */
int64_t ipvs_start_times_get(struct ipvs_start_times *since, const struct ipvs_service_id *service,
                             const struct ipvs_destination_id *destination,
                             const struct ipvs_seen *seen);

#endif
