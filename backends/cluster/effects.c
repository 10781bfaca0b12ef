#include "backends/cluster/effects.h"

#include "agent/datastore/lookup.h"
#include "backends/cluster/cluster.h"
#include "base/string_match.h"

bool cluster_action_is_harmless(const char *action)
{
    static const char *const harmless[] = {"start", "promote", "reload", "migrate", NULL};
    return string_is_listed(action, harmless);
}

static void add_action(struct preview *preview, const struct lyd_node *top,
                       const struct lyd_node *action)
{
    const char *verb = leaf_value_or(action, "action", "change");
    const char *what = leaf_value_or(action, "resource", leaf_value(action, "node"));
    const char *from = leaf_value(action, "from"), *to = leaf_value(action, "to");
    const char *place = from ? from : to;
    const bool loss =
        leaf_flag(lyd_parent(action), "interrupts") && !cluster_action_is_harmless(verb);
    if (!what || same_string(verb, "lose-quorum"))
        preview_add(preview, EFFECT_UNSERVED, true, top, "The cluster will lose its quorum.");
    else if (from && to && !same_string(from, to))
        preview_add(preview, EFFECT_MOVE, loss, top, "The cluster will %s %s from %s to %s.", verb,
                    what, from, to);
    else
        preview_add(preview, loss ? EFFECT_RESTART : EFFECT_OTHER, loss, top,
                    "The cluster will %s %s%s%s.", verb, what, place ? " on " : "",
                    place ? place : "");
}

static void translate(struct preview *preview, const struct lyd_node *top,
                      const struct lyd_node *reply)
{
    CHILDREN(reply, "taken-down", what)
        preview_add(preview, EFFECT_RESTART, true, top, "This commit stops or unmounts %s.",
                    lyd_get_value(what));
    CHILDREN(reply, "action", action)
        add_action(preview, top, action);
    CHILDREN(reply, "warning", warning)
        preview_add(preview, EFFECT_UNSERVED, true, top, "%s", lyd_get_value(warning));
    CHILDREN(reply, "fenced-unless-started", node)
        preview_add(preview, EFFECT_OTHER, false, top,
                    "Start the cluster on %s soon, or pacemaker may fence that node.",
                    lyd_get_value(node));
    if (leaf_value(reply, "unknown"))
        preview_add(preview, EFFECT_OTHER, true, top,
                    "This commit changes the cluster, and may interrupt services. %s",
                    leaf_value(reply, "unknown"));
}

const struct preview_part cluster_effects = {
    .path = CLUSTER_TOP,
    .operation = "/noria-cluster:preview-changes",
    .flag = "for-commit",
    .translate = translate,
};
