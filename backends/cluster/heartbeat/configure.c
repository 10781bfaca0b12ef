/*
 * The steps of a change of Heartbeat's configuration. After a failure, the previous configuration
 * is applied by the same steps, which restores the files and the groups.
 */
#include "backends/cluster/heartbeat/configure.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "agent/program/generated_file.h"
#include "agent/program/queue.h"
#include "backends/cluster/heartbeat/agreement.h"
#include "backends/cluster/heartbeat/groups.h"
#include "backends/cluster/heartbeat/pair.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/model/later.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/model/service.h"
#include "base/file.h"
#include "base/string_match.h"
#include "distribution.h"

/* The actions of Heartbeat's ResourceManager that stop and start a group. */
#define GIVE_GROUP "givegroup"
#define TAKE_GROUP "takegroup"

/*
 * The timeout of each command. It is generous, because resources can take a long time to start and
 * to stop.
 */
#define LIMIT_MS 120000

/*
 * The interval and the number of retries of "heartbeat -k". Heartbeat writes /run/heartbeat.pid
 * only after its start command has returned, and until then "heartbeat -k" claims that Heartbeat
 * has already stopped.
 */
#define NOTED_MS 100
#define NOTED_TRIES 50

/*
 * The polling interval while waiting for the next whole second, so that rewritten files get a new
 * modification time.
 */
#define SECOND_POLL_MS 20

#define DAEMON NORIA_HEARTBEAT_DAEMON

/*
 * The stages of a change in their order, each with a queue of commands. The files are written after
 * the first stage.
 */
enum stage { STOP_GROUPS, LOAD_FILES, START_GROUPS, STAGES };

struct configuration {
    const struct heartbeat_watch *watch;
    const struct snapshot *before; /**< The configuration to return to on failure. */
    /** The original error, kept while the previous configuration is restored. */
    struct error failure;
    bool restores;
    bool back;        /**< The change reverts a commit. */
    bool interrupted; /**< The change reverts the unfinished work of an earlier run of the agent. */
    bool starts;      /**< Heartbeat was not running, and the change starts it. */
    bool stays_stopped; /**< Heartbeat was not running, and an operator must start it. */
    unsigned tries;     /**< The number of failed attempts to stop Heartbeat. */
    /** Receives Heartbeat's state from before the first commit that configures it. */
    struct heartbeat_undo *undo;
    struct heartbeat_files files;
    /** The previous text of each file, or NULL if it did not exist. */
    char *former[HEARTBEAT_FILES];
    struct heartbeat_groups old, new;
    /**
     * The resource groups of the commit that an earlier run of the agent left unfinished. That
     * commit may have stopped the groups that it changes before it wrote any file.
     */
    struct heartbeat_groups tried;
    struct command_runner runner;
    struct command_queue *queues[STAGES]; /**< The queues that have not run yet. Owned. */
    enum stage stage;
    /**
     * The commit that is being rolled back was the first to configure Heartbeat, and had started
     * it.
     */
    bool started;
    void (*done)(void *arg, enum outcome outcome, struct error *err);
    void *arg;
};

static void clear(struct configuration *configuration)
{
    heartbeat_files_free(&configuration->files);
    heartbeat_groups_free(&configuration->old);
    heartbeat_groups_free(&configuration->new);
    heartbeat_groups_free(&configuration->tried);
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        free(TAKE(configuration->former[i]));
    for (size_t i = 0; i < STAGES; i++)
        command_queue_free(TAKE(configuration->queues[i]));
    configuration->stage = STOP_GROUPS;
}

void heartbeat_undo_clear(struct heartbeat_undo *undo)
{
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        free(undo->former[i]);
    *undo = (struct heartbeat_undo){0};
}

/* Return whether a snapshot configures anything for Heartbeat. */
static bool is_configured(const struct configuration *configuration,
                          const struct snapshot *snapshot)
{
    CLEANUP(heartbeat_files_free) struct heartbeat_files files = {0};
    return heartbeat_files_make(configuration->watch->host->schema, snapshot, &files, NULL) ==
               DONE &&
           files.ha_cf;
}

/*
 * After the first commit for Heartbeat, save the previous state, so that the commit can be rolled
 * back.
 */
static void keep_former(struct configuration *configuration)
{
    struct heartbeat_undo *undo = configuration->undo;
    heartbeat_undo_clear(undo);
    undo->started = configuration->starts;
    undo->stopped = configuration->stays_stopped;
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        undo->former[i] = TAKE(configuration->former[i]);
}

