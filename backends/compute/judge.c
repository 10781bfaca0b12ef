#include "backends/compute/judge.h"

#include <stdio.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "distribution.h"

/*
 * Alarm delays, in seconds. A healthy pool can appear faulty for this long, so the alarm is raised
 * only if the fault lasts longer.
 */
#define PASSING_S 5   /* A daemon does not reply while it restarts. */
#define RESTART_S 8   /* Likewise, for a member that does not know of the restart. */
#define PING_S 10     /* The controllers are pinged again within this time. */
#define RESUMING_S 10 /* A resumed node counts as silent at first. The next read may wait 5 s. */
#define STARTING_S 30 /* slurmctld restarts, and its nodes register again. */

/*
 * The maximum number of nodes that are reported individually for one kind of fault. All further
 * nodes are summarised in a single report, so that a power cut does not raise thousands of alarms.
 */
#define NODES_MAX 100

enum { TOPIC_STATE, TOPIC_DRIFT, TOPIC_KEPT, TOPIC_MEMBER };

enum kind {
    KIND_NODE_DOWN,
    KIND_NODE_SILENT,
    KIND_NODE_REBOOTED,
    KIND_NODE_DRAINED,
    KIND_NODE_UNKNOWN,
    KIND_NODE_MISSING,
    KIND_DRAIN,
    KIND_REBOOT,
    KIND_MAINTENANCE,
    KIND_FUTURE,
    KIND_OFF,
    KIND_POWERING_UP,
    KIND_NO_NODE,
    KIND_PARTITION_UNKNOWN,
    KIND_PARTITION_CLOSED,
    KIND_FAILED_OVER,
    KIND_BACKUP_MISSING,
    KIND_CONTROLLER_UNKNOWN,
    KIND_CONTROLLER_MISSING,
    KIND_NO_ANSWER,
    KIND_KEY,
    KIND_DRIFT,
    KIND_CHANGE_WAITS,
    KIND_UNREACHABLE,
    KIND_NO_TOOLS,
    KIND_NONE
};

/* Shorthands for fields that are set together in the table of condition kinds below. */
#define ALARM(SEVERITY) .severity = (SEVERITY), .alarm = true
#define PENDING(SECONDS) .delay = (SECONDS), .wait = WAIT_PENDING
#define UNKNOWN(SECONDS) .nature = CONDITION_UNKNOWN, .severity = ALARM_WARNING, PENDING(SECONDS)
#define ORDERED .nature = CONDITION_ORDERED

