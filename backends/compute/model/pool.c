/*
 * Interprets the statements of a slurm.conf as settings, nodes, partitions and controllers.
 */
#include "backends/compute/model/pool.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"

/* The maximum number of settings in one line. Slurm defines fewer settings than this. */
#define SETTINGS_MAX 128

/* Parsing values. */

static bool is_any(const char *value, const char *const *words)
{
    for (; *words; words++)
        if (!strcasecmp(value, *words))
            return true;
    return false;
}

bool conf_is_true(const char *value)
{
    return is_any(value, (const char *const[]){"yes", "up", "true", "1", NULL});
}

bool conf_number(const char *value, uint64_t *number)
{
    char *end;
    *number = CONF_UNLIMITED;
    if (is_any(value, (const char *const[]){"UNLIMITED", "INFINITE", NULL}))
        return true;
    errno = 0;
    *number = strtoull(value, &end, 0);
    if (end == value || errno || *value == '-' || *number > UINT64_MAX / 1024)
        return false;
    if (tolower((unsigned char)*end) == 'k') {
        *number *= 1024;
        end++;
    }
    return !*end;
}

bool conf_minutes(const char *value, uint64_t *minutes)
{
    uint64_t days = 0, part[3] = {0};
    size_t count = 0;
    bool has_days = false;
    *minutes = CONF_UNLIMITED;
    if (is_any(value, (const char *const[]){"UNLIMITED", "INFINITE", "-1", NULL}))
        return true;
    for (char *end;; value = end + 1) {
        uint64_t number = strtoull(value, &end, 10);
        if (!isdigit((unsigned char)*value) || number > UINT32_MAX || count == 3)
            return false;
        if (*end == '-' && !has_days && !count) {
            has_days = true;
            days = number;
            continue;
        }
        part[count++] = number;
        if (!*end)
            break;
        if (*end != ':')
            return false;
    }
    /*
     * The first field is hours if it follows a number of days, or in the form
     * hours:minutes:seconds. Otherwise it is minutes.
     */
    uint64_t seconds =
        has_days || count == 3 ? part[0] * 3600 + part[1] * 60 + part[2] : part[0] * 60 + part[1];
    *minutes = days * 1440 + (seconds + 59) / 60;
    return true;
}

const char *conf_partition_state(const char *value)
{
    static const char *const states[] = {"up", "down", "drain", "inactive"};
    for (size_t i = 0; i < COUNT(states); i++)
        if (!strncasecmp(value, states[i], strlen(states[i])))
            return states[i];
    return NULL;
}

/* Looking up settings, nodes and partitions. */

bool conf_named(const struct conf_setting *setting, const char *name)
{
    return !strcasecmp(setting->name, name) ||
           (!strcasecmp(name, "Feature") && !strcasecmp(setting->name, "Features")) ||
           (!strcasecmp(name, "CPUs") && !strcasecmp(setting->name, "Procs"));
}

bool conf_is_default(const struct conf_setting *setting)
{
    return setting->first && !strcasecmp(setting->value, "DEFAULT") &&
           (conf_named(setting, "NodeName") || conf_named(setting, "PartitionName"));
}

struct conf_setting *conf_top(const struct conf_pool *pool, const char *name)
{
    for (size_t i = pool->setting_count; i--;)
        if (pool->settings[i].first && conf_named(&pool->settings[i], name))
            return &pool->settings[i];
    return NULL;
}

const char *conf_top_value(const struct conf_pool *pool, const char *name)
{
    const struct conf_setting *setting = conf_top(pool, name);
    return setting ? setting->value : "";
}

const char *conf_value(const struct conf_entry *entry, const char *name, const char *fallback)
{
    for (size_t i = 0; i < entry->count; i++)
        if (conf_named(entry->settings[i], name))
            return entry->settings[i]->value;
    return fallback;
}

static int compare_nodes(const void *a, const void *b)
{
    return strcmp(((const struct conf_node *)a)->name, ((const struct conf_node *)b)->name);
}

const struct conf_node *conf_node_find(const struct conf_pool *pool, const char *name)
{
    const struct conf_node key = {.name = (char *)name};
    return pool->node_count
               ? bsearch(&key, pool->nodes, pool->node_count, sizeof(key), compare_nodes)
               : NULL;
}

