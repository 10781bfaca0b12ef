/*
 * Derives conditions from the members' readiness reports: whether each service has a ready standby,
 * and which members are in maintenance. The judge is pure. Any thread.
 */
#ifndef NORIA_READINESS_JUDGE_H
#define NORIA_READINESS_JUDGE_H

#include "agent/readiness/report.h"

/** The path under which all conditions of this judge lie. */
#define READINESS_TOP "/noria-device-group:device-group"

/** The kinds of conditions. */
extern const struct condition_table readiness_conditions;

/** Add the conditions that follow from the members' reports to the judgement. */
void readiness_judge(const struct reports *reports, struct judgement *judgement);

#endif
