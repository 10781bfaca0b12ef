/*
 * Restores corosync's files, and then either stops pacemaker and corosync, or makes corosync reload
 * the files.
 */
#include "backends/cluster/pacemaker/nodes_undo.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/program/command.h"
#include "backends/cluster/model/later.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/model/service.h"
#include "base/file.h"

/* This file exists for as long as corosync runs. */
#define COROSYNC_PID "/run/corosync.pid"

#define LIMIT_MS 60000

/*
 * The stop command is retried, because a daemon that has just started does not accept commands yet.
 * The retries must also outlast pacemaker's first election, which takes 20 s (dc-deadtime):
 * pacemaker does not exit before that.
 */
#define AGAIN_MS 250
#define TRIES (LIMIT_MS / AGAIN_MS)

/*
 * The wait before the first stop command. pacemakerd signals its controller only once, and a
 * controller that has only just been forked loses that signal. Pacemaker would then never exit.
 */
#define SETTLE_MS 2000

struct undoing {
    bool stops, reloads; /* what is to be done with the cluster */
    uv_loop_t *loop;
    struct program **manager;
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
    size_t step;
    unsigned tries;
};

void nodes_undo_note(struct nodes_undo *undo)
{
    nodes_undo_clear(undo);
    undo->conf = generated_file_save(NODES_FOLDER "/" NODES_CONF);
    undo->key = generated_file_save(NODES_FOLDER "/" NODES_KEY);
    undo->kept = generated_file_save(NODES_FOLDER "/" NODES_KEPT);
}

void nodes_undo_clear(struct nodes_undo *undo)
{
    free(undo->conf.data);
    free(undo->key.data);
    free(undo->kept.data);
    *undo = (struct nodes_undo){0};
}

static enum outcome put_all_back(const struct nodes_undo *undo, struct error *err)
{
    if (generated_file_restore(NODES_FOLDER "/" NODES_CONF, &undo->conf) &&
        generated_file_restore(NODES_FOLDER "/" NODES_KEY, &undo->key) &&
        generated_file_restore(NODES_FOLDER "/" NODES_KEPT, &undo->kept))
        return DONE;
    int error = errno;
    return fail(err, TAG_OPERATION_FAILED, CLUSTER_TOP "/node",
                "Cannot put back the files in " NODES_FOLDER ": %s%s.", strerror(error),
                file_advice(error));
}

static void finish(struct undoing *undoing, enum outcome outcome, struct error *err)
{
    undoing->done(undoing->arg, outcome, err);
    error_clear(err);
    free(undoing);
}

static void run(struct undoing *undoing);

static void run_again(void *undoing)
{
    run(undoing);
}

/*
 * A command to run. If until_gone is set, it is repeated until the daemon that it stops has exited.
 */
struct step {
    char *const *arguments;
    bool until_gone;
};

static struct step step_of(const struct undoing *undoing)
{
    static char *all[] = {"systemctl", "stop", "pacemaker.service", "corosync.service", NULL};
    static char *manager[] = {"pacemakerd", "--shutdown", NULL};
    static char *corosync[] = {"corosync-cfgtool", "-H", NULL};
    static char *reload[] = {"corosync-cfgtool", "-R", NULL};
    if (!undoing->stops)
        return (struct step){undoing->reloads && !undoing->step ? reload : NULL, false};
    char *const *stop = undoing->step ? corosync : manager, *const *chosen =
                                                                service_command(all, stop);
    if (undoing->step > (chosen == stop))
        return (struct step){NULL};
    return (struct step){chosen, chosen == stop};
}

static void on_done(void *arg, const struct program_result *result)
{
    struct undoing *undoing = arg;
    struct step step = step_of(undoing);
    struct error err = {0};
    char ending[PROGRAM_ENDING_SIZE];
    bool gone = result->status && (undoing->step ? access(COROSYNC_PID, F_OK) : !*undoing->manager);
    bool well = !result->fault && (step.until_gone ? gone : !result->status);
    if (!well && step.until_gone && !result->fault && ++undoing->tries < TRIES) {
        call_later(undoing->loop, AGAIN_MS, run_again, undoing);
        return;
    }
    if (well) {
        undoing->step++;
        undoing->tries = 0;
        run(undoing);
        return;
    }
    if (step.until_gone && !result->fault)
        fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP "/node",
             "The cluster on this node does not end, though '%s %s' was run %u "
             "times: see its log.",
             step.arguments[0], step.arguments[1], undoing->tries);
    else
        fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP "/node",
             "The cluster on this node does not end: %s %s: %s",
             step.arguments ? *step.arguments : "", program_ending(result, ending),
             result->output.text);
    finish(undoing, FAILED, &err);
}

static void run(struct undoing *undoing)
{
    struct error err = {0};
    struct step step = step_of(undoing);
    struct program_options options = {
        .arguments = step.arguments, .limit_ms = LIMIT_MS, .done = on_done, .arg = undoing};
    if (!step.arguments)
        finish(undoing, DONE, &err);
    else
        command_start(undoing->loop, options, NULL);
}

static void begin(const struct undoing *wanted)
{
    struct undoing *undoing = xmemdup(wanted, sizeof(*wanted));
    if (undoing->stops)
        call_later(undoing->loop, SETTLE_MS, run_again, undoing);
    else
        run(undoing);
}

void nodes_stop(uv_loop_t *loop, struct program **manager,
                void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    begin(&(struct undoing){
        .stops = true, .loop = loop, .manager = manager, .done = done, .arg = arg});
}

void nodes_undo_run(struct nodes_undo *undo, uv_loop_t *loop, struct program **manager,
                    void (*done)(void *arg, enum outcome outcome, struct error *err), void *arg)
{
    const struct undoing undoing = {.stops = undo->started,
                                    .reloads = undo->conf.data && !undo->stopped_sample,
                                    .loop = loop,
                                    .manager = manager,
                                    .done = done,
                                    .arg = arg};
    CLEANUP(error_clear) struct error err = {0};
    const enum outcome outcome = put_all_back(undo, &err);
    nodes_undo_clear(undo);
    if (outcome == DONE)
        begin(&undoing);
    else
        done(arg, outcome, &err);
}
