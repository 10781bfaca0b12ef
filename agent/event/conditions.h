/*
 * The store of current conditions. A condition is an abnormal state of an object, such as a fault.
 * Each engine's monitoring code publishes its assessment here as a "judgement" (judgement.h), and
 * the core does the rest: it waits for delays, raises and clears alarms, detects stale
 * observations, and computes the node's status.
 *
 * A judgement has a scope, which is an instance path. It replaces the previous judgement with the
 * same table, topic and scope. The scopes of one table and topic do not overlap. A scope covers
 * only as much as one observation does, so that the cost of an update depends only on what has
 * changed.
 *
 * Any thread. If the service is not running, as in unit tests, the calls do nothing.
 */
#ifndef NORIA_EVENT_CONDITIONS_H
#define NORIA_EVENT_CONDITIONS_H

#include "agent/event/judgement.h"
#include "base/outcome.h"

struct agent;

/**
 * Publish a judgement, which is the list of conditions (such as faults) that one observation has
 * found. Before this function returns, it raises the alarms that are due. It also clears the alarms
 * whose condition is over, even if an earlier run of the agent raised them.
 * @param scope An instance path, or "" for the root. All resources and objects of the judgement are
 *     at or below it.
 * @param judgement The function frees it, as judgement_free() does.
 */
void conditions_publish(struct agent *agent, const char *scope, struct judgement *judgement);

/**
 * Report that the object `resource` was deleted. This drops all conditions from `table` that were
 * published at or below the object, and clears their alarms. The function scans everything that is
 * published. A caller that publishes for very many paths should therefore publish an empty
 * judgement for the object instead.
 */
void conditions_forget(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Clear alarms that are left over from an earlier run of the agent, and that have not been raised
 * again. Only alarms of the kinds in `table`, at or below `resource`, are cleared. Call this once
 * the monitoring code has published its first results for all its objects. Code that publishes only
 * for the paths of configured objects need not call it.
 */
void conditions_settle(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Whether the alarm of a condition is active, perhaps from before the agent's last start.
 * Monitoring code can use this to remember a fault that an engine reports only once, such as a
 * split brain.
 * @param qualifier May be NULL.
 * @param impacted If not NULL, this must also be one of the alarm's impacted resources.
 */
bool condition_has_alarm(struct agent *agent, const struct condition_kind *kind,
                         const char *resource, const char *qualifier, const char *impacted);

/**
 * Publish the presence or absence of a single fault. This is for code that learns of one fault at a
 * time. The call replaces what was last published with the same kind, resource and qualifier.
 * @param qualifier May be NULL.
 * @param judgement Contains one condition, or none if the fault is over. The function frees it.
 * @param over The text with which the alarm clears, or NULL for the kind's default text.
 */
void conditions_publish_one(struct agent *agent, const struct condition_kind *kind,
                            const char *resource, const char *qualifier,
                            struct judgement *judgement, const char *over);

/** Count the publications by which a condition has begun or ended. The service must be running. */
uint64_t conditions_count_changes(struct agent *agent);

/**
 * Start the condition service, and set agent->conditions and agent->suspect. Call it after
 * alarms_start(). Core thread.
 */
enum outcome conditions_start(struct agent *agent, struct error *err);

/**
 * Stop the condition service, leaving the alarms as they are. Call it after all code that publishes
 * conditions has stopped, and before alarms_stop(). Core thread.
 */
void conditions_stop(struct agent *agent);

#endif