const struct conf_entry *conf_partition_find(const struct conf_pool *pool, const char *name)
{
    for (size_t i = 0; i < pool->partitions.count; i++)
        if (!strcmp(pool->partitions.entries[i].head->value, name))
            return &pool->partitions.entries[i];
    return NULL;
}

bool conf_node_is(const struct conf_node *node, const char *state)
{
    return strcasestr(conf_value(node->entry, "State", ""), state);
}

/*
 * Return a setting of a node line as a count. Return the fallback if the setting is missing, zero
 * or invalid.
 */
static uint64_t count_of(const struct conf_entry *entry, const char *name, uint64_t fallback)
{
    uint64_t number;
    return conf_number(conf_value(entry, name, ""), &number) && number && number <= UINT16_MAX
               ? number
               : fallback;
}

void conf_node_size(const struct conf_entry *entry, uint64_t *cores, uint64_t *cpus)
{
    uint64_t boards = count_of(entry, "Boards", 1), each = count_of(entry, "CoresPerSocket", 1);
    uint64_t threads = count_of(entry, "ThreadsPerCore", 1);
    uint64_t sockets = boards * count_of(entry, "SocketsPerBoard", 0);
    *cpus = count_of(entry, "CPUs", 0);
    if (!sockets)
        sockets = count_of(entry, "Sockets", 0);
    if (!sockets)
        sockets = *cpus && *cpus % (each * threads) == 0 ? *cpus / (each * threads) : boards;
    *cores = sockets * each;
    if (*cpus != sockets && *cpus != *cores)
        *cpus = *cores * threads;
}

/* Reading the node lines and the partition lines. */

static struct conf_setting **place_of(const struct conf_entry *entry, const char *name)
{
    for (size_t i = 0; i < entry->count; i++)
        if (!strcasecmp(entry->settings[i]->name, name))
            return &entry->settings[i];
    return NULL;
}

static void drop(struct conf_entry *entry, const char *name)
{
    struct conf_setting **place = place_of(entry, name);
    if (place)
        memmove(place, place + 1,
                (size_t)(entry->settings + --entry->count - place) * sizeof(struct conf_setting *));
}

/*
 * Add a setting to a line. It replaces an earlier setting of the same name. Values that are lists
 * are replaced too, not merged.
 */
static enum outcome put(struct conf_entry *entry, struct conf_setting *setting, struct error *err)
{
    drop(entry, setting->name);
    if (entry->count == SETTINGS_MAX)
        return refuse(err, TAG_TOO_BIG, NULL, "%s, line %u: Slurm knows no line with %d settings.",
                      setting->statement->file, setting->statement->line, SETTINGS_MAX);
    ARRAY_APPEND(entry->settings, entry->count, entry->room, setting);
    return DONE;
}

/*
 * Where a line has two names for the same setting, such as CPUs and Procs, keep only the one that
 * Slurm uses.
 */
static void settle(struct conf_entry *entry)
{
    struct conf_setting **one = place_of(entry, "Feature"), **many = place_of(entry, "Features");
    if (one && many) {
        const struct conf_statement *own = entry->head->statement;
        drop(entry, (*many)->statement == own && (*one)->statement != own ? "Feature" : "Features");
    }
    if (place_of(entry, "CPUs"))
        drop(entry, "Procs");
    if (place_of(entry, "Priority"))
        drop(entry, "PriorityTier");
}

/* The settings that Slurm reads only from a partition's own line, and not from a DEFAULT line. */
static const char *const not_inherited[] = {"DisableRootJobs",
                                            "ExclusiveUser",
                                            "ExclusiveTopo",
                                            "PowerDownOnIdle",
                                            "SelectTypeParameters",
                                            "SuspendTime",
                                            NULL};

static enum outcome add_entry(struct conf_pool *pool, struct conf_setting *head,
                              struct conf_entries *list, struct conf_entry *defaults,
                              struct error *err)
{
    struct conf_entry *entry = defaults;
    enum outcome outcome = DONE;
    if (!conf_is_default(head)) {
        ARRAY_APPEND(list->entries, list->count, list->room, (struct conf_entry){.head = head});
        entry = &list->entries[list->count - 1];
        for (size_t i = 0; i < defaults->count && outcome == DONE; i++)
            if (!is_any(defaults->settings[i]->name, not_inherited))
                outcome = put(entry, defaults->settings[i], err);
    }
    const struct conf_setting *end = pool->settings + pool->setting_count;
    for (struct conf_setting *at = head + 1; at < end && !at->first && outcome == DONE; at++)
        outcome = put(entry, at, err);
    if (entry != defaults)
        settle(entry);
    return outcome;
}

