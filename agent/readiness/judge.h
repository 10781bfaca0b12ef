/*
 * Derives status conditions from the members' readiness reports: whether each service has a ready
 * standby, and which members are in maintenance. The function is pure. Any thread.
 */
#ifndef NORIA_READINESS_JUDGE_H
#define NORIA_READINESS_JUDGE_H

#include "agent/readiness/report.h"

/** The data path below which readiness_judge() reports all its conditions. */
#define READINESS_TOP "/noria-device-group:device-group"

/** The table of the faults and other conditions that readiness_judge() can report. */
extern const struct condition_table readiness_conditions;

/**
 * Derive faults and other conditions, such as a service without a standby, from the members'
 * readiness reports, and add them to `judgement`.
 */
void readiness_judge(const struct reports *reports, struct judgement *judgement);

#endif
