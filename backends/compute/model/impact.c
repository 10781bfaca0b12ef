/*
 * Finds the jobs that a change of slurm.conf would kill.
 */
#include "backends/compute/model/impact.h"

#include <string.h>
#include <strings.h>

#include "base/array.h"

static bool differs(const struct conf_node *a, const struct conf_node *b, const char *name)
{
    return strcasecmp(conf_value(a->entry, name, ""), conf_value(b->entry, name, "")) != 0;
}

static bool becomes(const struct conf_node *from, const struct conf_node *to, const char *state)
{
    return conf_node_is(to, state) && !conf_node_is(from, state);
}

/*
 * If a node changes in a way that kills its jobs, return a phrase that describes the change.
 * Otherwise return NULL.
 */
static const char *node_impact(const struct conf_node *from, const struct conf_node *to)
{
    uint64_t cores[2], cpus[2];
    if (!to)
        return "is removed";
    conf_node_size(from->entry, &cores[0], &cpus[0]);
    conf_node_size(to->entry, &cores[1], &cpus[1]);
    if (cores[0] != cores[1] || cpus[0] != cpus[1])
        return "gets another number of CPUs";
    if (*conf_value(from->entry, "Gres", "") && differs(from, to, "Gres"))
        return "gets other generic resources";
    if (strcmp(from->address, to->address) != 0 || differs(from, to, "Port"))
        return "gets another address";
    if (becomes(from, to, "DOWN") || becomes(from, to, "FUTURE") || becomes(from, to, "CLOUD"))
        return "is taken out of service";
    return NULL;
}

bool conf_can_end_jobs(const struct conf_pool *from, const struct conf_pool *to)
{
    for (size_t i = 0; i < from->partitions.count; i++)
        if (!conf_partition_find(to, from->partitions.entries[i].head->value))
            return true;
    for (size_t i = 0; i < from->node_count; i++)
        if (node_impact(&from->nodes[i], conf_node_find(to, from->nodes[i].name)))
            return true;
    return false;
}

static bool controllers_differ(const struct conf_pool *from, const struct conf_pool *to)
{
    for (size_t i = 0; i < from->controller_count && i < to->controller_count; i++) {
        const struct conf_controller *a = &from->controllers[i], *b = &to->controllers[i];
        if (strcmp(a->name, b->name) != 0 ||
            strcmp(a->address ? a->address : "", b->address ? b->address : "") != 0)
            return true;
    }
    return from->controller_count != to->controller_count;
}

bool conf_needs_restart(const struct conf_pool *from, const struct conf_pool *to)
{
    static const char *const of_pool[] = {"ClusterName", "GresTypes", "CommunicationParameters"};
    static const char *const of_nodes[] = {"Boards",         "Sockets",        "SocketsPerBoard",
                                           "CoresPerSocket", "ThreadsPerCore", "Gres",
                                           "NodeHostname"};
    if (from->node_count != to->node_count || controllers_differ(from, to))
        return true;
    for (size_t i = 0; i < COUNT(of_pool); i++)
        if (strcasecmp(conf_top_value(from, of_pool[i]), conf_top_value(to, of_pool[i])) != 0)
            return true;
    for (size_t i = 0; i < from->node_count; i++) {
        const struct conf_node *a = &from->nodes[i], *b = &to->nodes[i];
        if (strcmp(a->name, b->name) != 0 || node_impact(a, b))
            return true;
        for (size_t j = 0; j < COUNT(of_nodes); j++)
            if (differs(a, b, of_nodes[j]))
                return true;
    }
    return false;
}

/* Finding the affected jobs. */

/*
 * Why a change affects one job. `ended` says why the job would be killed. `kept` says why a node or
 * partition must stay in slurm.conf for the job. Each is "" until a reason is found.
 */
struct causes {
    struct conf_impact *impact;
    char ended[CONF_CAUSE_SIZE], kept[CONF_CAUSE_SIZE];
};

/*
 * Record that the change of a node or a partition affects the current job.
 * @param kept If the node or partition stays in slurm.conf to save the job, the list that its name
 *     is added to. NULL if the job would be killed.
 */
