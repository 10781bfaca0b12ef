/*
 * Moves run-time state to the new name when a virtual server or a VRRP instance is renamed. For a
 * virtual server, this state is the operators' orders, such as drains, on its real servers. For a
 * VRRP instance, it is the role.
 *
 * While the transaction runs, the state exists under both names, because the backends already work
 * with the new name while the running datastore still shows the old one. Check results are not
 * moved: the health checks report them again under the new name.
 */
#include <stdlib.h>
#include <string.h>

#include "agent/steering/internal.h"

/* What is done with one order, by its targets under the old and the new name. */
typedef void rename_step(struct steering *steering, const struct steering_target *from,
                         const struct steering_target *to);

/* Take a step for each order that is stored under the virtual server `name`. */
static void each_order(struct steering *steering, const char *name, const struct rename *rename,
                       rename_step *step)
{
    const struct steering_service *service = steering_table_service(&steering->table, name);
    AUTO_FREE struct steering_target *found = NULL;
    size_t count = 0, room = 0;
    for (const struct steering_record *at = service ? service->records : NULL; at;
         at = at->next_of_service)
        for (enum steering_slot slot = 0; slot < SLOTS; slot++)
            if (at->own[slot])
                ARRAY_APPEND(found, count, room, steering_slot_target(at, slot));
    for (const struct steering_selector *at = NULL;
         (at = hash_table_next(&steering->table.teams, at));)
        for (unsigned sort = 0; sort < 2 && !strcmp(at->virtual_server, name); sort++)
            if (sort ? at->weight : at->drain)
                ARRAY_APPEND(found, count, room, {at->source, at->word, .is_weight = sort});
    for (size_t i = 0; i < count; i++) /* A step may end an order, and so its record. */
        found[i].word = xstrdup(found[i].word);
    for (size_t i = 0; i < count; i++) {
        struct steering_target to = found[i];
        found[i].virtual_server = rename->from;
        to.virtual_server = rename->to;
        step(steering, &found[i], &to);
        free((char *)to.word);
    }
}

static void copy_order(struct steering *steering, const struct steering_target *from,
                       const struct steering_target *to)
{
    const struct order_name name = target_name(from);
    orders_copy(steering->stored[name.scope], name.text, target_name(to).text);
}

static void update_order(struct steering *steering, const struct steering_target *from,
                         const struct steering_target *to)
{
    const struct order_name name = target_name(from);
    orders_update_copy(steering->stored[name.scope], name.text, target_name(to).text);
}

static void share_order(struct steering *steering, const struct steering_target *from,
                        const struct steering_target *to)
{
    const struct steering_order *order = steering_find_order(steering, to);
    const struct order_name name = target_name(to);
    if (order && target_is_shared(to) && steering_takes_order(steering->agent, to, order))
        shared_orders_adopt(steering, name.scope, name.text);
}

/* Give the new name all orders, and how far each server has drained. */
static void copy_all(struct steering *steering, const struct rename *rename)
{
    const struct steering_service *service = steering_table_service(&steering->table, rename->from);
    each_order(steering, rename->from, rename, copy_order);
    for (const struct steering_record *at = service ? service->records : NULL; at;
         at = at->next_of_service)
        if (at->order)
            drains_recall(steering,
                          &(struct steering_key){rename->to, at->address, at->port, false},
                          at->order);
}

static void rename_server(struct steering *steering, const struct rename *rename)
{
    struct steering_service *service = steering_table_service(&steering->table, rename->to);
    if (rename->phase == RENAME_PLANNED) {
        copy_all(steering, rename);
    } else if (rename->phase == RENAME_APPLIES && service) {
        /*
         * Notify the backends, so that they count the connections of draining servers under the new
         * name.
         */
        steering_note(steering, service);
    } else if (rename->phase == RENAME_STORED) {
        each_order(steering, rename->from, rename, update_order);
        each_order(steering, rename->to, rename, update_order);
        each_order(steering, rename->to, rename, share_order);
        steering_forget_orders(steering, rename->from);
    } else if (rename->phase == RENAME_DROPPED) {
        steering_forget_orders(steering, rename->to);
    }
}

void steering_renamed(void *arg, const struct rename *rename)
{
    struct steering *steering = arg;
    if (!strcmp(rename->unit->path, RENAMES_SERVER))
        rename_server(steering, rename);
    else if (!strcmp(rename->unit->path, RENAMES_INSTANCE))
        standing_rename_instance(steering, rename);
}

void steering_rename_elsewhere(struct steering *steering, const struct change_set *changes)
{
    CLEANUP(change_set_free) struct change_set joined;
    renames_join(changes, &joined);
    for (size_t i = 0; i < joined.count; i++) {
        const struct change *change = &joined.changes[i];
        if (!change_is_rename(change) || strcmp(change->unit->path, RENAMES_SERVER) != 0)
            continue;
        const struct rename rename = {.from = leaf_value(change->before->node, "name"),
                                      .to = leaf_value(change->after->node, "name")};
        /* For a virtual server of this node, no order is left under the old name. */
        copy_all(steering, &rename);
        each_order(steering, rename.from, &rename, share_order);
        steering_forget_orders(steering, rename.from);
    }
}