static const struct condition_kind kinds[] = {
    [KIND_NODE_DOWN] = {"noria-compute:compute-node-down", "down", ALARM(ALARM_MAJOR)},
    [KIND_NODE_SILENT] = {"noria-compute:compute-node-silent", "silent", ALARM(ALARM_MAJOR),
                          PENDING(RESUMING_S)},
    [KIND_NODE_REBOOTED] = {"noria-compute:compute-node-rebooted", "rebooted", ALARM(ALARM_MAJOR)},
    [KIND_NODE_DRAINED] = {"noria-compute:compute-node-drained", "failed", ALARM(ALARM_MAJOR)},
    [KIND_NODE_UNKNOWN] = {"compute-node-unknown", "unknown", UNKNOWN(STARTING_S)},
    [KIND_NODE_MISSING] = {"compute-node-missing", "missing", UNKNOWN(STARTING_S)},
    [KIND_DRAIN] = {"compute-drain", "drained", ORDERED},
    [KIND_REBOOT] = {"compute-reboot", "reboots", ORDERED},
    [KIND_MAINTENANCE] = {"compute-maintenance", "maintenance", ORDERED},
    [KIND_FUTURE] = {"compute-future", "future", ORDERED},
    [KIND_OFF] = {"compute-off", "off", ORDERED},
    /* This needs no time limit, because Slurm sets the node down after ResumeTimeout. */
    [KIND_POWERING_UP] = {"compute-powering-up", "starting", .nature = CONDITION_PENDING},
    [KIND_NO_NODE] = {"compute-no-node", "no node", .severity = ALARM_WARNING, PENDING(0)},
    [KIND_PARTITION_UNKNOWN] = {"compute-partition-unknown", "unknown", UNKNOWN(STARTING_S)},
    [KIND_PARTITION_CLOSED] = {"compute-partition-closed", "closed", ORDERED},
    [KIND_FAILED_OVER] = {"noria-compute:compute-controller-failed-over", "failed over",
                          ALARM(ALARM_MAJOR), PENDING(PING_S),
                          .over = "The first controller answers."},
    [KIND_BACKUP_MISSING] = {"noria-compute:compute-backup-missing", "down", ALARM(ALARM_MAJOR),
                             PENDING(PING_S), .advice = "Start slurmctld there."},
    [KIND_CONTROLLER_UNKNOWN] = {"compute-controller-unknown", "unknown", UNKNOWN(2 * PING_S)},
    [KIND_CONTROLLER_MISSING] = {"noria-compute:compute-controller-missing", "unknown",
                                 .nature = CONDITION_UNKNOWN, ALARM(ALARM_CRITICAL),
                                 PENDING(PASSING_S), .over = "A controller answers."},
    [KIND_NO_ANSWER] = {"compute-unknown", "unknown", UNKNOWN(PASSING_S)},
    [KIND_KEY] = {"noria-compute:compute-munge-key", "bad key", ALARM(ALARM_CRITICAL),
                  .over = "The key is there, for its owner alone."},
    [KIND_DRIFT] = {"drift", "drift", ALARM(ALARM_WARNING), .topic = TOPIC_DRIFT,
                    .over = "The pool is as configured."},
    [KIND_CHANGE_WAITS] = {"noria-compute:compute-change-waits", "change waits",
                           ALARM(ALARM_WARNING), .topic = TOPIC_KEPT,
                           .over = "The pool is as configured."},
    /* The controller's own agent raises the alarm, and judges a commit that restarts slurmctld. */
    [KIND_UNREACHABLE] = {"compute-controller-unreachable", "unknown", .severity = ALARM_CRITICAL,
                          .delay = RESTART_S, .wait = WAIT_HIDDEN, .topic = TOPIC_MEMBER,
                          .watch = WATCHED_NEVER},
    [KIND_NO_TOOLS] = {"compute-tools-missing", "unknown", .severity = ALARM_WARNING,
                       .topic = TOPIC_MEMBER, .watch = WATCHED_NEVER},
};

const struct condition_table compute_conditions = CONDITION_TABLE(kinds);

const char *const compute_objects[] = {COMPUTE_TOP "/controller", COMPUTE_TOP "/node",
                                       COMPUTE_TOP "/partition", NULL};

struct path {
    char text[512];
};

static struct path path_of(const char *list, const char *name)
{
    struct path path;
    snprintf(path.text, sizeof(path.text), COMPUTE_TOP "/status/%s[name='%s']", list, name);
    return path;
}

/*
 * Leave the previously reported conditions of the kinds `first` to `last` unchanged, because the
 * current observation says nothing about them.
 */
static void hold(enum kind first, enum kind last, const char *path, struct judgement *judgement)
{
    for (int kind = (int)first; kind <= (int)last; kind++)
        judgement_hold(judgement, kind, path);
}

/* Evaluating the health of the nodes. */

static const char *const node_texts[] = {
    [KIND_NODE_DOWN] = "is down and runs no jobs",
    [KIND_NODE_SILENT] = "does not answer the controller",
    [KIND_NODE_REBOOTED] = "was rebooted, and nobody had ordered it",
    [KIND_NODE_DRAINED] = "takes no jobs after a failure",
    [KIND_NODE_UNKNOWN] = "is not known to work",
    [KIND_NODE_MISSING] = "is configured, but slurmctld does not have it",
    [KIND_DRAIN] = "is drained",
    [KIND_REBOOT] = "has an order to reboot",
    [KIND_MAINTENANCE] = "is reserved for maintenance",
    [KIND_FUTURE] = "is defined for future use",
    [KIND_OFF] = "is switched off",
    [KIND_POWERING_UP] = "is being switched on",
};

