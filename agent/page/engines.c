/*
 * VRRP, volumes, storage, the compute pool and the cluster.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/page/page.h"

#define INSTANCES "/noria-vrrp:vrrp/instance"
#define RESOURCES "/noria-volume:volumes/resource"
#define GROUPS "/noria-storage:storage/volume-group"
#define RESOURCES_MOST 12 /* of the cluster, and nodes of the pool */

static void begin(struct page_writer *page, const char *id, const char *title)
{
    page_begin_section(page, id, title, NULL);
    text_add_string(&page->body, "<ul>");
}

static void end(struct page_writer *page)
{
    text_add_string(&page->body, "</ul></section>");
}

/* A row: a name with what it is, a state, and why. */
static void put_row(struct page_writer *page, enum condition condition, const char *name,
                    const char *about, const char *state, const char *why)
{
    html_put(&page->body, "<li class=\"row %s\"><div><bdi class=\"name\">%s</bdi>",
             page_class(condition), name);
    if (*about)
        html_put(&page->body, "<span class=\"where\">%s</span>", about);
    if (*why)
        html_put(&page->body, "<span class=\"reason\">%s</span>", why);
    text_add_string(&page->body, "</div>");
    page_put_state(page, condition, state);
    text_add_string(&page->body, "</li>");
    page_judge(page, condition == UNKNOWN ? WELL : condition, name);
}

void page_put_vrrp(struct page_writer *page)
{
    const struct lyd_node *instance;
    bool any = false;
    for (size_t place = 0; (instance = page_state_next(page->state, INSTANCES, &place));) {
        const char *state = page_leaf(instance, "state"),
                   *since = page_leaf(instance, "last-change");
        const char *address = page_leaf(child_node(instance, "virtual-address"), "address");
        bool fault = !strcmp(state, "fault"), master = !strcmp(state, "master");
        if (!any)
            begin(page, "vrrp", "VRRP");
        any = true;
        put_row(page,
                fault    ? WORSE
                : master ? WELL
                         : UNKNOWN,
                page_leaf(instance, "name"),
                show("%s%s%s, priority\302\240%s", page_leaf(instance, "interface"),
                     *address ? ", " : "", address, page_leaf(instance, "effective-priority"))
                    .text,
                *since ? show("%s, %s", state, show_age(since).text).text : state,
                page_leaf(instance, "order/reason"));
    }
    if (any)
        end(page);
}

/* Volumes. */

/* How a volume is: only what the agent reports as good is well. */
struct verdict {
    enum condition condition;
    const char *state;
    struct shown why;
};

static const struct lyd_node *find_peer(const struct lyd_node *volume, const char *name)
{
    CHILDREN(volume, "peer", peer)
        if (leaf_is(peer, "name", name))
            return peer;
    return NULL;
}

/* Whether a resource, or a peer, has a known role. */
static bool has_role(const struct lyd_node *node)
{
    return leaf_is(node, "role", "Primary") || leaf_is(node, "role", "Secondary");
}

/* Whether a volume, or a peer's copy, is current or has no disk on purpose. */
static bool has_good_disk(const struct lyd_node *node)
{
    return leaf_is(node, "disk-state", "UpToDate") ||
           (leaf_is(node, "disk-state", "Diskless") && leaf_is(node, "client", "true"));
}

/* The first peer that does not have the data; "" if all have them. */
static struct shown judge_peers(const struct lyd_node *resource, const struct lyd_node *volume)
{
    CHILDREN(resource, "peer", connection) {
        const char *name = page_leaf(connection, "name");
        const char *way = page_leaf(connection, "connection-state");
        const struct lyd_node *peer = find_peer(volume, name);
        const char *disk = page_leaf(peer, "disk-state"), *done = page_leaf(peer, "done");
        const char *replication = page_leaf(peer, "replication-state");
        if (strcmp(way, "Connected") != 0)
            return show("%s: %s", name, *way ? way : "unknown");
        if (!has_good_disk(peer))
            return show("%s: %s%s%s%s", name, *disk ? disk : "unknown", *done ? ", " : "", done,
                        *done ? " % synchronised" : "");
        if (!has_role(connection) || !*replication || !strcmp(replication, "Off"))
            return show("%s: unknown", name);
    }
    return show("%s", "");
}

