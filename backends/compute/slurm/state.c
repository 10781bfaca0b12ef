/*
 * Parsing what scontrol prints: blocks of lines with "Name=value" settings.
 */
#include "backends/compute/slurm/state.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "backends/compute/model/host_list.h"
#include "backends/compute/model/resources.h"
#include "base/array.h"
#include "base/clock.h"

/* A setting to extract from scontrol's output, and the struct field that receives its value. */
struct wanted {
    const char *name; /* includes the '=' */
    size_t length;
    enum {
        FIRST, /* the setting begins a new node or partition */
        TEXT,
        ADDRESS,
        RESOURCES,
        NUMBER,
        STATE,
        REASON,
        IGNORED
    } kind;
    size_t place; /* The field's offset in struct compute_node or struct compute_partition. */
};

#define NODE(member) offsetof(struct compute_node, member)
#define PARTITION(member) offsetof(struct compute_partition, member)

#define SETTING(name) name, sizeof(name) - 1

static const struct wanted of_nodes[] = {
    {SETTING("NodeName="), FIRST, NODE(name)},
    {SETTING("NodeAddr="), ADDRESS, NODE(address)},
    {SETTING("AvailableFeatures="), TEXT, NODE(features)},
    {SETTING("State="), STATE, NODE(state)},
    {SETTING("Reason="), REASON, 0},
    {SETTING("CPUAlloc="), NUMBER, NODE(cpus_allocated)},
    {SETTING("CPUTot="), NUMBER, NODE(cpus)},
    {SETTING("CPULoad="), TEXT, NODE(load)},
    {SETTING("RealMemory="), TEXT, NODE(memory)},
    {SETTING("AllocMem="), TEXT, NODE(memory_allocated)},
    {SETTING("FreeMem="), TEXT, NODE(memory_free)},
    {SETTING("Partitions="), TEXT, NODE(partitions)},
    {SETTING("BootTime="), TEXT, NODE(boot_time)},
    {SETTING("ActiveFeatures="), TEXT, NODE(active_features)},
    {SETTING("NodeHostName="), TEXT, NODE(host_name)},
    {SETTING("Weight="), TEXT, NODE(weight)},
    {SETTING("CpuBind="), TEXT, NODE(binding)},
    {SETTING("Gres="), RESOURCES, NODE(resources)},
    /* The values of these settings run to the end of the line, and may look like other settings. */
    {SETTING("OS="), IGNORED, 0},
    {SETTING("Comment="), IGNORED, 0},
    {SETTING("Extra="), IGNORED, 0},
    {0},
};

