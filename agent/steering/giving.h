/*
 * An operator's call that gives or ends orders, from its check to its reply:
 *
 *     operations.c     reads the call, checks the rights, and asks the guard
 *     resume.c         finds the orders that a resume ends
 *     waits.c          waits for the health checks before a resume
 *     giving.c         stores the changes, sends them to the group, and lets the backends follow
 *     remarks.c        says which other orders still hold
 *     waits.c          waits for the end of a drain
 *
 * Each step ends by calling the next one, or giving_end(). Core thread.
 */
#ifndef NORIA_STEERING_GIVING_H
#define NORIA_STEERING_GIVING_H

#include <uv.h>

#include "agent/core/backend.h"
#include "agent/steering/selection.h"
#include "agent/steering/shared.h"

struct cover;

/** One such call. giving_end() frees it. */
struct giving {
    struct backend_call *call;
    struct steering *steering;
    struct steering_target target; /**< As the call names it. Its strings are the call's. */
    struct steering_order order;   /**< A resume has the kind STEERING_ORDER_NONE. */
    struct selection selection;    /**< The target's servers, on all members. */
    bool is_wide;                  /**< See selection_may_be_wide(). */
    bool ends_teams;               /**< The resume is for teams' orders, and not for wide ones. */
    bool is_narrowed;            /**< The selection lacks servers that the caller may not resume. */
    struct order_edits edits;    /**< What the call changes. */
    size_t count;                /**< For the output real-servers. */
    json_int_t claim;            /**< The serial of drain_guard_ask(), or 0. */
    size_t unstored;             /**< The edits that wait for the disk. */
    struct giving *next_waiting; /**< In steering->waiting. */
    uv_timer_t *timer;           /**< Of a wait, or nullptr. Owned. */
    uint64_t wait_began;         /**< By uv_now(). */
};

/* giving.c */

/** Add the change of one stored order. The kind STEERING_ORDER_NONE ends it. */
void giving_edit(struct giving *giving, const struct steering_target *target,
                 const struct steering_order *order);

/** Add the changes by which the call's order replaces those of its sort. */
void giving_plan(struct giving *giving);

/**
 * Return whether a server takes the call's order. A server that is deleted, or leaves by the
 * setting graceful-removal, takes only a drain or a force-down.
 */
[[nodiscard]] bool giving_can_reach(const struct giving *giving, const struct steering_key *key);

/** Carry the changes out, and go on to the reply. */
void giving_store(struct giving *giving);

/** Complete the call, and free `giving`. */
void giving_end(struct giving *giving, enum outcome outcome);

/**
 * Date a new order after those on its servers that it is to outrank. Those may come from a clock
 * that is ahead. A duration keeps its length.
 */
void giving_date(const struct steering *steering, const struct selection *selection,
                 struct steering_order *order);

/* resume.c */

/** Run a resume, whose target and selection are set. */
void resume_begin(struct giving *giving);

/** Go on with it, after any wait for the checks. */
void resume_go_on(struct giving *giving);

/** Add the ends of the weights that release 0.8.0 has stored for the call's tag. */
void resume_end_weight_copies(struct giving *giving);

/** What a resume ends. The strings are borrowed. */
struct resumption {
    struct steering_target target;
    const char *reason; /**< Only the orders with this reason end. May be nullptr. */
    bool ends_teams;
};

/** Return what the resume of a call ends. */
[[nodiscard]] struct resumption resume_describe(const struct giving *giving);

/** Take the orders that a resume ends out of a cover. Return whether there were any. */
bool resume_foresee(const struct resumption *resumption, struct cover *cover);

/* remarks.c */

/**
 * Name the orders that still hold on the call's servers.
 * @param[out] sentences A JSON array, which gets a string for each order.
 * @return Whether an order keeps one of the servers out.
 */
bool remarks_list(const struct giving *giving, json_t *sentences);

/* waits.c */

/** Wait until the call's servers have drained, and end the call. */
void waits_for_drain(struct giving *giving);

/** Wait until the servers of a resume have passed their checks, and call resume_go_on(). */
void waits_for_checks(struct giving *giving);

/** Return this node's new answer to another member that waits for such checks. */
[[nodiscard]] json_t *waits_answer(struct steering *steering, const json_t *question);

/** End all waits, because the agent stops. */
void waits_stop(struct steering *steering);

#endif
