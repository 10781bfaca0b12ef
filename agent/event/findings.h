/*
 * Findings: the reasons of the node's verdict, collected at the moment when somebody asks.
 *
 * Every active alarm is a reason. An alarm waits for its delay and can be purged, so each engine
 * also tells what it finds now (struct backend_ops, findings). A finding is dropped if an alarm of
 * its resource, or of a part of that, gives the same status or a worse one.
 *
 * A collection belongs to the thread that makes it.
 */
#ifndef NORIA_EVENT_FINDINGS_H
#define NORIA_EVENT_FINDINGS_H

#include "agent/core/backend.h"
#include "agent/event/alarms.h"

/** The reasons that are kept; further ones are only counted. */
#define FINDINGS_MOST 200

/** Top-level containers that can have a status. */
#define FINDINGS_AREAS 32

/** How the node is. The values are those of noria-alarms:verdict-status. */
enum node_status { NODE_WELL, NODE_WARNING, NODE_CRITICAL };

/** One reason. */
struct finding {
    enum alarm_severity weight;
    bool alarm;            /**< It is an active alarm. */
    size_t area;           /**< Its place in the areas of the collection. */
    char *resource, *text; /**< Owned. */
    const char *kind;      /**< A static string, or the type of an alarm of the collection. */
};

/** What is configured below one top-level container, and the worst status of its reasons. */
struct finding_area {
    char name[48];
    enum node_status status;
};

/** All reasons. */
struct findings {
    struct agent *agent;
    struct finding list[FINDINGS_MOST]; /**< The heaviest first; of equal ones, the first found. */
    size_t count;
    size_t total;     /**< With those that were not kept. */
    size_t unchecked; /**< Real servers of which no check has a result. They are no reason. */
    struct finding_area areas[FINDINGS_AREAS];
    size_t area_count;
    struct alarm **alarms; /**< The active ones come first. From alarms_take(). */
    size_t alarm_count, active_count;
    bool sorted; /**< The active alarms are in the order of their resources. */
    bool failed; /**< Memory has run out. */
};

/**
 * Ask the alarms and all backends. Any thread that may read the operational state.
 * @return To be freed with findings_free(); NULL for want of memory.
 */
struct findings *findings_collect(struct agent *agent, const struct snapshot *running);

/** Free a collection; NULL is legal. */
void findings_free(struct findings *findings);

/** The status that a reason gives. */
enum node_status finding_status(const struct finding *finding);

/** The status of the node: that of the heaviest reason. */
enum node_status findings_status(const struct findings *findings);

/* For backends. */

/**
 * Tell what is wrong with a node of the configuration or the state.
 * @param status NODE_CRITICAL: it does not serve.
 * @param kind A static string, as the name of an alarm: "address-absent".
 * @param format A sentence for a person.
 */
void findings_add(struct findings *findings, enum node_status status, const struct lyd_node *node,
                  const char *kind, const char *format, ...) __attribute__((format(printf, 5, 6)));

/** Read the operational state of all entries of a unit, by its path, and judge each. */
void findings_judge(struct findings *findings, const char *unit,
                    void (*judge)(struct findings *findings, const struct lyd_node *node));

#endif
