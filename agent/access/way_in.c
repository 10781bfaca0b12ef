/*
 * Ways in: who can reach the agent over SSH, log in, and mend access control.
 *
 * Root can always do so on the node. But who manages a fleet from afar does not want to drive there
 * for one wrong commit, so a commit from afar that would take away the last way in is refused.
 */
#include <string.h>

#include "agent/access/access.h"
#include "agent/datastore/lookup.h"

#define SERVER "/noria-agent:netconf-server"
#define LISTEN "/noria-agent:netconf-server/listen"
#define USERS "/noria-agent:netconf-server/user"
#define RULES "/ietf-netconf-acm:nacm"

/* Whether the entries of a unit are the same ones. */
static bool is_same(const struct schema *schema, const char *path, const struct snapshot *before,
                    const struct snapshot *after)
{
    const struct entry_list one = lookup_list(schema, before, path);
    const struct entry_list other = lookup_list(schema, after, path);
    return one.count == other.count &&
           !memcmp(one.entries, other.entries, one.count * sizeof(*one.entries));
}

/* Whether a user may change the rules, and so get every other right. */
static bool may_change_rules(struct access_rules *rules, const struct schema *schema,
                             const struct lyd_node *nacm, const char *user, const char *group)
{
    CLEANUP(access_end) struct access access = {0};
    access_begin_with(rules, schema->unit_count, user, false, &access);
    if (group)
        access_take_groups(&access, (char *[]){(char *)group, NULL});
    return access_allows(&access, nacm, ACCESS_CREATE) &&
           access_allows(&access, nacm, ACCESS_UPDATE);
}

/* Whether a user of the configuration, or a group of the system, can log in and change the rules.
 */
static enum outcome has_way_in(const struct schema *schema, const struct snapshot *snapshot,
                               bool *has, struct error *err)
{
    const struct lyd_node *nacm = lookup_container(schema, snapshot, RULES);
    const bool listens = lookup_list(schema, snapshot, LISTEN).count;
    struct access_rules *rules = NULL;
    *has = false;
    enum outcome outcome = access_rules_new(nacm, &rules, err);
    EACH_ENTRY(schema, snapshot, USERS, entry) {
        const struct lyd_node *user = entry->node;
        if (outcome == DONE && !*has && listens &&
            (leaf_value(user, "password") || leaf_value(user, "authorized-key")))
            *has = may_change_rules(rules, schema, nacm, leaf_value(user, "name"), NULL);
    }
    CHILDREN(lookup_container(schema, snapshot, SERVER), "system-group", group) {
        if (outcome == DONE && !*has)
            *has = may_change_rules(rules, schema, nacm, "", lyd_get_value(group));
    }
    access_rules_unref(rules);
    return outcome;
}

enum outcome access_check_way_in(const struct schema *schema, const struct snapshot *before,
                                 const struct snapshot *after, struct error *err)
{
    static const char *const paths[] = {LISTEN, USERS, RULES, SERVER};
    const char *changed = NULL;
    bool had, has;
    for (size_t i = 0; i < COUNT(paths) && !changed; i++)
        if (!is_same(schema, paths[i], before, after))
            changed = paths[i];
    if (!changed)
        return DONE;
    enum outcome outcome = has_way_in(schema, after, &has, err);
    if (outcome != DONE || has)
        return outcome;
    outcome = has_way_in(schema, before, &had, err);
    if (outcome != DONE || !had)
        return outcome;
    return refuse(
        err, TAG_OPERATION_FAILED, changed,
        "This would leave no administrator a way in over SSH: keep a listener, and a user "
        "with a password or a key who may change " RULES
        ", or such a system-group; or make this change as root over the local socket.");
}