static const struct wanted of_partitions[] = {
    {SETTING("PartitionName="), FIRST, PARTITION(name)},
    {SETTING("State="), STATE, PARTITION(state)},
    {SETTING("TotalNodes="), NUMBER, PARTITION(nodes)},
    {SETTING("TotalCPUs="), NUMBER, PARTITION(cpus)},
    {SETTING("Nodes="), TEXT, PARTITION(members)},
    {SETTING("AllowAccounts="), TEXT, PARTITION(rules[COMPUTE_ALLOW_ACCOUNTS])},
    {SETTING("AllowGroups="), TEXT, PARTITION(rules[COMPUTE_ALLOW_GROUPS])},
    {SETTING("AllowQos="), TEXT, PARTITION(rules[COMPUTE_ALLOW_QOS])},
    {SETTING("DenyAccounts="), TEXT, PARTITION(rules[COMPUTE_DENY_ACCOUNTS])},
    {SETTING("Default="), TEXT, PARTITION(rules[COMPUTE_DEFAULT])},
    {SETTING("Hidden="), TEXT, PARTITION(rules[COMPUTE_HIDDEN])},
    {SETTING("RootOnly="), TEXT, PARTITION(rules[COMPUTE_ROOT_ONLY])},
    {SETTING("MaxTime="), TEXT, PARTITION(rules[COMPUTE_MAX_TIME])},
    {SETTING("DefaultTime="), TEXT, PARTITION(rules[COMPUTE_DEFAULT_TIME])},
    {SETTING("MaxNodes="), TEXT, PARTITION(rules[COMPUTE_MAX_NODES])},
    {SETTING("PriorityTier="), TEXT, PARTITION(rules[COMPUTE_PRIORITY])},
    {SETTING("DenyQos="), TEXT, PARTITION(rules[COMPUTE_DENY_QOS])},
    {SETTING("AllocNodes="), TEXT, PARTITION(rules[COMPUTE_ALLOC_NODES])},
    {SETTING("DisableRootJobs="), TEXT, PARTITION(rules[COMPUTE_NO_ROOT])},
    {SETTING("ReqResv="), TEXT, PARTITION(rules[COMPUTE_RESERVED_ONLY])},
    {SETTING("MinNodes="), TEXT, PARTITION(rules[COMPUTE_MIN_NODES])},
    {SETTING("PriorityJobFactor="), TEXT, PARTITION(rules[COMPUTE_JOB_FACTOR])},
    {SETTING("OverSubscribe="), TEXT, PARTITION(rules[COMPUTE_SHARING])},
    {SETTING("ExclusiveUser="), TEXT, PARTITION(rules[COMPUTE_EXCLUSIVE_USER])},
    {SETTING("ExclusiveTopo="), TEXT, PARTITION(rules[COMPUTE_EXCLUSIVE_TOPOLOGY])},
    {SETTING("Exclusive="), TEXT, PARTITION(rules[COMPUTE_EXCLUSIVE])},
    {SETTING("Topology="), TEXT, PARTITION(rules[COMPUTE_TOPOLOGY])},
    {SETTING("PowerDownOnIdle="), TEXT, PARTITION(rules[COMPUTE_POWER_DOWN])},
    {SETTING("LLN="), TEXT, PARTITION(rules[COMPUTE_LEAST_LOADED])},
    {SETTING("GraceTime="), TEXT, PARTITION(rules[COMPUTE_GRACE_TIME])},
    {SETTING("OverTimeLimit="), TEXT, PARTITION(rules[COMPUTE_OVER_TIME])},
    {SETTING("PreemptMode="), TEXT, PARTITION(rules[COMPUTE_PREEMPTION])},
    {SETTING("MaxCPUsPerNode="), TEXT, PARTITION(rules[COMPUTE_NODE_CPUS])},
    {SETTING("MaxCPUsPerSocket="), TEXT, PARTITION(rules[COMPUTE_SOCKET_CPUS])},
    {SETTING("DefMemPerCPU="), TEXT, PARTITION(rules[COMPUTE_CPU_MEMORY])},
    {SETTING("DefMemPerNode="), TEXT, PARTITION(rules[COMPUTE_NODE_MEMORY])},
    {SETTING("MaxMemPerCPU="), TEXT, PARTITION(rules[COMPUTE_MAX_CPU_MEMORY])},
    {SETTING("MaxMemPerNode="), TEXT, PARTITION(rules[COMPUTE_MAX_NODE_MEMORY])},
    {SETTING("Alternate="), TEXT, PARTITION(rules[COMPUTE_ALTERNATE])},
    {SETTING("QoS="), TEXT, PARTITION(rules[COMPUTE_QOS])},
    {SETTING("TRESBillingWeights="), TEXT, PARTITION(rules[COMPUTE_BILLING])},
    {SETTING("JobDefaults="), TEXT, PARTITION(rules[COMPUTE_JOB_DEFAULTS])},
    {SETTING("CpuBind="), TEXT, PARTITION(rules[COMPUTE_BINDING])},
    {0},
};

/* Return the value, or NULL if it is one of Slurm's words for "nothing". */
static const char *known(const char *value)
{
    static const char *const nothing[] = {"", "(null)", "None", "Unknown", "N/A", "n/a", "n/s"};
    for (size_t i = 0; i < COUNT(nothing); i++)
        if (*value == *nothing[i] && !strcmp(value, nothing[i]))
            return NULL;
    return value;
}

/* "IDLE+DRAIN+NOT_RESPONDING" becomes "idle+drain+not-responding". */
static const char *read_state(char *value)
{
    for (char *at = value; *at; at++)
        if (*at >= 'A' && *at <= 'Z')
            *at |= 0x20;
        else if (*at == '_')
            *at = '-';
    return value;
}

