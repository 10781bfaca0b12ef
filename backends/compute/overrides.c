/*
 * Finds the settings that were changed with scontrol, by comparing scontrol's output with
 * slurm.conf.
 */
#include "backends/compute/overrides.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "backends/compute/model/leaves.h"
#include "backends/compute/model/resources.h"
#include "base/array.h"
#include "base/string_match.h"

#define VALUE_SIZE 96

/* How two values are compared. */
enum form { WORDS, TEXT, NUMBER, LEAST, MEMORY, TRUTH, MINUTES, SHARING, PREEMPTION, BINDING };

/* A setting that scontrol can change. */
struct rule {
    const char *name;
    const char *fallback; /* Slurm's default */
    const char *rival;    /* an alternative setting that supersedes this setting, or NULL */
    enum form form;
    bool restricts;
    bool inherits; /* If unset, the value is that of the global setting of the same name. */
};

static const struct rule of_partitions[COMPUTE_RULES] = {
    [COMPUTE_ALLOW_ACCOUNTS] = {"AllowAccounts", "ALL", .form = WORDS, .rival = "DenyAccounts",
                                .restricts = true},
    [COMPUTE_ALLOW_GROUPS] = {"AllowGroups", "ALL", .form = WORDS, .restricts = true},
    [COMPUTE_ALLOW_QOS] = {"AllowQos", "ALL", .form = WORDS, .rival = "DenyQos", .restricts = true},
    [COMPUTE_DENY_ACCOUNTS] = {"DenyAccounts", "", .form = WORDS, .rival = "AllowAccounts",
                               .restricts = true},
    [COMPUTE_DENY_QOS] = {"DenyQos", "", .form = WORDS, .rival = "AllowQos", .restricts = true},
    [COMPUTE_ALLOC_NODES] = {"AllocNodes", "ALL", .form = WORDS, .restricts = true},
    [COMPUTE_ROOT_ONLY] = {"RootOnly", "NO", .form = TRUTH, .restricts = true},
    [COMPUTE_NO_ROOT] = {"DisableRootJobs", "NO", .form = TRUTH, .restricts = true,
                         .inherits = true},
    [COMPUTE_RESERVED_ONLY] = {"ReqResv", "NO", .form = TRUTH, .restricts = true},
    [COMPUTE_MAX_TIME] = {"MaxTime", "UNLIMITED", .form = MINUTES, .restricts = true},
    [COMPUTE_MAX_NODES] = {"MaxNodes", "UNLIMITED", .form = NUMBER, .restricts = true},
    [COMPUTE_MIN_NODES] = {"MinNodes", "0", .form = LEAST},
    [COMPUTE_DEFAULT] = {"Default", "NO", .form = TRUTH},
    [COMPUTE_HIDDEN] = {"Hidden", "NO", .form = TRUTH},
    [COMPUTE_DEFAULT_TIME] = {"DefaultTime", "NONE", .form = MINUTES},
    [COMPUTE_PRIORITY] = {"PriorityTier", "1", .form = NUMBER},
    [COMPUTE_JOB_FACTOR] = {"PriorityJobFactor", "1", .form = NUMBER},
    [COMPUTE_SHARING] = {"OverSubscribe", "NO", .form = SHARING},
    [COMPUTE_EXCLUSIVE_USER] = {"ExclusiveUser", "NO", .form = TRUTH},
    [COMPUTE_EXCLUSIVE_TOPOLOGY] = {"ExclusiveTopo", "NO", .form = TRUTH},
    [COMPUTE_EXCLUSIVE] = {"Exclusive", "NO", .form = TEXT, .rival = "OverSubscribe"},
    [COMPUTE_TOPOLOGY] = {"Topology", "", .form = TEXT},
    [COMPUTE_POWER_DOWN] = {"PowerDownOnIdle", "NO", .form = TRUTH},
    [COMPUTE_LEAST_LOADED] = {"LLN", "NO", .form = TRUTH},
    [COMPUTE_GRACE_TIME] = {"GraceTime", "0", .form = NUMBER},
    [COMPUTE_OVER_TIME] = {"OverTimeLimit", "NONE", .form = NUMBER},
    [COMPUTE_PREEMPTION] = {"PreemptMode", "OFF", .form = PREEMPTION, .inherits = true},
    [COMPUTE_NODE_CPUS] = {"MaxCPUsPerNode", "UNLIMITED", .form = NUMBER},
    [COMPUTE_SOCKET_CPUS] = {"MaxCPUsPerSocket", "UNLIMITED", .form = NUMBER},
    [COMPUTE_CPU_MEMORY] = {"DefMemPerCPU", "0", .form = MEMORY, .rival = "DefMemPerNode"},
    [COMPUTE_NODE_MEMORY] = {"DefMemPerNode", "0", .form = MEMORY, .rival = "DefMemPerCPU"},
    [COMPUTE_MAX_CPU_MEMORY] = {"MaxMemPerCPU", "0", .form = MEMORY, .rival = "MaxMemPerNode"},
    [COMPUTE_MAX_NODE_MEMORY] = {"MaxMemPerNode", "0", .form = MEMORY, .rival = "MaxMemPerCPU"},
    [COMPUTE_ALTERNATE] = {"Alternate", "", .form = TEXT},
    [COMPUTE_QOS] = {"QoS", "", .form = TEXT},
    [COMPUTE_BILLING] = {"TRESBillingWeights", "", .form = TEXT},
    [COMPUTE_JOB_DEFAULTS] = {"JobDefaults", "", .form = WORDS},
    [COMPUTE_BINDING] = {"CpuBind", "", .form = BINDING},
};

