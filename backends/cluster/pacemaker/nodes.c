/*
 * Writes corosync's files, and starts or reloads corosync.
 */
#include "backends/cluster/pacemaker/nodes.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/program/command.h"
#include "agent/program/generated_file.h"
#include "backends/cluster/model/area.h"
#include "backends/cluster/model/later.h"
#include "backends/cluster/model/paths.h"
#include "backends/cluster/model/service.h"
#include "backends/cluster/pacemaker/corosync_change.h"
#include "backends/cluster/pacemaker/corosync_conf.h"
#include "backends/cluster/pacemaker/nodes_undo.h"
#include "base/file.h"
#include "base/string_match.h"
#include "base/text.h"
#include "distribution.h"

#define FOLDER NODES_FOLDER
#define FILE_NAME NODES_CONF
#define KEPT NODES_KEPT
#define TRIED FILE_NAME ".tried"
#define KEY NODES_KEY
#define KEY_TRIED KEY ".tried"

#define LIMIT_MS 60000

/*
 * A corosync that has just started does not accept connections yet, which makes the quorum device's
 * daemon exit. So the daemon's start is retried after AGAIN_MS, up to TRIES times.
 */
#define AGAIN_MS 500
#define TRIES 20

/* The size limit for reading a file, which is ample for corosync.conf. */
#define FILE_MAX ((size_t)1 << 20)

/* The stages of a change, in the order in which they run. */
enum stage {
    STAGE_TRY,
    STAGE_RELOAD,
    STAGE_END_WAITING, /* A reload does not apply wait_for_all. */
    STAGE_START,
    STAGE_ENABLE,
    STAGE_DEVICE,
    STAGE_ENABLE_DEVICE,
    STAGES
};

struct nodes {
    struct nodes_change change;
    const struct snapshot *wanted;
    /** The action for the quorum device's daemon, "stop" or "restart". NULL leaves it alone. */
    const char *device;
    bool first;        /**< The change configures the first nodes. */
    bool ends_waiting; /**< The change turns wait-for-all off. */
    enum stage stage;
    unsigned tries; /**< The number of failed attempts at STAGE_DEVICE. */
    /**
     * All nodes must reload their corosync files at the same time. The members of the device group
     * coordinate this.
     */
    bool joint;
    bool written;         /**< corosync's files have been overwritten. */
    struct error failure; /**< The original error, kept during the rollback. */
};

static bool concerns(const struct schema *schema, const struct change_set *changes)
{
    for (size_t i = 0; i < changes->count; i++) {
        const char *path = changes->changes[i].unit->path;
        if (!strcmp(path, CLUSTER_TOP) || !strcmp(path, CLUSTER_TOP "/node"))
            return true;
    }
    return false;
}

static bool has_own_mark(const char *text)
{
    return text && starts_with(text, COROSYNC_CONF_MARK);
}

/* Return whether a corosync.conf exists that Noria has not written. */
static bool is_foreign(void)
{
    AUTO_FREE char *text = NULL;
    size_t size;
    AUTO_CLOSE int fd = open(FOLDER "/" FILE_NAME, O_RDONLY | O_CLOEXEC);
    return fd >= 0 && (!file_read(fd, FILE_MAX, &text, &size) || !has_own_mark(text));
}

bool nodes_file_is_sample(void)
{
    AUTO_FREE char *text = file_read_at(AT_FDCWD, FOLDER "/" FILE_NAME, FILE_MAX, NULL);
    return text && !has_own_mark(text) && corosync_conf_is_loopback(text);
}

enum outcome nodes_check(const struct schema *schema, const struct change_set *changes,
                         struct error *err)
{
    const struct lyd_node *top = corosync_conf_top(schema, changes->after);
    const size_t count = corosync_conf_node_count(schema, changes->after);
    struct utsname node;
    if (!concerns(schema, changes) || !count || !top || uname(&node))
        return DONE;
    if (!lookup_entry(schema, changes->after, CLUSTER_TOP "/node", node.nodename))
        return refuse(err, TAG_INVALID_VALUE, CLUSTER_TOP "/node",
                      "This node, %s, is none of them: give the nodes their host names.",
                      node.nodename);
    if (is_foreign() && !leaf_flag(top, "adopt") && !nodes_file_is_sample())
        return refuse(err, TAG_DATA_EXISTS, CLUSTER_TOP "/node",
                      "Somebody else has written " FOLDER "/" FILE_NAME ": set adopt to true to "
                      "have it replaced.");
    return DONE;
}

