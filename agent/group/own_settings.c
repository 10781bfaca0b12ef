/*
 * Checks the settings whose value must be an address of the node that uses them. A commit must not
 * give one member's address to another member.
 */
#include <string.h>

#include "agent/datastore/lookup.h"
#include "agent/datastore/member_rows.h"
#include "agent/group/internal.h"
#include "agent/node/vrrp_addresses.h"

/*
 * Identifies a leaf by its module, its parent's name and its own name. A NULL parent matches any.
 */
struct leaf_name {
    const char *module, *parent, *name;
};

static const struct leaf_name own_leaves[] = {
    {"noria-metrics", "openmetrics", "address"},
    {"noria-restconf", "restconf", "address"},
    {"noria-vrrp", "instance", "source-address"},
    {"noria-health", NULL, "bind-address"},
    {0},
};

/* Leaves with addresses that move between the members. */
static const struct leaf_name moving_leaves[] = {
    {"noria-vrrp", "virtual-address", "address"},
    {"noria-vrrp", "excluded-address", "address"},
    {"noria-virtual-server", "virtual-server", "address"},
    {"noria-virtual-server", "member", "address"},
    {"noria-cluster", NULL, "value"},
    {0},
};

struct review {
    const struct schema *schema;
    const struct membership *membership;
    const struct snapshot *after;
    bool for_all; /* check for all members, not only for this node */
    void (*found)(void *arg, const struct group_foreign_address *foreign);
    void *arg;
    json_t *owners; /* maps addresses to members' names; NULL until it is needed */
};

static bool is_among(const struct lyd_node *node, const struct leaf_name *names)
{
    for (; node->schema->nodetype == LYS_LEAF && names->name; names++)
        if (!strcmp(node->schema->name, names->name) &&
            !strcmp(node->schema->module->name, names->module) &&
            (!names->parent || !strcmp(node->parent->schema->name, names->parent)))
            return true;
    return false;
}

static void drop_moving(json_t *owners, const struct snapshot *snapshot)
{
    const struct lyd_node *node;
    for (size_t i = 0; i < snapshot->count; i++) {
        LYD_TREE_DFS_BEGIN(snapshot->entries[i]->node, node)
        {
            if (is_among(node, moving_leaves))
                json_object_del(owners, lyd_get_value(node));
            LYD_TREE_DFS_END(snapshot->entries[i]->node, node);
        }
    }
}

/*
 * Whether a leaf of moving_leaves really moves its address. A virtual server may also listen on a
 * node's permanent address, and the VRRP owner's address is its own.
 */
static bool is_moved_by(const struct lyd_node *leaf, const struct lyd_node *entry)
{
    const char *module = leaf->schema->module->name;
    if (!strcmp(module, "noria-vrrp"))
        return !leaf_is(entry, "priority", "255");
    if (!strcmp(module, "noria-cluster"))
        return leaf_is(lyd_parent(leaf), "name", "ip");
    return child_node(entry, "bind-address") || leaf_flag(entry, "floating-address");
}

json_t *group_moving_addresses(const struct snapshot *snapshot)
{
    json_t *moving = json_object();
    const struct lyd_node *node;
    for (size_t i = 0; i < snapshot->count; i++) {
        const struct lyd_node *entry = snapshot->entries[i]->node;
        LYD_TREE_DFS_BEGIN(entry, node)
        {
            if (is_among(node, moving_leaves) && is_moved_by(node, entry))
                json_object_set_new(moving, lyd_get_value(node), json_true());
            LYD_TREE_DFS_END(entry, node);
        }
    }
    return moving;
}

/*
 * Return the name of the member that owns an address, or NULL if none does. For other members, only
 * the addresses of their corosync links are known.
 */
static const char *find_owner(struct review *review, const char *address)
{
    const struct membership *membership = review->membership;
    const struct roster_member *member = roster_find_address(&membership->roster, address),
                               *self = roster_find(&membership->roster, membership->self);
    if (member)
        return member->name;
    if (!review->owners && self) {
        review->owners = json_object();
        group_add_own_addresses(review->owners, self->name);
        drop_moving(review->owners, review->after);
    }
    return json_string_value(json_object_get(review->owners, address));
}

/* Whether an entry has a leaf at the path with the given value. The entry may be NULL. */
static bool has_value(const struct entry *entry, const char *path, const char *value)
{
    struct lyd_node *leaf = NULL;
    return entry && !lyd_find_path(entry->tree, path, 0, &leaf) &&
           !strcmp(lyd_get_value(leaf), value);
}

/* Append a data node's path as the words that the command noria uses for it. */
static void add_words(struct text *words, const struct lyd_node *node)
{
    if (node->parent)
        add_words(words, lyd_parent(node));
    text_printf(words, " %s", node->schema->name);
    for (const struct lyd_node *key = lyd_child(node); key && lysc_is_key(key->schema);
         key = key->next)
        text_printf(words, " %s", lyd_get_value(key));
}

/*
 * Refuse a setting that uses another member's address.
 * @param arg A struct error. Only the first refusal is stored in it.
 */
