/*
 * How far a member has got with releasing its volumes in a planned move.
 */
#ifndef NORIA_CLIENT_GIVER_H
#define NORIA_CLIENT_GIVER_H

#include "cli/command.h"

/** The state of the member that gives its volumes away. */
enum giver_state {
    GIVER_IDLE,      /**< It releases nothing, or does not say. */
    GIVER_RELEASING, /**< It stops services or unmounts, within their time limits. */
    GIVER_STUCK,     /**< It cannot release a volume. */
};

/**
 * Read the state from the member's conditions.
 * @param name If not NULL, the member's name for an error message that says why it is stuck.
 */
enum giver_state giver_read(struct session *session, const char *name);

#endif