static enum compute_base base_of(const char *state)
{
    static const char *const names[] = {"", "down", "idle", "mixed", "allocated"};
    size_t length = state ? strcspn(state, "+") : 0;
    for (size_t i = 1; i < COUNT(names); i++)
        if (length == strlen(names[i]) && !memcmp(state, names[i], length))
            return (enum compute_base)i;
    return COMPUTE_OTHER;
}

/*
 * The node flags from Slurm's node_state_flags[]. A node with any flag that is missing from this
 * table is treated as out of service.
 */
static const struct {
    const char *name;
    unsigned flag;
} known_flags[] = {
    {"drain", COMPUTE_DRAIN},
    {"fail", COMPUTE_DRAIN},
    {"not-responding", COMPUTE_SILENT},
    {"power-down", COMPUTE_OFF},
    {"power-up", COMPUTE_OFF},
    {"powered-down", COMPUTE_OFF},
    {"powering-down", COMPUTE_OFF},
    {"reboot-requested", COMPUTE_REBOOT},
    {"reboot-issued", COMPUTE_REBOOT},
    {"invalid-reg", COMPUTE_UNFIT},
    {"blocked", COMPUTE_BARRED},
    {"maintenance", COMPUTE_BARRED},
    {"perfctrs", COMPUTE_BARRED},
    {"cloud", 0},
    {"completing", 0},
    {"dynamic-future", 0},
    {"dynamic-norm", 0},
    {"planned", 0},
    {"powering-up", 0},
    /*
     * A reserved node still runs the reservation's jobs. A maintenance reservation sets a separate
     * flag.
     */
    {"reserved", 0},
    {"resume", 0},
};

static unsigned flags_of(const char *state)
{
    unsigned flags = 0;
    for (const char *at = state; at && (at = strchr(at, '+'));) {
        size_t length = strcspn(++at, "+");
        unsigned flag = COMPUTE_STRANGE;
        for (size_t i = 0; i < COUNT(known_flags); i++)
            if (length == strlen(known_flags[i].name) && !memcmp(at, known_flags[i].name, length))
                flag = known_flags[i].flag;
        flags |= flag;
    }
    return flags && strstr(state, "+powering-up") ? flags & ~(unsigned)COMPUTE_OFF : flags;
}

/* Split a value like "disk is failing [root@2026-12-22T18:20:15]" into reason, user and time. */
static void read_reason(struct compute_node *node, char *value)
{
    size_t length = strlen(value);
    char *open = strrchr(value, '['), *at = open ? strchr(open, '@') : NULL;
    node->reason = value;
    if (!at || open == value || open[-1] != ' ' || value[length - 1] != ']')
        return;
    value[length - 1] = open[-1] = *at = '\0';
    node->reason_user = known(open + 1);
    node->reason_time = known(at + 1);
}

static void take_value(const struct wanted *wanted, void *row, char *value)
{
    void *place = (char *)row + wanted->place;
    /* Normalise, because real servers are matched to nodes by address. */
    if (wanted->kind == ADDRESS)
        host_address_normalize(value);
    /* Strip the CPU socket lists, because scontrol would reject them if the value is set again. */
    if (wanted->kind == RESOURCES && known(value))
        conf_resources_drop_sockets(value);
    if (wanted->kind == NUMBER)
        *(uint32_t *)place = (uint32_t)strtoul(value, NULL, 10);
    else if (wanted->kind == REASON)
        read_reason(row, value);
    else if (wanted->kind == STATE)
        *(const char **)place = read_state(value);
    /* Do not pass a name through known(): a node or partition may be called "None". */
    else if (wanted->kind != IGNORED)
        *(const char **)place = wanted->kind == FIRST ? value : known(value);
}

/* The nodes or the partitions that have been parsed so far. */
struct rows {
    const struct wanted *wanted;
    /* For each character, whether the name of a wanted setting begins with it. */
    bool initials[UCHAR_MAX + 1];
    void *array;
    size_t size, count, room; /* `size` is the size of one array element. */
};

