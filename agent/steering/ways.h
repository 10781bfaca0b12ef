/*
 * A "way" lets a health check reach one particular real server through the virtual address, as
 * clients' packets do.
 *
 * The health checker requests a way to a real server, and the way gets a firewall mark. The
 * forwarding engine creates a service for that mark, whose only destination is the real server, and
 * reports when it is ready. A packet with the mark then goes to that real server, whichever virtual
 * address it is sent to. The checker and the engine know only this module, not each other.
 *
 * The marks come from a configured range. Each real server of each virtual server has its own mark.
 * The marks survive a restart of the agent in a file in the run folder, which lives exactly as long
 * as the kernel's services. Core thread.
 */
#ifndef NORIA_STEERING_WAYS_H
#define NORIA_STEERING_WAYS_H

#include "agent/steering/steering.h"

/** The default range of firewall marks, the same as the defaults of noria-health:check-marks. */
#define WAYS_FIRST_MARK 268435456u
#define WAYS_LAST_MARK 269484031u

/**
 * The firewall mark through which checks reach one real server. The forwarding engine writes
 * `ready` and `settled`. Only the functions below change the other members.
 */
struct way {
    /** With `port`, the real server's key, as in struct steering_key. Owned. */
    char *virtual_server, *address;
    uint16_t port;
    uint32_t mark; /**< 0 if the range had no free mark. */
    uint32_t left; /**< The previous mark, whose service must be removed, or 0. */
    bool wanted;   /**< If false, the way's service must be removed. */
    bool settled;  /**< The engine has no work left for this way. */
    bool ready;    /**< The kernel has the service for the mark. */
    /** The path of the service's network namespace, or NULL for the agent's own. Owned. */
    char *director;
};

/** The set of all ways (struct way). */
struct ways;

/**
 * Load the ways that a previous run of the agent has left. None of them is marked as wanted yet.
 * @param folder The run folder. Borrowed.
 * @return NULL if out of memory.
 */
struct ways *ways_open(const char *folder);

/** Free the ways, but keep their file. `ways` may be NULL. */
void ways_close(struct ways *ways);

/**
 * Set the range of firewall marks, both ends included. A way whose mark is outside it gets a new
 * mark, and becomes unsettled.
 */
void ways_set_range(struct ways *ways, uint32_t first, uint32_t last);

/** Return the way to a real server, creating it if there is none. Return NULL if out of memory. */
struct way *ways_add(struct ways *ways, const struct steering_key *key);

/** Return the way to a real server, or NULL. */
struct way *ways_find(const struct ways *ways, const struct steering_key *key);

/** Return the way with the given firewall mark, or NULL. */
struct way *ways_marked(const struct ways *ways, uint32_t mark);

/**
 * Return the ways to the real servers of a virtual server.
 * @param name The virtual server. NULL returns all ways, grouped by virtual server.
 * @param[out] count The number of ways.
 * @return An array that is valid until a way is added or removed.
 */
struct way *const *ways_of(const struct ways *ways, const char *name, size_t *count);

/**
 * Give a way another firewall mark, because something else uses its current one. The way becomes
 * unsettled.
 */
void ways_move(struct ways *ways, struct way *way);

/** Remove and free a way whose service has been deleted. */
void ways_remove(struct ways *ways, struct way *way);

/* The following functions work on the agent's own set of ways. */

/** Return the agent's ways, or NULL while steering is not running. */
struct ways *steering_ways(const struct agent *agent);

/**
 * Request a way to a real server, or an update of its way after a configuration change, and notify
 * the engine.
 */
void steering_want_way(struct agent *agent, const struct steering_key *key);

/** Release the way to a real server, and notify the engine. Do nothing if there is no such way. */
void steering_leave_way(struct agent *agent, const struct steering_key *key);

/** Call ways_set_range() on the agent's ways, and notify the engine. */
void steering_set_marks(struct agent *agent, uint32_t first, uint32_t last);

/** Notify the engine of all ways that are not settled. */
void steering_notify_ways(struct agent *agent);

/**
 * Mark all ways in a director's network namespace as not ready, because its services are
 * unreachable or gone.
 */
void steering_lose_ways(struct agent *agent, const char *director);

#endif