static const struct lyd_node *key_of(const struct schema *schema, const struct snapshot *snapshot)
{
    return child_node(child_node(corosync_conf_top(schema, snapshot), "totem"), "key");
}

/*
 * Return whether the wanted key differs from corosync's key file. If the agent cannot read that
 * file, compare with the previously configured key instead.
 */
static bool is_other_key(const struct lyd_node *wanted, const struct lyd_node *former)
{
    struct lyd_value_binary *value;
    size_t size = 0;
    if (!wanted)
        return false;
    LYD_VALUE_GET(&((const struct lyd_node_term *)wanted)->value, value);
    AUTO_FREE char *key = file_read_at(AT_FDCWD, FOLDER "/" KEY, FILE_MAX, &size);
    bool other = key ? size != value->size || memcmp(key, value->data, size) != 0
                     : !former || strcmp(lyd_get_value(former), lyd_get_value(wanted)) != 0;
    if (key)
        explicit_bzero(key, size);
    return other;
}

bool nodes_lack_key(const struct schema *schema, const struct snapshot *snapshot)
{
    return is_other_key(key_of(schema, snapshot), key_of(schema, snapshot));
}

/*
 * Write the commands that stop the cluster on a node. The agent's own mounts under dlm must go
 * first, or the stop hangs until the node is fenced.
 */
static void write_stop(const struct schema *schema, const struct snapshot *configuration,
                       struct text *out)
{
    static char *all[] = {"systemctl stop pacemaker corosync", NULL};
    static char *alone[] = {"while pacemakerd --shutdown; do sleep 1; done; "
                            "while corosync-cfgtool -H; do sleep 1; done",
                            NULL};
    const struct lyd_node *storage = lookup_container(schema, configuration, CLUSTER_STORAGE);
    EACH_ENTRY(schema, configuration, CLUSTER_STORAGE "/volume-group", entry)
        if (leaf_is(entry->node, "lock-type", "dlm") && !child_node(storage, "cluster-resources"))
            text_printf(out, "noria call storage volume-group %s stop && ",
                        leaf_value(entry->node, "name"));
    text_add_string(out, *service_command(all, alone));
}

static enum outcome review(const struct schema *schema, const struct snapshot *former,
                           const struct snapshot *wanted, const struct cluster_state *members,
                           struct cluster_peers peers, struct error *err)
{
    CLEANUP(text_free) struct text stop = {0};
    write_stop(schema, former, &stop);
    AUTO_FREE char *present = file_read_at(AT_FDCWD, FOLDER "/" FILE_NAME, FILE_MAX, NULL);
    AUTO_FREE char *text = corosync_conf_make(schema, wanted, NULL);
    const struct corosync_change change = {
        .present = present ? present : "",
        .wanted = text,
        .other_key = is_other_key(key_of(schema, wanted), key_of(schema, former)),
        .adopts = is_foreign(),
        .members = members,
        .peers = peers,
        .stop = stop.data};
    if (!text)
        return fail_memory(err);
    return present ? corosync_change_check(&change, err) : DONE;
}

enum outcome nodes_review(const struct schema *schema, const struct change_set *changes,
                          const struct cluster_state *members, struct cluster_peers peers,
                          struct error *err)
{
    const size_t count = corosync_conf_node_count(schema, changes->after);
    return count && concerns(schema, changes)
               ? review(schema, changes->before, changes->after, members, peers, err)
               : DONE;
}

enum cluster_truth nodes_foresee_quorum(const struct schema *schema,
                                        const struct change_set *changes,
                                        const struct cluster_state *members, const char *without)
{
    const size_t count = corosync_conf_node_count(schema, changes->after);
    AUTO_FREE char *present = file_read_at(AT_FDCWD, FOLDER "/" FILE_NAME, FILE_MAX, NULL);
    AUTO_FREE char *text = count && concerns(schema, changes)
                               ? corosync_conf_make(schema, changes->after, NULL)
                               : NULL;
    const struct corosync_change change = {
        .present = present, .wanted = text ? text : present, .members = members};
    return present ? corosync_change_quorum(&change, without) : members->quorate;
}