static enum kind kind_of_node(const struct compute_facts *facts, const struct compute_node *node)
{
    const unsigned flags = node->flags;
    if (!node->state)
        return KIND_NODE_UNKNOWN;
    const bool failed = compute_reason_is_failure(node, facts->slurm_user);
    const bool away = flags & (COMPUTE_OFF | COMPUTE_REBOOT);
    const bool starts = strstr(node->state, "+powering-up");
    if (node->base == COMPUTE_DOWN && compute_reason_is_reboot(node))
        return KIND_NODE_REBOOTED;
    /*
     * A reboot that hangs needs no timeout here: Slurm clears this flag after ResumeTimeout at the
     * latest.
     */
    if (strstr(node->state, "+reboot-issued"))
        return KIND_REBOOT;
    if ((node->base == COMPUTE_DOWN || flags & COMPUTE_UNFIT) && (failed || !away))
        return KIND_NODE_DOWN;
    if (flags & COMPUTE_SILENT && !(flags & COMPUTE_OFF) && !starts)
        return KIND_NODE_SILENT;
    if (flags & COMPUTE_DRAIN && (failed || strstr(node->state, "+fail")))
        return KIND_NODE_DRAINED;
    if (flags & COMPUTE_STRANGE)
        return KIND_NODE_UNKNOWN;
    if (flags & (COMPUTE_REBOOT | COMPUTE_DRAIN))
        return flags & COMPUTE_REBOOT ? KIND_REBOOT : KIND_DRAIN;
    if (strstr(node->state, "+maintenance"))
        return KIND_MAINTENANCE;
    if (away || starts)
        return starts ? KIND_POWERING_UP : KIND_OFF;
    if (node->base == COMPUTE_OTHER)
        return strstr(node->state, "future") == node->state ? KIND_FUTURE : KIND_NODE_UNKNOWN;
    return KIND_NONE;
}

/*
 * Report a condition, such as "down", for one node. Do nothing if NODES_MAX nodes have already been
 * reported with this kind.
 * @param detail Extra text for the message. May be NULL.
 * @param counts The number of nodes with each kind so far.
 */
static void add_node(enum kind kind, const char *name, const char *detail, size_t *counts,
                     struct judgement *judgement)
{
    if (++counts[kind] > NODES_MAX)
        return;
    const struct path path = path_of("node", name);
    judgement_add(judgement, (int)kind, path.text, "Node %s %s%s%s.", name, node_texts[kind],
                  detail ? ": " : "", detail ? detail : "");
    /*
     * An unknown state does not clear the node's earlier faults. The controller may have just
     * started, and not have heard from the node yet.
     */
    if (kind == KIND_NODE_UNKNOWN)
        hold(KIND_NODE_DOWN, KIND_NODE_REBOOTED, path.text, judgement);
}

static void add_further_nodes(const size_t *counts, struct judgement *judgement)
{
    for (int kind = 0; kind < KIND_NONE; kind++)
        if (counts[kind] > NODES_MAX && kinds[kind].alarm)
            judgement_add(
                judgement, kind, COMPUTE_TOP,
                "%zu nodes have this fault; the first %d of them have alarms of their own.",
                counts[kind], NODES_MAX)
                ->severity = ALARM_CRITICAL;
        else if (counts[kind] > NODES_MAX)
            judgement_add(judgement, kind, COMPUTE_TOP "/status/node", "Each of %zu more nodes %s.",
                          counts[kind] - NODES_MAX, node_texts[kind]);
    if (counts[KIND_NODE_UNKNOWN] > NODES_MAX)
        hold(KIND_NODE_DOWN, KIND_NODE_REBOOTED, COMPUTE_TOP, judgement);
}

static void judge_nodes(const struct compute_facts *facts, struct judgement *judgement)
{
    const struct compute_state *state = facts->view->state;
    const struct host_names *configured = facts->nodes;
    size_t counts[KIND_NONE] = {0};
    AUTO_FREE bool *shown = xcalloc(configured->count + 1, sizeof(*shown));
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node = &state->nodes[i];
        const enum kind kind = kind_of_node(facts, node);
        shown[host_names_find(configured, node->name)] = true;
        if (kind != KIND_NONE)
            add_node(kind, node->name, kind == KIND_NODE_UNKNOWN ? node->state : node->reason,
                     counts, judgement);
    }
    for (size_t i = 0; i < configured->count; i++)
        if (!shown[i])
            add_node(KIND_NODE_MISSING, configured->names[i], NULL, counts, judgement);
    add_further_nodes(counts, judgement);
    EACH_ENTRY(facts->schema, facts->configuration, COMPUTE_TOP "/node", entry)
        judgement_saw(judgement, entry->node);
}

