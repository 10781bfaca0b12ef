#include "backends/cluster/preview_reply.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>

#include "agent/core/state.h"
#include "agent/datastore/lookup.h"
#include "backends/cluster/cluster.h"
#include "backends/cluster/volumes.h"

void cluster_reply_add(struct backend_call *call, const char *list, const char *format, ...)
{
    char text[1024];
    va_list values;
    va_start(values, format);
    vsnprintf(text, sizeof(text), format, values);
    va_end(values);
    for (const struct lyd_node *child = lyd_child(call->reply); child; child = child->next)
        if (!strcmp(LYD_NAME(child), list) && !strcmp(lyd_get_value(child), text))
            return;
    state_add(call->reply, list, text);
}

void cluster_reply_warn_of_agent(struct backend_call *call, const char *resource, const char *agent)
{
    struct utsname own = {0};
    uname(&own);
    cluster_reply_add(call, "warning",
                      "%s cannot start on %s, where its agent %s is missing or gives no "
                      "metadata. Correct that name, or install the agent on each node.",
                      resource, own.nodename, agent);
}

enum outcome cluster_reply_check_volume(struct backend_call *call, const struct snapshot *after,
                                        const char *resource, const char *node, struct error *err)
{
    const struct schema *schema = call->backend->schema;
    const struct lyd_node *primitive = cluster_volumes_find_resource(schema, after, resource);
    const char *volume = primitive ? cluster_volume_of(schema, after, primitive) : NULL;
    struct entry *own = NULL;
    if (!volume)
        return DONE;
    EACH_ENTRY(schema, after, CLUSTER_VOLUME, entry)
        if (leaf_is(entry->node, "name", volume) &&
            cluster_entry_of_member(call->backend, after, entry, node, &own, err) != DONE)
            return FAILED;
    const char *lack = !own                                     ? "which lacks"
                       : leaf_is(own->node, "enabled", "false") ? "which has disabled"
                                                                : NULL;
    entry_unref(own);
    if (lack)
        cluster_reply_add(call, "warning",
                          "%s cannot start on %s, %s the volume %s. Give the node that "
                          "volume, or keep the resource away by a location.",
                          leaf_value(primitive, "name"), node, lack, volume);
    return DONE;
}