enum outcome nodes_review_unconfirmed(const struct schema *schema, const struct change_set *changes,
                                      struct error *err)
{
    const size_t count = corosync_conf_node_count(schema, changes->before);
    if (!count || nodes_review(schema, changes, NULL, (struct cluster_peers){0}, NULL) != REFUSED)
        return DONE;
    return refuse(err, TAG_IN_USE, CLUSTER_TOP,
                  "All nodes must make this change together, so one node could not take it back: "
                  "commit it without --confirm.");
}

enum outcome nodes_review_rollback(const struct nodes_change *change,
                                   const struct cluster_state *members, struct error *err)
{
    const struct change_set *changes = change->changes;
    const bool back = change->back;
    struct change_set way = *changes;
    way.before = back ? changes->after : changes->before;
    way.after = back ? changes->before : changes->after;
    if (nodes_review(change->schema, &way, members, change->peers, NULL) != REFUSED)
        return DONE;
    return fail(err, TAG_ROLLBACK_FAILED, CLUSTER_TOP,
                "corosync's files keep the change, as the running cluster would split or lose its "
                "quorum without it. "
                "Commit the change again, so that the configuration matches the files.");
}

static void on_undone(void *arg, enum outcome outcome, struct error *err)
{
    struct nodes *nodes = arg;
    if (outcome != DONE)
        log_error(AREA_CLUSTER, "%s", error_message(err));
    nodes->change.done(nodes->change.arg, FAILED, &nodes->failure);
    error_clear(&nodes->failure);
    free(nodes);
}

static void finish(struct nodes *nodes, enum outcome outcome, struct error *err)
{
    if (outcome != DONE && nodes->written && !nodes->change.back) {
        /* Roll the files back here, since the caller does not revert a failed step. */
        struct nodes_change back = nodes->change;
        back.back = true;
        back.done = on_undone;
        back.arg = nodes;
        error_move(&nodes->failure, err);
        nodes_configure(&back);
        return;
    }
    nodes->change.done(nodes->change.arg, outcome, err);
    error_clear(err);
    free(nodes);
}

static enum outcome fail_file(const char *name, struct error *err)
{
    int error = errno;
    return fail(err, TAG_OPERATION_FAILED, NULL, "Cannot write " FOLDER "/%s: %s%s.", name,
                strerror(error), file_advice(error));
}

static enum outcome write_file(const char *name, const void *data, size_t size, struct error *err)
{
    char path[64];
    snprintf(path, sizeof(path), FOLDER "/%s", name);
    return generated_file_put(GENERATED_SYSTEM, path, data ? data : "", size)
               ? DONE
               : fail_file(name, err);
}

/*
 * Write the key file. The key is a binary leaf, whose decoded bytes libyang keeps alongside the
 * base64 value.
 */
static enum outcome write_key(const struct lyd_node *top, const char *name, struct error *err)
{
    const struct lyd_node *key = child_node(child_node(top, "totem"), "key");
    struct lyd_value_binary *value;
    if (!key)
        return DONE;
    LYD_VALUE_GET(&((const struct lyd_node_term *)key)->value, value);
    return write_file(name, value->data, value->size, err);
}

/*
 * Write the key and corosync.conf under the given file names. The key comes first, because
 * corosync.conf depends on it.
 */
static enum outcome write_files(const struct nodes *nodes, const char *name, const char *key,
                                struct error *err)
{
    const struct schema *schema = nodes->change.schema;
    const char *key_file = strcmp(key, KEY) ? FOLDER "/" KEY_TRIED : NULL;
    AUTO_FREE char *text = corosync_conf_make(schema, nodes->wanted, key_file);
    if (!text)
        return fail_memory(err);
    enum outcome outcome = write_key(corosync_conf_top(schema, nodes->wanted), key, err);
    if (outcome == DONE && !strcmp(name, FILE_NAME) && is_foreign() &&
        !generated_file_set_aside(FOLDER "/" FILE_NAME))
        outcome = fail_file(KEPT, err);
    if (outcome == DONE)
        outcome = write_file(name, text, strlen(text), err);
    return outcome;
}

static void remove_tried(void)
{
    generated_text_put(GENERATED_SYSTEM, FOLDER "/" TRIED, NULL);
    generated_text_put(GENERATED_SYSTEM, FOLDER "/" KEY_TRIED, NULL);
}