/* Evaluating the health of the partitions. */

/* Return whether a name is in a comma-separated list such as "all,fast". The list may be NULL. */
static bool is_listed(const char *list, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = list; at && length && (at = strstr(at, name)); at += length)
        if ((at == list || at[-1] == ',') && (!at[length] || at[length] == ','))
            return true;
    return false;
}

/*
 * Return the kind of fault that leaves a partition without any node for jobs. Return NULL if it has
 * a usable node, or if all its nodes were taken out of service deliberately, for example by a
 * drain. A node that is powered off counts as usable, even if Slurm hides it, because Slurm powers
 * it on for a job.
 * @param partition The partition, or NULL for the whole pool.
 */
static const struct condition_kind *find_outage(const struct compute_facts *facts,
                                                const struct compute_partition *partition)
{
    const struct compute_state *state = facts->view->state;
    const struct condition_kind *fault = NULL;
    size_t count = 0;
    for (size_t i = 0; i < state->node_count; i++) {
        if (partition && !is_listed(state->nodes[i].partitions, partition->name))
            continue;
        const enum kind kind = kind_of_node(facts, &state->nodes[i]);
        if (kind == KIND_NONE || kind == KIND_OFF || kind == KIND_POWERING_UP)
            return NULL;
        if (kinds[kind].nature != CONDITION_ORDERED && (!fault || kinds[kind].delay > fault->delay))
            fault = &kinds[kind];
        count++;
    }
    return partition && count < partition->nodes ? NULL : fault;
}

/*
 * Evaluate the health of one partition.
 * @param pool_is_out It has already been reported that no node of the whole pool takes jobs.
 */
static void judge_partition(const struct compute_facts *facts,
                            const struct compute_partition *partition, bool pool_is_out,
                            struct judgement *judgement)
{
    const char *name = partition->name, *state = partition->state ? partition->state : "unknown";
    const struct condition_kind *fault =
        pool_is_out || partition->cpus_idle ? NULL : find_outage(facts, partition);
    const struct path path = path_of("partition", name);
    const bool closed = is_listed("down,drain,inactive", state);
    if (strcmp(state, "up") != 0)
        judgement_add(judgement, closed ? KIND_PARTITION_CLOSED : KIND_PARTITION_UNKNOWN, path.text,
                      "Partition %s has the state %s.", name, state);
    else if (fault)
        judgement_add(judgement, KIND_NO_NODE, path.text, "No node of partition %s takes jobs.",
                      name)
            ->delay = fault->delay;
}

static void judge_partitions(const struct compute_facts *facts, struct judgement *judgement)
{
    const struct compute_state *state = facts->view->state;
    const struct condition_kind *fault =
        state->node_count ? find_outage(facts, NULL) : &kinds[KIND_NODE_MISSING];
    if (fault)
        judgement_add(judgement, KIND_NO_NODE, COMPUTE_TOP, "No node of the pool takes jobs.")
            ->delay = fault->delay;
    for (size_t i = 0; i < state->partition_count; i++)
        judge_partition(facts, &state->partitions[i], fault, judgement);
    EACH_ENTRY(facts->schema, facts->configuration, COMPUTE_TOP "/partition", entry) {
        const char *name = leaf_value(entry->node, "name");
        judgement_saw(judgement, entry->node);
        if (!compute_partition_find(state, name))
            judgement_add(judgement, KIND_PARTITION_UNKNOWN, path_of("partition", name).text,
                          "Partition %s is configured, but slurmctld does not have it.", name);
    }
}

/*
 * Evaluate the health of the controllers. The configured controllers are matched with those from
 * 'scontrol ping' by position, not by name, because Slurm replaces the name "localhost".
 */

