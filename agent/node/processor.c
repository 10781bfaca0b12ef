/*
 * Metrics of processors and memory, and of how long tasks waited for them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/node/metrics.h"
#include "base/array.h"
#include "base/string_match.h"

#define KIB 1024
#define MICROSECONDS 1e6

/* Read a file that holds one number. Return METRIC_ABSENT on failure. */
static double read_number(const char *path)
{
    AUTO_FREE char *text = proc_file_read(path);
    char *end = text;
    unsigned long long number = text ? strtoull(text, &end, 10) : 0;
    return end != text ? metric_whole(number) : METRIC_ABSENT;
}

static double boot_time(void)
{
    AUTO_FREE char *text = proc_file_read("/proc/stat");
    const char *line = text ? strstr(text, "\nbtime ") : NULL;
    return line ? metric_whole(strtoull(line + 7, NULL, 10)) : METRIC_ABSENT;
}

/* Columns of /proc/net/stat/nf_conntrack; the kernel names them in its first line. */
enum { CONNTRACK_INSERT_FAILED = 9, CONNTRACK_DROP = 10, CONNTRACK_EARLY_DROP = 11 };

/*
 * Sum up the connections that the conntrack table had no room for. The file has one line per
 * processor, in hexadecimal.
 */
static void read_conntrack_losses(double *refused, double *dropped)
{
    char *text = proc_file_read("/proc/net/stat/nf_conntrack"), *rest = text, *line;
    strsep(&rest, "\n");
    while (rest && (line = strsep(&rest, "\n")) && *line) {
        uint64_t values[CONNTRACK_EARLY_DROP + 1] = {0};
        for (size_t i = 0; i <= CONNTRACK_EARLY_DROP; i++)
            values[i] = strtoull(line, &line, 16);
        *refused = (isnan(*refused) ? 0 : *refused) +
                   metric_whole(values[CONNTRACK_INSERT_FAILED] + values[CONNTRACK_DROP]);
        *dropped = (isnan(*dropped) ? 0 : *dropped) + metric_whole(values[CONNTRACK_EARLY_DROP]);
    }
    free(text);
}

static enum outcome read_node(struct backend *backend, const struct snapshot *running,
                              struct metric_table *table, struct error *err)
{
    double *row = metric_table_add(table, NULL);
    double load[3];
    for (int i = 0, count = getloadavg(load, 3); i < count; i++)
        row[i] = load[i];
    row[3] = metric_whole((uint64_t)sysconf(_SC_NPROCESSORS_ONLN));
    row[4] = boot_time();
    row[5] = read_number("/proc/sys/net/netfilter/nf_conntrack_count");
    row[6] = read_number("/proc/sys/net/netfilter/nf_conntrack_max");
    read_conntrack_losses(&row[7], &row[8]);
    return DONE;
}

/*
 * Read the time per mode from the first line of /proc/stat, which sums the ticks of all processors.
 */
static enum outcome read_cpu(struct backend *backend, const struct snapshot *running,
                             struct metric_table *table, struct error *err)
{
    static const char *const modes[] = {"user",   "nice", "system",  "idle",
                                        "iowait", "irq",  "softirq", "steal"};
    AUTO_FREE char *text = proc_file_read("/proc/stat");
    double ticks = (double)sysconf(_SC_CLK_TCK);
    char *at = text && starts_with(text, "cpu ") ? text + 4 : NULL;
    for (size_t i = 0; at && i < COUNT(modes); i++) {
        double *row = metric_table_add(table, &modes[i]);
        row[0] = (double)strtoull(at, &at, 10) / ticks;
    }
    return DONE;
}

static enum outcome read_memory(struct backend *backend, const struct snapshot *running,
                                struct metric_table *table, struct error *err)
{
    static const char *const names[] = {
        "\nMemTotal:", "\nMemAvailable:", "\nMemFree:", "\nBuffers:",
        "\nCached:",   "\nSwapTotal:",    "\nSwapFree:"};
    AUTO_FREE char *text = proc_file_read("/proc/meminfo");
    double *row = text ? metric_table_add(table, NULL) : NULL;
    for (size_t i = 0; row && i < COUNT(names); i++) {
        /* The first line has no newline before it. */
        const char *name = i ? names[i] : names[i] + 1, *line = strstr(text, name);
        if (line)
            row[i] = metric_whole(strtoull(line + strlen(name), NULL, 10) * KIB);
    }
    return DONE;
}

