/*
 * Planned moves of VRRP addresses, for the commands of a node and of a device group.
 */
#ifndef NORIA_CLIENT_FAIL_OVER_H
#define NORIA_CLIENT_FAIL_OVER_H

#include "cli/command.h"

/** What is asked for. All is borrowed. */
struct fail_over {
    const char *name; /**< Of an instance; NULL: all instances. */
    const char *reason;
    bool force;          /**< The node that gets the addresses need not be ready. */
    bool unchecked;      /**< No other node needs to be heard as master. */
    bool awaits_volumes; /**< Go back if a volume cannot be released. */
};

/** Hand the addresses over until they are resumed, and say so. */
enum status fail_over_begin(struct session *session, const struct fail_over *request);

/**
 * End the order on an instance; without a name, the fail-over of each instance that has one.
 * @param[out] found false: there was nothing to do; with a name, that is told.
 */
enum status fail_over_end(struct session *session, const struct fail_over *request, bool *found);

/** session_call() for a move. It waits some seconds for a taker that is not ready yet. */
enum outcome fail_over_call_patiently(struct session *session, const char *xml, struct error *err);

/** If a word that was given to 'drain' or 'resume' names an instance, show the right line. */
void fail_over_mention(struct session *session, const char *command, const char *word);

#endif