static void judge_controllers(const struct compute_facts *facts, struct judgement *judgement)
{
    const struct compute_controller *all = facts->view->controllers;
    size_t count = facts->view->controller_count, active = 0, place = 0;
    while (active < count && !all[active].answers)
        active++;
    /*
     * No controller replied to the last ping, although the pool's state could be read. The ping has
     * failed, or its result is outdated.
     */
    if (active == count) {
        count = 0;
        hold(KIND_FAILED_OVER, KIND_BACKUP_MISSING, COMPUTE_TOP, judgement);
    } else if (active) {
        judgement_add(judgement, KIND_FAILED_OVER, COMPUTE_TOP,
                      "%s does not answer, and %s has taken over.", all->name, all[active].name);
    }
    for (size_t i = 1; i < count; i++)
        if (!all[i].answers)
            judgement_add(judgement, KIND_BACKUP_MISSING, path_of("controller", all[i].name).text,
                          "The backup controller %s does not answer.", all[i].name);
    CHILDREN(compute_top(facts->schema, facts->configuration), "controller", controller) {
        const char *name = leaf_value(controller, "name");
        judgement_saw(judgement, controller);
        if (place++ >= count)
            judgement_add(judgement, KIND_CONTROLLER_UNKNOWN, path_of("controller", name).text,
                          "Controller %s has not answered a ping.", name);
    }
}

/* Evaluating the health of the pool as a whole. */

static void judge_key(const struct compute_facts *facts, struct judgement *judgement)
{
    if (facts->key_error)
        judgement_add(judgement, KIND_KEY, COMPUTE_TOP "/munge-key", "The key %s is missing: %s.",
                      facts->key, strerror(facts->key_error));
    else if (facts->key_mode & 077)
        judgement_add(
            judgement, KIND_KEY, COMPUTE_TOP "/munge-key",
            "Others than its owner may use the key %s, as its mode is %04o: set it to 0400.",
            facts->key, facts->key_mode & 07777);
}

void compute_judge(const struct compute_facts *facts, struct judgement *judgement)
{
    const struct compute_view *view = facts->view;
    if (view->state) {
        judge_controllers(facts, judgement);
    } else if (*view->reason) {
        judgement_add(judgement, KIND_CONTROLLER_MISSING, COMPUTE_TOP,
                      "No controller of the pool answers: %s.", view->reason);
        hold(KIND_NODE_DOWN, KIND_BACKUP_MISSING, COMPUTE_TOP, judgement);
    } else {
        judgement_add(judgement, KIND_NO_ANSWER, COMPUTE_TOP, "The state of the pool is unknown.");
        hold(KIND_NODE_DOWN, KIND_CONTROLLER_MISSING, COMPUTE_TOP, judgement);
    }
    /*
     * Delay the alarms for longer while slurm.conf is being changed, since the controllers may
     * restart.
     */
    for (size_t i = 0; facts->changing && i < judgement->count; i++)
        judgement->conditions[i].delay = STARTING_S;
    judge_key(facts, judgement);
    if (view->state) {
        judge_partitions(facts, judgement);
        judge_nodes(facts, judgement);
    }
}

void compute_judge_drift(const char *difference, bool unreadable, struct judgement *judgement)
{
    judgement->topic = TOPIC_DRIFT;
    if (*difference)
        judgement_add(judgement, KIND_DRIFT, COMPUTE_TOP, "%s", difference)->severity =
            unreadable ? ALARM_MAJOR : ALARM_WARNING;
}

void compute_judge_member(bool lacks_controller, bool lacks_tools, struct judgement *judgement)
{
    judgement->topic = TOPIC_MEMBER;
    if (lacks_controller)
        judgement_add(judgement, KIND_UNREACHABLE, COMPUTE_TOP,
                      "No controller of the pool answers this compute node.");
    if (lacks_tools)
        judgement_add(judgement, KIND_NO_TOOLS, COMPUTE_TOP,
                      "A maintenance cannot see the jobs of this compute node: "
                      "install " NORIA_PACKAGE_SCONTROL ".");
}

void compute_judge_kept(const char *kept, struct judgement *judgement)
{
    judgement->topic = TOPIC_KEPT;
    if (*kept)
        judgement_add(judgement, KIND_CHANGE_WAITS, COMPUTE_TOP, "%s", kept);
}