static void note(struct causes *causes, struct host_names *kept, const char *kind, const char *name,
                 const char *impact)
{
    char *cause = kept ? causes->kept : causes->ended;
    if (!*cause)
        snprintf(cause, CONF_CAUSE_SIZE, "the %s %.100s %s", kind, name, impact);
    if (kept)
        host_names_add(kept, name);
    if (kept && kept->count % ((size_t)2 * HOST_NAMES_MAX) == 0)
        host_names_unique(kept);
}

static void judge_partition(struct causes *causes, const char *name)
{
    struct conf_impact *impact = causes->impact;
    bool asked = impact->former && conf_partition_find(impact->former, name);
    if (!conf_partition_find(impact->wanted, name))
        note(causes, asked ? NULL : &impact->partitions, "partition", name, "is removed");
}

static void judge_node(struct causes *causes, const char *name)
{
    struct conf_impact *impact = causes->impact;
    const struct conf_node *now = conf_node_find(impact->disk, name);
    const struct conf_node *wanted = conf_node_find(impact->wanted, name);
    const struct conf_node *former = impact->former ? conf_node_find(impact->former, name) : NULL;
    const char *cause = now ? node_impact(now, wanted) : NULL;
    if (cause)
        note(causes, former && node_impact(former, wanted) ? NULL : &impact->nodes, "node", name,
             cause);
    /*
     * A node that is in neither file is only accepted if MaxNodeCount is set, because the node may
     * then have registered itself dynamically.
     */
    else if (!wanted && !conf_top(impact->wanted, "MaxNodeCount"))
        note(causes, NULL, "node", name, "is no longer in the file");
}

static void judge_named(struct causes *causes, const char *name)
{
    if (!conf_node_find(causes->impact->wanted, name))
        judge_node(causes, name);
}

static void judge_each(struct causes *causes, const char *list,
                       void (*judge)(struct causes *causes, const char *name))
{
    CLEANUP(host_names_free) struct host_names names = {0};
    host_list_expand(list, NULL, &names, NULL);
    for (size_t i = 0; i < names.count; i++)
        judge(causes, names.names[i]);
}

static void count(struct conf_jobs *jobs, const struct conf_job *job, const char *cause)
{
    size_t length = strlen(jobs->ids), room = sizeof(jobs->ids) - length;
    if (!jobs->count++) {
        snprintf(jobs->first, sizeof(jobs->first), "%s", job->id);
        snprintf(jobs->cause, sizeof(jobs->cause), "%s", cause);
    }
    jobs->ending += job->ending;
    if (jobs->truncated)
        return;
    jobs->truncated = strlen(job->id) + sizeof(", , ...") > room;
    snprintf(jobs->ids + length, room, "%s%s", length ? ", " : "",
             jobs->truncated ? "..." : job->id);
}

void conf_impact_add(struct conf_impact *impact, const struct conf_job *job)
{
    struct causes causes = {.impact = impact};
    judge_each(&causes, job->partitions, judge_partition);
    judge_each(&causes, job->nodes, judge_node);
    judge_each(&causes, job->named, judge_named);
    if (*causes.ended)
        count(&impact->ended, job, causes.ended);
    else if (*causes.kept)
        count(&impact->kept, job, causes.kept);
    /* Strip a suffix such as "_3", to get the ID of the whole job array. */
    impact->ended.first[strcspn(impact->ended.first, "_+")] = '\0';
}

void conf_impact_add_reservation(struct conf_impact *impact, const char *name,
                                 const char *partition, const char *nodes)
{
    struct causes causes = {.impact = impact};
    judge_each(&causes, partition, judge_partition);
    judge_each(&causes, nodes, judge_named);
    if (*causes.ended)
        count(&impact->ended_reservations, &(struct conf_job){.id = name}, causes.ended);
    else if (*causes.kept)
        count(&impact->kept_reservations, &(struct conf_job){.id = name}, causes.kept);
}

void conf_impact_end(struct conf_impact *impact)
{
    host_names_unique(&impact->nodes);
    host_names_unique(&impact->partitions);
}

void conf_impact_free(struct conf_impact *impact)
{
    host_names_free(&impact->nodes);
    host_names_free(&impact->partitions);
    *impact = (struct conf_impact){
        .disk = impact->disk, .wanted = impact->wanted, .former = impact->former};
}
