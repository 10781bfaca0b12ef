/*
 * Derives status conditions from the members' readiness reports: whether each service has a ready
 * standby, and which members are in maintenance. The functions are pure. Any thread.
 */
#ifndef NORIA_READINESS_JUDGE_H
#define NORIA_READINESS_JUDGE_H

#include "agent/readiness/report.h"

/** The data path below which readiness_judge() reports all its conditions. */
#define READINESS_TOP "/noria-device-group:device-group"

/** The most services for which a kind of fault is reported. One cause may affect thousands. */
#define READINESS_NAMED_MAX 12

/** The condition_kind.topic of the conditions that readiness_judge_outage() adds. */
#define TOPIC_OUTAGES 1

/** The kind of the alarm about a VRRP instance without a master. */
extern const struct condition_kind *const readiness_no_master;

/** The table of the faults and other conditions that readiness_judge() can report. */
extern const struct condition_table readiness_conditions;

/**
 * Derive faults and other conditions, such as a service without a standby, from the members'
 * readiness reports, and add them to `judgement`.
 */
void readiness_judge(const struct reports *reports, struct judgement *judgement);

/**
 * Add the condition for a service whose outage clock has run out (outage.h).
 * @param foreign The address of a VRRP master outside the group, or NULL.
 */
void readiness_judge_outage(const struct reports *reports, enum service_kind kind, const char *name,
                            bool critical, const char *foreign, struct judgement *judgement);

#endif
