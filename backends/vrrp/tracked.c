#include "backends/vrrp/tracked.h"

#include <limits.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/datastore/lookup.h"
#include "agent/readiness/report.h"
#include "backends/vrrp/model/files.h"
#include "backends/vrrp/objects.h"
#include "backends/vrrp/vrrp.h"
#include "privilege/hook.h"

static const struct tracked_list {
    const char *name, *key, *noun;
    enum vrrp_kind kind;
} lists[] = {
    {"track-script", "script", "script", VRRP_KIND_SCRIPT},
    {"track-file", "file", "file", VRRP_KIND_FILE},
    {"track-process", "process", "process", VRRP_KIND_PROCESS},
    {"track-bfd", "session", "BFD session", VRRP_KIND_BFD},
    {"track-interface", "interface", "interface", VRRP_KIND_NONE},
};

static bool is_running(const struct ifaddrs *link, const char *name)
{
    while (link && strcmp(link->ifa_name, name) != 0)
        link = link->ifa_next;
    return link && link->ifa_flags & IFF_RUNNING;
}

/* What one tracked object does to an instance. */
struct effect {
    bool failed;
    bool faults;                   /* It causes the fault state. */
    int64_t weight;                /* What it adds to the priority otherwise. */
    char defect[HOOK_REASON_SIZE]; /* Why it is not tracked as configured, or "". */
};

/* A file has a number, not a result. It has failed if that number counts against the instance. */
static struct effect weigh_number(const struct lyd_node *entry, int64_t number)
{
    const int64_t weight = strtol(leaf_value(entry, "weight"), NULL, 10);
    const bool reverse = leaf_flag(entry, "reverse");
    const int64_t added = number * (reverse ? -weight : weight);
    const bool faults = weight ? added <= VRRP_ORDER_FAULT : (number != 0) != reverse;
    return (struct effect){.failed = faults || added < 0, .faults = faults, .weight = added};
}

static struct effect weigh_result(const struct lyd_node *entry, bool works)
{
    const int64_t weight = strtol(leaf_value(entry, "weight"), NULL, 10);
    const bool reverse = leaf_flag(entry, "reverse");
    struct effect effect = {.failed = works == reverse, .faults = works == reverse && !weight};
    if (works == (weight > 0))
        effect.weight = reverse ? -weight : weight;
    return effect;
}

static void read_defect(const struct vrrp *vrrp, const char *script, char defect[HOOK_REASON_SIZE])
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" HOOK_SCRIPT "%s", vrrp->folder, script);
    const ssize_t length = readlink(path, defect, HOOK_REASON_SIZE - 1);
    defect[length > 0 ? length : 0] = '\0';
}

static struct effect find_effect(const struct vrrp *vrrp, const struct ifaddrs *links,
                                 const struct tracked_list *list, const struct lyd_node *entry)
{
    const char *name = leaf_value(entry, list->key);
    const bool good = !leaf_flag(entry, "reverse");
    if (list->kind == VRRP_KIND_NONE)
        return weigh_result(entry, links ? is_running(links, name) : good);
    const struct vrrp_object *object = vrrp_object_find(&vrrp->states, list->kind, name);
    if (!object && vrrp->process.recorded)
        return (struct effect){.defect = "is ignored by keepalived, whose log says why"};
    if (!object || object->untried)
        return weigh_result(entry, good);
    if (list->kind == VRRP_KIND_FILE)
        return weigh_number(entry, object->number);
    struct effect effect = weigh_result(entry, vrrp_object_works(object));
    if (list->kind == VRRP_KIND_SCRIPT)
        read_defect(vrrp, name, effect.defect);
    return effect;
}

static void append(struct vrrp_failures *names, const char *separator,
                   const struct tracked_list *list, const struct lyd_node *entry,
                   const char *defect)
{
    const size_t length = strlen(names->text);
    snprintf(names->text + length, sizeof(names->text) - length, "%s%s %s%s%s%s",
             length ? separator : "", list->noun, leaf_value(entry, list->key),
             *defect ? " (which " : "", defect, *defect ? ")" : "");
}

bool vrrp_tracks_any(const struct lyd_node *node)
{
    for (size_t i = 0; i < COUNT(lists); i++)
        if (child_node(node, lists[i].name))
            return true;
    return false;
}

void vrrp_tracked_add(const struct vrrp *vrrp, const struct ifaddrs *links,
                      const struct lyd_node *node, struct vrrp_tracked *tracked)
{
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(node, lists[i].name, entry) {
            const struct effect effect = find_effect(vrrp, links, &lists[i], entry);
            if (effect.failed || *effect.defect) {
                append(&tracked->failures, ", ", &lists[i], entry, effect.defect);
                tracked->cause += service_hash(SERVICE_INSTANCE, leaf_value(entry, lists[i].key));
            }
            tracked->fault_count += effect.faults;
            if (effect.faults)
                append(&tracked->faults, " and ", &lists[i], entry, effect.defect);
            else
                tracked->weight += effect.weight;
        }
}

void vrrp_tracked_add_names(const struct lyd_node *node, bool weightless,
                            struct vrrp_failures *names)
{
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(node, lists[i].name, entry)
            if (lists[i].kind != VRRP_KIND_NONE && leaf_is(entry, "weight", "0") == weightless)
                append(names, " or ", &lists[i], entry, "");
}
