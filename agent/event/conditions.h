/*
 * The conditions that stand now. Judges publish their judgements (judgement.h) here, and the core
 * does the rest: it waits for delays, raises and clears alarms, notices old observations, and makes
 * the node's status.
 *
 * A judgement has a scope: an instance path. It replaces the previous judgement with the same
 * table, topic and scope. Scopes of one table and topic do not overlap. A scope is as small as an
 * observation is, so that a change costs what it changes.
 *
 * Any thread. Without the service (unit tests) nothing happens.
 */
#ifndef NORIA_EVENT_CONDITIONS_H
#define NORIA_EVENT_CONDITIONS_H

#include "agent/event/judgement.h"
#include "base/outcome.h"

struct agent;

/**
 * Publish a judgement. Alarms that are due are raised before this returns, and those that are over
 * are cleared, also if an earlier run of the agent has raised them.
 * @param scope All its resources and objects are at or below this path.
 * @param judgement Freed, as by judgement_free().
 */
void conditions_publish(struct agent *agent, const char *scope, struct judgement *judgement);

/**
 * An object was deleted: drop all judgements of a table at or below it, and clear their alarms.
 * This walks all judgements. Where scopes are very many, publish an empty judgement instead.
 */
void conditions_forget(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Say that all scopes of a table have been published since the start. Clears the remaining alarms
 * of its kinds that an earlier run of the agent has left at or below a resource. A judge whose
 * scopes are all configured objects does not need this.
 */
void conditions_settle(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Whether the alarm of a condition is active, perhaps since before the start. It is the memory of
 * what an engine reports only once, as a split brain.
 * @param qualifier May be NULL.
 * @param impacted Only if the alarm stands for this resource, too; NULL: in any case.
 */
bool condition_has_alarm(struct agent *agent, const struct condition_kind *kind,
                         const char *resource, const char *qualifier, const char *impacted);

/**
 * Publish a judgement of a single condition, or of none, for a part that learns of one fault at a
 * time. The scope is the kind with that resource and qualifier.
 * @param qualifier May be NULL.
 * @param judgement Has no condition if the fault is over. Freed.
 * @param over The text with which the alarm clears; NULL: that of the kind.
 */
void conditions_publish_one(struct agent *agent, const struct condition_kind *kind,
                            const char *resource, const char *qualifier,
                            struct judgement *judgement, const char *over);

/** Begin, after the alarms. Sets agent->conditions. Core thread. */
enum outcome conditions_start(struct agent *agent, struct error *err);

/** End, after all judges and before the alarms, which stay as they are. Core thread. */
void conditions_stop(struct agent *agent);

#endif
