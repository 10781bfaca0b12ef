/*
 * How full the kernel's tables are that new connections need: conntrack, neighbours, local ports
 * and descriptors. Any thread.
 */
#ifndef NORIA_NODE_SHORTAGE_H
#define NORIA_NODE_SHORTAGE_H

#include <stdbool.h>
#include <stdint.h>

/** What can run short. */
enum shortage_kind {
    SHORTAGE_CONNTRACK,
    SHORTAGE_NEIGHBOURS_V4,
    SHORTAGE_NEIGHBOURS_V6,
    SHORTAGE_PORTS,
    SHORTAGE_DESCRIPTORS,
    SHORTAGE_KINDS,
};

/** Per cent of a limit: an alarm is raised at the first, and stands down to the second. */
#define SHORTAGE_HIGH 90
#define SHORTAGE_LOW 80

/** One reading of a table. {0}: the kernel has no such table. */
struct shortage_level {
    uint64_t used, limit;
    uint64_t drops;    /**< Packets that found the table full. */
    bool counts_drops; /**< The kernel tells that number. */
    bool unknown;      /**< The table could not be read. */
};

/** Whether at least a share of a table is used. */
bool shortage_reaches(const struct shortage_level *level, unsigned percent);

/** Read conntrack, quickly. @param namespace As in privilege.h. */
struct shortage_level shortage_read_conntrack(const char *namespace);

/** Read the neighbour table of a family, quickly. Permanent entries count as used. */
struct shortage_level shortage_read_neighbours(int family);

/**
 * Read all kinds in the agent's own namespace. A level below SHORTAGE_LOW may be too high. Above
 * that, sockets and neighbours are listed, which takes too long for the core thread.
 */
void shortage_read_all(struct shortage_level levels[SHORTAGE_KINDS]);

/** The number of the agent's descriptors. @return -1 with errno. */
int64_t shortage_count_descriptors(void);

#endif
