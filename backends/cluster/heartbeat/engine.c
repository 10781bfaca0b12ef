/*
 * The cluster engine for Heartbeat 3. It combines the state reports of the child process
 * noria-heartbeat (watch.h), operators' commands such as standby (commands.h), and the writing of
 * Heartbeat's files (configure.h).
 */
#include "backends/cluster/heartbeat/engine.h"

#include <stdlib.h>

#include "backends/cluster/heartbeat/commands.h"
#include "backends/cluster/heartbeat/compare.h"
#include "backends/cluster/heartbeat/configure.h"
#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/preview.h"
#include "backends/cluster/heartbeat/probe.h"
#include "backends/cluster/heartbeat/watch.h"
#include "base/timer.h"

struct heartbeat {
    struct cluster_host *host;
    struct heartbeat_watch watch;
    struct heartbeat_commands commands;
    struct heartbeat_undo undo;
    struct heartbeat_probe probe;
    struct heartbeat_findings findings;
    /**
     * The next change undoes a commit that an earlier run of the agent left unfinished. Copied from
     * the last struct cluster_review.
     */
    bool interrupted;
    /** The callback of the change in progress. */
    void (*configured)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

static void on_watch_closed(uv_handle_t *handle)
{
    struct heartbeat_watch *watch = handle->data;
    struct heartbeat *heartbeat = watch->arg;
    heartbeat->host->closed(heartbeat->host);
    heartbeat_undo_clear(&heartbeat->undo);
    free(heartbeat);
}

static void on_heard(void *arg)
{
    struct heartbeat *heartbeat = arg;
    heartbeat_probe_follow(&heartbeat->probe);
    heartbeat_commands_follow(&heartbeat->commands);
}

static void *heartbeat_open(struct cluster_host *host)
{
    struct heartbeat *heartbeat = xcalloc(1, sizeof(*heartbeat));
    heartbeat->host = host;
    heartbeat->watch = (struct heartbeat_watch){
        .host = host, .findings = &heartbeat->findings, .heard = on_heard, .arg = heartbeat};
    heartbeat->commands.watch = &heartbeat->watch;
    heartbeat_watch_begin(&heartbeat->watch);
    heartbeat_probe_begin(&heartbeat->probe, &heartbeat->watch);
    return heartbeat;
}

static void heartbeat_command(void *engine, const struct cluster_command *command)
{
    struct heartbeat *heartbeat = engine;
    heartbeat_commands_begin(&heartbeat->commands, command);
}

static void hear(void *engine)
{
    struct heartbeat *heartbeat = engine;
    heartbeat_watch_hear(&heartbeat->watch);
}

static void review(void *engine, const struct cluster_review *review)
{
    struct heartbeat *heartbeat = engine;
    CLEANUP(error_clear) struct error err = {0};
    heartbeat->interrupted = review->interrupted;
    review->done(review->arg,
                 review->guarded ? heartbeat_review(&heartbeat->watch, review->changes,
                                                    review->peers, review->unconfirmed, &err)
                                 : DONE,
                 &err);
}

static bool is_busy(void *engine)
{
    const struct heartbeat *heartbeat = engine;
    return heartbeat_runs(&heartbeat->watch) &&
           (heartbeat->watch.moves || heartbeat_probe_look(&heartbeat->probe).busy);
}

static void on_configured(void *arg, enum outcome outcome, struct error *err)
{
    struct heartbeat *heartbeat = arg;
    heartbeat_probe_resume(&heartbeat->probe);
    heartbeat_watch_refresh(&heartbeat->watch);
    heartbeat->configured(heartbeat->arg, outcome, err);
}

static void configure(void *engine, const struct change_set *changes, bool back,
                      struct cluster_peers peers,
                      void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    struct heartbeat *heartbeat = engine;
    heartbeat->configured = done;
    heartbeat->arg = arg;
    heartbeat_probe_pause(&heartbeat->probe);
    heartbeat_configure(&heartbeat->watch, &heartbeat->undo, changes, peers, back,
                        !back && heartbeat->interrupted, on_configured, heartbeat);
}

static void preview(void *engine, const struct cluster_question *question)
{
    const struct heartbeat *heartbeat = engine;
    heartbeat_preview(&heartbeat->watch, question);
}

static void compare(void *engine, const struct cluster_check *check)
{
    struct heartbeat *heartbeat = engine;
    heartbeat_compare(heartbeat->host->schema, check);
}

static void heartbeat_close(void *engine)
{
    struct heartbeat *heartbeat = engine;
    heartbeat_commands_end(&heartbeat->commands);
    heartbeat_probe_pause(&heartbeat->probe);
    timer_free(heartbeat->probe.due);
    heartbeat_watch_end(&heartbeat->watch, on_watch_closed);
}

const struct cluster_engine heartbeat_engine = {
    .name = "heartbeat",
    .by_files = true,
    .key = HEARTBEAT_FOLDER "/authkeys",
    .open = heartbeat_open,
    .hear = hear,
    .command = heartbeat_command,
    .check = heartbeat_check,
    .review = review,
    .is_busy = is_busy,
    .configure = configure,
    .preview = preview,
    .compare = compare,
    .close = heartbeat_close,
};