/*
 * Return the total in seconds from a line like "some avg10=0.00 avg60=0.00 avg300=0.00 total=123".
 * kind selects the line: "some" or "full".
 */
static double pressure_total(const char *text, const char *kind)
{
    const char *line = strstr(text, kind), *total = line ? strstr(line, "total=") : NULL;
    return total ? ((double)strtoull(total + 6, NULL, 10) / MICROSECONDS) : METRIC_ABSENT;
}

static enum outcome read_pressure(struct backend *backend, const struct snapshot *running,
                                  struct metric_table *table, struct error *err)
{
    static const char *const kinds[] = {"cpu", "memory", "io"};
    for (size_t i = 0; i < COUNT(kinds); i++) {
        char path[32];
        snprintf(path, sizeof(path), "/proc/pressure/%s", kinds[i]);
        AUTO_FREE char *text = proc_file_read(path);
        double *row = text ? metric_table_add(table, &kinds[i]) : NULL;
        if (row) {
            row[0] = pressure_total(text, "some ");
            row[1] = pressure_total(text, "full ");
        }
    }
    return DONE;
}

static const struct metric node_metrics[] = {
    {"load1", NULL, METRIC_GAUGE, "Load average of a minute.", false},
    {"load5", NULL, METRIC_GAUGE, "Load average of 5 minutes.", false},
    {"load15", NULL, METRIC_GAUGE, "Load average of 15 minutes.", false},
    {"processors", NULL, METRIC_GAUGE, "Processors that are online.", false},
    {"boot-time-seconds", "seconds", METRIC_GAUGE, "When the node started, since 1970 UTC.", false},
    {"conntrack-entries", NULL, METRIC_GAUGE, "Connections in the table of conntrack.", false},
    {"conntrack-entries-limit", NULL, METRIC_GAUGE, "Room in the table of conntrack.", false},
    {"conntrack-failures", NULL, METRIC_COUNTER,
     "Packets dropped as their connection could not be put into the table.", false},
    {"conntrack-early-drops", NULL, METRIC_COUNTER,
     "Connections that were forgotten early to make room for others.", false},
    {0},
};

static const struct metric cpu_metrics[] = {
    {"seconds", "seconds", METRIC_COUNTER, "Time of all processors by what they did.", false},
    {0},
};

static const struct metric memory_metrics[] = {
    {"total-bytes", "bytes", METRIC_GAUGE, "Memory of the node.", false},
    {"available-bytes", "bytes", METRIC_GAUGE, "Memory that programs can have without swapping.",
     false},
    {"free-bytes", "bytes", METRIC_GAUGE, "Memory that nothing uses.", false},
    {"buffers-bytes", "bytes", METRIC_GAUGE, "Memory for buffers of block devices.", false},
    {"cached-bytes", "bytes", METRIC_GAUGE, "Memory for the content of files.", false},
    {"swap-total-bytes", "bytes", METRIC_GAUGE, "Swap space.", false},
    {"swap-free-bytes", "bytes", METRIC_GAUGE, "Swap space that is free.", false},
    {0},
};

static const struct metric pressure_metrics[] = {
    {"waiting-seconds", "seconds", METRIC_COUNTER, "Time in which some tasks waited for it.",
     false},
    {"stalled-seconds", "seconds", METRIC_COUNTER, "Time in which all tasks waited for it.", false},
    {0},
};

const struct metric_source node_source = {
    .resource = "node",
    .labels = (const char *const[]){NULL},
    .metrics = node_metrics,
    .read = read_node,
};

const struct metric_source node_cpu_source = {
    .resource = "node-cpu",
    .labels = (const char *const[]){"mode", NULL},
    .metrics = cpu_metrics,
    .read = read_cpu,
};

const struct metric_source node_memory_source = {
    .resource = "node-memory",
    .labels = (const char *const[]){NULL},
    .metrics = memory_metrics,
    .read = read_memory,
};

const struct metric_source node_pressure_source = {
    .resource = "node-pressure",
    .labels = (const char *const[]){"resource", NULL},
    .metrics = pressure_metrics,
    .read = read_pressure,
};
