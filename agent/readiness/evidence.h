/*
 * The evidence for a watched commit (agent/watch): the faults of all members, and who serves.
 *
 * The member with the commit puts "watch" into its readiness report. Each member then adds its
 * findings to its own report, and keeps no other state.
 *
 *     {"members": {"alpha": {KEY: [enum evidence_weight, "OBJECT'S PATH", "text", enum
 * evidence_end]}}, "services": {"OBJECT'S PATH": [enum service_kind, "name", SERVERS, VACANCY_MS]},
 *      "fresh": true, "unconfirmed": false, "pending": false, "haste": enum evidence_haste}
 *
 * "members" has the present members. One in maintenance has null, and one that reports no findings
 * has false, as with version 0.4.0. "fresh" says that all members have answered the last question.
 * "unconfirmed" says that another member still has the commit on trial, and "pending" that this
 * node has a commit on trial.
 */
#ifndef NORIA_READINESS_EVIDENCE_H
#define NORIA_READINESS_EVIDENCE_H

#include <jansson.h>

#include "agent/event/judgement.h"

struct agent;
struct findings;
struct services;

/** What a finding says of its object. The values are part of the group's protocol. */
enum evidence_weight {
    EVIDENCE_NONE = -1, /**< There is no such finding. */
    EVIDENCE_PENDING,   /**< A result is still to come. */
    EVIDENCE_AWAITED,   /**< The first result of a check is still to come. */
    EVIDENCE_ADVISORY,  /**< A fault that may be intended on some members, but not on all. */
    EVIDENCE_PARTIAL,   /**< A fault with which the member may still serve some clients. */
    EVIDENCE_FAULT,     /**< The member cannot serve the object. */
};

/** What ends the wait for a result. The values are part of the group's protocol. */
enum evidence_end {
    END_UNKNOWN,   /**< Version 0.5.0 reports no other value. */
    END_BY_ENGINE, /**< A timeout or a delay of the object's own settings. */
    END_OF_START,  /**< Likewise, for a start or a stop, which a rollback would only repeat. */
};

/** Which wait an operator on some member wants to end. The values are part of the protocol. */
enum evidence_haste { HASTE_NONE, HASTE_ENDS_RECOVERY, HASTE_ENDS_WATCH };

/** One fact about an object on one member. The strings are borrowed. */
struct evidence_finding {
    enum evidence_weight weight;
    const char *object, *text;
    enum evidence_end end;
};

/** Who serves a service. `name` is borrowed, and NULL if the evidence lacks the service. */
struct served {
    enum service_kind kind;
    const char *name;
    int servers;
    json_int_t vacancy_ms; /**< How long nobody may serve while nothing starts. */
};

/** Read an entry of a member's findings, or of "services". It may be NULL. Pure. Any thread. */
struct evidence_finding evidence_read_finding(json_t *entry);
struct served evidence_read_served(json_t *entry);

/* For the thread of a commit. Any thread except the core thread. */

/**
 * Have the members collect evidence until evidence_end(), and return what they have now.
 * @param asks Let all members observe again. A later result says when they have.
 * @return A new reference, or NULL if the agent stops.
 */
json_t *evidence_take(struct agent *agent, bool asks);

/** Tell all members why the commit is about to be rolled back. */
void evidence_tell_harm(struct agent *agent, const char *harm);

/** Whether this node has reserved the evidence, or another member watches a commit. */
bool evidence_is_taken(const struct agent *agent);

/** Add to the number of this node's waiting requests that end each watch. */
void evidence_count_hurried(struct agent *agent, int change);

/** Ask for the end of the wait after evidence_tell_harm(). Return whether a member has told one. */
bool evidence_end_recovery(struct agent *agent);

/** Reserve the evidence for the caller. Return false while another commit is watched. */
bool evidence_begin(struct agent *agent);

/** End the reservation of evidence_begin(). */
void evidence_end(struct agent *agent);

/** Count the reservations on this node, and the other members' reports that ask for evidence. */
unsigned evidence_count_signs(const struct agent *agent);

/** Whether some member watches a commit. Any thread. */
bool evidence_is_wanted(const struct agent *agent);

/* For the agent's other parts. Core thread, unless stated otherwise. */

/** Take note of another member's new report: of its watch, and of evidence_tell_harm(). */
void evidence_note_report(struct services *services, const json_t *report);

/**
 * Add a finding, unless one with the same path and `cause` weighs as much. An engine's finding
 * replaces that of the condition with the name `cause`. Any thread.
 * @param finding Its `object` may be any path in the object.
 */
void evidence_add(json_t *findings, const char *cause, struct evidence_finding finding);

/** Return the findings in a node's conditions, as a new object. Any thread. */
json_t *evidence_of_conditions(const struct findings *findings);

/** Bring the evidence in this node's report up to date. Call it when any report has changed. */
void evidence_review(struct services *services);

#endif
