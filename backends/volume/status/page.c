/*
 * Replicated volumes on the status page.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/page/page.h"
#include "backends/volume/status/judge.h"

#define TOP "/noria-volume:volumes"
#define RESOURCES TOP "/resource"

/* How a volume is. */
struct verdict {
    enum condition condition;
    const char *state;
    struct shown why;
};

/* The first peer that does not have the data; "" if all have them. */
static struct shown judge_peers(const struct lyd_node *resource, const struct lyd_node *volume)
{
    CHILDREN(resource, "peer", connection) {
        const char *name = leaf_value_or(connection, "name", "");
        const char *way = leaf_value_or(connection, "connection-state", "");
        const struct lyd_node *peer = judge_find_replica(volume, connection);
        const char *disk = leaf_value_or(peer, "disk-state", ""),
                   *done = leaf_value_or(peer, "done", "");
        switch (judge_replica(volume, connection)) {
        case REPLICA_DISCONNECTED:
            return show("%s: %s", name, *way ? way : "unknown");
        case REPLICA_BEHIND:
            return show("%s: %s%s%s%s", name, *disk ? disk : "unknown", *done ? ", " : "", done,
                        *done ? " % synchronised" : "");
        case REPLICA_UNKNOWN:
            return show("%s: unknown", name);
        case REPLICA_CURRENT:
            break;
        }
    }
    return show("%s", "");
}

/* What a volume with a good disk lacks; "" if it lacks nothing. */
static struct shown judge_use(const struct lyd_node *resource, const struct lyd_node *volume)
{
    if (judge_lacks_mount(resource, volume))
        return show("not mounted at %s", leaf_value_or(volume, "file-system/mount-point", ""));
    CHILDREN(resource, "service", service) {
        const char *state = leaf_value_or(service, "state", "");
        if (strcmp(state, judge_service_state(resource)) != 0)
            return show("%s: %s", leaf_value_or(service, "name", ""), *state ? state : "unknown");
    }
    return judge_peers(resource, volume);
}

/* The reason of an order or a fault; "" if there is neither. */
static struct shown find_cause(const struct lyd_node *resource)
{
    const char *fault = leaf_value_or(resource, "fault", ""),
               *kind = leaf_value_or(resource, "order/kind", "");
    const char *reason = leaf_value_or(resource, "order/reason", "");
    return *fault || !*kind ? show("%s", fault)
                            : show("order %s%s%s", kind, *reason ? ": " : "", reason);
}

static struct verdict judge_volume(const struct lyd_node *resource, const struct lyd_node *volume)
{
    const char *disk = leaf_value_or(volume, "disk-state", "");
    struct shown why = find_cause(resource);
    if (!*leaf_value_or(resource, "role", "")) {
        if (judge_is_disabled(resource))
            return (struct verdict){UNKNOWN, "disabled", why};
        return (struct verdict){WORSE, leaf_is(resource, "order/kind", "down") ? "down" : "unknown",
                                why};
    }
    if (leaf_is(volume, "quorum", "false"))
        return (struct verdict){BAD, "no quorum", why};
    if (*leaf_value_or(resource, "suspended", "") || leaf_is(resource, "force-io-failures", "true"))
        return (struct verdict){BAD, "suspended", why};
    CHILDREN(resource, "service", service)
        if (leaf_is(service, "state", "failed"))
            return (struct verdict){BAD, "failed",
                                    show("service %s", leaf_value_or(service, "name", ""))};
    if (leaf_is(resource, "split-brain", "true"))
        return (struct verdict){URGENT, "split brain", why};
    if (!*why.text)
        why = judge_use(resource, volume);
    if (!judge_has_good_disk(volume) || !judge_has_role(resource))
        return (struct verdict){WORSE, *disk && judge_has_role(resource) ? disk : "unknown", why};
    return (struct verdict){*why.text ? WORSE : WELL, *why.text ? "degraded" : disk, why};
}

static void put_volume(struct page_writer *page, const struct lyd_node *resource,
                       const struct lyd_node *volume)
{
    const struct verdict verdict = judge_volume(resource, volume);
    double size = strtod(leaf_value_or(volume, "size", ""), NULL) * 1024;
    page_put_row(
        page, verdict.condition,
        show("%s/%s", leaf_value_or(resource, "name", ""), leaf_value_or(volume, "number", ""))
            .text,
        show("%s%s%s", leaf_value_or(resource, "role", ""), size > 0 ? ", " : "",
             size > 0 ? show_octets(size).text : "")
            .text,
        verdict.state, verdict.why.text);
}

static void put_section(struct page_writer *page)
{
    const struct lyd_node *resource;
    bool any = false;
    for (size_t place = 0; (resource = page_state_next(page->state, RESOURCES, &place));)
        CHILDREN(resource, "volume", volume) {
            if (!any)
                page_begin_rows(page, "volumes", "Volumes");
            any = true;
            put_volume(page, resource, volume);
        }
    if (any)
        page_end_rows(page);
}

const struct page_section volume_page_section = {.container = TOP, .put = put_section};
