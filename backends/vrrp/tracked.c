#include "backends/vrrp/tracked.h"

#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "backends/vrrp/objects.h"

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

/* A file has a number, not a result. It has failed if that number counts against the instance. */
static bool has_file_failed(const struct lyd_node *entry, int64_t number)
{
    const int64_t weight = strtol(leaf_value(entry, "weight"), NULL, 10);
    const bool reverse = leaf_flag(entry, "reverse");
    return weight ? number * (reverse ? -weight : weight) < 0 : (number != 0) != reverse;
}

static bool has_failed(const struct vrrp_states *states, const struct ifaddrs *links,
                       const struct tracked_list *list, const struct lyd_node *entry)
{
    const char *name = leaf_value(entry, list->key);
    if (list->kind == VRRP_KIND_NONE)
        return links && is_running(links, name) == leaf_flag(entry, "reverse");
    const struct vrrp_object *object = vrrp_object_find(states, list->kind, name);
    if (!object || object->untried)
        return false;
    return list->kind == VRRP_KIND_FILE ? has_file_failed(entry, object->number)
                                        : vrrp_object_works(object) == leaf_flag(entry, "reverse");
}

static void append(struct vrrp_failures *names, const char *separator,
                   const struct tracked_list *list, const struct lyd_node *entry)
{
    const size_t length = strlen(names->text);
    snprintf(names->text + length, sizeof(names->text) - length, "%s%s %s", length ? separator : "",
             list->noun, leaf_value(entry, list->key));
}

void vrrp_tracked_add_failures(const struct vrrp_states *states, const struct ifaddrs *links,
                               const struct lyd_node *node, struct vrrp_failures *failures)
{
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(node, lists[i].name, entry)
            if (has_failed(states, links, &lists[i], entry))
                append(failures, ", ", &lists[i], entry);
}

void vrrp_tracked_add_names(const struct lyd_node *node, bool weightless,
                            struct vrrp_failures *names)
{
    for (size_t i = 0; i < COUNT(lists); i++)
        CHILDREN(node, lists[i].name, entry)
            if (lists[i].kind != VRRP_KIND_NONE && leaf_is(entry, "weight", "0") == weightless)
                append(names, " or ", &lists[i], entry);
}
