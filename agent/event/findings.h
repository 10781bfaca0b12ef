/*
 * Findings are all conditions and active alarms, collected at the moment of a query and sorted with
 * the most serious first. The node's status is derived from them.
 *
 * A struct findings belongs to the thread that collects it.
 */
#ifndef NORIA_EVENT_FINDINGS_H
#define NORIA_EVENT_FINDINGS_H

#include "agent/core/backend.h"
#include "agent/event/judgement.h"

/** The printf format of a backend's instance path, and the buffer size for that path. */
#define BACKEND_PATH "/noria-agent:agent/backend[name='%s']"
#define BACKEND_PATH_SIZE 128

/**
 * The maximum number of areas. An area is a top-level container of the configuration for which a
 * status is computed.
 */
#define FINDINGS_AREAS 32

/** The overall status of the node. The values are those of noria-alarms:verdict-status. */
enum node_status { NODE_WELL, NODE_WARNING, NODE_CRITICAL };

/**
 * One item in the node's status report: a condition (such as a fault), or an active alarm that has
 * no condition. The strings belong to the struct findings.
 */
struct finding {
    /**
     * The effect on the node's status. It is NODE_WELL if `nature` is CONDITION_ORDERED,
     * CONDITION_PENDING or CONDITION_HINT, and for a fault with COVER_NOTE (cover.h).
     */
    enum node_status status;
    /**
     * How the condition counts at present. Until the condition's delay has expired, this can differ
     * from the `nature` in its struct condition_kind.
     */
    enum condition_nature nature;
    unsigned weight; /**< The sort key; a higher weight comes first. */
    size_t place;    /**< Breaks ties between findings of equal weight. */
    bool alarm;      /**< The finding has an active alarm. */
    size_t area;     /**< The index into findings->areas. */
    const char *resource, *text;
    const char *kind;  /**< The name of the condition or alarm type, without a module prefix. */
    const char *state; /**< The object's state in a word or two, or NULL. */
    int64_t since;     /**< When the condition began, from milliseconds_now(), or 0 if unknown. */
};

/**
 * The status of one area, that is, of everything configured below one top-level container. It is
 * the worst status among the area's conditions and alarms.
 */
struct finding_area {
    char name[48];
    enum node_status status;
};

/** All current conditions and active alarms of the node, collected for one reader. */
struct findings {
    /**
     * The items that make the node's status bad come first. The purely informational items follow.
     */
    struct finding *list;
    size_t count, room;
    size_t reason_count; /**< The number of findings whose status is not NODE_WELL. */
    /** The number of real servers without a health check. They do not affect the status. */
    size_t unchecked;
    struct finding_area areas[FINDINGS_AREAS];
    size_t area_count;

    /* The following fields are the inputs from which `list` is built. */
    struct agent *agent;
    int64_t now; /**< The time of the collection, from milliseconds_now(). */
    struct alarm **alarms;
    size_t alarm_count;
    struct published **published;
    size_t published_count;
    /**
     * For each backend, the conditions that its on-demand check (backend_ops.judge) has returned.
     */
    struct judgement *asked;
    /**
     * The conditions that the core adds for objects on which no backend has reported
     * (unobserved.h).
     */
    struct judgement own;
};

/**
 * Collect the current findings. Any thread that may read the operational state.
 * @return The findings, to be freed with findings_free().
 */
struct findings *findings_collect(struct agent *agent, const struct snapshot *running);

/** Free the result of findings_collect(). The argument may be NULL. */
void findings_free(struct findings *findings);

/** Return the node's status, which is the status of the most serious finding. */
enum node_status findings_status(const struct findings *findings);

/** Return whether one of the findings means that a service does not serve its clients. */
bool finding_is_outage(const struct findings *findings, const struct finding *finding);

#endif