/* What a volume with a good disk lacks; "" if it lacks nothing. */
static struct shown judge_use(const struct lyd_node *resource, const struct lyd_node *volume)
{
    const char *point = page_leaf(volume, "file-system/mount-point");
    bool primary = leaf_is(resource, "role", "Primary");
    if (primary && *point && !leaf_is(volume, "file-system/mounted", "true"))
        return show("not mounted at %s", point);
    CHILDREN(resource, "service", service) {
        const char *state = page_leaf(service, "state");
        if (strcmp(state, primary ? "running" : "stopped") != 0)
            return show("%s: %s", page_leaf(service, "name"), *state ? state : "unknown");
    }
    return judge_peers(resource, volume);
}

/* The reason of an order or a fault; "" if there is neither. */
static struct shown find_cause(const struct lyd_node *resource)
{
    const char *fault = page_leaf(resource, "fault"), *kind = page_leaf(resource, "order/kind");
    const char *reason = page_leaf(resource, "order/reason");
    return *fault || !*kind ? show("%s", fault)
                            : show("order %s%s%s", kind, *reason ? ": " : "", reason);
}

static struct verdict judge_volume(const struct lyd_node *resource, const struct lyd_node *volume)
{
    const char *disk = page_leaf(volume, "disk-state");
    struct shown why = find_cause(resource);
    if (!*page_leaf(resource, "role")) {
        if (leaf_is(resource, "enabled", "false"))
            return (struct verdict){UNKNOWN, "disabled", why};
        return (struct verdict){WORSE, leaf_is(resource, "order/kind", "down") ? "down" : "unknown",
                                why};
    }
    if (leaf_is(volume, "quorum", "false"))
        return (struct verdict){BAD, "no quorum", why};
    if (*page_leaf(resource, "suspended") || leaf_is(resource, "force-io-failures", "true"))
        return (struct verdict){BAD, "suspended", why};
    CHILDREN(resource, "service", service)
        if (leaf_is(service, "state", "failed"))
            return (struct verdict){BAD, "failed", show("service %s", page_leaf(service, "name"))};
    if (leaf_is(resource, "split-brain", "true"))
        return (struct verdict){URGENT, "split brain", why};
    if (!*why.text)
        why = judge_use(resource, volume);
    if (!has_good_disk(volume) || !has_role(resource))
        return (struct verdict){WORSE, *disk && has_role(resource) ? disk : "unknown", why};
    return (struct verdict){*why.text ? WORSE : WELL, *why.text ? "degraded" : disk, why};
}

static void put_volume(struct page_writer *page, const struct lyd_node *resource,
                       const struct lyd_node *volume)
{
    const struct verdict verdict = judge_volume(resource, volume);
    double size = strtod(page_leaf(volume, "size"), NULL) * 1024;
    put_row(page, verdict.condition,
            show("%s/%s", page_leaf(resource, "name"), page_leaf(volume, "number")).text,
            show("%s%s%s", page_leaf(resource, "role"), size > 0 ? ", " : "",
                 size > 0 ? show_octets(size).text : "")
                .text,
            verdict.state, verdict.why.text);
}

void page_put_volumes(struct page_writer *page)
{
    const struct lyd_node *resource;
    bool any = false;
    for (size_t place = 0; (resource = page_state_next(page->state, RESOURCES, &place));)
        CHILDREN(resource, "volume", volume) {
            if (!any)
                begin(page, "volumes", "Volumes");
            any = true;
            put_volume(page, resource, volume);
        }
    if (any)
        end(page);
}

/* Storage. */

#define MEBIBYTE 1048576.0

/* The status that the agent's verdict has for a node of the state, or for a part of it. */
static enum condition condition_of(const struct page_writer *page, const struct lyd_node *node)
{
    char *path = lyd_path(node, LYD_PATH_STD, NULL, 0);
    enum condition condition = path && child_node(page->state->verdict, "summary") ? WELL : UNKNOWN;
    CHILDREN(page->state->verdict, "reason", reason)
        if (condition == WELL && !strncmp(page_leaf(reason, "resource"), path, strlen(path)))
            condition = leaf_is(reason, "status", "critical") ? URGENT : WORSE;
    free(path);
    return condition;
}

static void put_group(struct page_writer *page, const struct lyd_node *group)
{
    const char *fault = page_leaf(group, "fault"), *size = page_leaf(group, "size");
    const enum condition condition = condition_of(page, group);
    const struct shown room =
        show("%s of %s free", show_octets(strtod(page_leaf(group, "free"), NULL) * MEBIBYTE).text,
             show_octets(strtod(size, NULL) * MEBIBYTE).text);
    put_row(page, condition, page_leaf(group, "name"), *size ? room.text : "",
            *page_leaf(group, "order/kind") ? "stopped by order"
            : *fault                        ? "not as configured"
            : condition == WELL             ? "well"
            : condition == UNKNOWN          ? "unknown"
                                            : "degraded",
            fault);
}