/* Return the wanted setting whose name begins at `at`, or NULL. */
static const struct wanted *find(const struct rows *rows, const char *at)
{
    if (rows->initials[(unsigned char)*at])
        for (const struct wanted *wanted = rows->wanted; wanted->name; wanted++)
            if (wanted->name[0] == at[0] && wanted->name[1] == at[1] &&
                !strncmp(at, wanted->name, wanted->length))
                return wanted;
    return NULL;
}

static char *end_of(const struct wanted *wanted, char *at)
{
    if (wanted && (wanted->kind == REASON || wanted->kind == IGNORED))
        return at + strcspn(at, "\n");
    while ((unsigned char)*at > ' ')
        at++;
    return at;
}

static void *add_row(struct rows *rows)
{
    array_grow(&rows->array, rows->count, &rows->room, rows->size);
    return memset((char *)rows->array + rows->count++ * rows->size, 0, rows->size);
}

/*
 * Parse scontrol's output word by word. For 10,000 nodes it has 400,000 words, of which a third are
 * needed. The first line of a node or partition begins with its name, and its other lines begin
 * with spaces. Any other line is a message from scontrol, and is skipped.
 */
static void read_rows(struct rows *rows, char *at)
{
    void *row = NULL;
    for (const struct wanted *wanted = rows->wanted; wanted->name; wanted++)
        rows->initials[(unsigned char)*wanted->name] = true;
    for (bool first = true; *at;) {
        const struct wanted *wanted = find(rows, at);
        char *end = end_of(wanted, at), ended = *end;
        *end = '\0';
        if (first && end != at)
            row = NULL;
        if (first && wanted && wanted->kind == FIRST)
            row = add_row(rows);
        if (row && wanted)
            take_value(wanted, row, at + wanted->length);
        first = ended == '\n';
        at = end + (ended != '\0');
    }
}

static void read_texts(struct compute_state *state)
{
    struct rows nodes = {.wanted = of_nodes, .size = sizeof(*state->nodes)};
    struct rows partitions = {.wanted = of_partitions, .size = sizeof(*state->partitions)};
    read_rows(&nodes, state->node_text);
    if (state->partition_text)
        read_rows(&partitions, state->partition_text);
    state->nodes = nodes.array;
    state->node_count = nodes.count;
    state->partitions = partitions.array;
    state->partition_count = partitions.count;
    for (size_t i = 0; i < state->node_count; i++) {
        struct compute_node *node = &state->nodes[i];
        node->base = base_of(node->state);
        node->flags = flags_of(node->state);
        /* Without an accounting database, Slurm 24.11 keeps the reason of a resumed node. */
        if (node->base != COMPUTE_DOWN && !(node->flags & ~(unsigned)COMPUTE_SILENT))
            node->reason = node->reason_user = node->reason_time = NULL;
        state->leaving_count +=
            node->flags & COMPUTE_OFF &&
            (!strstr(node->state, "+powered-down") || strstr(node->state, "+power-up"));
    }
}

/*
 * Give each node the MIB row index that it had in the previous state, or else a new one. The search
 * starts after the previous match, since the order of the nodes rarely changes.
 */
static void number_nodes(struct compute_state *state, const struct compute_state *before)
{
    size_t count = before ? before->node_count : 0, hint = 0;
    uint32_t highest = 0;
    for (size_t i = 0; i < count; i++)
        highest = before->nodes[i].number > highest ? before->nodes[i].number : highest;
    for (size_t i = 0; i < state->node_count; i++) {
        struct compute_node *node = &state->nodes[i];
        for (size_t j = 0; j < count && !node->number; j++) {
            size_t at = (hint + j) % count;
            if (strcmp(before->nodes[at].name, node->name) != 0)
                continue;
            node->number = before->nodes[at].number;
            hint = at + 1;
        }
        if (!node->number)
            node->number = ++highest;
    }
}

static void number_partitions(struct compute_state *state, const struct compute_state *before)
{
    uint32_t highest = 0;
    for (size_t i = 0; before && i < before->partition_count; i++)
        highest = before->partitions[i].number > highest ? before->partitions[i].number : highest;
    for (size_t i = 0; i < state->partition_count; i++) {
        const struct compute_partition *old =
            compute_partition_find(before, state->partitions[i].name);
        state->partitions[i].number = old ? old->number : ++highest;
    }
}

