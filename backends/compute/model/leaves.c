/*
 * The tables that map the settings of slurm.conf to YANG leaves.
 */
#include "backends/compute/model/leaves.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "base/array.h"

const struct conf_leaf conf_node_leaves[] = {
    {"NodeAddr", "address", CONF_TEXT},       {"CPUs", "cpus", CONF_NUMBER},
    {"RealMemory", "memory", CONF_NUMBER},    {"Feature", "feature", CONF_WORDS},
    {"Gres", "generic-resource", CONF_WORDS}, {0},
};

const struct conf_leaf conf_partition_leaves[] = {
    {"Nodes", "nodes", CONF_HOSTS},
    {"Default", "default", CONF_TRUTH},
    {"State", "state", CONF_STATE},
    {"MaxTime", "max-time", CONF_MINUTES},
    {"DefaultTime", "default-time", CONF_MINUTES},
    {"PriorityTier", "priority", CONF_NUMBER},
    {"AllowAccounts", "allowed-account", CONF_WORDS},
    {0},
};

const struct conf_leaf conf_power_leaves[] = {
    {"SuspendTime", "suspend-after", CONF_SECONDS},
    {"SuspendProgram", "suspend-program", CONF_TEXT},
    {"ResumeProgram", "resume-program", CONF_TEXT},
    {"SuspendTimeout", "suspend-timeout", CONF_NUMBER},
    {"ResumeTimeout", "resume-timeout", CONF_NUMBER},
    {"SuspendExcNodes", "always-on", CONF_HOSTS},
    {0},
};

const struct conf_leaf *conf_leaf_of(const struct conf_leaf *table,
                                     const struct conf_setting *setting)
{
    for (; table->name; table++)
        if (conf_named(setting, table->name))
            return table;
    return NULL;
}

static const char *print(uint64_t number, char buffer[CONF_VALUE_SIZE])
{
    snprintf(buffer, CONF_VALUE_SIZE, "%" PRIu64, number);
    return number == CONF_UNLIMITED ? "unlimited" : buffer;
}

const char *conf_leaf_value(const struct conf_leaf *leaf, const char *value,
                            char buffer[CONF_VALUE_SIZE])
{
    static const char *const untrue[] = {"no", "down", "false", "0"};
    uint64_t number;
    switch (leaf->type) {
    case CONF_NUMBER:
        return conf_number(value, &number) ? print(number, buffer) : NULL;
    case CONF_SECONDS:
        return print((uint64_t)strtoll(value, NULL, 10), buffer);
    case CONF_MINUTES:
        return conf_minutes(value, &number) ? print(number, buffer) : NULL;
    case CONF_STATE:
        return conf_partition_state(value);
    case CONF_TRUTH:
        for (size_t i = 0; i < COUNT(untrue); i++)
            if (!strcasecmp(value, untrue[i]))
                return "false";
        return conf_is_true(value) ? "true" : NULL;
    case CONF_HOSTS:
        return strcasecmp(value, "ALL") ? value : "ALL";
    default:
        return value;
    }
}