static void refuse_leaf(void *arg, const struct group_foreign_address *foreign)
{
    struct error *err = arg;
    CLEANUP(text_free) struct text words = {0};
    const char *address = lyd_get_value(foreign->leaf);
    if (err->outcome != DONE)
        return;
    AUTO_FREE char *path = allocated(lyd_path(foreign->leaf, LYD_PATH_STD, NULL, 0));
    add_words(&words, foreign->leaf);
    refuse(err, TAG_INVALID_VALUE, path,
           "%s is an address of %s, so %s cannot use it. Make it a member "
           "value: 'noria delete%s', then 'noria set --member %s%s %s'.",
           address, foreign->owner, foreign->member, words.data, foreign->owner, words.data,
           address);
}

static enum outcome check_leaf(struct review *review, const struct entry *before,
                               const struct entry *after, const struct lyd_node *leaf,
                               struct error *err)
{
    const struct roster *roster = &review->membership->roster;
    const char *address = lyd_get_value(leaf);
    AUTO_FREE char *path = allocated(lyd_path(leaf, LYD_PATH_STD, NULL, 0));
    enum outcome outcome = DONE;
    const char *owner = has_value(before, path, address) ? NULL : find_owner(review, address);
    for (size_t i = 0; owner && i < roster->count && outcome == DONE; i++) {
        const struct roster_member *other = &roster->members[i];
        struct entry *own = NULL;
        if (!strcmp(other->name, owner) ||
            (!review->for_all && other->id != review->membership->self))
            continue;
        outcome = member_rows_apply(review->schema, review->after, after, other->name, &own, err);
        if (outcome == DONE && has_value(own, path, address))
            review->found(review->arg, &(struct group_foreign_address){
                                           leaf, owner, other->name,
                                           roster_counterpart(roster, other, address)});
        entry_unref(own);
    }
    return outcome;
}

/*
 * Check the address settings of one changed entry, skipping values that have not changed. 'before'
 * and 'after' may each be NULL.
 */
static enum outcome check_entry(struct review *review, const struct entry *before,
                                const struct entry *after, struct error *err)
{
    const struct lyd_node *top = after ? after->node : NULL, *node;
    enum outcome outcome = DONE;
    LYD_TREE_DFS_BEGIN(top, node)
    {
        if (outcome == DONE && is_among(node, own_leaves))
            outcome = check_leaf(review, before, after, node, err);
        LYD_TREE_DFS_END(top, node);
    }
    return outcome;
}

static bool is_instance(const struct entry *entry)
{
    return entry && !strcmp(entry->unit->path, "/noria-vrrp:vrrp/instance");
}

/* Whether any changed instance had an address before, so that a rename does not make it new. */
static bool was_virtual(const struct change_set *changes, const char *address)
{
    for (size_t i = 0; i < changes->count; i++) {
        const struct entry *old = changes->changes[i].before;
        if (!is_instance(old))
            continue;
        EACH_VRRP_ADDRESS(old->node, node)
            if (leaf_is(node, "address", address))
                return true;
    }
    return false;
}

/* Refuse a member's ring address as a new address of an instance, unless the member is the owner.
 */
static void check_virtual(const struct review *review, const struct change_set *changes,
                          const struct entry *instance, struct error *err)
{
    EACH_VRRP_ADDRESS(instance->node, node) {
        const char *address = leaf_value(node, "address");
        const struct roster_member *member =
            roster_find_address(&review->membership->roster, address);
        AUTO_ENTRY struct entry *own = NULL;
        if (!member || was_virtual(changes, address))
            continue;
        member_rows_apply(review->schema, review->after, instance, member->name, &own, err);
        if (own && leaf_is(own->node, "priority", "255"))
            continue;
        AUTO_FREE char *path = allocated(lyd_path(node, LYD_PATH_STD, NULL, 0));
        refuse(err, TAG_INVALID_VALUE, path,
               "%s is the address of %s in the device group, so it cannot move between the "
               "members. Choose an unused address.",
               address, member->name);
    }
}

enum outcome group_check_own_settings(const struct group *group, const struct change_set *changes,
                                      struct error *err)
{
    struct error refusal = {0};
    if (!group)
        return DONE;
    struct review review = {group->agent->schema,
                            &group->membership,
                            changes->after,
                            true,
                            refuse_leaf,
                            &refusal,
                            NULL};
    for (size_t i = 0; i < changes->count && refusal.outcome == DONE; i++) {
        const struct change *change = &changes->changes[i];
        check_entry(&review, change->before, change->after, &refusal);
        if (is_instance(change->after))
            check_virtual(&review, changes, change->after, &refusal);
    }
    json_decref(review.owners);
    const enum outcome outcome = refusal.outcome;
    if (outcome != DONE)
        error_move(err, &refusal);
    return outcome;
}

enum outcome
group_find_foreign_addresses(const struct group *group, const struct snapshot *snapshot,
                             bool for_all,
                             void (*found)(void *arg, const struct group_foreign_address *foreign),
                             void *arg, struct error *err)
{
    struct review review = {
        group->agent->schema, &group->task.next, snapshot, for_all, found, arg, NULL};
    enum outcome outcome = DONE;
    for (size_t i = 0; i < snapshot->count && outcome == DONE; i++)
        outcome = check_entry(&review, NULL, snapshot->entries[i], err);
    json_decref(review.owners);
    return outcome;
}
