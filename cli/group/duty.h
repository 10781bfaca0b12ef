/*
 * Puts a group member into service, hands its addresses over, or puts it into maintenance, and
 * waits for its services to move. This state is called the member's duty. Each `session` must be a
 * session with that member itself.
 */
#ifndef NORIA_CLIENT_DUTY_H
#define NORIA_CLIENT_DUTY_H

#include "cli/command.h"

/**
 * A hand-over, maintenance or take-back, as requested on the command line. All pointers are
 * borrowed.
 */
struct duty_request {
    enum { DUTY_HAND_OVER, DUTY_MAINTAIN, DUTY_TAKE_BACK } verb;
    const char *member, *reason;
    bool force;
    double seconds; /**< How long to wait for connections and services to leave. */
};

/**
 * Ask the member's agent to begin a hand-over or maintenance, or to return to service. With
 * `dry_run`, only check whether the members are ready for the change.
 */
enum status duty_change(struct session *session, const struct duty_request *request, bool dry_run);

/**
 * Wait until other, ready members serve everything that the member served before its hand-over. If
 * they do not, print which service is left without a server.
 * @param before The group's status before the hand-over.
 */
enum status duty_check_takers(struct session *session, const struct duty_request *request,
                              const struct lyd_node *before);

/**
 * Wait until a member in maintenance has no work left. On a timeout, print what remains. The
 * wait also ends if the member that has taken a VRRP instance over can no longer serve it.
 * @param before The group's status before the move.
 * @param deadline A time by milliseconds_now().
 */
enum status duty_wait_until_idle(struct session *session, const struct duty_request *request,
                                 const struct lyd_node *before, int64_t deadline);

/**
 * After a member has returned to service, wait until it is master of a VRRP instance, and serves
 * the volumes that follow that instance. If it does not, print what is missing.
 * @return false if the member is master but is not ready, while another member is ready. An error
 *     has then been printed.
 */
bool duty_check_return(struct session *session, const char *member, const char *instance,
                       int64_t deadline);

#endif