static void finish(struct configuration *configuration, enum outcome outcome, struct error *err)
{
    if (outcome == DONE && configuration->files.ha_cf && !configuration->back &&
        !is_configured(configuration, configuration->before))
        keep_former(configuration);
    if (configuration->restores)
        configuration->done(configuration->arg, FAILED, &configuration->failure);
    else
        configuration->done(configuration->arg, outcome, err);
    error_clear(err);
    error_clear(&configuration->failure);
    clear(configuration);
    free(configuration);
}

/* Write a file, or remove it if `text` is NULL. Return false with errno set on failure. */
static bool put_file(const char *folder, const char *name, const char *text)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    return generated_text_put(GENERATED_SYSTEM, path, text);
}

static bool is_wanted(const struct heartbeat_files *files, const char *name)
{
    for (size_t i = 0; i < files->script_count; i++)
        if (!strcmp(files->scripts[i].name, name))
            return true;
    return false;
}

/* Remove the agent's scripts for resources that are no longer configured. */
static void remove_scripts(const struct heartbeat_files *files)
{
    AUTO_CLOSEDIR DIR *folder = opendir(HEARTBEAT_SCRIPTS);
    struct dirent *file;
    while (folder && (file = readdir(folder))) {
        AUTO_FREE char *text =
            *file->d_name == '.' ? NULL : heartbeat_read(HEARTBEAT_SCRIPTS, file->d_name);
        if (text && starts_with(text, "#!/bin/sh\n" HEARTBEAT_MARK) &&
            !is_wanted(files, file->d_name))
            put_file(HEARTBEAT_SCRIPTS, file->d_name, NULL);
    }
}

/*
 * Write one of Heartbeat's files. An existing file that the agent has not written is set aside
 * first.
 */
static bool write_file(const char *name, const char *text)
{
    char path[64];
    snprintf(path, sizeof(path), HEARTBEAT_FOLDER "/%s", name);
    if (heartbeat_is_foreign(HEARTBEAT_FOLDER, name) && !generated_file_set_aside(path))
        return false;
    return put_file(HEARTBEAT_FOLDER, name, text);
}

/*
 * Write the scripts and the files that have changed. An unchanged file must keep its modification
 * time, because a newer ha.cf turns Heartbeat's reload into a restart.
 */
static enum outcome write_files(struct configuration *configuration, struct error *err)
{
    const struct heartbeat_files *files = &configuration->files;
    const char *const texts[HEARTBEAT_FILES] = {files->authkeys, files->haresources, files->ha_cf};
    bool well = true;
    for (size_t i = 0; i < files->script_count && well; i++)
        well = put_file(HEARTBEAT_SCRIPTS, files->scripts[i].name, files->scripts[i].text);
    for (size_t i = 0; i < HEARTBEAT_FILES && well; i++)
        well = !heartbeat_text_differs(configuration->former[i], texts[i]) ||
               write_file(heartbeat_file_names[i], texts[i]);
    int error = errno;
    return well ? DONE
                : fail(err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                       "Cannot write Heartbeat's files in " HEARTBEAT_FOLDER ": %s%s.",
                       strerror(error), file_advice(error));
}

static void put_back(const struct configuration *configuration)
{
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        put_file(HEARTBEAT_FOLDER, heartbeat_file_names[i], configuration->former[i]);
}

static void run(struct configuration *configuration);
static void plan(struct configuration *configuration);

static void read_present(struct configuration *configuration)
{
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        configuration->former[i] = heartbeat_read(HEARTBEAT_FOLDER, heartbeat_file_names[i]);
    configuration->old = heartbeat_groups_read(configuration->former[HEARTBEAT_HARESOURCES], NULL);
    configuration->new =
        heartbeat_groups_read(configuration->files.haresources, &configuration->files);
}

/*
 * Restore the previous configuration after a failure. The function takes ownership of the error in
 * `err`.
 */
static void restore(struct configuration *configuration, struct error *err)
{
    struct error ignored = {0};
    if (configuration->restores) {
        finish(configuration, FAILED, err);
        return;
    }
    configuration->restores = true;
    error_move(&configuration->failure, err);
    /*
     * This change itself undoes a commit of an earlier run of the agent. Do not restore anything,
     * because the change is retried later.
     */
    if (configuration->interrupted) {
        finish(configuration, FAILED, err);
        return;
    }
    struct heartbeat_files files;
    enum outcome outcome = heartbeat_files_make(configuration->watch->host->schema,
                                                configuration->before, &files, &ignored);
    if (outcome != DONE || !files.ha_cf) { /* The agent had not configured Heartbeat before. */
        heartbeat_files_free(&files);
        put_back(configuration);
        heartbeat_files_free(&configuration->files);
        remove_scripts(&configuration->files);
        finish(configuration, FAILED, &ignored);
        return;
    }
    clear(configuration);
    configuration->files = files;
    read_present(configuration);
    plan(configuration);
    run(configuration);
}

