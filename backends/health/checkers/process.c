/*
 * Processes of this node that are counted.
 *
 * /proc is read by a helper thread of the event loop, once for all checks that wait: one thread at
 * most, whatever their number.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "backends/health/checkers/checkers.h"
#include "backends/health/model/tracked.h"
#include "base/array.h"
#include "base/stall.h"

/* So much of a command line is looked at. */
#define LINE_MAX_READ 16384

/* One check. */
struct counted {
    struct tracked_process wanted;
    uint32_t quorum, quorum_max;
    int32_t weight;
    bool reverse;
};

/* A run that waits for its list of processes. */
struct process_run {
    struct check_job *job;
    LIST_ENTRY(process_run) link;
};

struct process_entry {
    char name[17];
    char *line;
    size_t size;
};

/* What all of them share. */
struct scanner {
    uv_loop_t *loop;
    uv_work_t work;
    bool busy, ended;
    LIST_HEAD(, process_run) waiting, served; /* served: by the list that is being made */
    /* The list; the helper thread's while busy. */
    struct process_entry *entries;
    size_t count, room;
    int error; /* an errno: why it is not whole */
};

/* The helper thread. */

/* Of a process that has ended meanwhile, there is nothing. */
static size_t read_file(struct scanner *scanner, const char *pid, const char *name, char *to,
                        size_t room)
{
    char path[300];
    snprintf(path, sizeof(path), "/proc/%s/%s", pid, name);
    AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 && (errno == EMFILE || errno == ENFILE || errno == ENOMEM))
        scanner->error = errno;
    ssize_t size = fd < 0 ? 0 : read(fd, to, room);
    return size > 0 ? (size_t)size : 0;
}

static void add_process(struct scanner *scanner, const char *pid, char *line)
{
    struct process_entry entry = {.size = read_file(scanner, pid, "cmdline", line, LINE_MAX_READ)};
    if (!entry.size)
        return;
    read_file(scanner, pid, "comm", entry.name, sizeof(entry.name) - 1);
    entry.name[strcspn(entry.name, "\n")] = '\0';
    entry.line = xmemdup(line, entry.size);
    ARRAY_APPEND(scanner->entries, scanner->count, scanner->room, entry);
}

static void scan(uv_work_t *work)
{
    struct scanner *scanner = work->data;
    AUTO_FREE char *line = xmalloc(LINE_MAX_READ);
    AUTO_CLOSEDIR DIR *folder = opendir("/proc");
    scanner->error = folder ? 0 : errno;
    stall_work_begin("process check");
    for (const struct dirent *entry; folder && (entry = readdir(folder));)
        if (isdigit((unsigned char)*entry->d_name))
            add_process(scanner, entry->d_name, line);
    stall_work_end();
}

/* The core thread. */

static void clear(struct scanner *scanner)
{
    for (size_t i = 0; i < scanner->count; i++)
        free(scanner->entries[i].line);
    scanner->count = 0;
}

static void free_scanner(struct scanner *scanner)
{
    clear(scanner);
    free(scanner->entries);
    free(scanner);
}

static void judge(struct check_job *job, uint32_t found)
{
    const struct counted *counted = job->parameters;
    bool right = found >= counted->quorum && found <= counted->quorum_max;
    if (!counted->weight) {
        if (right != counted->reverse)
            check_pass(job);
        else
            check_fail(job, "%u processes %s run", found, counted->wanted.command);
        return;
    }
    int32_t weight = counted->reverse ? -counted->weight : counted->weight;
    check_end_adjust(job, right == (weight > 0) ? weight : 0);
}

static void serve(const struct scanner *scanner, struct check_job *job)
{
    const struct counted *counted = job->parameters;
    uint32_t found = 0;
    if (scanner->error) {
        check_end(job, CHECK_UNABLE, CHECK_WEIGHT_NONE, "the processes cannot be counted: %s",
                  strerror(scanner->error));
        return;
    }
    for (size_t i = 0; i < scanner->count; i++) {
        const struct process_entry *entry = &scanner->entries[i];
        found += tracked_process_is(&counted->wanted, entry->name, entry->line, entry->size);
    }
    judge(job, found);
}

static void begin_scan(struct scanner *scanner);

static void scanned(uv_work_t *work, int status)
{
    struct scanner *scanner = work->data;
    scanner->busy = false;
    if (scanner->ended) {
        free_scanner(scanner);
        return;
    }
    for (struct process_run *run; (run = LIST_FIRST(&scanner->served));) {
        LIST_REMOVE(run, link);
        serve(scanner, run->job);
    }
    clear(scanner);
    begin_scan(scanner);
}

/* Those that came while a list was made get the next one, so that it is never older than they. */
static void begin_scan(struct scanner *scanner)
{
    if (scanner->busy || LIST_EMPTY(&scanner->waiting))
        return;
    for (struct process_run *run; (run = LIST_FIRST(&scanner->waiting));) {
        LIST_REMOVE(run, link);
        LIST_INSERT_HEAD(&scanner->served, run, link);
    }
    scanner->work.data = scanner;
    scanner->busy = !uv_queue_work(scanner->loop, &scanner->work, scan, scanned);
}

static void *scanner_begin(struct health_poller *poller, uv_loop_t *loop)
{
    struct scanner *scanner = xcalloc(1, sizeof(*scanner));
    scanner->loop = loop;
    return scanner;
}

static void scanner_end(void *shared)
{
    struct scanner *scanner = shared;
    scanner->ended = true;
    if (!scanner->busy)
        free_scanner(scanner);
}

static void process_start(struct check_job *job)
{
    struct scanner *scanner = job->shared;
    struct process_run *run = job->state;
    run->job = job;
    job->phase = "processes are counted";
    LIST_INSERT_HEAD(&scanner->waiting, run, link);
    begin_scan(scanner);
}

static void process_cancel(struct check_job *job)
{
    struct process_run *run = job->state;
    LIST_REMOVE(run, link);
}

static void process_free(void *parameters)
{
    struct counted *counted = parameters;
    for (size_t i = 0; i < counted->wanted.count; i++)
        free(counted->wanted.parameters[i]);
    free(counted->wanted.parameters);
    free(counted->wanted.command);
    free(counted);
}

static enum outcome process_parse(const struct lyd_node *config, struct check_target *target,
                                  void **parameters, struct error *err)
{
    const char *match = leaf_value(config, "parameter-match");
    struct counted *counted = *parameters = xcalloc(1, sizeof(*counted));
    counted->wanted.command = xstrdup(leaf_value(config, "command"));
    counted->wanted.match = !strcmp(match, "exact")     ? TRACKED_EXACT
                            : !strcmp(match, "initial") ? TRACKED_INITIAL
                                                        : TRACKED_PARTIAL;
    counted->quorum = leaf_number(config, "quorum");
    counted->quorum_max = leaf_number_or(config, "quorum-max", UINT32_MAX);
    counted->weight = (int32_t)strtol(leaf_value(config, "weight"), NULL, 10);
    counted->reverse = leaf_flag(config, "reverse");
    counted->wanted.parameters = xcalloc(lookup_count(config, "parameter"), sizeof(char *));
    CHILDREN(config, "parameter", parameter)
        counted->wanted.parameters[counted->wanted.count++] = xstrdup(lyd_get_value(parameter));
    return DONE;
}

const struct checker process_checker = {
    .name = "process",
    .in_agent = true,
    .state = sizeof(struct process_run),
    .portless = true,
    .begin = scanner_begin,
    .end = scanner_end,
    .parse = process_parse,
    .free_parameters = process_free,
    .start = process_start,
    .cancel = process_cancel,
};