/* Add a node's CPUs to the sums of its partitions, which it lists as in "all,fast". */
static void share_cpus(struct compute_state *state, const struct compute_node *node)
{
    const char *name = node->partitions;
    while (name && *name) {
        size_t length = strcspn(name, ",");
        for (size_t i = 0; i < state->partition_count; i++) {
            struct compute_partition *partition = &state->partitions[i];
            if (strncmp(partition->name, name, length) != 0 || partition->name[length])
                continue;
            partition->cpus_allocated += node->cpus_allocated;
            if (compute_node_serves(node) && node->cpus > node->cpus_allocated)
                partition->cpus_idle += node->cpus - node->cpus_allocated;
        }
        name += length + (name[length] == ',');
    }
}

static int compare_addresses(const void *a, const void *b)
{
    const struct compute_node *const *one = a, *const *other = b;
    return strcmp((*one)->address, (*other)->address);
}

static bool is_sorted(const struct compute_state *state)
{
    for (size_t i = 1; i < state->address_count; i++)
        if (compare_addresses(&state->by_address[i - 1], &state->by_address[i]) > 0)
            return false;
    return true;
}

/*
 * Build the index of nodes sorted by address. The previous state's order is tried first, because it
 * is usually still correct, and qsort() can then be skipped.
 */
static void index_addresses(struct compute_state *state, const struct compute_state *before)
{
    bool same = before && before->node_count == state->node_count &&
                before->address_count == state->node_count;
    state->by_address = xmalloc((state->node_count + 1) * sizeof(struct compute_node *));
    for (size_t i = 0; i < state->node_count; i++) {
        const struct compute_node *node =
            &state->nodes[same ? (size_t)(before->by_address[i] - before->nodes) : i];
        if (node->address)
            state->by_address[state->address_count++] = node;
    }
    if (!is_sorted(state))
        qsort(state->by_address, state->address_count, sizeof(struct compute_node *),
              compare_addresses);
}

struct compute_state *compute_state_parse(char *nodes, char *partitions,
                                          const struct compute_state *before)
{
    struct compute_state *state = xcalloc(1, sizeof(*state));
    state->references = 1;
    state->read = clock_now();
    state->node_text = nodes;
    state->partition_text = partitions;
    read_texts(state);
    index_addresses(state, before);
    number_nodes(state, before);
    number_partitions(state, before);
    for (size_t i = 0; i < state->node_count; i++)
        share_cpus(state, &state->nodes[i]);
    return state;
}

struct compute_state *compute_state_ref(struct compute_state *state)
{
    atomic_fetch_add(&state->references, 1);
    return state;
}

void compute_state_unref(struct compute_state *state)
{
    if (!state || atomic_fetch_sub(&state->references, 1) != 1)
        return;
    free(state->nodes);
    free(state->by_address);
    free(state->partitions);
    free(state->node_text);
    free(state->partition_text);
    free(state);
}

const struct compute_node *compute_node_find(const struct compute_state *state, const char *name)
{
    for (size_t i = 0; state && i < state->node_count; i++)
        if (!strcmp(state->nodes[i].name, name))
            return &state->nodes[i];
    return NULL;
}

const struct compute_node *compute_node_at(const struct compute_state *state, const char *address)
{
    const struct compute_node wanted = {.address = address}, *key = &wanted;
    const struct compute_node *const *found =
        state && state->address_count ? bsearch(&key, state->by_address, state->address_count,
                                                sizeof(struct compute_node *), compare_addresses)
                                      : NULL;
    return found ? *found : NULL;
}

const struct compute_partition *compute_partition_find(const struct compute_state *state,
                                                       const char *name)
{
    for (size_t i = 0; state && i < state->partition_count; i++)
        if (!strcmp(state->partitions[i].name, name))
            return &state->partitions[i];
    return NULL;
}

bool compute_node_is_free(const struct compute_node *node)
{
    return !(node->flags & COMPUTE_DRAIN) && !node->reason && node->base != COMPUTE_DOWN;
}

bool compute_node_serves(const struct compute_node *node)
{
    return !node->flags && node->base >= COMPUTE_IDLE;
}
