/*
 * noria call: invoke any RPC or action of the YANG modules, using only the schema.
 */
#include "base/cleanup_tree.h"
#include "cli/configure/candidate.h"
#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/place.h"
#include "cli/look/display.h"
#include "cli/operate/operate.h"
#include "cli/terminal.h"
#include "view/data.h"
#include "view/format.h"

#define SECRETS "--show-secrets"

/*
 * Find the operation's node in a request or a reply. An action is nested inside its parent nodes.
 */
static struct lyd_node *find_operation(struct lyd_node *reply)
{
    struct lyd_node *node = reply;
    while (node && !(node->schema && place_is_operation(node->schema)))
        node = lyd_child(node) ? lyd_child(node)->prev : NULL;
    return node;
}

/* Print an operation's output. Passwords and keys are left out unless secrets is true. */
static void show_output(struct lyd_node *operation, bool secrets)
{
    struct lyd_node *node, *output = lyd_child(operation);
    bool any = output;
    LY_LIST_FOR(output, node)
    {
        if (!secrets && node->schema && place_is_secret(node->schema))
            terminal_error("%s is a secret, and not shown without " SECRETS, LYD_NAME(node));
    }
    if (!secrets)
        change_drop_secrets(&output);
    if (look_json(output ? operation : NULL))
        return;
    show_tree(output, 0);
    if (!any)
        terminal_print(GOOD, "Done.\n");
}

/*
 * After an action, print how long the resulting operator's order (an override, such as a drain)
 * lasts. Print nothing if the action's parent node has no order.
 */
static void show_order(struct session *session, struct lyd_node *action)
{
    struct lyd_node *place = lyd_parent(action), *top = place, *now = NULL;
    AUTO_TREE struct lyd_node *data = NULL;
    if (!place || terminal.json)
        return;
    lyd_free_tree(action);
    while (lyd_parent(top))
        top = lyd_parent(top);
    AUTO_FREE char *filter = candidate_xml(top),
                   *path = allocated(lyd_path(place, LYD_PATH_STD, NULL, 0));
    if (filter && session_get(session, filter, &data, NULL) == DONE && data)
        lyd_find_path(data, path, 0, &now);
    const char *kind = data_text(now, "order/kind"), *until = data_text(now, "order/until");
    if (*kind && *until)
        terminal_print(PLAIN, "The order %s ends by itself in %s, at %s.\n", kind,
                       format_rest(until).text, format_moment(until).text);
    else if (*kind)
        terminal_print(PLAIN, "The order %s holds until it is taken back.\n", kind);
}

enum status operate_call(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *reply = NULL;
    bool secrets = command_take_option(&argc, argv, SECRETS) ||
                   /*
                    * Try to take the option from `argv`, because the interactive prompt does not
                    * remove it beforehand.
                    */
                   terminal.secrets;
    struct draft draft = {.ctx = session_schema(session, &err), .calls = true};
    enum outcome outcome = draft.ctx ? draft_set(&draft, argv + 1, (size_t)argc - 1, &err) : FAILED;
    if (outcome == DONE)
        outcome =
            session_send(session, nc_rpc_act_generic(draft.tree, NC_PARAMTYPE_CONST), &reply, &err);
    if (outcome == DONE)
        show_output(find_operation(reply), secrets);
    if (outcome == DONE && !reply)
        show_order(session, find_operation(draft.tree));
    lyd_free_all(draft.tree);
    return outcome == DONE ? STATUS_WELL : command_failed(&err);
}
