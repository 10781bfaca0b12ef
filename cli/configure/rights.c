/*
 * Warn about user and group names that access control does not define. YANG allows such names,
 * because they may be defined later.
 */
#include "cli/configure/rights.h"

#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/terminal.h"
#include "view/data.h"

static bool has_user(const struct lyd_node *nacm, const char *name)
{
    DATA_FOR(nacm, "groups/group", group)
        DATA_FOR(group, "user-name", user)
            if (!strcmp(lyd_get_value(user), name))
                return true;
    return false;
}

static bool has_group(const struct lyd_node *nacm, const char *name)
{
    DATA_FOR(nacm, "groups/group", group)
        if (data_is(group, "name", name))
            return true;
    return !strcmp(name, "*");
}

/*
 * Return whether a name is configured as a system-group (a Unix group). NACM rules apply to such a
 * group even if 'nacm groups' does not list it.
 */
static bool is_system_group(struct session *session, const char *name)
{
    CLEANUP(error_clear) struct error err = {0};
    AUTO_TREE struct lyd_node *server = NULL;
    bool found = false;
    session_get_config(session, NC_DATASTORE_CANDIDATE,
                       "<netconf-server xmlns=\"urn:noria:yang:noria-agent\"><system-group/>"
                       "</netconf-server>",
                       &server, &err);
    DATA_FOR(server, "system-group", group)
        found = found || !strcmp(lyd_get_value(group), name);
    return found;
}

static bool is_writer(const struct lyd_node *node)
{
    return !strcmp(LYD_NAME(node), "write-as") || !strcmp(LYD_NAME(node), "agentx-write-as");
}

static bool is_group_of_rules(const struct lyd_node *node)
{
    return !strcmp(LYD_NAME(node), "group") && !strcmp(LYD_NAME(lyd_parent(node)), "rule-list");
}

static void warn_of_name(struct session *session, const struct lyd_node *leaf)
{
    CLEANUP(error_clear) struct error err = {0};
    AUTO_TREE struct lyd_node *nacm = NULL;
    const char *name = lyd_get_value(leaf);
    session_get_config(session, NC_DATASTORE_CANDIDATE,
                       "<nacm xmlns=\"urn:ietf:params:xml:ns:yang:ietf-netconf-acm\"/>", &nacm,
                       &err);
    if (!data_find(nacm, "groups") || data_is(nacm, "enable-nacm", "false"))
        ; /* Do not warn: this user cannot read the groups, or NACM is off. */
    else if (is_group_of_rules(leaf) && !has_group(nacm, name) && !is_system_group(session, name))
        terminal_error("warning: there is no group '%s' in 'nacm groups', so these rules apply to "
                       "nobody",
                       name);
    else if (is_writer(leaf) && !has_user(nacm, name) && !data_is(nacm, "write-default", "permit"))
        terminal_error("warning: '%s' is in no group of 'nacm groups', so these managers cannot "
                       "write",
                       name);
}

void rights_warn(struct session *session, const struct lyd_node *edit)
{
    for (const struct lyd_node *node = edit; node; node = node->next) {
        if (!node->schema || lyd_find_meta(node->meta, NULL, "ietf-netconf:operation"))
            continue; /* The edit deletes this node. */
        if (!(node->schema->nodetype & LYD_NODE_TERM))
            rights_warn(session, lyd_child(node));
        else if (lyd_parent(node) && (is_writer(node) || is_group_of_rules(node)))
            warn_of_name(session, node);
    }
}