static char *explain(const char *name, const struct program_result *result)
{
    char ending[PROGRAM_ENDING_SIZE];
    return xformat("%s %s: %s", name, program_ending(result, ending), result->output.text);
}

/*
 * Return whether to continue after a failed command. As with pacemaker, a group that fails to start
 * is a fault of its resources, so only a watched commit is rolled back. While the previous
 * configuration is being restored, always continue, to restore as much as possible.
 */
static bool on_failed(void *arg, const struct command_fault *fault)
{
    const struct configuration *configuration = arg;
    const bool starts = configuration->stage == START_GROUPS;
    if (starts) {
        log_warning(AREA_CLUSTER, "group %s does not start on this node", fault->subject);
        heartbeat_watch_list(configuration->watch);
        heartbeat_findings_set(configuration->watch->findings, fault->subject, FOUND_FAILED);
    }
    return (starts && !fault->unstarted) || configuration->restores;
}

static bool is_of_this_second(const char *path)
{
    struct stat file;
    return !stat(path, &file) && file.st_mtime == time(NULL);
}

static void run_next_stage(struct configuration *configuration)
{
    struct error err = {0};
    if (++configuration->stage < STAGES) {
        run(configuration);
    } else {
        remove_scripts(&configuration->files);
        finish(configuration, DONE, &err);
    }
}

/*
 * Write the files, but not within the same second as their last modification. Heartbeat notices a
 * new file only by its modification time, in whole seconds.
 */
static void write_in_new_second(void *arg)
{
    struct configuration *configuration = arg;
    struct error err = {0};
    if (is_of_this_second(HEARTBEAT_FOLDER "/authkeys") ||
        is_of_this_second(HEARTBEAT_FOLDER "/ha.cf"))
        call_later(configuration->runner.loop, SECOND_POLL_MS, write_in_new_second, configuration);
    else if (write_files(configuration, &err) == DONE)
        run_next_stage(configuration);
    else
        restore(configuration, &err);
}

static void on_stage_done(void *arg, const struct command_fault *fault)
{
    struct configuration *configuration = arg;
    struct error err = {0};
    if (fault) {
        fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP, "%s", fault->text);
        restore(configuration, &err);
    } else if (configuration->stage == STOP_GROUPS) {
        write_in_new_second(configuration);
    } else {
        run_next_stage(configuration);
    }
}

static void run(struct configuration *configuration)
{
    struct command_queue *queue = TAKE(configuration->queues[configuration->stage]);
    command_queue_run(&configuration->runner, queue,
                      &(struct command_callbacks){
                          .failed = on_failed, .done = on_stage_done, .arg = configuration});
}

/*
 * If `takes` is false, return whether an old resource group must be stopped, because the new files
 * lack it or define it differently. If `takes` is true, return whether a new group must be started,
 * because the old files lack it or define it differently.
 */
static bool is_changed(const struct configuration *configuration,
                       const struct heartbeat_group *group, bool takes)
{
    if (!takes)
        return !heartbeat_groups_have(&configuration->new, group);
    return !heartbeat_groups_have(&configuration->old, group) ||
           (configuration->interrupted && !heartbeat_groups_have(&configuration->tried, group));
}

/*
 * Queue the commands that stop the changed old resource groups or, if `takes` is true, start the
 * changed new ones. Only groups that belong on this node at present are affected.
 */
static void add_groups(struct configuration *configuration, bool takes)
{
    const struct heartbeat_groups *groups = takes ? &configuration->new : &configuration->old;
    for (size_t i = 0; i < groups->count; i++) {
        const struct heartbeat_group *group = &groups->groups[i];
        if (!is_changed(configuration, group, takes) ||
            !heartbeat_holds(configuration->watch, group->node))
            continue;
        command_queue_add(
            configuration->queues[takes ? START_GROUPS : STOP_GROUPS], group->key,
            ARGUMENTS(HEARTBEAT_MANAGER, takes ? TAKE_GROUP : GIVE_GROUP, group->key));
        heartbeat_findings_set(configuration->watch->findings, group->key, FOUND_STARTING);
    }
}

/*
 * Return whether the change must wait because Heartbeat is moving resources. During a move, it is
 * unknown which node should start or stop a group.
 */
