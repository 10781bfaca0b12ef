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

/** The maximum number of areas, which are the top-level containers that have a status. */
#define FINDINGS_AREAS 32

/** The overall status of the node. The values are those of noria-alarms:verdict-status. */
enum node_status { NODE_WELL, NODE_WARNING, NODE_CRITICAL };

/**
 * A condition, or an active alarm that has no condition. Its strings belong to the struct findings.
 */
struct finding {
    /** NODE_WELL if the nature is CONDITION_ORDERED or CONDITION_PENDING. */
    enum node_status status;
    /** The effective nature, which can differ from the kind's during its delay. */
    enum condition_nature nature;
    unsigned weight; /**< The sort key; a higher weight comes first. */
    size_t place;    /**< Breaks ties between findings of equal weight. */
    bool alarm;      /**< The finding has an active alarm. */
    size_t area;     /**< The index into findings->areas. */
    const char *resource, *text;
    const char *kind;  /**< The name of the condition or alarm type, without a module prefix. */
    const char *state; /**< The object's state in a word or two, or NULL. */
};

/**
 * An area is all that is configured below one top-level container. Its status is the worst status
 * among its findings.
 */
struct finding_area {
    char name[48];
    enum node_status status;
};

/** All findings. */
struct findings {
    /** The reasons for a bad status come first, then the findings that are not faults. */
    struct finding *list;
    size_t count, room;
    size_t reason_count; /**< The number of findings whose status is not NODE_WELL. */
    /** The number of real servers without a health check. They do not affect the status. */
    size_t unchecked;
    struct finding_area areas[FINDINGS_AREAS];
    size_t area_count;

    /* The inputs from which the findings are made. */
    struct agent *agent;
    int64_t now; /**< The time of the collection, from milliseconds_now(). */
    struct alarm **alarms;
    size_t alarm_count;
    struct published **published;
    size_t published_count;
    struct judgement *asked; /**< The result of backend_ops.judge for each backend. */
    /** The core's conditions for objects that no judge covers (unobserved.h). */
    struct judgement own;
    bool failed; /**< Memory has run out. */
};

/**
 * Collect the current findings. Any thread that may read the operational state.
 * @return The findings, to be freed with findings_free(), or NULL if out of memory.
 */
struct findings *findings_collect(struct agent *agent, const struct snapshot *running);

/** Free the result of findings_collect(). The argument may be NULL. */
void findings_free(struct findings *findings);

/** Return the node's status, which is the status of the most serious finding. */
enum node_status findings_status(const struct findings *findings);

#endif
