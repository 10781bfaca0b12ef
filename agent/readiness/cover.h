/*
 * Decides which faults of this node another member covers (agent/event/cover.h). The function is
 * pure. Any thread.
 */
#ifndef NORIA_READINESS_COVER_H
#define NORIA_READINESS_COVER_H

#include "agent/event/cover.h"
#include "agent/readiness/report.h"

struct schema;
struct snapshot;

/** What a cover depends on. All pointers are borrowed. */
struct cover_facts {
    const struct schema *schema;
    const struct snapshot *running;    /**< This member's configuration. */
    const struct snapshot *configured; /**< The whole group's configuration. */
    const struct reports *reports;
    /** The agent has just started, so the others' reports may still be to come. */
    bool meeting;
    /** The last report of a member whose agent has just left, and may be restarting, or NULL. */
    const struct report *departed;
};

/**
 * Return the cover of a fault of a virtual server, a director or a VRRP instance. This node must
 * serve none of the services that need the object, and other members must serve all of them well.
 * A fault of a volume is never covered, because each copy of the data counts.
 */
enum cover cover_find(const struct cover_facts *facts, const struct condition *condition);

#endif
