/*
 * The judge of the members' reports: whether each service has a ready standby, and who is in
 * maintenance. Pure; any thread.
 */
#ifndef NORIA_READINESS_JUDGE_H
#define NORIA_READINESS_JUDGE_H

#include "agent/readiness/report.h"

/** The scope of its judgements. */
#define READINESS_TOP "/noria-device-group:device-group"

/** The kinds of conditions. */
extern const struct condition_table readiness_conditions;

/** Judge the reports. */
void readiness_judge(const struct reports *reports, struct judgement *judgement);

#endif
