/*
 * What probe.c, which runs probes, shares with probe_table.c, which makes and frees them. Core
 * thread.
 *
 * There may be tens of thousands of probes, and most of them are idle. So equal settings exist
 * once, and a probe usually has the state of a run only while it runs.
 */
#ifndef NORIA_HEALTH_PROBE_INTERNAL_H
#define NORIA_HEALTH_PROBE_INTERNAL_H

#include <sys/queue.h>

#include "backends/health/child.h"
#include "backends/health/engine.h"
#include "backends/health/probe.h"
#include "backends/health/source.h"

/** The number of configured names and addresses in struct probe_wish. */
#define PROBE_NAMES 5

/** All that describes a probe, except the address of its server. The probes hold references. */
struct probe_settings {
    struct hash_link link; /**< In engine->probe_settings. It must be the first member. */
    struct health_engine *engine;
    unsigned refs;
    const struct checker *checker;
    struct check_target target; /**< Its `address` is that of any of the probes. */
    struct probe_timing timing;
    /** The names of struct probe_wish, if the key has them, and otherwise NULL. They lie in `key`.
     */
    const char *names[PROBE_NAMES];
    const char *xml; /**< The check's container. It lies in `key`. */
    size_t key_size;
    char key[];
};

/** What a checker works with. */
struct probe_run {
    struct check_job job; /**< It must be the first member. It owns `parameters`. */
    struct health_probe *probe;
    struct check_target target;
    /** A copy of the check's configuration, if it may have to be parsed again. Owned. */
    struct lyd_node *config;
    bool unparsed;           /**< That configuration lacks a file or a user, or has a new secret. */
    struct tls_files *files; /**< Owned, or NULL. */
    struct virtual_way *way; /**< Owned. NULL if the check goes straight to its server. */
    uint64_t started;
    struct probe_run *next_ended; /**< In engine->ended_runs. */
    max_align_t state[];          /**< The checker's. */
};

struct health_probe {
    struct hash_link link; /**< In engine->probes. It must be the first member. */
    struct probe_settings *settings;
    /** Owned. NULL between runs, unless it holds something for the next run. */
    struct probe_run *run;
    struct health_timer timer; /**< Until the next run; while running, until its time-out. */
    union socket_address address;
    unsigned refs;
    struct answered_source answered;
    struct child_check child; /**< Its number is 0 if the check runs in this process. */
    LIST_HEAD(, probe_subscriber) subscribers;
    STAILQ_ENTRY(health_probe) in_queue; /**< In engine->queue, while too many run. */
    enum { PROBE_FREE, PROBE_WAITS, PROBE_ADMITTED } turn;
    bool running;
    bool decided; /**< A run has passed or failed. */
    bool unable;  /**< The last run could not be begun. */
    uint64_t due;
    uint64_t known_at; /**< The moment that the last result describes. */
    struct probe_status status;
};

/** Prepare the timer and the results of a new probe. */
void probe_init(struct health_probe *probe);

/** Give a probe a new `run`, which has no parameters. */
void probe_begin_run(struct health_probe *probe);

/** Have noria-checks run a probe whose configuration has been parsed, if it may run there. */
void probe_move_to_child(struct health_probe *probe, const struct lyd_node *config);

/** Whether a run holds parameters or anything else that the next run needs. */
static inline bool probe_run_lasts(const struct probe_run *run)
{
    return run->job.parameters || run->config || run->files || run->way;
}

/** Return whether a checker's library is installed. If not, `missing` says what to install. */
bool probe_has_library(const struct checker *checker, char missing[CHECK_ERROR_SIZE]);

#endif