static const struct rule members = {"Nodes", "", .form = WORDS};
static const struct rule address = {"NodeAddr", "", .form = TEXT};
static const struct rule host_name = {"NodeHostname", "", .form = TEXT};
static const struct rule features = {"Feature", "", .form = WORDS};
static const struct rule weight = {"Weight", "1", .form = NUMBER};

/* Comparing values. */

/* Return whether two lists have the same names, whatever their order and use of ranges. */
static bool are_same_names(const char *a, const char *b)
{
    CLEANUP(host_names_free) struct host_names one = {0}, other = {0};
    if (host_list_expand(a, NULL, &one, NULL) != DONE ||
        host_list_expand(b, NULL, &other, NULL) != DONE)
        return true;
    host_names_unique(&one);
    host_names_unique(&other);
    bool same = one.count == other.count;
    for (size_t i = 0; i < one.count && same; i++)
        same = !strcmp(one.names[i], other.names[i]);
    return same;
}

static const char *plain_sharing(const char *value)
{
    return !strcasecmp(value, "YES")     ? "YES:4"
           : !strcasecmp(value, "FORCE") ? "FORCE:4"
           : !strcasecmp(value, "YES:1") ? "NO"
                                         : value;
}

/*
 * Return the mode in a PreemptMode value, without flags such as GANG, which apply to the whole
 * pool.
 */
static const char *plain_preemption(const char *value)
{
    static const char *const modes[] = {"CANCEL", "REQUEUE", "SUSPEND"};
    for (size_t i = 0; i < COUNT(modes); i++)
        if (strcasestr(value, modes[i]))
            return modes[i];
    return strcasecmp(value, "ON") ? "OFF" : "SUSPEND";
}

/* Return a value's canonical spelling, so that values that mean the same to Slurm compare equal. */
static const char *plain(enum form form, const char *value, char buffer[CONF_VALUE_SIZE])
{
    struct conf_leaf leaf = {.type = CONF_NUMBER};
    switch (form) {
    case SHARING:
        return plain_sharing(value);
    case PREEMPTION:
        return plain_preemption(value);
    case BINDING: /* "core" is printed as "cores" */
        snprintf(buffer, CONF_VALUE_SIZE, "%.4s", value);
        return buffer;
    case WORDS:
    case TEXT:
        return value;
    case TRUTH:
        leaf.type = CONF_TRUTH;
        break;
    case MINUTES:
        leaf.type = CONF_MINUTES;
        break;
    default:
        break;
    }
    const char *read = conf_leaf_value(&leaf, value, buffer);
    if (!read || strcmp(read, "0") != 0)
        return read ? read : value;
    return form == MEMORY  ? "unlimited"
           : form == LEAST ? "1"
                           : read; /* A minimum of 0 nodes means 1. */
}

