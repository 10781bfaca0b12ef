/*
 * Findings: all conditions and active alarms at the moment when somebody asks, the heaviest first.
 * The node's status is made of them.
 *
 * A collection belongs to the thread that makes it.
 */
#ifndef NORIA_EVENT_FINDINGS_H
#define NORIA_EVENT_FINDINGS_H

#include "agent/core/backend.h"
#include "agent/event/judgement.h"

/** The format of a backend's path, and the room for it. */
#define BACKEND_PATH "/noria-agent:agent/backend[name='%s']"
#define BACKEND_PATH_SIZE 128

/** Top-level containers that can have a status. */
#define FINDINGS_AREAS 32

/** How the node is. The values are those of noria-alarms:verdict-status. */
enum node_status { NODE_WELL, NODE_WARNING, NODE_CRITICAL };

/** A condition, or an active alarm without one. Its texts belong to the collection. */
struct finding {
    enum node_status status;      /**< NODE_WELL if it is ordered or pending. */
    enum condition_nature nature; /**< As it counts now. */
    unsigned weight;              /**< Orders the findings. */
    size_t place;                 /**< Orders those of equal weight. */
    bool alarm;                   /**< It has an active alarm. */
    size_t area;                  /**< Its place in the areas of the collection. */
    const char *resource, *text;
    const char *kind;  /**< Without the name of a module. */
    const char *state; /**< Or NULL. */
};

/** What is configured below one top-level container, and the worst status of its findings. */
struct finding_area {
    char name[48];
    enum node_status status;
};

/** All findings. */
struct findings {
    struct finding *list; /**< The reasons, and behind them those that are no fault. */
    size_t count, room;
    size_t reason_count; /**< Those whose status is not well. */
    size_t unchecked;    /**< Real servers without a health check. They are no reason. */
    struct finding_area areas[FINDINGS_AREAS];
    size_t area_count;

    /* What they are made of. */
    struct agent *agent;
    int64_t now; /**< By milliseconds_now(). */
    struct alarm **alarms;
    size_t alarm_count;
    struct published **published;
    size_t published_count;
    struct judgement *asked; /**< What backend_ops.judge has said, for each backend. */
    struct judgement own;    /**< What the core finds (unobserved.h). */
    bool failed;             /**< Memory has run out. */
};

/**
 * Collect them. Any thread that may read the operational state.
 * @return To be freed with findings_free(); NULL for want of memory.
 */
struct findings *findings_collect(struct agent *agent, const struct snapshot *running);

/** Free a collection; NULL is legal. */
void findings_free(struct findings *findings);

/** The status of the node: that of the heaviest finding. */
enum node_status findings_status(const struct findings *findings);

#endif
