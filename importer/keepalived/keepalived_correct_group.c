/*
 * Correct keepalived's VRRP sync groups, and the tracking weights that have no effect in them.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"

/* A VRRP instance, as an entry in a search tree by name. */
struct member {
    const char *name; /* points into the instance's statement */
    bool left;        /* the instance is left out of the import */
    struct statement *group;
    bool weighs; /* The instance's group allows tracking with weights. */
};

static int compare(const void *a, const void *b)
{
    return strcmp(((const struct member *)a)->name, ((const struct member *)b)->name);
}

static struct member *find(void *const *instances, const char *name)
{
    const struct member wanted = {.name = name};
    void *const *found = tfind(&wanted, instances, compare);
    return found ? *found : NULL;
}

static void *collect(const struct statement *all)
{
    void *instances = NULL;
    for (; all; all = all->next) {
        if (strcmp(all->words[0], "vrrp_instance") != 0 || find(&instances, all->words[1]))
            continue;
        struct member *member = xcalloc(1, sizeof(*member));
        member->name = all->words[1];
        member->left = all->left;
        allocated(tsearch(member, &instances, compare));
    }
    return instances;
}

/* Collecting the instances of a sync group. Every word in its 'group' block is an instance name. */

/* Assign the named VRRP instance to a sync group. Return whether the instance has been added. */
static bool take_member(struct import *import, struct place place, void *const *instances,
                        struct statement *group, const char *name)
{
    struct member *member = find(instances, name);
    if (!member)
        import_same(import, place, "group: there is no usable instance %s", name);
    else if (member->group)
        import_same(import, place, "group: %s is in %s already; keepalived ignores it here", name,
                    member->group->words[1]);
    if (!member || member->group || member->left)
        return false;
    member->group = group;
    member->weighs = statement_find(group->child, "sync_group_tracking_weight", "global_tracking");
    return true;
}

/*
 * Rewrite a group's 'group' block so that each valid member has its own statement. Return whether
 * there are any members.
 */
static bool collect_members(struct import *import, void *const *instances, struct statement *group)
{
    struct statement *block = (struct statement *)statement_find(group->child, "group", NULL);
    struct statement *members = NULL;
    for (const struct statement *line = block ? block->child : NULL; line; line = line->next)
        for (size_t i = 0; i < line->count; i++)
            if (take_member(import, line->place, instances, group, line->words[i]))
                statement_add(&members, line->place, line->words[i], NULL);
    if (block) {
        statements_free(block->child);
        block->child = members;
    }
    return members;
}

/*
 * Report and remove the statements of a vrrp_sync_group that do not begin with a keyword. These
 * include the names of instances that are misplaced outside the 'group' block.
 * @return Whether there were any misplaced instance names.
 */
static bool pass_over(struct import *import, void *const *instances, struct statement *group)
{
    bool told = false;
    for (struct statement **at = &group->child; *at;) {
        struct statement *now = *at;
        if (!now->rule || *now->rule->keyword) {
            at = &now->next;
            continue;
        }
        bool name = find(instances, now->words[0]);
        if (!name)
            keepalived_report_unknown(import, now, group);
        else if (!told)
            import_same(import, now->place,
                        "%s: keepalived ignores instances outside a block 'group { ... }', and a "
                        "vrrp_sync_group without that block",
                        now->words[0]);
        told = told || name;
        statement_drop(at);
    }
    return told;
}

/* Correcting tracking weights. */

enum weightless { IN_GROUP, OWNER, GROUP_OF_OWNER };

/*
 * Correct one line of a track_* block, in a place where keepalived does not accept weights.
 * `reason` says why it does not. Return whether the item is still tracked.
 */
