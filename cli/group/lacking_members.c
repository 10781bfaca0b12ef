/*
 * Helpers for the commands that give an operator's order, such as a drain. They report the members
 * that have not received the order, and run a function on the other members.
 */
#include "base/cleanup_tree.h"
#include "cli/group/group.h"
#include "cli/look/display.h"
#include "cli/terminal.h"
#include "view/data.h"

bool group_print_lacking(const struct lyd_node *reply)
{
    DATA_FOR(reply, "lacking-member", member)
        terminal_error("%s does not have this order yet, and gets it when it answers again.",
                       lyd_get_value(member));
    return data_find(reply, "lacking-member");
}

enum status group_each_other(struct session *session,
                             enum status (*run)(struct session *there, const void *arg),
                             const void *arg)
{
    AUTO_TREE struct lyd_node *data = NULL;
    struct error err = {0};
    enum status result = STATUS_WELL;
    if (session_get(session, GROUP_FILTER, &data, &err) != DONE)
        return command_failed(&err);
    DATA_FOR(data_find(data_sibling(data, "device-group"), "status"), "member", member) {
        struct session *there;
        if (data_is(member, "local", "true") || data_is(member, "state", "away"))
            continue;
        if (session_open_member(session, data_text(member, "name"), &there, &err) == DONE)
            result = look_worse(result, run(there, arg));
        else
            result = look_worse(result, command_failed(&err));
        session_close(there);
    }
    return result;
}
