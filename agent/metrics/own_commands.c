#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/metrics/own.h"
#include "agent/metrics/sampler.h"
#include "agent/program/program.h"
#include "base/hash_table.h"
#include "base/log.h"
#include "base/timer.h"

#define OWN "/noria-metrics:metrics/own-metric"
#define OUTPUT_MAX 256 /* the most bytes of output that are read */
#define SECOND_MS 1000
#define REASON_SIZE 192

/*
 * One periodic command that produces a custom metric. The struct belongs to the core thread. The
 * lock in struct own_commands protects `value`, `known` and `link`.
 */
struct own_command {
    struct hash_link link;
    struct own_commands *commands;
    struct entry *entry; /* The command's configuration. */
    const char *name;    /* Borrowed from 'entry'. */
    uv_timer_t *timer;
    struct program *program; /* NULL between runs. */
    double value;
    bool known;               /* At least one run has ended. */
    char reason[REASON_SIZE]; /* The last logged reason why there is no value. */
};

struct own_commands {
    struct agent *agent;
    uv_mutex_t lock;
    struct hash_table table;
};

static const char *value_of(const struct own_command *command, const char *leaf)
{
    return leaf_value(command->entry->node, leaf);
}

/* Results. */

static void note(struct own_command *command, double value, const char *reason)
{
    bool turned = !command->known || isnan(command->value) != isnan(value);
    uv_mutex_lock(&command->commands->lock);
    command->value = value;
    command->known = true;
    uv_mutex_unlock(&command->commands->lock);
    if (turned)
        sampler_hurry(command->commands->agent->sampler);
    if (*reason && strcmp(reason, command->reason) != 0)
        log_warning(AREA_AGENT, "own metric %s has no value: %s %s", command->name,
                    value_of(command, "command"), reason);
    else if (!*reason && *command->reason)
        log_notice(AREA_AGENT, "own metric %s has a value again", command->name);
    snprintf(command->reason, sizeof(command->reason), "%s", reason);
}

static void on_done(void *arg, const struct program_result *result)
{
    struct own_command *command = arg;
    char ending[PROGRAM_ENDING_SIZE];
    double value = METRIC_ABSENT;
    command->program = NULL;
    if (result->fault || result->late || result->signal || result->status) {
        note(command, value, program_ending(result, ending));
        return;
    }
    if (!result->output.cut && strlen(result->output.text) == result->output.size)
        value = own_number(result->output.text);
    note(command, value, isnan(value) ? "printed something else than one number" : "");
}

/* Start the command, unless its previous run is still going. */
static void on_time(uv_timer_t *timer)
{
    struct own_command *command = timer->data;
    struct own_commands *commands = command->commands;
    const char *name = value_of(command, "user"), *missing = NULL;
    char *arguments[66] = {(char *)value_of(command, "command")};
    size_t count = 1;
    if (command->program)
        return;
    CHILDREN(command->entry->node, "argument", child)
        if (count < 65)
            arguments[count++] = (char *)lyd_get_value(child);
    AUTO_FREE struct program_user *user = name ? program_user_new(name, NULL, &missing) : NULL;
    if (name && !user) {
        note(command, METRIC_ABSENT, "has no user to run it as");
        return;
    }
    command->program = program_start(
        &commands->agent->loop,
        &(struct program_options){
            .arguments = arguments,
            .configured = true,
            .variables = (const struct program_variable[]){{NULL, NULL}},
            .user = user,
            .output_max = OUTPUT_MAX,
            .limit_ms = (uint32_t)leaf_number(command->entry->node, "time-limit") * SECOND_MS,
            .done = on_done,
            .arg = command,
        });
}

/* Starting and stopping commands. */

static void end(struct own_command *command)
{
    struct own_commands *commands = command->commands;
    uv_mutex_lock(&commands->lock);
    hash_table_remove(&commands->table, &command->link);
    uv_mutex_unlock(&commands->lock);
    program_cancel(command->program);
    timer_free(command->timer);
    entry_unref(command->entry);
    free(command);
}

static void begin(struct own_commands *commands, const struct entry *entry)
{
    struct own_command *command = xcalloc(1, sizeof(*command));
    command->commands = commands;
    command->entry = entry_ref(entry);
    command->name = value_of(command, "name");
    command->value = METRIC_ABSENT;
    command->timer = timer_new(&commands->agent->loop, command);
    uv_timer_start(command->timer, on_time, 0, leaf_number(entry->node, "interval") * SECOND_MS);
    uv_mutex_lock(&commands->lock);
    hash_table_add_text(&commands->table, &command->link, command->name);
    uv_mutex_unlock(&commands->lock);
}

struct own_commands *own_commands_new(struct agent *agent)
{
    struct own_commands *commands = xcalloc(1, sizeof(*commands));
    commands->agent = agent;
    uv_mutex_init(&commands->lock);
    return commands;
}

void own_commands_follow(struct own_commands *commands, const struct snapshot *running)
{
    const struct unit *unit = schema_unit_find(commands->agent->schema, OWN);
    struct own_command *next = hash_table_next(&commands->table, NULL);
    for (struct own_command *command; (command = next);) {
        next = hash_table_next(&commands->table, command);
        const struct entry *entry = snapshot_find(running, unit, command->entry->key);
        if (!entry || !entry_same(entry, command->entry))
            end(command);
    }
    EACH_ENTRY(commands->agent->schema, running, OWN, entry)
        if (leaf_value(entry->node, "command") &&
            !hash_table_find_text(&commands->table, leaf_value(entry->node, "name")))
            begin(commands, entry);
}

void own_commands_free(struct own_commands *commands)
{
    if (!commands)
        return;
    struct own_command *command;
    while ((command = hash_table_next(&commands->table, NULL)))
        end(command);
    hash_table_clear(&commands->table);
    uv_mutex_destroy(&commands->lock);
    free(commands);
}

bool own_commands_value(struct own_commands *commands, const char *name, double *value)
{
    uv_mutex_lock(&commands->lock);
    const struct own_command *command = hash_table_find_text(&commands->table, name);
    bool known = command && command->known;
    *value = known ? command->value : METRIC_ABSENT;
    uv_mutex_unlock(&commands->lock);
    return known;
}

enum outcome own_commands_check(struct agent *agent, const struct snapshot *running,
                                struct error *err)
{
    EACH_ENTRY(agent->schema, running, OWN, entry) {
        const struct lyd_node *node = entry->node;
        const char *name = leaf_value(node, "user"), *missing = NULL;
        AUTO_FREE struct program_user *user = name ? program_user_new(name, NULL, &missing) : NULL;
        if (name && !user) {
            char path[256];
            snprintf(path, sizeof(path), OWN "[name='%s']/user", leaf_value(node, "name"));
            return refuse(err, TAG_INVALID_VALUE, path, "There is no user %s on this node.", name);
        }
    }
    return DONE;
}