static bool correct_line(struct import *import, struct statement *line, const char *kind,
                         enum weightless reason)
{
    static const char *const reasons[] = {[IN_GROUP] = "the instance is in a group",
                                          [OWNER] = "the instance has priority 255",
                                          [GROUP_OF_OWNER] = "a member has priority 255"};
    const char *why = reasons[reason];
    const char *weight = line->count > 2 ? line->words[2] : "1";
    bool file = !strcmp(kind, "track_file"), interface = !strcmp(kind, "track_interface");
    if ((line->count < 3 && !file) || !strcmp(weight, "0"))
        return true;
    if (reason != GROUP_OF_OWNER && !strcmp(kind, "track_process"))
        return true;
    if (reason == GROUP_OF_OWNER || (interface && reason == IN_GROUP) ||
        (file && !strcmp(weight, "1"))) {
        import_same(import, line->place,
                    "%s %s: %s, so keepalived ignores the weight; a failure puts the instance into "
                    "its fault state",
                    kind, line->words[0], why);
        statement_set(line, 1, "weight");
        statement_set(line, 2, "0");
        return true;
    }
    import_same(import, line->place, "%s %s: %s, so keepalived ignores entries with a weight", kind,
                line->words[0], why);
    return false;
}

static void correct_weights(struct import *import, struct statement *instance,
                            enum weightless reason)
{
    static const char *const kinds[] = {"track_interface", "track_script", "track_file",
                                        "track_bfd", "track_process"};
    for (struct statement *one = instance->child; one; one = one->next)
        for (size_t i = 0; i < COUNT(kinds); i++)
            for (struct statement **at = &one->child; !strcmp(one->words[0], kinds[i]) && *at;)
                if (correct_line(import, *at, kinds[i], reason))
                    at = &(*at)->next;
                else
                    statement_drop(at);
}

/*
 * Report the weights that cannot move the addresses of an instance.
 * @param tracking The instance, or its sync group.
 */
static void report_idle_weights(struct import *import, const struct statement *instance,
                                const struct statement *tracking, bool owner)
{
    const struct statement *last = statement_find(instance->child, "nopreempt", "preempt");
    if (!owner && (!last || strcmp(last->words[0], "nopreempt") != 0))
        return;
    for (const struct statement *block = tracking->child; block; block = block->next) {
        if (!starts_with(block->words[0], "track_"))
            continue;
        const bool file = !strcmp(block->words[0], "track_file");
        for (const struct statement *line = block->child; line; line = line->next) {
            const long weight = line->count > 2 ? strtol(line->words[2], NULL, 10) : file;
            if (weight && !(file && labs(weight) == 254))
                import_same(
                    import, line->place,
                    "%s %s: %s has %s, so this failure will move nothing, as with keepalived; %s",
                    block->words[0], line->words[0], instance->words[1],
                    owner ? "priority 255" : "nopreempt",
                    file ? "set the weight to 0" : "leave the weight out");
        }
    }
}

void correct_groups(struct import *import, struct statement **all)
{
    void *instances = collect(*all);
    for (struct statement **at = all; *at;) {
        struct statement *now = *at;
        bool group = !strcmp(now->words[0], "vrrp_sync_group");
        bool told = group && pass_over(import, &instances, now);
        if (!group || collect_members(import, &instances, now)) {
            at = &now->next;
            continue;
        }
        if (!told)
            import_same(import, now->place,
                        "vrrp_sync_group: it has no instance, so keepalived ignores it");
        statement_drop(at);
    }
    for (struct statement *one = *all; one; one = one->next) {
        const struct member *member =
            strcmp(one->words[0], "vrrp_instance") ? NULL : find(&instances, one->words[1]);
        const char *priority = statement_argument(statement_find(one->child, "priority", NULL));
        bool owner = member && priority && !strcmp(priority, "255");
        if (member && member->group && !member->weighs)
            correct_weights(import, one, IN_GROUP);
        else if (owner)
            correct_weights(import, one, OWNER);
        if (owner && member->group)
            correct_weights(import, member->group, GROUP_OF_OWNER);
        if (member && !member->left)
            report_idle_weights(import, one, one, owner);
        if (member && member->group)
            report_idle_weights(import, one, member->group, owner);
    }
    tdestroy(instances, free);
}
