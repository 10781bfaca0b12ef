/*
 * The duty of a member: its operations, and the waits for its services to move.
 * Each session is that of the member itself.
 */
#ifndef NORIA_CLIENT_DUTY_H
#define NORIA_CLIENT_DUTY_H

#include "cli/command.h"

/** What the command line asks for. All is borrowed. */
struct duty_request {
    enum { DUTY_HAND_OVER, DUTY_MAINTAIN, DUTY_TAKE_BACK } verb;
    const char *member, *reason;
    bool force;
    double seconds; /**< For connections and services to leave. */
};

/** Change the member's duty. @param dry_run Only check the readiness for that. */
enum status duty_change(struct session *session, const struct duty_request *request, bool dry_run);

/**
 * Wait until fit members serve what the member has served; else say what they do not.
 * @param before The group's status before the move.
 */
enum status duty_check_takers(struct session *session, const struct duty_request *request,
                              const struct lyd_node *before);

/** Wait until nothing remains on the member; else say what does. @param deadline In milliseconds.
 */
enum status duty_wait_until_idle(struct session *session, const struct duty_request *request,
                                 int64_t deadline);

/**
 * After a take-back, wait until the member is master of an instance and serves its volumes; else
 * say what is missing.
 * @return false: it serves, and is not ready while another member is. That is told.
 */
bool duty_check_return(struct session *session, const char *member, const char *instance,
                       int64_t deadline);

#endif
