#include "backends/ipvs/effects_orders.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/datastore/lookup.h"
#include "agent/steering/cover.h"
#include "agent/transaction/renames.h"
#include "base/array.h"
#include "base/text.h"

#define SERVERS "/noria-virtual-server:virtual-servers/virtual-server"

/* What the orders do to a server in one configuration. */
struct fate {
    bool is_out;
    char *cause; /* An order that keeps it out, and that no commit has given. Owned, or nullptr. */
};

static void fate_clear(struct fate *fate)
{
    free(fate->cause);
}

static bool is_enabled(const struct lyd_node *node)
{
    return node && !leaf_is(node, "enabled", "false");
}

/* The orders of a virtual server stay under its old name until the commit has renamed it. */
static struct fate read_fate(const struct preview *preview, struct preview_change change,
                             const struct lyd_node *node)
{
    const char *name = leaf_value(change.before ? change.before : change.after, "name");
    CLEANUP(cover_clear) struct cover cover = {0};
    CLEANUP(text_free) struct text cause = {0};
    struct fate fate = {0};
    if (!is_enabled(node))
        return fate;
    cover_read(preview->agent->steering, steering_key_of(node, name), node, &cover);
    const struct steering_order *up = cover_decide(&cover).up;
    for (size_t i = 0; i < cover.count && !fate.cause; i++) {
        const struct steering_order *order = cover.orders[i];
        if (!order_keeps_out(order, up))
            continue;
        fate.is_out = true;
        if (order->source == STEERING_OF_SETTING || order->source == STEERING_OF_POOL)
            continue;
        cover_describe(&cause, order, cover.tags[i], leaf_value(node, "address"));
        fate.cause = text_take(&cause);
    }
    return fate;
}

static bool has_new_tag(const struct lyd_node *node, const struct lyd_node *former)
{
    CHILDREN(node, "tag", tag)
        if (!edit_twin(tag, former))
            return true;
    return false;
}

/* A real server that a commit takes away while an order keeps it out. */
struct departed {
    const struct lyd_node *node;
    struct fate fate;
};

/* The departed servers of one virtual server. */
struct departures {
    struct departed *all;
    size_t count, room;
    json_t *by_address; /* Maps an address to an index of `all`. */
};

static void departures_clear(struct departures *departures)
{
    for (size_t i = 0; i < departures->count; i++)
        fate_clear(&departures->all[i].fate);
    free(departures->all);
    json_decref(departures->by_address);
}

static void find_departures(const struct preview *preview, struct preview_change change,
                            struct departures *found)
{
    CHILDREN(change.before, "real-server", real) {
        if (is_enabled(edit_twin(real, change.after)))
            continue;
        const struct fate fate = read_fate(preview, change, real);
        if (!fate.cause)
            continue;
        json_object_set_new(found->by_address, leaf_value(real, "address"),
                            json_integer((json_int_t)found->count));
        ARRAY_APPEND(found->all, found->count, found->room, (struct departed){real, fate});
    }
}

/* A new tag shows that another release takes the departed one's place, which is no loss. */
static void check_new_port(struct preview *preview, const struct lyd_node *node,
                           const struct departures *departures)
{
    const json_t *index = json_object_get(departures->by_address, leaf_value(node, "address"));
    const struct departed *former = index ? &departures->all[json_integer_value(index)] : nullptr;
    if (former)
        preview_add(preview, EFFECT_OTHER, !has_new_tag(node, former->node), node,
                    "Virtual server %s: %s port %s will get clients. With the port %s, it is out "
                    "by %s.",
                    leaf_value(lyd_parent(node), "name"), leaf_value(node, "address"),
                    leaf_value(node, "port"), leaf_value(former->node, "port"), former->fate.cause);
}

static void check_server(struct preview *preview, struct preview_change change,
                         const struct lyd_node *node, const struct departures *departures)
{
    const struct lyd_node *old = change.before ? edit_twin(node, change.before) : nullptr;
    CLEANUP(fate_clear) struct fate before = read_fate(preview, change, old);
    CLEANUP(fate_clear) struct fate after = read_fate(preview, change, node);
    const char *name = leaf_value(change.after, "name"), *address = leaf_value(node, "address");
    if (after.cause && !before.cause)
        preview_add(preview, EFFECT_OTHER, false, node,
                    "Virtual server %s: %s port %s will get no clients, because of %s.", name,
                    address, leaf_value(node, "port"), after.cause);
    else if (before.cause && !after.is_out)
        preview_add(preview, EFFECT_OTHER, true, node,
                    "Virtual server %s: %s port %s will get clients, since it escapes %s.", name,
                    address, leaf_value(node, "port"), before.cause);
    else if (!after.is_out && !is_enabled(old))
        check_new_port(preview, node, departures);
}

/* Return an object that maps the new name of each renamed virtual server to its old name. */
static json_t *list_renames(const struct preview *preview)
{
    CLEANUP(change_set_free) struct change_set changes = {0}, joined = {0};
    json_t *renames = json_object();
    change_set_make(preview->before, preview->after, &changes);
    renames_join(&changes, &joined);
    for (const struct change *at = joined.changes; at != joined.changes + joined.count; at++)
        if (change_is_rename(at) && !strcmp(at->unit->path, SERVERS))
            json_object_set_new(renames, leaf_value(at->after->node, "name"),
                                json_string(leaf_value(at->before->node, "name")));
    return renames;
}

static void check_virtual_server(struct preview *preview, struct preview_change change)
{
    CLEANUP(departures_clear) struct departures departures = {.by_address = json_object()};
    find_departures(preview, change, &departures);
    CHILDREN(change.after, "real-server", real)
        if (is_enabled(real))
            check_server(preview, change, real, &departures);
    CHILDREN(change.after, "sorry-server", sorry)
        check_server(preview, change, sorry, &departures);
}

static void compare(struct preview *preview, const struct preview_change *changes, size_t count)
{
    if (!preview->agent->steering || !cover_has_orders(preview->agent->steering))
        return;
    json_auto_t *renames = list_renames(preview);
    for (size_t i = 0; i < count; i++) {
        struct preview_change change = changes[i];
        if (!change.after)
            continue;
        const char *old_name =
            json_string_value(json_object_get(renames, leaf_value(change.after, "name")));
        if (old_name)
            change.before = preview_node(
                preview, preview->before,
                lookup_entry(preview->agent->schema, preview->before, SERVERS, old_name),
                preview->member);
        check_virtual_server(preview, change);
    }
}

const struct preview_part ipvs_order_effects = {
    .path = SERVERS, .compare = compare, .is_uniform = true};
