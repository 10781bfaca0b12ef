#include "backends/ipvs/director/report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "backends/ipvs/director/directors.h"
#include "backends/ipvs/kernel/area.h"
#include "backends/ipvs/model/difference.h"
#include "base/clock.h"

#define TOLD_IN_ALARM 10 /* The maximum number of differences that an alarm names. */
#define TOLD_IN_LOG 100  /* The maximum number of differences of one report that are logged. */

void ipvs_report_clear(struct ipvs_report *report)
{
    memset(report->found, 0, sizeof report->found);
    memset(report->left, 0, sizeof report->left);
    report->text[0][0] = report->text[1][0] = '\0';
}

void ipvs_report_add(struct ipvs_engine *engine, struct ipvs_report *report, bool foreign,
                     const char *text, bool repaired)
{
    size_t number = report->found[foreign]++;
    char *all = report->text[foreign];
    size_t length = strlen(all);
    if (!repaired)
        report->left[foreign]++;
    if (number >= TOLD_IN_LOG)
        return;
    log_warning(AREA_IPVS, "drift on director %s: %s%s", engine->name, text,
                repaired ? " (repaired)" : "");
    if (number < TOLD_IN_ALARM)
        snprintf(all + length, IPVS_REPORT_SIZE - length, "%s%s", number ? "; " : "", text);
}

/* Return whether the operation undoes a weight of 0, which somebody has set to drain a server. */
static bool was_drained(const struct ipvs_operation *operation)
{
    return operation->verb == IPVS_EDIT && ipvs_on_destination(operation) &&
           !operation->old_destination->weight && operation->destination->weight;
}

void ipvs_report_operation(struct ipvs_engine *engine, struct ipvs_report *report,
                           const struct ipvs_operation *operation)
{
    char difference[IPVS_DIFFERENCE_SIZE], text[IPVS_DIFFERENCE_SIZE + 96];
    snprintf(text, sizeof text, "%s%s", ipvs_difference_text(operation, difference),
             was_drained(operation) ? " (to drain it, give the order drain, or configure weight 0)"
                                    : "");
    ipvs_report_add(engine, report, !operation->service, text, operation->result == 0);
    if (operation->result > 0 && report->found[!operation->service] <= TOLD_IN_LOG)
        log_warning(AREA_IPVS, "the kernel does not take the repair on director %s: %s",
                    engine->name, strerrordesc_np(operation->result));
}

/*
 * Raise the alarm for the differences in a report, and clear it again if all are repaired.
 * @param stays Earlier differences remain, so the alarm is not cleared.
 */
static void tell(struct ipvs_engine *engine, const struct ipvs_report *report, bool foreign,
                 bool repair, bool stays)
{
    const size_t found = report->found[foreign];
    struct ipvs_observation observation = {
        .topic = foreign ? IPVS_TOPIC_FOREIGN : IPVS_TOPIC_DRIFT,
        .director = engine->name,
        .drift = {.text = report->text[foreign],
                  .count = found,
                  .untold = found > TOLD_IN_ALARM ? found - TOLD_IN_ALARM : 0,
                  .repaired = found && !report->left[foreign],
                  .repairs = repair}};
    if (found)
        ipvs_directors_report(engine->directors, &observation);
    observation.drift.count = 0;
    if (!report->left[foreign] && !stays)
        ipvs_directors_report(engine->directors, &observation);
}

static void add_counts(struct ipvs_engine *engine, const struct ipvs_report *report,
                       bool comparison)
{
    struct ipvs_drift_counts *counts = &engine->drift_counts;
    size_t found = report->found[0] + report->found[1], left = report->left[0] + report->left[1];
    uv_mutex_lock(&engine->lock);
    counts->drifts += found;
    counts->repairs += found - left;
    if (comparison) {
        counts->last = clock_now();
        counts->comparisons++;
        counts->differences = (uint32_t)left;
    }
    uv_mutex_unlock(&engine->lock);
}

/* Return whether the last comparison has left differences unrepaired. */
static bool has_differences(struct ipvs_engine *engine)
{
    uv_mutex_lock(&engine->lock);
    bool any = engine->drift_counts.differences;
    uv_mutex_unlock(&engine->lock);
    return any;
}

void ipvs_report_comparison(struct ipvs_engine *engine, const struct ipvs_report *report,
                            bool repair)
{
    add_counts(engine, report, true);
    tell(engine, report, false, repair, false);
    tell(engine, report, true, repair, false);
}

void ipvs_report_repairs(struct ipvs_engine *engine, const struct ipvs_report *report)
{
    add_counts(engine, report, false);
    tell(engine, report, false, true, has_differences(engine));
}

void ipvs_report_undone(struct ipvs_engine *engine, const struct ipvs_operations *operations,
                        bool start)
{
    struct ipvs_report *report = NULL;
    for (size_t i = 0; i < operations->count; i++) {
        const struct ipvs_operation *operation = &operations->list[i];
        if (!operation->undoes || !operation->service || operation->result != 0)
            continue;
        if (!report)
            report = xcalloc(1, sizeof *report);
        ipvs_report_operation(engine, report, operation);
    }
    if (!report)
        return;
    if (!start)
        add_counts(engine, report, false);
    tell(engine, report, false, true, has_differences(engine));
    free(report);
}