/* If several partitions are marked as the default, keep the mark only on the last one. */
static void settle_default(struct conf_entries *partitions)
{
    bool found = false;
    for (size_t i = partitions->count; i--;) {
        if (!conf_is_true(conf_value(&partitions->entries[i], "Default", "")))
            continue;
        if (found)
            drop(&partitions->entries[i], "Default");
        found = true;
    }
}

static enum outcome read_entries(struct conf_pool *pool, struct error *err)
{
    struct conf_entry nodes = {0}, partitions = {0};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < pool->setting_count && outcome == DONE; i++) {
        struct conf_setting *head = &pool->settings[i];
        if (!head->first)
            continue;
        if (conf_named(head, "PartitionName") && conf_partition_find(pool, head->value))
            outcome = refuse(err, TAG_INVALID_VALUE, NULL,
                             "%s, line %u: the partition %s is there twice. Remove one of them.",
                             head->statement->file, head->statement->line, head->value);
        else if (conf_named(head, "PartitionName"))
            outcome = add_entry(pool, head, &pool->partitions, &partitions, err);
        else if (conf_named(head, "NodeName"))
            outcome = add_entry(pool, head, &pool->node_lines, &nodes, err);
        else if (conf_named(head, "NodeSet"))
            host_names_add(&pool->sets, head->value);
    }
    host_names_sort(&pool->sets);
    settle_default(&pool->partitions);
    free(nodes.settings);
    free(partitions.settings);
    return outcome;
}

/* Expanding the node lines into nodes. */

static enum outcome add_node(struct conf_pool *pool, const struct conf_entry *entry, size_t place,
                             const char *name, const char *address, struct error *err)
{
    if (pool->node_count == HOST_NAMES_MAX)
        return refuse(err, TAG_TOO_BIG, NULL, "A pool can have no more than %d nodes.",
                      HOST_NAMES_MAX);
    const struct conf_node node = {xstrdup(name), xstrdup(address), entry, place};
    host_address_normalize(node.address);
    ARRAY_APPEND(pool->nodes, pool->node_count, pool->node_room, node);
    return DONE;
}

/*
 * Add the nodes of one NodeName line to the pool.
 * @param[in,out] spare A running total of the addresses that are left over because a line lists
 *     more addresses than nodes.
 */
static enum outcome add_nodes(struct conf_pool *pool, const struct conf_entry *entry, size_t *spare,
                              struct error *err)
{
    const struct conf_statement *statement = entry->head->statement;
    CLEANUP(host_names_free) struct host_names names = {0}, addresses = {0};
    CLEANUP(error_clear) struct error cause = {0};
    const char *address = conf_value(entry, "NodeAddr", conf_value(entry, "NodeHostname", ""));
    enum outcome outcome = host_list_expand(entry->head->value, NULL, &names, &cause);
    if (outcome == DONE)
        outcome = host_list_expand(address, NULL, &addresses, &cause);
    *spare += addresses.count > names.count ? addresses.count - names.count : 0;
    if (outcome == DONE && *spare > HOST_NAMES_MAX)
        outcome = refuse(&cause, TAG_TOO_BIG, NULL, "There are far more addresses than nodes.");
    if (outcome != DONE)
        outcome = refuse(err, cause.tag, NULL, "%s, line %u: %s", statement->file, statement->line,
                         error_message(&cause));
    for (size_t i = 0; i < names.count && outcome == DONE; i++) {
        size_t at = i < addresses.count ? i : 0;
        outcome = add_node(pool, entry, i, names.names[i],
                           addresses.count ? addresses.names[at] : names.names[i], err);
    }
    return outcome;
}