static bool is_same(const struct rule *rule, const char *a, const char *b)
{
    char buffers[2][CONF_VALUE_SIZE];
    return !strcmp(a, b) ||
           !strcasecmp(plain(rule->form, a, buffers[0]), plain(rule->form, b, buffers[1])) ||
           (rule->form == WORDS && are_same_names(a, b));
}

/* Reading values from slurm.conf. */

/* The definition of a node or a partition in one version of slurm.conf. */
struct line {
    const struct conf_pool *pool;
    const struct conf_entry *entry; /* NULL if the file does not define the node or partition */
    const struct conf_node *node;
};

static const char *job_defaults(const struct conf_entry *entry, char buffer[VALUE_SIZE])
{
    const char *cpus = conf_value(entry, "DefCpuPerGPU", "");
    const char *memory = conf_value(entry, "DefMemPerGPU", "");
    snprintf(buffer, VALUE_SIZE, "%s%.20s%s%s%.20s", *cpus ? "DefCpuPerGPU=" : "", cpus,
             *cpus && *memory ? "," : "", *memory ? "DefMemPerGPU=" : "", memory);
    return buffer;
}

static const char *host_name_of(const struct conf_node *node, char buffer[VALUE_SIZE])
{
    CLEANUP(host_names_free) struct host_names names = {0};
    host_list_expand(conf_value(node->entry, "NodeHostname", ""), NULL, &names, NULL);
    snprintf(buffer, VALUE_SIZE, "%s",
             names.count ? names.names[node->place < names.count ? node->place : 0] : node->name);
    return buffer;
}

/*
 * Return what Slurm 26.05 prints as Exclusive. That setting replaces ExclusiveUser, ExclusiveTopo
 * and OverSubscribe=EXCLUSIVE, which slurm.conf may still have.
 */
static const char *exclusive_of(const struct conf_entry *entry)
{
    const char *value = conf_value(entry, "Exclusive", "");
    const char *sharing = conf_value(entry, "OverSubscribe", conf_value(entry, "Shared", ""));
    if (*value && strcasecmp(value, "USER") != 0)
        return strcasecmp(value, "NONE") ? value : "NO";
    if (!*value && conf_is_true(conf_value(entry, "ExclusiveTopo", "")))
        return "TOPO";
    if (!strcasecmp(sharing, "EXCLUSIVE"))
        return "NODE";
    return *value || conf_is_true(conf_value(entry, "ExclusiveUser", "")) ? "USER" : "NO";
}

static const char *configured(const struct line *line, const struct rule *rule,
                              char buffer[VALUE_SIZE])
{
    static const struct conf_entry empty;
    const struct conf_entry *entry = line->entry ? line->entry : &empty;
    const char *value = conf_value(entry, rule->name, "");
    uint64_t minutes, most;
    if (line->node && rule == &address)
        return line->node->address;
    if (line->node && rule == &host_name)
        return host_name_of(line->node, buffer);
    if (rule == &of_partitions[COMPUTE_JOB_DEFAULTS])
        return job_defaults(entry, buffer);
    if (rule == &of_partitions[COMPUTE_EXCLUSIVE])
        return exclusive_of(entry);
    if (rule == &of_partitions[COMPUTE_PRIORITY] || rule == &of_partitions[COMPUTE_JOB_FACTOR])
        value = conf_value(entry, "Priority", value);
    if (rule == &of_partitions[COMPUTE_DEFAULT_TIME] && conf_minutes(value, &minutes) &&
        conf_minutes(conf_value(entry, "MaxTime", "UNLIMITED"), &most) && minutes > most)
        return "NONE"; /* Slurm ignores a DefaultTime above MaxTime */
    if (!*value && rule->form == SHARING)
        value = conf_value(entry, "Shared", "");
    if (!*value && rule->inherits)
        value = conf_top_value(line->pool, rule->name);
    return *value ? value : rule->fallback;
}

