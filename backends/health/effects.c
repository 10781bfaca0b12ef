#include "backends/health/effects.h"

#include "agent/datastore/lookup.h"
#include "agent/steering/steering.h"
#include "base/string_match.h"

static bool has_check(const struct lyd_node *health)
{
    CHILDREN(health, "check", check)
        if (!leaf_is(check, "enabled", "false"))
            return !leaf_is(health, "enabled", "false");
    return false;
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

/* A server whose container "health" is disabled gets no note: an operator has chosen that. */
static void review(struct preview *preview, const struct snapshot *snapshot,
                   const struct lyd_node *server)
{
    const char *name = leaf_value(server, "name");
    CHILDREN(server, "sorry-server", sorry)
        review_sorry(preview, server, sorry);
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

/* @param real May be NULL. */
static bool takes_clients(const struct lyd_node *real, const struct steering_server *known)
{
    const struct steering_sum sum = steering_sum(known);
    return real && !leaf_is(real, "enabled", "false") && !leaf_is(real, "weight", "0") &&
           sum.present && sum.weight;
}

/* Compare the real servers with what this node's checks know of them now. */
static void compare_server(struct preview *preview, struct preview_change change)
{
    const char *name = leaf_value(change.before, "name");
    const struct lyd_node *health = child_node(change.after, "health");
    const bool is_checked = health && !leaf_is(health, "enabled", "false");
    bool works = false, keeps_one = false;
    CHILDREN(change.before, "real-server", real) {
        const struct steering_key key = steering_key_of(real, name);
        const struct lyd_node *kept = steering_configured_in(change.after, &key);
        struct steering_server known;
        steering_read(preview->agent, &key, &known);
        const bool is_down = known.verdict.health == STEERING_DOWN;
        const struct lyd_node *maintenance = child_node(kept, "maintenance");
        works |= takes_clients(real, &known);
        if (!same_string(leaf_value(maintenance, "order"), leaf_value(real, "maintenance/order")))
            known.order.kind = !maintenance                                ? STEERING_ORDER_NONE
                               : leaf_is(maintenance, "order", "force-up") ? STEERING_ORDER_UP
                                                                           : STEERING_ORDER_DOWN;
        keeps_one |= takes_clients(kept, &known);
        if (kept && is_down && !leaf_is(kept, "enabled", "false") &&
            !(is_checked && (has_check(health) || has_check(child_node(kept, "health")))))
            preview_add(
                preview, EFFECT_UNSERVED, true, kept,
                "Virtual server %s: %s port %u is down, and will get clients without its checks.",
                name, key.address, (unsigned)key.port);
    }
    if (works && !keeps_one && child_node(change.after, "real-server"))
        preview_add(preview, EFFECT_UNSERVED, true, change.after,
                    "Virtual server %s: no real server that works now will remain in service. "
                    "Add or resume others first, and wait until those are up. A check with 'via "
                    "virtual-address' also proves the clients' path.",
                    name);
}

/* While the quorum is lost, warn if clients will get to a sorry server that is down. */
static void compare_sorry(struct preview *preview, struct preview_change change)
{
    const char *name = leaf_value(change.before, "name");
    bool works = false, keeps_one = false, frees_dead = false, keeps_dead = false;
    CHILDREN(change.before, "sorry-server", sorry) {
        const struct steering_key key = steering_key_of(sorry, name);
        const struct lyd_node *kept = steering_configured_in(change.after, &key);
        struct steering_server known;
        steering_read(preview->agent, &key, &known);
        const bool is_dead = kept && known.verdict.health == STEERING_DOWN;
        works |= takes_clients(sorry, &known);
        keeps_one |= takes_clients(kept, &known);
        keeps_dead |= is_dead;
        frees_dead |= is_dead && !steering_sorry_is_checked(change.after, kept);
    }
    if (works && (frees_dead || (keeps_dead && !keeps_one)) &&
        steering_quorum_lost(preview->agent, name))
        preview_add(preview, EFFECT_UNSERVED, false, change.after,
                    "Virtual server %s: its quorum is lost, and a sorry server that is down may "
                    "get clients.",
                    name);
}

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (changes[i].before && changes[i].after) {
            compare_server(preview, changes[i]);
            compare_sorry(preview, changes[i]);
        }
}

const struct preview_part health_effects = {
    .path = "/noria-virtual-server:virtual-servers/virtual-server",
    .compare = compare,
    .review = review,
};
