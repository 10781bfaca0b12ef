/*
 * The metrics of the agent itself.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "agent/core/agent.h"
#include "agent/datastore/journal.h"
#include "agent/event/alarm_list.h"
#include "agent/event/alarms.h"
#include "agent/metrics/sources.h"
#include "agent/node/metrics.h"
#include "agent/node/shortage.h"
#include "base/clock.h"

#define NANOSECONDS 1e9
#define MICROSECONDS 1e6

static double seconds_of(const struct timeval *time)
{
    return (double)time->tv_sec + (double)time->tv_usec / MICROSECONDS;
}

static double count_descriptors(void)
{
    const int64_t count = shortage_count_descriptors();
    return count < 0 ? METRIC_ABSENT : metric_whole((uint64_t)count);
}

/* Return the resident memory in bytes. The second number in /proc/self/statm gives it in pages. */
static double resident_memory(void)
{
    AUTO_FREE char *text = proc_file_read("/proc/self/statm");
    const char *second = text ? strchr(text, ' ') : NULL;
    if (!second)
        return METRIC_ABSENT;
    return metric_whole(strtoull(second, NULL, 10) * (uint64_t)sysconf(_SC_PAGESIZE));
}

static enum outcome read_agent(struct backend *backend, const struct snapshot *running,
                               struct metric_table *table, struct error *err)
{
    double *row = metric_table_add(table, NULL);
    struct journal_sizes sizes;
    struct rusage usage;
    journal_sizes(backend->agent->journal, &sizes);
    row[0] = (double)clock_restated(backend->agent->started) / NANOSECONDS;
    if (!getrusage(RUSAGE_SELF, &usage))
        row[1] = seconds_of(&usage.ru_utime) + seconds_of(&usage.ru_stime);
    row[2] = resident_memory();
    row[3] = count_descriptors();
    row[4] = metric_whole(running->revision);
    row[5] = metric_whole(running->count);
    row[6] = metric_whole(sizes.journal);
    return DONE;
}

static enum outcome read_backends(struct backend *backend, const struct snapshot *running,
                                  struct metric_table *table, struct error *err)
{
    for (size_t i = 0; i < backend->agent->backend_count; i++) {
        struct backend *one = &backend->agent->backends[i];
        double *row = metric_table_add(table, &one->ops->name);
        uv_mutex_lock(&one->lock);
        row[0] = metric_whole(one->up);
        uv_mutex_unlock(&one->lock);
    }
    return DONE;
}

static enum outcome read_alarms(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, struct error *err)
{
    static const char *const names[] = {
        [ALARM_INDETERMINATE] = "indeterminate",
        [ALARM_WARNING] = "warning",
        [ALARM_MINOR] = "minor",
        [ALARM_MAJOR] = "major",
        [ALARM_CRITICAL] = "critical",
    };
    uint64_t counts[ALARM_CRITICAL + 1] = {0};
    size_t count = 0;
    int64_t changed;
    struct alarm **alarms = alarms_take(backend->agent->alarms, &count, &changed);
    for (size_t i = 0; i < count; i++)
        if (!alarms[i]->cleared)
            counts[alarms[i]->severity]++;
    alarms_give_back(alarms, count);
    for (size_t i = ALARM_INDETERMINATE; i <= ALARM_CRITICAL; i++)
        metric_table_add(table, &names[i])[0] = metric_whole(counts[i]);
    return DONE;
}

static const struct metric agent_metrics[] = {
    {"start-time-seconds", "seconds", METRIC_GAUGE, "When the agent started, since 1970 UTC.",
     false},
    {"cpu-seconds", "seconds", METRIC_COUNTER, "Processor time that the agent has used.", false},
    {"resident-memory-bytes", "bytes", METRIC_GAUGE, "Memory that the agent has.", false},
    {"open-files", NULL, METRIC_GAUGE, "Descriptors that the agent has.", false},
    {"configuration-revision", NULL, METRIC_GAUGE, "Revision of the running configuration.", false},
    {"configuration-entries", NULL, METRIC_GAUGE, "Entries of the running configuration.", false},
    {"journal-bytes", "bytes", METRIC_GAUGE, "Size of the journal.", false},
    {0},
};

static const struct metric backend_metrics[] = {
    {"up", NULL, METRIC_GAUGE, "1 while the backend and its engine work, else 0.", false},
    {0},
};

static const struct metric alarm_metrics[] = {
    {"active", NULL, METRIC_GAUGE, "Alarms that are not cleared.", false},
    {0},
};

const struct metric_source agent_source = {
    .resource = "agent",
    .labels = (const char *const[]){NULL},
    .metrics = agent_metrics,
    .read = read_agent,
};

const struct metric_source agent_backend_source = {
    .resource = "backend",
    .labels = (const char *const[]){"backend", NULL},
    .metrics = backend_metrics,
    .read = read_backends,
};

const struct metric_source agent_alarm_source = {
    .resource = "alarms",
    .labels = (const char *const[]){"severity", NULL},
    .metrics = alarm_metrics,
    .read = read_alarms,
};