static bool has(const struct line *line, const struct rule *rule, const char *value)
{
    char buffer[VALUE_SIZE];
    return is_same(rule, configured(line, rule, buffer), value);
}

/* The comparison. */

/* The node or partition that is being compared, with its line in each version of slurm.conf. */
struct subject {
    struct compute_overrides *overrides;
    const char *list, *name;
    struct line present, loaded, next;
};

static void add(const struct subject *subject, struct compute_override override)
{
    struct compute_overrides *all = subject->overrides;
    override.list = subject->list;
    override.name = subject->name;
    ARRAY_APPEND(all->items, all->count, all->room, override);
}

static const char *default_partition(const struct conf_pool *pool)
{
    for (size_t i = 0; i < pool->partitions.count; i++)
        if (conf_is_true(conf_value(&pool->partitions.entries[i], "Default", "")))
            return pool->partitions.entries[i].head->value;
    return "";
}

/* Return whether the new slurm.conf changes a setting. */
static bool is_changed(const struct subject *subject, const struct rule *rule)
{
    const struct line *present = &subject->present, *next = &subject->next;
    char buffer[VALUE_SIZE];
    if (rule == &of_partitions[COMPUTE_DEFAULT])
        return strcmp(default_partition(present->pool), default_partition(next->pool)) != 0;
    const char *value = configured(next, rule, buffer);
    return !has(present, rule, value) ||
           (subject->loaded.entry && !has(&subject->loaded, rule, value)) ||
           (rule->rival && present->entry &&
            strcmp(conf_value(present->entry, rule->rival, ""),
                   conf_value(next->entry, rule->rival, "")) != 0);
}

/*
 * Record the setting as changed with scontrol if its value in slurmctld matches no version of
 * slurm.conf.
 * @param value The value that slurmctld reports, or NULL if it does not report the setting.
 */
static void compare(const struct subject *subject, const struct rule *rule, const char *value)
{
    if (!value || has(&subject->present, rule, value) || has(&subject->next, rule, value) ||
        (subject->loaded.entry && has(&subject->loaded, rule, value)))
        return;
    add(subject, (struct compute_override){
                     .setting = rule->name,
                     .value = rule->form == PREEMPTION ? plain_preemption(value) : value,
                     .restricts = rule->restricts,
                     .lost = is_changed(subject, rule)});
}

static bool has_members(const struct line *line, const struct compute_partition *live)
{
    if (!line->entry)
        return false;
    /*
     * Skip the comparison: with node sets or dynamic nodes, a partition can have nodes that its
     * line does not list.
     */
    if (line->pool->sets.count || conf_top(line->pool, "MaxNodeCount"))
        return true;
    return strcasecmp(conf_value(line->entry, "Nodes", ""), "ALL")
               ? has(line, &members, live->members ? live->members : "")
               : live->nodes == line->pool->node_count;
}

static void compare_members(const struct subject *subject, const struct compute_partition *live)
{
    const char *list = live->members ? live->members : "";
    CLEANUP(host_names_free) struct host_names names = {0};
    if (!subject->present.entry || has_members(&subject->present, live) ||
        has_members(&subject->loaded, live) || has(&subject->next, &members, list))
        return;
    bool lost = is_changed(subject, &members);
    if (strcmp(list, "ALL") != 0)
        host_list_expand(list, NULL, &names, NULL);
    for (size_t i = 0; i < names.count; i++)
        lost = lost || !conf_node_find(subject->next.pool, names.names[i]);
    add(subject, (struct compute_override){.setting = members.name, .value = list, .lost = lost});
}

/*
 * Record a difference if a partition that an included file defines is not in its configured state.
 * Other partitions need no record, because the agent writes their current state into the slurm.conf
 * that slurmctld loads (amend.h).
 */
