/*
 * Reports changes that others have made to a director's table: in the log, by the alarms "drift"
 * and "foreign-service", and in the director's counters. The drift checks (drift.h) use it, and so
 * does any code that finds such a change while writing for another reason. Core thread.
 */
#ifndef NORIA_IPVS_REPORT_H
#define NORIA_IPVS_REPORT_H

#include "backends/ipvs/kernel/plan.h"

struct ipvs_engine;

/** The buffer size for the text of an alarm. */
#define IPVS_REPORT_SIZE 4096

/**
 * Differences that are reported together. {0} is empty. In each array, [0] is for configured
 * services and [1] for foreign ones.
 */
struct ipvs_report {
    /** How many differences were found, and how many are not repaired. */
    size_t found[2], left[2];
    char text[2][IPVS_REPORT_SIZE];
};

/** Empty a report. */
void ipvs_report_clear(struct ipvs_report *report);

/**
 * Add a difference to a report, and log it.
 * @param foreign The difference is a service that is not configured.
 * @param repaired The kernel matches the configuration again.
 */
void ipvs_report_add(struct ipvs_engine *engine, struct ipvs_report *report, bool foreign,
                     const char *text, bool repaired);

/**
 * Add to a report the difference that an IPVS operation was meant to repair. The operation's result
 * determines whether it is reported as repaired.
 */
void ipvs_report_operation(struct ipvs_engine *engine, struct ipvs_report *report,
                           const struct ipvs_operation *operation);

/**
 * Publish the result of comparing the whole table: raise or clear the alarms.
 * @param repair Whether the agent was meant to repair the differences.
 */
void ipvs_report_comparison(struct ipvs_engine *engine, const struct ipvs_report *report,
                            bool repair);

/**
 * Publish differences that were found and repaired outside the periodic comparison. The drift alarm
 * is raised, and then cleared at once.
 */
void ipvs_report_repairs(struct ipvs_engine *engine, const struct ipvs_report *report);

/**
 * Report changes by others (drift) that were undone as a side effect of operations that ran for
 * another reason.
 * @param start This is the agent's first look at the table, so the drift counters are not
 *     increased.
 */
void ipvs_report_undone(struct ipvs_engine *engine, const struct ipvs_operations *operations,
                        bool start);

#endif
