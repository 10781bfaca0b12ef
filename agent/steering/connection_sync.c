#include "agent/steering/connection_sync.h"

#include <string.h>

#include "agent/datastore/lookup.h"

#define DIRECTORS "/noria-director:directors/director"
#define INSTANCES "/noria-vrrp:vrrp/instance"

/* The kernel repeats connections by time only if it does not repeat them by packets. */
static const struct {
    const char *name, *value;
} implied[] = {{"sloppy-tcp", "true"},
               {"sync-refresh-period", "4"},
               {"sync-threshold", "0"},
               {"sync-period", "0"}};

struct director_setup connection_sync_setup(const struct schema *schema,
                                            const struct snapshot *configuration, const char *name)
{
    struct director_setup setup = {.director = lookup_node(schema, configuration, DIRECTORS, name)};
    size_t keepers = 0;
    setup.followed = leaf_value(setup.director, "sync-daemon/vrrp-instance");
    if (strcmp(name, "main") != 0) /* VRRP runs only in the agent's own network namespace. */
        return setup;
    EACH_ENTRY(schema, configuration, INSTANCES, entry) {
        if (!leaf_value(entry->node, "keep-connections"))
            continue;
        if (!keepers++ || leaf_number(entry->node, "virtual-router-id") <
                              leaf_number(setup.keeper, "virtual-router-id"))
            setup.keeper = entry->node;
    }
    if (!setup.followed && keepers == 1)
        setup.followed = leaf_value(setup.keeper, "name");
    return setup;
}

const char *connection_sync_parameter(const struct director_setup *setup, const char *name)
{
    const char *value = leaf_value(child_node(setup->director, "parameters"), name);
    for (size_t i = 0; !value && setup->keeper && i < COUNT(implied); i++)
        if (!strcmp(implied[i].name, name))
            value = implied[i].value;
    return value;
}