static void compare_state(const struct subject *subject, const struct compute_partition *live)
{
    static const struct rule state = {"State", "up", .form = TEXT};
    if (live->state && subject->next.entry->head->statement->included &&
        !has(&subject->next, &state, live->state) &&
        !(subject->loaded.entry && has(&subject->loaded, &state, live->state)))
        add(subject, (struct compute_override){
                         .kind = COMPUTE_ORDERED, .setting = state.name, .value = live->state});
}

static struct line partition_in(const struct conf_pool *pool, const char *name)
{
    return (struct line){.pool = pool, .entry = pool ? conf_partition_find(pool, name) : NULL};
}

static void compare_partition(const struct compute_files *files,
                              const struct compute_partition *live,
                              struct compute_overrides *overrides)
{
    const struct subject subject = {
        overrides,
        "partition",
        live->name,
        partition_in(files->present, live->name),
        partition_in(files->loaded, live->name),
        partition_in(files->next ? files->next : files->present, live->name)};
    if (!subject.present.entry && !subject.next.entry && !subject.loaded.entry)
        add(&subject, (struct compute_override){.kind = COMPUTE_CREATED, .lost = files->next});
    if (!subject.next.entry)
        return;
    /* With whole nodes, Slurm 26.05 prints OverSubscribe=NO. Setting that would share the nodes. */
    const char *exclusive = live->rules[COMPUTE_EXCLUSIVE];
    const bool whole_nodes = same_string(exclusive, "NODE") || same_string(exclusive, "TOPO");
    for (size_t i = 0; i < COMPUTE_RULES; i++)
        if (i != COMPUTE_SHARING || !whole_nodes)
            compare(&subject, &of_partitions[i], live->rules[i]);
    compare_members(&subject, live);
    if (files->next)
        compare_state(&subject, live);
}

static struct line node_in(const struct conf_pool *pool, const char *name)
{
    const struct conf_node *node = pool ? conf_node_find(pool, name) : NULL;
    return (struct line){pool, node ? node->entry : NULL, node};
}

static void compare_features(const struct subject *subject, const struct compute_node *live)
{
    const char *available = live->features ? live->features : "";
    compare(subject, &features, available);
    if (live->active_features && !is_same(&features, available, live->active_features))
        add(subject, (struct compute_override){.setting = "ActiveFeatures",
                                               .value = live->active_features,
                                               .lost = is_changed(subject, &features)});
}

static const char *resources_of(const struct line *line)
{
    return conf_value(line->entry, "Gres", "");
}

static void compare_resources(const struct subject *subject, const struct compute_node *live)
{
    const char *value = live->resources ? live->resources : "";
    const char *present = resources_of(&subject->present), *next = resources_of(&subject->next);
    /*
     * Skip a node that is flagged as unfit. It shows the resources that its slurmd has detected, so
     * a difference does not come from scontrol.
     */
    if (!strcmp(value, present) || live->flags & COMPUTE_UNFIT)
        return;
    const char *kinds = conf_top_value(subject->present.pool, "GresTypes");
    const char *loaded = subject->loaded.entry ? resources_of(&subject->loaded) : present;
    if (conf_resources_equal(kinds, value, present) || conf_resources_equal(kinds, value, next) ||
        conf_resources_equal(kinds, value, loaded))
        return;
    const bool lost = strcmp(present, next) != 0 || strcmp(loaded, next) != 0 ||
                      !conf_resources_known(conf_top_value(subject->next.pool, "GresTypes"), value);
    add(subject, (struct compute_override){.setting = "Gres", .value = value, .lost = lost});
}

/*
 * Record the settings of one node that were changed with scontrol.
 * @param plugins NodeFeaturesPlugins is set, so the nodes report their own features.
 * @return Whether the current slurm.conf defines the node.
 */