static bool is_early(const struct configuration *configuration)
{
    const struct heartbeat_watch *watch = configuration->watch;
    const struct heartbeat_files *files = &configuration->files;
    const char *const texts[HEARTBEAT_FILES] = {files->authkeys, files->haresources, files->ha_cf};
    bool changed = !heartbeat_groups_equal(&configuration->old, &configuration->new);
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        changed = changed || heartbeat_text_differs(configuration->former[i], texts[i]);
    return changed && heartbeat_runs(watch) && (watch->moves || !*watch->held);
}

/*
 * Return the name of a setting that both nodes must share and that the change alters, or NULL if
 * there is none.
 */
static const char *disagreement_of(const struct configuration *configuration)
{
    return heartbeat_disagreement(configuration->former[HEARTBEAT_HA_CF],
                                  configuration->former[HEARTBEAT_AUTHKEYS], &configuration->files);
}

static void plan_start(struct configuration *configuration)
{
    static char *by_systemd[] = {"systemctl", "start", "heartbeat.service", NULL};
    static char *alone[] = {DAEMON, NULL};
    struct command_queue *queue = configuration->queues[LOAD_FILES];
    char *const *start = service_command(by_systemd, alone);
    const char *what = disagreement_of(configuration);
    configuration->stays_stopped = what;
    if (what) {
        log_warning(AREA_CLUSTER,
                    "Heartbeat is not started, as this commit changes %s: run 'systemctl start "
                    "heartbeat' when the other node has the same commit",
                    what);
        return;
    }
    configuration->starts = true;
    if (start == alone)
        command_queue_add(
            queue, "Heartbeat",
            ARGUMENTS("install", "-d", "-o", "hacluster", "-g", "haclient", "/run/heartbeat"));
    command_queue_add(queue, "Heartbeat", (const char *const *)start);
    /* 'enable' would also write to the folders of SysV, which a sandbox may protect. */
    if (start == by_systemd && !is_configured(configuration, configuration->before)) {
        command_queue_add(
            queue, "Heartbeat",
            ARGUMENTS("systemctl", "add-wants", "multi-user.target", "heartbeat.service"));
        command_queue_allow_failure(queue); /* Heartbeat runs, so its files must stay. */
    }
}

/* Fill the queues with the change's commands. */
static void plan(struct configuration *configuration)
{
    const struct heartbeat_files *files = &configuration->files;
    for (size_t i = 0; i < STAGES; i++)
        configuration->queues[i] = command_queue_new();
    if (!heartbeat_runs(configuration->watch)) {
        if (!configuration->interrupted)
            plan_start(configuration);
        return;
    }
    add_groups(configuration, false);
    if (heartbeat_text_differs(configuration->former[HEARTBEAT_HA_CF], files->ha_cf) ||
        heartbeat_text_differs(configuration->former[HEARTBEAT_AUTHKEYS], files->authkeys))
        command_queue_add(configuration->queues[LOAD_FILES], "Heartbeat", ARGUMENTS(DAEMON, "-r"));
    add_groups(configuration, true);
}

/* Rolling back the first commit that configured Heartbeat. */

static void end_undo(struct configuration *configuration, enum outcome outcome, struct error *err)
{
    put_back(configuration);
    if (outcome == DONE)
        remove_scripts(&configuration->files);
    finish(configuration, outcome, err);
}

static char *const *undo_command(const struct configuration *configuration)
{
    static char *by_systemd[] = {"systemctl", "stop", "heartbeat.service", NULL};
    static char *alone[] = {DAEMON, "-k", NULL};
    static char *reload[] = {DAEMON, "-r", NULL};
    return configuration->started ? service_command(by_systemd, alone) : reload;
}

static void run_undo(void *arg);

static void on_undone(void *arg, const struct program_result *result)
{
    struct configuration *configuration = arg;
    struct error err = {0};
    char ending[PROGRAM_ENDING_SIZE];
    if (strstr(result->output.text, "already stopped") && configuration->tries++ < NOTED_TRIES) {
        call_later(configuration->runner.loop, NOTED_MS, run_undo, configuration);
        return;
    }
    end_undo(configuration,
             command_succeeded(result)
                 ? DONE
                 : fail(&err, TAG_OPERATION_FAILED, CLUSTER_TOP,
                        "Heartbeat does not end: %s %s: %s", undo_command(configuration)[0],
                        program_ending(result, ending), result->output.text),
             &err);
}

static void run_undo(void *arg)
{
    struct configuration *configuration = arg;
    const struct program_options options = {.arguments = undo_command(configuration),
                                            .limit_ms = LIMIT_MS,
                                            .done = on_undone,
                                            .arg = configuration};
    command_start(configuration->runner.loop, options, NULL);
}

/*
 * Roll back the first commit that configured Heartbeat: stop Heartbeat if that commit has started
 * it, and restore the previous files.
 */
