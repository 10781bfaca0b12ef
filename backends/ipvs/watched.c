#include "backends/ipvs/watched.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "base/string_match.h"

/* The time in which director/silence.c notices that new clients get no replies. */
#define SILENCE_MS 14000

static struct watch_need judge_server(const struct watch_setting *setting)
{
    const struct lyd_node *node = setting->node;
    const char *name = LYD_NAME(node);
    /* With the weight 0, the last real server may be gone. */
    if (!strcmp(name, "weight") && !strcmp(LYD_NAME(lyd_parent(node)), "real-server"))
        return (struct watch_need){.kind = same_string(lyd_get_value(node), "0") ? NEED_WATCH
                                                                                 : NEED_NOTHING};
    if (!strcmp(name, "forwarding-method") || starts_with(name, "source-nat"))
        return (struct watch_need){.kind = NEED_WATCH, .effect_ms = SILENCE_MS};
    const struct lyd_node *health = child_node(setting->entry, "health");
    const bool is_checked = health && !leaf_is(health, "enabled", "false");
    return (struct watch_need){.kind = is_checked || strcmp(name, "real-server") ? NEED_WATCH
                                                                                 : NEED_REMARK};
}

static struct watch_need judge_director(const struct watch_setting *setting)
{
    return (struct watch_need){.kind = NEED_WATCH};
}

const struct watch_part ipvs_watched[] = {
    {"/noria-virtual-server:virtual-servers/virtual-server", .judge = judge_server,
     .is_service = true, .is_separate = true},
    {"/noria-director:", .judge = judge_director},
    {0},
};