void page_put_storage(struct page_writer *page)
{
    const struct lyd_node *group;
    bool any = false;
    for (size_t place = 0; (group = page_state_next(page->state, GROUPS, &place)); any = true) {
        if (!any)
            begin(page, "storage", "Storage");
        put_group(page, group);
    }
    if (any)
        end(page);
}

/* The compute pool. */

void page_put_pool(struct page_writer *page)
{
    const struct lyd_node *pool = page->state->pool, *status = child_node(pool, "status");
    const char *name = page_leaf(pool, "cluster-name");
    size_t count = 0;
    if (!*name)
        return;
    begin(page, "pool", "Compute pool");
    if (!leaf_is(status, "known", "true"))
        put_row(page, WORSE, name, "", "unknown", page_leaf(status, "reason"));
    CHILDREN(status, "partition", partition)
        put_row(page, leaf_is(partition, "state", "up") ? WELL : UNKNOWN,
                page_leaf(partition, "name"),
                show("nodes: %s; idle CPUs: %s of %s", page_leaf(partition, "total-nodes"),
                     page_leaf(partition, "cpus-idle"), page_leaf(partition, "cpus"))
                    .text,
                page_leaf(partition, "state"), "");
    CHILDREN(status, "node", node)
        if (leaf_is(node, "serves", "false") && count++ < RESOURCES_MOST)
            put_row(page, UNKNOWN, page_leaf(node, "name"), page_leaf(node, "state"),
                    "takes no jobs", page_leaf(node, "reason"));
    if (count > RESOURCES_MOST)
        html_put(&page->body, "<li class=\"more\">and %s more that take no jobs</li>",
                 show("%zu", count - RESOURCES_MOST).text);
    end(page);
}

/* The cluster. */

static void put_resource(struct page_writer *page, const struct lyd_node *resource, bool faulty)
{
    const char *state = page_leaf(resource, "state"), *where = "";
    CHILDREN(resource, "on-node", place)
        if (!*where && !leaf_is(place, "state", "stopped") && !leaf_is(place, "state", "unknown"))
            where = page_leaf(place, "node");
    put_row(page,
            faulty                      ? WORSE
            : !strcmp(state, "stopped") ? UNKNOWN
                                        : WELL,
            page_leaf(resource, "name"),
            show("%s%s%s", page_leaf(resource, "agent"), *where ? ", on " : "", where).text,
            faulty ? "failed" : state, "");
}

/* Those that have failed, and then the others, as far as there is room. */
static void put_resources(struct page_writer *page, const struct lyd_node *status)
{
    size_t count = 0;
    for (int faulty = 1; faulty >= 0; faulty--)
        CHILDREN(status, "resource", resource) {
            bool failed =
                leaf_is(resource, "failed", "true") || leaf_is(resource, "blocked", "true");
            if (failed == faulty && count++ < RESOURCES_MOST)
                put_resource(page, resource, faulty);
        }
    if (count > RESOURCES_MOST)
        html_put(&page->body, "<li class=\"more\">and %s more: <code>noria cluster</code></li>",
                 show("%zu", count - RESOURCES_MOST).text);
}

void page_put_cluster(struct page_writer *page)
{
    const struct lyd_node *status = child_node(page->state->cluster, "status");
    const char *engine = page_leaf(status, "engine"), *name = page_leaf(status, "name");
    if (!*engine || !strcmp(engine, "none"))
        return;
    const char *reason = page_leaf(status, "reason"), *quorate = page_leaf(status, "quorate");
    bool lost = !strcmp(quorate, "false"), held = leaf_is(status, "maintenance", "true");
    begin(page, "cluster", "Cluster");
    put_row(page,
            lost      ? BAD
            : *reason ? WORSE
                      : WELL,
            *name ? name : "cluster", engine,
            lost       ? "no quorum"
            : held     ? "in maintenance"
            : *quorate ? "quorate"
                       : "runs",
            reason);
    CHILDREN(status, "node", node) {
        const char *state = page_leaf(node, "state"), *resources = page_leaf(node, "resources");
        bool ordered = !strcmp(state, "standby") || !strcmp(state, "maintenance");
        put_row(page,
                !strcmp(state, "online") ? WELL
                : ordered                ? UNKNOWN
                                         : WORSE,
                page_leaf(node, "name"),
                show("%s%s%s", leaf_is(node, "local", "true") ? "this node, " : "",
                     *resources ? resources : "0",
                     !strcmp(resources, "1") ? " resource" : " resources")
                    .text,
                state, page_leaf(node, "order/reason"));
    }
    put_resources(page, status);
    end(page);
}