static enum outcome read_nodes(struct conf_pool *pool, struct error *err)
{
    enum outcome outcome = DONE;
    size_t spare = 0;
    for (size_t i = 0; i < pool->node_lines.count && outcome == DONE; i++)
        outcome = add_nodes(pool, &pool->node_lines.entries[i], &spare, err);
    if (outcome != DONE || !pool->node_count)
        return outcome;
    qsort(pool->nodes, pool->node_count, sizeof(*pool->nodes), compare_nodes);
    for (size_t i = 1; i < pool->node_count; i++) {
        const struct conf_node *a = &pool->nodes[i - 1], *b = &pool->nodes[i];
        const struct conf_statement *line =
            (a->entry->head->statement->ours ? b : a)->entry->head->statement;
        if (!strcmp(a->name, b->name))
            return refuse(err, TAG_INVALID_VALUE, NULL,
                          "%s, line %u: the node %s is in two lines. Leave it in one.", line->file,
                          line->line, a->name);
    }
    return DONE;
}

/* Reading the controllers. */

/*
 * Add a controller to the pool.
 * @param head The setting whose value is "name" or "name(address)".
 * @param second A separate setting with the address, or NULL.
 */
static void add_controller(struct conf_pool *pool, struct conf_setting *head,
                           struct conf_setting *second)
{
    if (!head)
        return;
    const char *open = strchr(head->value, '(');
    struct conf_controller controller = {
        .name = xstrndup(head->value, strcspn(head->value, "(")), .head = head, .second = second};
    if (open || second)
        controller.address =
            open ? xstrndup(open + 1, strcspn(open + 1, ")")) : xstrdup(second->value);
    ARRAY_APPEND(pool->controllers, pool->controller_count, pool->controller_room, controller);
}

/*
 * Read the controllers. Legacy settings such as ControlMachine are used only if there is no
 * SlurmctldHost.
 */
static void read_controllers(struct conf_pool *pool)
{
    for (size_t i = 0; i < pool->setting_count; i++)
        if (pool->settings[i].first && conf_named(&pool->settings[i], "SlurmctldHost"))
            add_controller(pool, &pool->settings[i], NULL);
    if (pool->controller_count)
        return;
    add_controller(pool, conf_top(pool, "ControlMachine"), conf_top(pool, "ControlAddr"));
    add_controller(pool, conf_top(pool, "BackupController"), conf_top(pool, "BackupAddr"));
}

static void read_settings(struct conf_pool *pool)
{
    size_t room = 0;
    struct conf_pair pair;
    for (size_t i = 0; i < pool->file.count; i++) {
        const struct conf_statement *statement = &pool->file.statements[i];
        const char *at = conf_is_include(statement) ? "" : statement->pairs;
        for (bool first = true; conf_next_pair(&at, &pair); first = false) {
            const struct conf_setting setting = {.name = xstrndup(pair.name, pair.name_length),
                                                 .value = xstrndup(pair.value, pair.value_length),
                                                 .statement = statement,
                                                 .first = first};
            ARRAY_APPEND(pool->settings, pool->setting_count, room, setting);
        }
    }
}

enum outcome conf_pool_load(const char *name, const char *text, struct conf_pool *pool,
                            struct error *err)
{
    enum outcome outcome = conf_file_load(name, text, &pool->file, err);
    if (outcome != DONE)
        return outcome;
    read_settings(pool);
    outcome = read_entries(pool, err);
    if (outcome == DONE)
        outcome = read_nodes(pool, err);
    if (outcome == DONE)
        read_controllers(pool);
    return outcome;
}

static void free_entries(struct conf_entries *list)
{
    for (size_t i = 0; i < list->count; i++)
        free(list->entries[i].settings);
    free(list->entries);
}

void conf_pool_free(struct conf_pool *pool)
{
    for (size_t i = 0; i < pool->setting_count; i++) {
        free(pool->settings[i].name);
        free(pool->settings[i].value);
    }
    for (size_t i = 0; i < pool->node_count; i++) {
        free(pool->nodes[i].name);
        free(pool->nodes[i].address);
    }
    for (size_t i = 0; i < pool->controller_count; i++) {
        free(pool->controllers[i].name);
        free(pool->controllers[i].address);
    }
    free_entries(&pool->node_lines);
    free_entries(&pool->partitions);
    free(pool->settings);
    free(pool->nodes);
    free(pool->controllers);
    host_names_free(&pool->sets);
    conf_file_free(&pool->file);
    *pool = (struct conf_pool){0};
}
