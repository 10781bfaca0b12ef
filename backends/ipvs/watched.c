#include "backends/ipvs/watched.h"

#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/ipvs/effects_servers.h"
#include "backends/ipvs/model/group.h"
#include "base/string_match.h"

/* The time in which director/silence.c notices that new clients get no replies. */
#define SILENCE_MS 14000

static struct watch_need judge_server(const struct watch_setting *setting)
{
    const struct lyd_node *node = setting->node;
    const char *name = LYD_NAME(node);
    const uint64_t quorum = leaf_number(setting->entry, "health/quorum");
    /* With the weight 0, the last real server may be gone. A quorum is a sum of weights. */
    if (!strcmp(name, "weight") && !strcmp(LYD_NAME(lyd_parent(node)), "real-server") &&
        !same_string(lyd_get_value(node), "0") && quorum <= 1)
        return (struct watch_need){.kind = NEED_NOTHING};
    if (!strcmp(name, "forwarding-method") || starts_with(name, "source-nat"))
        return (struct watch_need){.kind = NEED_WATCH, .effect_ms = SILENCE_MS};
    const struct lyd_node *health = child_node(setting->entry, "health");
    const bool is_checked = health && !leaf_is(health, "enabled", "false");
    const bool is_real = !strcmp(name, "real-server");
    if (is_real && !is_checked)
        return (struct watch_need){.kind = NEED_REMARK};
    /* A check can pass on a path that serves no client. */
    const bool is_unproven = (is_real && setting->is_added) || !strcmp(name, "local-real-server");
    return (struct watch_need){.kind = is_unproven ? NEED_REMARK : NEED_WATCH,
                               .remark = "the clients of ",
                               .gives_up = ipvs_leaves_only_sorry_servers};
}

static struct watch_need judge_director(const struct watch_setting *setting)
{
    return (struct watch_need){.kind = NEED_WATCH};
}

static void list_places(const struct lyd_node *server, json_t *places)
{
    struct ipvs_ids ids = {0};
    char text[IPVS_TEXT_SIZE];
    if (ipvs_ids_of(server, &ids, NULL) != DONE)
        return;
    for (size_t i = 0; i < ids.count; i++)
        json_object_set_new(places, ipvs_service_text(&ids.list[i], text), json_true());
    ipvs_ids_clear(&ids);
}

const struct watch_part ipvs_watched[] = {
    {"/noria-virtual-server:virtual-servers/virtual-server", .judge = judge_server,
     .is_service = true, .is_separate = true, .list_places = list_places},
    {"/noria-director:", .judge = judge_director},
    {0},
};
