/*
 * The conditions that currently hold. Judges publish their judgements (judgement.h) here, and the
 * core does the rest: it waits for delays, raises and clears alarms, detects stale observations,
 * and computes the node's status.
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
 * Publish a judgement. Before this function returns, it raises the alarms that are due and clears
 * those whose condition is over, even if an earlier run of the agent raised them.
 * @param scope An instance path. All resources and objects of the judgement are at or below it.
 * @param judgement The function frees it, as judgement_free() does.
 */
void conditions_publish(struct agent *agent, const char *scope, struct judgement *judgement);

/**
 * Report that an object was deleted. This drops all of a table's judgements at or below the object,
 * and clears their alarms. It walks all judgements, so if there are very many scopes, publish an
 * empty judgement instead.
 */
void conditions_forget(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Report that a judge has published all its scopes since the agent started. This clears the
 * remaining alarms of the table's kinds that an earlier run of the agent has left at or below a
 * resource. A judge whose scopes are all configured objects need not call this.
 */
void conditions_settle(struct agent *agent, const struct condition_table *table,
                       const char *resource);

/**
 * Whether the alarm of a condition is active, perhaps from before the agent's last start. A judge
 * can use this to remember what an engine reports only once, such as a split brain.
 * @param qualifier May be NULL.
 * @param impacted If not NULL, this must also be one of the alarm's impacted resources.
 */
bool condition_has_alarm(struct agent *agent, const struct condition_kind *kind,
                         const char *resource, const char *qualifier, const char *impacted);

/**
 * Publish a judgement with one condition or none. This is for a part of the agent that learns of
 * one fault at a time. The kind, resource and qualifier together form the scope.
 * @param qualifier May be NULL.
 * @param judgement Has no condition if the fault is over. The function frees it.
 * @param over The text with which the alarm clears, or NULL for the kind's default text.
 */
void conditions_publish_one(struct agent *agent, const struct condition_kind *kind,
                            const char *resource, const char *qualifier,
                            struct judgement *judgement, const char *over);

/**
 * Start the condition service, and set agent->conditions. Call it after alarms_start(). Core
 * thread.
 */
enum outcome conditions_start(struct agent *agent, struct error *err);

/**
 * Stop the condition service, leaving the alarms as they are. Call it after all judges have
 * stopped, and before alarms_stop(). Core thread.
 */
void conditions_stop(struct agent *agent);

#endif