static void run(struct nodes *nodes, enum stage stage);

static void on_manager_done(void *arg, const struct program_result *result)
{
    *(struct program **)arg = NULL;
}

/*
 * The commands that start the cluster. With systemd, start_all starts both corosync and pacemaker.
 * Without systemd, start_alone starts only corosync, and the agent then starts pacemakerd itself.
 */
static char *start_all[] = {"systemctl", "start", "corosync.service", "pacemaker.service", NULL};
static char *start_alone[] = {"corosync", NULL};

/* Start pacemakerd, which keeps running when the agent exits. */
static void start_manager(struct nodes *nodes)
{
    char *arguments[] = {"pacemakerd", NULL};
    struct program_options options = {
        .arguments = arguments, .done = on_manager_done, .arg = nodes->change.manager};
    program_leave(*nodes->change.manager);
    *nodes->change.manager = program_start(nodes->change.loop, &options);
}

static void follow_start(struct nodes *nodes)
{
    nodes->change.undo->started = true;
    if (service_command(start_all, start_alone) != start_all)
        start_manager(nodes);
}

static void run_device(void *nodes)
{
    run(nodes, STAGE_DEVICE);
}

/* Return whether the start of the quorum device's daemon may be retried, and count the retry. */
static bool may_try_again(struct nodes *nodes)
{
    return nodes->stage == STAGE_DEVICE && !nodes->change.running && ++nodes->tries < TRIES;
}

/*
 * Return whether a change needs a stage. A corosync reload makes all nodes read their files. If all
 * nodes must apply a change together, only the last node to apply the commit triggers the reload.
 */
static bool needs(const struct nodes *nodes, enum stage stage)
{
    const bool running = nodes->change.running;
    const bool systemd = service_command(start_all, start_alone) == start_all;
    if (nodes->change.interrupted && !running)
        return false;
    switch (stage) {
    case STAGE_RELOAD:
        return running && (!nodes->joint || !nodes->change.peers.after);
    case STAGE_END_WAITING:
        return running && nodes->ends_waiting;
    case STAGE_START:
        return !running;
    case STAGE_ENABLE:
        return systemd && !running && nodes->first;
    case STAGE_ENABLE_DEVICE:
        return systemd && nodes->device;
    default:
        return nodes->device;
    }
}

/*
 * Start the next stage after the previous one has succeeded. The rollback of a joint change cannot
 * reload corosync, because the nodes roll back in no fixed order.
 */
static void go_on(struct nodes *nodes)
{
    struct error err = {0};
    const bool last = !nodes->change.peers.after;
    if (nodes->joint && nodes->change.back && last) {
        finish(nodes,
               fail(&err, TAG_ROLLBACK_FAILED, CLUSTER_TOP "/totem",
                    "corosync's files are as before, but the cluster still runs with the new key "
                    "or cipher. Run 'corosync-cfgtool -R' on one node."),
               &err);
        return;
    }
    enum stage next = nodes->stage + 1;
    while (next < STAGES && !needs(nodes, next))
        next++;
    if (next < STAGES)
        run(nodes, next);
    else
        finish(nodes, DONE, &err);
}

/* corosync has accepted the new files, and no sample cluster runs. */
static void on_cleared(void *arg, enum outcome outcome, struct error *err)
{
    struct nodes *nodes = arg;
    nodes->written = outcome == DONE;
    if (outcome == DONE)
        outcome = write_files(nodes, FILE_NAME, KEY, err);
    if (outcome == DONE)
        go_on(nodes);
    else
        finish(nodes, outcome, err);
}

static void on_done(void *arg, const struct program_result *result)
{
    static const char *const names[STAGES] = {
        "corosync -t", "corosync-cfgtool",         "corosync-cmapctl", "the start of corosync",
        "systemctl",   "service corosync-qdevice", "systemctl"};
    struct nodes *nodes = arg;
    struct error err = {0};
    enum outcome outcome = DONE;
    remove_tried();
    if (!result->fault && result->status && may_try_again(nodes)) {
        call_later(nodes->change.loop, AGAIN_MS, run_device, nodes);
        return;
    }
    if (result->fault || result->status)
        outcome = command_fail(&err, CLUSTER_TOP "/node", names[nodes->stage], result);
    else if (nodes->stage == STAGE_START)
        follow_start(nodes);
    if (outcome != DONE)
        finish(nodes, outcome, &err);
    else if (nodes->stage != STAGE_TRY)
        go_on(nodes);
    else if (nodes->change.sample && !nodes->change.back)
        nodes_stop(nodes->change.loop, nodes->change.manager, on_cleared, nodes);
    else
        on_cleared(nodes, DONE, &err);
}

