#include "backends/health/effects.h"

#include "agent/datastore/lookup.h"
#include "agent/preview/tls.h"
#include "agent/steering/steering.h"
#include "backends/health/volume_checks.h"

static bool has_check(const struct lyd_node *health)
{
    CHILDREN(health, "check", check)
        if (!leaf_is(check, "enabled", "false"))
            return !leaf_is(health, "enabled", "false");
    return false;
}

/* A check's type is one of its children, and holds the TLS settings. */
static void review_tls(struct preview *preview, const struct lyd_node *parent)
{
    CHILDREN(parent, "check", check)
        for (const struct lyd_node *child = lyd_child(check); child; child = child->next)
            preview_review_tls(preview, child);
}

static void review_sorry(struct preview *preview, const struct lyd_node *server,
                         const struct lyd_node *sorry)
{
    const struct lyd_node *health = child_node(server, "health");
    const bool has_own = has_check(child_node(sorry, "health"));
    if (health ? steering_sorry_is_checked(server, sorry) && !has_own && !has_check(health)
               : has_own)
        preview_add(
            preview, EFFECT_NONE, false, sorry,
            "The sorry server %s port %s is not checked, because the virtual server %s has no %s.",
            leaf_value(sorry, "address"), leaf_value(sorry, "port"), leaf_value(server, "name"),
            health ? "check" : "'health'");
}

static void review_floor(struct preview *preview, const struct lyd_node *server)
{
    const struct lyd_node *health = child_node(server, "health");
    const size_t floor = leaf_number(health, "min-servers");
    size_t count = 0;
    if (!floor || leaf_is(health, "enabled", "false"))
        return;
    CHILDREN(server, "real-server", real)
        count += !leaf_is(real, "enabled", "false") && !leaf_is(real, "weight", "0");
    if (count && floor >= count)
        preview_add(
            preview, EFFECT_NONE, false, preview_setting(health, "min-servers"),
            "Virtual server %s: min-servers %zu covers all real servers, so a server "
            "that answers wrongly keeps its clients. Lower min-servers, or add a real server.",
            leaf_value(server, "name"), floor);
}

/* A server whose container "health" is disabled gets no note: an operator has chosen that. */
static void review(struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name");
    review_tls(preview, child_node(server, "health"));
    review_floor(preview, server);
    CHILDREN(server, "real-server", real)
        review_tls(preview, child_node(real, "health"));
    CHILDREN(server, "sorry-server", sorry) {
        review_tls(preview, child_node(sorry, "health"));
        review_sorry(preview, server, sorry);
    }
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

/* Name each server that is down or has never passed, and that loses its checks. */
static void compare_checks(struct preview *preview, struct preview_change change, const char *list)
{
    const char *name = leaf_value(change.before, "name");
    CHILDREN(change.before, list, node) {
        const struct steering_key key = steering_key_of(node, name);
        struct steering_server known;
        steering_read(preview->agent, &key, &known);
        const struct lyd_node *kept = known.verdict.health == STEERING_DOWN || known.verdict.is_new
                                          ? steering_configured_in(change.after, &key)
                                          : NULL;
        if (kept && !leaf_is(kept, "enabled", "false") &&
            !steering_has_checks(change.after, kept) &&
            (!key.sorry || steering_quorum_lost(preview->agent, name)))
            preview_add(
                preview, EFFECT_UNSERVED, !key.sorry, kept,
                "Virtual server %s: %s port %u is down, and will get clients without its checks.",
                name, key.address, (unsigned)key.port);
    }
}

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (changes[i].before && changes[i].after) {
            compare_checks(preview, changes[i], "real-server");
            compare_checks(preview, changes[i], "sorry-server");
        }
}

static void review_volume(struct preview *preview, const struct snapshot *snapshot,
                          const struct lyd_node *volume)
{
    CHILDREN(volume, "service", service)
        review_tls(preview, service);
}

static const struct preview_part volumes = {.path = HEALTH_VOLUME, .review = review_volume};

const struct preview_part health_effects = {
    .path = "/noria-virtual-server:virtual-servers/virtual-server",
    .compare = compare,
    .review = review,
    .is_uniform = true,
    .next = &volumes,
};
