/*
 * The evidence for a watched commit (agent/watch): the faults of all members, and who serves.
 *
 * The member with the commit puts "watch" into its readiness report. Each member then adds its
 * findings to its own report, and keeps no other state. Version 0.4.0 only reports who serves.
 *
 *     {"members": {"alpha": {KEY: [enum evidence_weight, "OBJECT'S PATH", "text"]}},
 *      "services": {"vrrp-instance": {"web": NUMBER OF SERVING MEMBERS}},
 *      "fresh": true, "unconfirmed": false, "pending": false}
 *
 * "members" has the present members, except those in maintenance. "fresh" says that all members
 * have answered the last question. "unconfirmed" says that another member still has the commit on
 * trial,
 * and "pending" that this node has a commit on trial.
 */
#ifndef NORIA_READINESS_EVIDENCE_H
#define NORIA_READINESS_EVIDENCE_H

#include <jansson.h>
#include <stdbool.h>

struct agent;
struct findings;
struct services;

/** What a finding says of its object. The values are part of the group's protocol. */
enum evidence_weight {
    EVIDENCE_PENDING,  /**< A result is still to come. */
    EVIDENCE_AWAITED,  /**< Likewise, and the commit cannot be called good without that result. */
    EVIDENCE_ADVISORY, /**< A fault that may be intended on some members, but not on all. */
    EVIDENCE_CHECK,    /**< A changed check fails on a server that has passed the former one. */
    EVIDENCE_FAULT,    /**< The member cannot serve the object. */
};

/* For the thread of a commit. Any thread except the core thread. */

/**
 * Have the members collect evidence until evidence_end(), and return what they have now.
 * @param asks Let all members observe again. A later result says when they have.
 * @return A new reference, or NULL if the agent stops.
 */
json_t *evidence_take(struct agent *agent, bool asks);

/** Tell all members why the commit is about to be rolled back. */
void evidence_tell_harm(struct agent *agent, const char *harm);

/** Reserve the evidence for the caller. Return false while another commit is watched. */
bool evidence_begin(struct agent *agent);

/** End the reservation of evidence_begin(). */
void evidence_end(struct agent *agent);

/** Whether some member watches a commit. Any thread. */
bool evidence_is_wanted(const struct agent *agent);

/* For the agent's other parts. Core thread, unless stated otherwise. */

/** Keep a member's text of evidence_tell_harm() for the history. Call it with each new report. */
void evidence_note_harm(const struct services *services);

/** Add a finding, unless one with the same object and `cause` weighs as much. Any thread. */
void evidence_add(json_t *findings, enum evidence_weight weight, const char *resource,
                  const char *cause, const char *text);

/** Return the findings in a node's conditions, as a new object. Any thread. */
json_t *evidence_of_conditions(const struct findings *findings);

/** Bring the evidence in this node's report up to date. Call it when any report has changed. */
void evidence_review(struct services *services);

#endif
