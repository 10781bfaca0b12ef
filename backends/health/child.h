/*
 * Checks that run in the process noria-checks: those that read what servers
 * say, and TLS, HTTP, LDAP and their like with it. That process has no rights on the node.
 *
 * The agent keeps the times. It says which checks are to run now, many in one message, and is told
 * the results the same way. The process is started for the first such check, and again when it
 * ends. What needs rights or files of the node's stays in the agent: firewall marks, other network
 * namespaces, low ports to come from, files with passwords and certificates.
 * Core thread.
 */
#ifndef NORIA_HEALTH_CHILD_H
#define NORIA_HEALTH_CHILD_H

#include <stdbool.h>
#include <stdint.h>

#include "backends/health/io/timers.h"

struct health_child;
struct backend;
struct check_job;
struct probe_wish;

/** How much longer than a check's time-out the agent waits for its result, in nanoseconds. */
#define CHILD_PATIENCE HEALTH_SECOND

/** After a lost run the next one comes this soon, however seldom the check runs. */
#define CHILD_AGAIN HEALTH_SECOND

/**
 * A result that changes nothing may come so late, in nanoseconds, and no later than such a part of
 * the interval: so one message has many.
 */
#define CHILD_LATE_MAX (50 * HEALTH_MS)
#define CHILD_LATE_PART 20

/** A check that runs in the child; a part of its probe. {0}: it does not. */
struct child_check {
    uint32_t number; /**< 0: none. */
    uint32_t run;    /**< Of the last run. */
    uint32_t known;  /**< The process that knows the check, by child.c's count. */
    bool running;
    bool awaited; /**< The next result may change a check result, whatever it is. The probe's. */
    bool lost;    /**< The last run ended for want of the process, and says nothing. */
    uint64_t latency; /**< Of the run whose result is being told, in nanoseconds; else 0. */
    struct health_child *child;
    struct check_job *job;
    uint64_t interval;  /**< Between its runs, in nanoseconds. */
    const char *config; /**< The checker's container as XML. Borrowed. */
};

/** Begin; starts no process yet. @return NULL for want of memory. */
struct health_child *health_child_new(struct backend *backend);

/** End the process; no check may be left. NULL is legal. */
void health_child_free(struct health_child *child);

/** Whether a check reads what servers say, and needs neither rights nor files. */
bool health_child_may_run(const struct probe_wish *wish);

/**
 * Have a check run in the child.
 * @param interval Between its runs, in nanoseconds.
 * @param config The checker's container as XML, as long as the check is there.
 * @return false for want of memory: it has to run in the agent.
 */
bool health_child_add(struct health_child *child, struct child_check *check, struct check_job *job,
                      uint64_t interval, const char *config);

/** Forget a check that does not run. Nothing happens if it was not added. */
void health_child_remove(struct child_check *check);

/** Begin a run. It ends by job->runner->ended(), later. */
void health_child_start(struct child_check *check);

/** End a run without a result. */
void health_child_cancel(struct child_check *check);

/** End a run whose result did not come. */
void health_child_lost(struct child_check *check);

#endif
