#include "backends/health/effects.h"

#include "agent/datastore/lookup.h"

static bool has_check(const struct lyd_node *health)
{
    CHILDREN(health, "check", check)
        if (!leaf_is(check, "enabled", "false"))
            return !leaf_is(health, "enabled", "false");
    return false;
}

/* A server whose container "health" is disabled gets no note: an operator has chosen that. */
static void review(struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name");
    if (child_node(server, "health"))
        return;
    CHILDREN(server, "real-server", real) {
        const struct lyd_node *health = child_node(real, "health");
        if (has_check(health) && !leaf_is(real, "enabled", "false"))
            preview_add(
                preview, EFFECT_NONE, false, health,
                "The check of %s port %s does not run, because the virtual server %s has "
                "no 'health'. Start it by 'noria set virtual-server %s health enabled true'.",
                leaf_value(real, "address"), leaf_value(real, "port"), name, name);
    }
}

const struct preview_part health_effects = {
    .path = "/noria-virtual-server:virtual-servers/virtual-server",
    .review = review,
};