static void run(struct nodes *nodes, enum stage stage)
{
    static char tried[] = FOLDER "/" TRIED;
    char *try[] = {"corosync", "-t", "-c", tried, NULL};
    char *reload[] = {"corosync-cfgtool", "-R", NULL};
    char *end_waiting[] = {"corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1", NULL};
    char *enable[] = {"systemctl", "enable", "corosync.service", "pacemaker.service", NULL};
    char *device[] = {NORIA_SERVICE_PROGRAM, "corosync-qdevice", (char *)nodes->device, NULL};
    /* The device's daemon ends with corosync, so it also has to start with corosync. */
    char *tie[] = {"systemctl", "add-wants", "corosync.service", "corosync-qdevice.service", NULL};
    char *untie[] = {"systemctl", "disable", "corosync-qdevice.service", NULL};
    const bool drops_device = same_string(nodes->device, "stop");
    char *const *const arguments[STAGES] = {try,
                                            reload,
                                            end_waiting,
                                            service_command(start_all, start_alone),
                                            enable,
                                            device,
                                            drops_device ? untie : tie};
    struct program_options options = {.arguments = arguments[stage],
                                      .variables = service_variables,
                                      .limit_ms = LIMIT_MS,
                                      .done = on_done,
                                      .arg = nodes};
    nodes->stage = stage;
    command_start(nodes->change.loop, options, NULL);
}

/*
 * Return the action for the quorum device's daemon: "stop", "restart" or NULL. The daemon reads its
 * configuration only when it starts.
 */
static const char *next_of_device(const struct schema *schema, const struct snapshot *from,
                                  const struct snapshot *to)
{
    const struct lyd_node *before = corosync_conf_device(corosync_conf_top(schema, from));
    const struct lyd_node *after = corosync_conf_device(corosync_conf_top(schema, to));
    if (!after)
        return before ? "stop" : NULL;
    return before && !lyd_compare_single(before, after, LYD_COMPARE_FULL_RECURSION) ? NULL
                                                                                    : "restart";
}

void nodes_configure(const struct nodes_change *change)
{
    struct error err = {0};
    const struct snapshot *wanted = change->back ? change->changes->before : change->changes->after;
    const struct snapshot *former = change->back ? change->changes->after : change->changes->before;
    const size_t count = corosync_conf_node_count(change->schema, wanted);
    const size_t others = corosync_conf_node_count(change->schema, former);
    if (change->peers.spares_nodes) {
        change->done(change->arg, DONE, &err);
        return;
    }
    if (change->back && !count && others) {
        nodes_undo_run(change->undo, change->loop, change->manager, change->done, change->arg);
        return;
    }
    if (!count || !concerns(change->schema, change->changes)) { /* Leave corosync.conf unchanged. */
        change->done(change->arg, DONE, &err);
        return;
    }
    struct nodes *nodes = xcalloc(1, sizeof(*nodes));
    nodes->change = *change;
    nodes->wanted = wanted;
    nodes->device = next_of_device(change->schema, former, wanted);
    nodes->first = !others;
    nodes->ends_waiting = corosync_conf_waits(corosync_conf_top(change->schema, former)) &&
                          !corosync_conf_waits(corosync_conf_top(change->schema, wanted));
    nodes->joint =
        change->running && change->peers.together &&
        review(change->schema, former, wanted, NULL, (struct cluster_peers){0}, NULL) == REFUSED &&
        review(change->schema, former, wanted, NULL, change->peers, NULL) == DONE;
    if (!change->back && !others) {
        nodes_undo_note(change->undo);
        change->undo->stopped_sample = change->sample;
    }
    const enum outcome outcome = write_files(nodes, TRIED, KEY_TRIED, &err);
    if (outcome == DONE) {
        run(nodes, STAGE_TRY);
        return;
    }
    remove_tried();
    finish(nodes, outcome, &err);
}
