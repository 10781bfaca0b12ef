/*
 * Ways: how a check goes to a virtual address by way of one real server, as clients' packets do.
 *
 * Whoever checks real servers wants a way to one of them, and the way gets a firewall mark. The
 * engine that forwards makes a service of that mark, whose only destination is the real server, and
 * says when it is ready. A packet with the mark then goes to that real server, whatever virtual
 * address it is for. Neither of the two knows the other: they meet here.
 *
 * Marks come from a range that is configured. Each real server of each virtual server has a mark of
 * its own, and keeps it over a restart of the agent: a file of the run folder lives as long as the
 * kernel's services do. Core thread.
 */
#ifndef NORIA_STEERING_WAYS_H
#define NORIA_STEERING_WAYS_H

#include "agent/steering/steering.h"

/** The range of marks where none is configured; the defaults of noria-health:check-marks. */
#define WAYS_FIRST_MARK 268435456u
#define WAYS_LAST_MARK 269484031u

/** One way. The engine writes `ready` and `settled`; the rest changes by the functions below. */
struct way {
    char *virtual_server, *address; /**< The real server's, as in struct steering_key. Owned. */
    uint16_t port;
    uint32_t mark;  /**< 0: all marks of the range are taken. */
    uint32_t left;  /**< The mark that it had before, whose service is to be removed; or 0. */
    bool wanted;    /**< Else its service is to be removed. */
    bool settled;   /**< The engine has done what is to be done. */
    bool ready;     /**< The service is there. */
    char *director; /**< Path of the network namespace of the service; NULL: our own. Owned. */
};

/** All ways. */
struct ways;

/**
 * Read what an earlier agent has left: ways that nobody wants yet.
 * @param folder The run folder. Borrowed.
 * @return NULL for want of memory.
 */
struct ways *ways_open(const char *folder);

/** Free them; the file stays. NULL is legal. */
void ways_close(struct ways *ways);

/** Take marks from the first to the last. Ways with other marks get new ones, and are unsettled. */
void ways_set_range(struct ways *ways, uint32_t first, uint32_t last);

/** The way to a real server, made if there is none. @return NULL for want of memory. */
struct way *ways_add(struct ways *ways, const struct steering_key *key);

/** The way to a real server, or NULL. */
struct way *ways_find(const struct ways *ways, const struct steering_key *key);

/** The way with a mark, or NULL. */
struct way *ways_marked(const struct ways *ways, uint32_t mark);

/**
 * The ways to real servers of a virtual server.
 * @param name NULL: all ways, those of a virtual server next to each other.
 * @param[out] count How many.
 * @return Borrowed until a way is added or removed.
 */
struct way *const *ways_of(const struct ways *ways, const char *name, size_t *count);

/** Give a way another mark, as something else has its mark. It is unsettled then. */
void ways_move(struct ways *ways, struct way *way);

/** Forget a way, whose service is gone. */
void ways_remove(struct ways *ways, struct way *way);

/* What an agent has of them: */

/** The agent's ways; NULL before the start of steering, and after its end. */
struct ways *steering_ways(const struct agent *agent);

/** Want a way to a real server, or one that follows its changed configuration; tells the engine. */
void steering_want_way(struct agent *agent, const struct steering_key *key);

/** Want a way no more; tells the engine. Nothing happens if there is none. */
void steering_leave_way(struct agent *agent, const struct steering_key *key);

/** ways_set_range() of the agent's; tells the engine. */
void steering_set_marks(struct agent *agent, uint32_t first, uint32_t last);

/** Tell the engine of all ways that are unsettled. */
void steering_notify_ways(struct agent *agent);

/** The services in a director's namespace are out of reach, or gone: its ways are not ready. */
void steering_lose_ways(struct agent *agent, const char *director);

#endif
