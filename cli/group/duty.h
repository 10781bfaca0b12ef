/*
 * Change a member's duty, which says whether it is in service, has handed over or is in
 * maintenance, and wait for its services to move. Each `session` must be a session with that member
 * itself.
 */
#ifndef NORIA_CLIENT_DUTY_H
#define NORIA_CLIENT_DUTY_H

#include "cli/command.h"

/** The request on the command line. All pointers are borrowed. */
struct duty_request {
    enum { DUTY_HAND_OVER, DUTY_MAINTAIN, DUTY_TAKE_BACK } verb;
    const char *member, *reason;
    bool force;
    double seconds; /**< How long to wait for connections and services to leave. */
};

/**
 * Change the member's duty. With `dry_run`, only check whether the members are ready for the
 * change.
 */
enum status duty_change(struct session *session, const struct duty_request *request, bool dry_run);

/**
 * Wait until ready members serve everything that the member has served. If they do not, print which
 * service is left.
 * @param before The group's status before the move.
 */
enum status duty_check_takers(struct session *session, const struct duty_request *request,
                              const struct lyd_node *before);

/**
 * Wait until the member has no work left. On a timeout, print what remains.
 * @param deadline A time by milliseconds_now().
 */
enum status duty_wait_until_idle(struct session *session, const struct duty_request *request,
                                 int64_t deadline);

/**
 * After a take-back, wait until the member is master of an instance and serves its volumes. If it
 * does not, print what is missing.
 * @return false if the member serves but is not ready, while another member is ready. An error has
 *     then been printed.
 */
bool duty_check_return(struct session *session, const char *member, const char *instance,
                       int64_t deadline);

#endif
