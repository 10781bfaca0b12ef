/*
 * A "way" lets a health check reach one particular real server through the virtual address, as
 * clients' packets do.
 *
 * The health checker requests a way to a real server, and the way gets a firewall mark. The IPVS
 * backend creates a service for that mark, whose only destination is the real server, and reports
 * when the service is ready. A packet with the mark then goes to that real server, whichever
 * virtual address it is sent to. The checker and the backend know only this module, not each other.
 *
 * The marks come from a configured range. Each real server of each virtual server has its own mark.
 * The marks survive a restart of the agent in a file in the run folder. Like the kernel's IPVS
 * services, that file lasts until the next reboot. Core thread.
 */
#ifndef NORIA_STEERING_WAYS_H
#define NORIA_STEERING_WAYS_H

#include "agent/steering/steering.h"

/** The default range of firewall marks, the same as the defaults of noria-health:check-marks. */
#define WAYS_FIRST_MARK 268435456u
#define WAYS_LAST_MARK 269484031u

/**
 * A "way": the firewall mark, and its IPVS service, through which health checks reach one
 * particular real server. The IPVS backend writes `ready` and `settled`. Only the functions below
 * change the other fields.
 */
struct way {
    /** These two strings and `port` identify the real server, as in struct steering_key. Owned. */
    char *virtual_server, *address;
    uint16_t port;
    uint32_t mark; /**< The firewall mark, or 0 if no mark was free. */
    uint32_t left; /**< The previous mark, whose IPVS service must be removed, or 0. */
    bool wanted;   /**< If false, the IPVS service for `mark` must be removed. */
    bool settled;  /**< The IPVS backend has no pending work for this mark. */
    bool ready;    /**< The kernel has the IPVS service for `mark`. */
    /**
     * The path of the IPVS service's network namespace, or NULL for the agent's own namespace.
     * Owned.
     */
    char *director;
};

/** The set of all firewall marks through which health checks reach real servers (struct way). */
struct ways;

/**
 * Load the health checks' firewall marks (struct way) that a previous run of the agent has stored.
 * `wanted` is false in all of them.
 * @param folder The run folder. Borrowed.
 */
struct ways *ways_open(const char *folder);

/** Free the set of health-check firewall marks, but keep its file. `ways` may be NULL. */
void ways_close(struct ways *ways);

/**
 * Set the range of firewall marks for health checks, both ends included. Each struct way whose mark
 * is outside the range gets a new mark, and its `settled` flag is cleared.
 */
void ways_set_range(struct ways *ways, uint32_t first, uint32_t last);

/**
 * Return the struct way (the firewall mark for health checks) of a real server, creating it if
 * necessary.
 */
struct way *ways_add(struct ways *ways, const struct steering_key *key);

/** Return the struct way (the firewall mark for health checks) of a real server, or NULL. */
struct way *ways_find(const struct ways *ways, const struct steering_key *key);

/** Return the struct way that uses the given firewall mark, or NULL. */
struct way *ways_marked(const struct ways *ways, uint32_t mark);

/**
 * Return the health-check firewall marks (struct way) of a virtual server's real servers.
 * @param name The virtual server. NULL returns the marks of all virtual servers, grouped by virtual
 *     server.
 * @param[out] count The number of elements.
 * @return An array that is valid until a struct way is added or removed.
 */
struct way *const *ways_of(const struct ways *ways, const char *name, size_t *count);

/**
 * Give `way` another firewall mark, because something else uses its current mark. This clears its
 * `settled` flag.
 */
void ways_move(struct ways *ways, struct way *way);

/** Remove and free `way`, after the IPVS service for its firewall mark has been deleted. */
void ways_remove(struct ways *ways, struct way *way);

/*
 * The following functions work on the agent's own set of health-check firewall marks (struct ways).
 */

/**
 * Return the agent's set of health-check firewall marks, or NULL while agent->steering is not
 * running.
 */
struct ways *steering_ways(const struct agent *agent);

/**
 * Request a firewall mark and an IPVS service through which health checks can reach a real server,
 * and notify the IPVS backend. Call it again after a configuration change, to update the service.
 */
void steering_want_way(struct agent *agent, const struct steering_key *key);

/**
 * Release the firewall mark through which health checks reach a real server, and notify the IPVS
 * backend. Do nothing if the server has no mark.
 */
void steering_leave_way(struct agent *agent, const struct steering_key *key);

/**
 * Set the agent's range of firewall marks for health checks with ways_set_range(), and notify the
 * IPVS backend.
 */
void steering_set_marks(struct agent *agent, uint32_t first, uint32_t last);

/**
 * Notify the IPVS backend of all health-check firewall marks that still need work (`settled` is
 * false).
 */
void steering_notify_ways(struct agent *agent);

/**
 * Clear `ready` and `settled` for all health-check firewall marks in the network namespace
 * `director`, because the IPVS services there are unreachable or gone.
 */
void steering_lose_ways(struct agent *agent, const char *director);

#endif
