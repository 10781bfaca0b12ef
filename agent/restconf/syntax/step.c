#include "agent/restconf/syntax/step.h"

#include <stdlib.h>
#include <string.h>

#include "agent/datastore/edit.h"
#include "agent/schema/libyang_fields.h"

#define NETCONF_NAMESPACE "urn:ietf:params:xml:ns:netconf:base:1.0"

enum outcome step_check_target(const struct target *target, struct error *err)
{
    const struct lysc_node *schema = target->schema;
    if (!schema)
        return DONE;
    if (!(schema->flags & LYS_CONFIG_W) || schema->nodetype & (LYS_RPC | LYS_ACTION))
        return refuse(err, TAG_BAD_ELEMENT, NULL, "%s is no configuration.", schema->name);
    if (lysc_is_key(schema))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "A key cannot be changed: delete the entry, and create another.");
    if (target_is_whole_list(target))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "An edit is of one entry: add its keys to the path, as in %s=KEY.",
                      schema->name);
    return DONE;
}

static bool annotate(struct lyd_node *node, const char *name, const char *value)
{
    return !lyd_new_meta(NULL, node, NULL, name, value, 0, NULL);
}

/* Add the deletion of a leaf to the edit. The leaf has no value, so it must be an opaque node. */
static enum outcome delete_leaf(struct target *target, const char *operation, struct error *err)
{
    const struct lys_module *module = target->schema->module;
    struct lyd_node *leaf = NULL;
    if (lyd_new_opaq2(target->node, module->ctx, target->schema->name, "", NULL, module->ns,
                      &leaf) ||
        lyd_new_attr2(leaf, NETCONF_NAMESPACE, "nc:operation", operation, NULL))
        return fail_memory(err);
    return DONE;
}

static bool are_siblings(const struct lyd_node *one, const struct lyd_node *other)
{
    if (one->schema != other->schema)
        return false;
    while ((one = lyd_parent(one)) && (other = lyd_parent(other)))
        if (one->schema->nodetype == LYS_LIST) {
            const struct lyd_node *a = lyd_child(one), *b = lyd_child(other);
            for (; a && lysc_is_key(a->schema); a = a->next, b = b->next)
                if (strcmp(lyd_get_value(a), lyd_get_value(b)) != 0)
                    return false;
        }
    return true;
}

/* Convert "insert" and "point" (RFC 8040, 4.8.5 and 4.8.6) to the attributes of RFC 7950, 7.8.6. */
static enum outcome place(struct lyd_node *node, const struct step_order *order, struct error *err)
{
    const struct target *point = order->point;
    const char *where = order->where ? order->where : "";
    if ((!strcmp(where, "before") || !strcmp(where, "after")) != (point != NULL))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "The places before and after need a point, and no other place takes one.");
    if (!*where)
        return DONE;
    if (!node || !lysc_is_userordered(node->schema))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "Only an entry of a list that is ordered by the user has a place.");
    if (!annotate(node, "yang:insert", where))
        return fail_memory(err);
    if (!point)
        return DONE;
    if (!target_is_instance(point) || !are_siblings(node, point->node))
        return refuse(err, TAG_INVALID_VALUE, NULL, "The point is no entry of the same list.");
    AUTO_FREE char *keys = node->schema->nodetype == LYS_LIST ? entry_key_of(point->node) : NULL;
    const bool named = node->schema->nodetype == LYS_LIST
                           ? annotate(node, "yang:key", keys)
                           : annotate(node, "yang:value", lyd_get_value(point->node));
    return named ? DONE
                 : refuse(err, TAG_INVALID_VALUE, NULL,
                          "An entry with such a key cannot be the point: take its neighbour.");
}

/* Return whether a node exists even if nobody has set it, so that a GET always finds it. */
static bool is_implicit(const struct lysc_node *schema)
{
    return lysc_is_np_cont(schema) || libyang_has_default(schema);
}

enum outcome step_make(struct target *target, const struct step_order *order,
                       struct edit_step *step, struct error *err)
{
    const char *operation = order->operation;
    *step = (struct edit_step){.edit = target->tree, .operation = DEFAULT_NONE};
    if (!target->schema) {
        step->operation = !strcmp(operation, "replace") ? DEFAULT_REPLACE : DEFAULT_MERGE;
        return place(NULL, order, err);
    }
    if (!target_is_instance(target))
        return order->where ? place(NULL, order, err) : delete_leaf(target, operation, err);
    if (lysc_is_np_cont(target->schema) && !strcmp(operation, "delete"))
        operation = "remove";
    step->target = target->node;
    step->must_exist = order->must_exist && !is_implicit(target->schema);
    return annotate(target->node, "ietf-netconf:operation", operation)
               ? place(target->node, order, err)
               : fail_memory(err);
}
