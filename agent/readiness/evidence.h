/*
 * The evidence for a watched commit (agent/watch): the faults of all members, and who serves.
 *
 * The member with the commit asks for it in its readiness report. Each member then adds its
 * findings to its own report, and keeps no other state.
 */
#ifndef NORIA_READINESS_EVIDENCE_H
#define NORIA_READINESS_EVIDENCE_H

#include "agent/readiness/report.h"

struct findings;
struct services;

/** Who serves a service. */
struct served {
    const char *object; /**< The service's path. */
    enum service_kind kind;
    const char *name; /**< NULL if the evidence lacks the service. */
    int servers;
    int64_t vacancy_ms; /**< How long nobody may serve while nothing starts. */
};

/** The evidence at one moment. It owns all that it points to. */
struct evidence {
    struct reports reports;  /**< The present members, with only their duties and findings. */
    struct served *services; /**< Sorted by their objects. */
    size_t service_count, service_room;
    bool fresh;       /**< All members have answered the last question. */
    bool pending;     /**< This node has a commit on trial. */
    bool unconfirmed; /**< Another member has one. */
    enum evidence_haste haste;
    struct pool pool;
};

/** Free evidence, which may be NULL, and empty the pointer. Any thread. */
void evidence_free(struct evidence **evidence);

#define AUTO_EVIDENCE CLEANUP(evidence_free)

/** Return who serves the service with a path. Pure. Any thread. */
struct served evidence_find_served(const struct evidence *evidence, const char *object);

/* For the thread of a commit. Any thread except the core thread. */

/**
 * Have the members collect evidence until evidence_end(), and return what they have now.
 * @param asks Let all members observe again. A later result says when they have.
 * @return Evidence for the caller to free, or NULL if the agent stops.
 */
struct evidence *evidence_take(struct agent *agent, bool asks);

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
void evidence_note_report(struct services *services, const struct report *report);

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