static bool compare_node(const struct compute_files *files, const struct compute_node *live,
                         bool plugins, struct compute_overrides *overrides)
{
    const struct line present = node_in(files->present, live->name);
    const struct subject subject = {overrides,
                                    "node",
                                    live->name,
                                    present,
                                    node_in(files->loaded, live->name),
                                    files->next ? node_in(files->next, live->name) : present};
    if (!live->state || strstr(live->state, "+dynamic") || strstr(live->state, "+cloud"))
        return present.entry;
    if (!present.entry && !files->next)
        add(&subject, (struct compute_override){.kind = COMPUTE_CREATED});
    if (!present.entry || !subject.next.entry)
        return present.entry;
    compare(&subject, &address, live->address);
    /*
     * Skip a NodeHostname that is a list: expanding it for each of its nodes would take too long.
     */
    if (!strpbrk(conf_value(present.entry, host_name.name, ""), "[,"))
        compare(&subject, &host_name, live->host_name);
    compare(&subject, &weight, live->weight);
    compare(&subject, &of_partitions[COMPUTE_BINDING], live->binding);
    compare_resources(&subject, live);
    if (!plugins)
        compare_features(&subject, live);
    return true;
}

void compute_overrides_find(const struct compute_files *files, const struct compute_state *state,
                            struct compute_overrides *overrides)
{
    const struct conf_pool *pool = files->present;
    const bool plugins = conf_top(pool, "NodeFeaturesPlugins");
    struct subject missing = {.overrides = overrides, .list = "partition"};
    size_t found = 0;
    compute_overrides_free(overrides);
    for (size_t i = 0; i < state->partition_count; i++)
        compare_partition(files, &state->partitions[i], overrides);
    for (size_t i = 0; i < pool->partitions.count; i++) {
        missing.name = pool->partitions.entries[i].head->value;
        if (!compute_partition_find(state, missing.name) &&
            (!files->next || conf_partition_find(files->next, missing.name)) &&
            (!files->loaded || conf_partition_find(files->loaded, missing.name)))
            add(&missing, (struct compute_override){.kind = COMPUTE_DELETED, .lost = files->next});
    }
    for (size_t i = 0; i < state->node_count; i++)
        found += compare_node(files, &state->nodes[i], plugins, overrides);
    missing.list = "node";
    for (size_t i = 0; !files->next && i < pool->node_count && found < pool->node_count; i++) {
        missing.name = pool->nodes[i].name;
        if (compute_node_find(state, missing.name))
            continue;
        add(&missing, (struct compute_override){.kind = COMPUTE_DELETED});
        found++;
    }
}

void compute_overrides_free(struct compute_overrides *overrides)
{
    free(overrides->items);
    *overrides = (struct compute_overrides){0};
}

/* Formatting the settings that were changed with scontrol as text. */

void compute_override_describe(const struct compute_override *override, struct text *text)
{
    if (override->lost && override->setting)
        text_printf(text, "%s=%s of ", override->setting, override->value);
    else if (override->lost && override->kind == COMPUTE_DELETED)
        text_add_string(text, "the deletion of ");
    text_printf(text, "the %s %s", override->list, override->name);
    if (!override->lost && override->setting)
        text_printf(text, " has %s=%s", override->setting, override->value);
    else if (!override->lost)
        text_add_string(text,
                        override->kind == COMPUTE_DELETED ? " is missing" : " is not in the file");
}

char *compute_overrides_lines(const struct compute_overrides *overrides, bool lost)
{
    struct text lines = {0};
    for (size_t i = 0; i < overrides->count; i++) {
        if (overrides->items[i].lost != lost)
            continue;
        compute_override_describe(&overrides->items[i], &lines);
        text_add_string(&lines, "\n");
    }
    return text_take(&lines);
}

void compute_overrides_commands(const struct compute_overrides *overrides, bool all,
                                struct text *commands)
{
    for (size_t i = 0; i < overrides->count; i++) {
        const struct compute_override *one = &overrides->items[i];
        if (one->setting && (all || !one->lost))
            text_printf(commands, "update %sname=%s %s=%s\n", one->list, one->name,
                        one->setting == features.name ? "AvailableFeatures" : one->setting,
                        one->value);
    }
}