static void undo_first(struct configuration *configuration)
{
    struct heartbeat_undo *undo = configuration->undo;
    struct error err = {0};
    for (size_t i = 0; i < HEARTBEAT_FILES; i++)
        configuration->former[i] = TAKE(undo->former[i]);
    configuration->started = undo->started;
    if (!undo->started)
        put_back(configuration);
    if (undo->stopped)
        end_undo(configuration, DONE, &err);
    else
        run_undo(configuration);
}

/* Checking and starting a change. */

/* @param is_new The change is a new commit, and no rollback. */
static enum outcome check_both_nodes(const struct configuration *configuration,
                                     const struct change_set *changes, struct cluster_peers peers,
                                     bool is_new, struct error *err)
{
    const struct heartbeat_pair_change change = {configuration->watch, changes, peers,
                                                 configuration->former, &configuration->files};
    const enum outcome outcome = heartbeat_pair_check(&change, err);
    return outcome == DONE && is_new ? heartbeat_pair_check_absent(&change, err) : outcome;
}

enum outcome heartbeat_review(const struct heartbeat_watch *watch, const struct change_set *changes,
                              struct cluster_peers peers, bool unconfirmed, struct error *err)
{
    struct configuration configuration = {.watch = watch};
    enum outcome outcome =
        heartbeat_files_make(watch->host->schema, changes->after, &configuration.files, err);
    if (outcome == DONE && configuration.files.ha_cf) {
        read_present(&configuration);
        outcome = check_both_nodes(&configuration, changes, peers, true, err);
    }
    if (outcome == DONE && unconfirmed && configuration.files.ha_cf &&
        disagreement_of(&configuration) && is_configured(&configuration, changes->before))
        outcome = refuse(err, TAG_IN_USE, CLUSTER_TOP,
                         "Both nodes must change %s together, so one node could not take that "
                         "back: commit it without --confirm.",
                         disagreement_of(&configuration));
    if (outcome != DONE && err->tag == TAG_IN_USE)
        outcome = err->outcome = REFUSED;
    clear(&configuration);
    return outcome;
}

static void read_tried(struct configuration *configuration)
{
    struct heartbeat_files files;
    heartbeat_files_make(configuration->watch->host->schema, configuration->before, &files, NULL);
    configuration->tried = heartbeat_groups_read(files.haresources, &files);
    heartbeat_files_free(&files);
}

static enum outcome prepare(struct configuration *configuration, const struct change_set *changes,
                            struct cluster_peers peers, struct error *err)
{
    read_present(configuration);
    if (configuration->interrupted)
        read_tried(configuration);
    if (is_early(configuration))
        return fail(err, TAG_IN_USE, CLUSTER_TOP,
                    "Heartbeat is moving resources: commit again when it has settled.");
    enum outcome outcome =
        configuration->back ? DONE : check_both_nodes(configuration, changes, peers, false, err);
    if (outcome == DONE)
        plan(configuration);
    return outcome;
}

void heartbeat_configure(const struct heartbeat_watch *watch, struct heartbeat_undo *undo,
                         const struct change_set *changes, struct cluster_peers peers, bool back,
                         bool interrupted,
                         void (*done)(void *arg, enum outcome outcome, struct error *err),
                         void *arg)
{
    struct error err = {0};
    struct configuration *configuration = xcalloc(1, sizeof(*configuration));
    configuration->watch = watch;
    configuration->runner =
        (struct command_runner){.loop = watch->host->loop,
                                .area = AREA_CLUSTER,
                                .limit_ms = LIMIT_MS,
                                .unconfined = true, /* resources mount and write */
                                .explain = explain};
    configuration->before = back ? changes->after : changes->before;
    configuration->back = back;
    configuration->interrupted = interrupted;
    configuration->undo = undo;
    configuration->done = done;
    configuration->arg = arg;
    enum outcome outcome = DONE;
    if (heartbeat_is_concerned(changes))
        outcome = heartbeat_files_make(watch->host->schema, back ? changes->before : changes->after,
                                       &configuration->files, &err);
    /* Without a configuration for Heartbeat, the files stay as they are. */
    bool wanted = configuration->files.ha_cf;
    bool undoes = back && !wanted && heartbeat_is_concerned(changes) &&
                  is_configured(configuration, changes->after);
    if (outcome == DONE && wanted)
        outcome = prepare(configuration, changes, peers, &err);
    if (outcome == DONE && wanted)
        run(configuration);
    else if (outcome == DONE && undoes)
        undo_first(configuration);
    else
        finish(configuration, outcome, &err);
}
