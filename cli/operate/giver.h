/*
 * Find out how far a member has got with releasing its volumes during a planned move.
 */
#ifndef NORIA_CLIENT_GIVER_H
#define NORIA_CLIENT_GIVER_H

#include "cli/command.h"

/** The state of the member that hands its volumes over to another member. */
enum giver_state {
    GIVER_IDLE, /**< The member is not releasing anything, or its state is unknown. */
    /** The member is stopping services or unmounting, and is still within the time limits. */
    GIVER_RELEASING,
    GIVER_STUCK, /**< The member cannot release a volume. */
};

/**
 * Find out whether a member is still releasing its volumes, from the faults and notices that its
 * agent reports.
 * @param name If not NULL, print why the member is stuck, and call the member by this name in the
 *     message.
 */
enum giver_state giver_read(struct session *session, const char *name);

#endif
