/*
 * Reports of what others have changed in a director's table: lines in the log, the alarms "drift"
 * and "foreign-service", and the counts of the director. Comparisons report (drift.h), and so does
 * each path that finds such a change where it writes for another reason. Core thread.
 */
#ifndef NORIA_IPVS_REPORT_H
#define NORIA_IPVS_REPORT_H

#include "backends/ipvs/kernel/plan.h"

struct ipvs_engine;

/** Room for the text of an alarm. */
#define IPVS_REPORT_SIZE 4096

/** Differences that are reported as one; {0} has none. Of each pair, [1] is of foreign services. */
struct ipvs_report {
    size_t found[2], left[2]; /**< Differences, and those that are not repaired. */
    char text[2][IPVS_REPORT_SIZE];
};

/** Empty a report. */
void ipvs_report_clear(struct ipvs_report *report);

/**
 * Add a difference, and log it.
 * @param foreign It is a service that is not configured.
 * @param repaired The kernel has it as it is wanted again.
 */
void ipvs_report_add(struct ipvs_engine *engine, struct ipvs_report *report, bool foreign,
                     const char *text, bool repaired);

/** Add what an operation repairs, or, by its result, does not. */
void ipvs_report_operation(struct ipvs_engine *engine, struct ipvs_report *report,
                           const struct ipvs_operation *operation);

/**
 * Tell what a comparison of the whole table has found: raise the alarms, or clear them.
 * @param repair Whether the agent was to repair it.
 */
void ipvs_report_comparison(struct ipvs_engine *engine, const struct ipvs_report *report,
                            bool repair);

/** Tell what was found and repaired beside a comparison: raise the alarm, and clear it. */
void ipvs_report_repairs(struct ipvs_engine *engine, const struct ipvs_report *report);

/**
 * Tell which of others' changes were undone by operations that have been run for another reason.
 * @param start The agent has just found the table: that counts as no drift since its start.
 */
void ipvs_report_undone(struct ipvs_engine *engine, const struct ipvs_operations *operations,
                        bool start);

#endif
