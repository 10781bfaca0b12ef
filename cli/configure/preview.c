#include "cli/configure/preview.h"

#include <stdio.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "base/interface.h"
#include "cli/terminal.h"
#include "view/data.h"

#define CLUSTER "xmlns=\"urn:noria:yang:noria-cluster\""
#define INTERFACES                                                                                 \
    "<vrrp xmlns=\"urn:noria:yang:noria-vrrp\"><instance><interface/></instance></vrrp>"
#define VOLUME "xmlns=\"urn:noria:yang:noria-volume\""
#define STORAGE "xmlns=\"urn:noria:yang:noria-storage\""

/* The nodes of yang/noria-preview.yang. Each commit calls that RPC, and must not load the schema.
 */
static const char outline[] =
    "module noria-preview { namespace urn:noria:yang:noria-preview; prefix npv;"
    "  rpc preview-commit {"
    "    input { leaf quick { type boolean; } }"
    "    output {"
    "      list effect {"
    "        leaf kind { type string; } leaf path { type string; }"
    "        leaf text { type string; } leaf loss { type boolean; } }"
    "      leaf omitted { type uint32; } } } }";

struct lyd_node *preview_read(struct session *session, bool quick)
{
    struct lyd_node *reply = NULL;
    CLEANUP(error_clear) struct error err = {0};
    AUTO_FREE char *xml = xformat("<preview-commit xmlns=\"urn:noria:yang:noria-preview\">"
                                  "<quick>%s</quick></preview-commit>",
                                  quick ? "true" : "false");
    session_call_outlined(session, "noria-preview", outline, xml, &reply, &err);
    if (!quick && err.tag == TAG_ACCESS_DENIED)
        terminal_error("there is no preview: %s", error_message(&err));
    return reply;
}

bool preview_print(const struct lyd_node *preview, enum preview_choice choice)
{
    bool has_loss = false, chosen = false;
    DATA_FOR(preview, "effect", effect) {
        const bool loss = data_is(effect, "loss", "true");
        const bool warning =
            data_is(effect, "kind", "no-effect") || data_is(effect, "kind", "missing-interface");
        chosen = choice == PREVIEW_ALL || (choice == PREVIEW_LOSSES ? loss : warning);
        if (!chosen)
            continue;
        terminal_print(loss || warning ? WARNING : PLAIN, "%s%s\n",
                       loss && choice != PREVIEW_WARNINGS ? "Loss: " : "",
                       data_text(effect, "text"));
        has_loss = has_loss || loss;
    }
    if (chosen && data_find(preview, "omitted"))
        terminal_print(WARNING, "%s further effects are left out.\n",
                       data_text(preview, "omitted"));
    return has_loss;
}

/*
 * Return whether the node has a cluster, volumes or storage, and so whether a commit can have a
 * preview. Skipping the preview on other nodes saves loading the schema, and a second validation of
 * the candidate.
 */
static bool may_have_preview(struct session *session)
{
    AUTO_TREE struct lyd_node *data = NULL;
    bool found = false;
    session_get(session,
                "<cluster " CLUSTER "><node><name/></node><status><engine/></status></cluster>"
                "<volumes " VOLUME "><resource><name/></resource></volumes>"
                "<storage " STORAGE "><volume-group><name/></volume-group></storage>",
                &data, NULL);
    for (const struct lyd_node *top = data; top; top = top->next)
        found = found || data_find(top, "node") || data_find(top, "resource") ||
                data_find(top, "volume-group") ||
                (data_find(top, "status") && !data_is(top, "status/engine", "none"));
    return found;
}

/*
 * Ask the agent for the preview of cluster and volumes, which the caller frees. Return NULL if the
 * commit affects nothing, if the commit is invalid and will report that itself, or if the agent is
 * too old for previews.
 */
static struct lyd_node *read_cluster(struct session *session)
{
    struct lyd_node *reply = NULL;
    CLEANUP(error_clear) struct error err = {0};
    if (session_call(session,
                     "<preview-changes " CLUSTER "><for-commit>true</for-commit></preview-changes>",
                     &reply, &err) == REFUSED &&
        err.tag == TAG_ACCESS_DENIED)
        terminal_error("there is no preview: %s", error_message(&err));
    return reply;
}

static void print_action(const struct lyd_node *action)
{
    const char *verb = data_text(action, "action"), *resource = data_text(action, "resource");
    const char *from = data_text(action, "from"), *to = data_text(action, "to");
    if (data_is(action, "action", "lose-quorum"))
        terminal_print(BAD, "  lose its quorum\n");
    else if (!*resource)
        terminal_print(BAD, "  %s %s\n", verb, data_text(action, "node"));
    else if (*from && *to && !data_is(action, "from", to))
        terminal_print(PLAIN, "  %s %s from %s to %s\n", verb, resource, from, to);
    else
        terminal_print(PLAIN, "  %s %s%s%s\n", verb, resource, *from || *to ? " on " : "",
                       *from ? from : to);
}

/* Print a preview. Return whether the user must confirm the commit. */
static bool show(const struct lyd_node *preview)
{
    if (data_find(preview, "taken-down"))
        terminal_print(PLAIN, "This commit stops or unmounts:\n");
    DATA_FOR(preview, "taken-down", what)
        terminal_print(PLAIN, "  %s\n", lyd_get_value(what));
    if (data_find(preview, "unknown")) {
        terminal_print(WARNING, "This commit changes the cluster, and may interrupt services. %s\n",
                       data_text(preview, "unknown"));
        return true;
    }
    if (data_find(preview, "action"))
        terminal_print(PLAIN, "With this commit, the cluster will:\n");
    DATA_FOR(preview, "action", action)
        print_action(action);
    DATA_FOR(preview, "fenced-unless-started", node)
        terminal_print(WARNING, "Start the cluster on %s soon, or pacemaker may fence that node.\n",
                       lyd_get_value(node));
    DATA_FOR(preview, "warning", warning)
        terminal_print(WARNING, "%s\n", lyd_get_value(warning));
    if (!data_is(preview, "interrupts", "true"))
        return data_find(preview, "warning");
    terminal_print(WARNING, "That interrupts running services.\n");
    return true;
}

static bool is_agreed(void)
{
    AUTO_FREE char *line = NULL;
    size_t room = 0;
    terminal_print(STRONG, "Commit? [y/N] ");
    fflush(stdout);
    const bool agreed = getline(&line, &room, stdin) > 0 && (*line == 'y' || *line == 'Y');
    if (feof(stdin))
        terminal_print(PLAIN, "\n");
    clearerr(stdin);
    return agreed;
}

/*
 * Warn of each VRRP instance that the commit moves from an interface of this node to a missing one.
 * The agent accepts that, because an interface may appear later. Return whether there is a warning.
 */
static bool warn_of_interfaces(struct session *session)
{
    AUTO_TREE struct lyd_node *running = NULL, *candidate = NULL;
    bool warned = false;
    session_get_config(session, NC_DATASTORE_RUNNING, INTERFACES, &running, NULL);
    if (data_find(running, "instance"))
        session_get_config(session, NC_DATASTORE_CANDIDATE, INTERFACES, &candidate, NULL);
    DATA_FOR(candidate, "instance", after) {
        const char *name = data_text(after, "name"), *interface = data_text(after, "interface");
        if (!*interface || interface_exists(interface))
            continue;
        DATA_FOR(running, "instance", before) {
            if (!data_is(before, "name", name) || !interface_exists(data_text(before, "interface")))
                continue;
            terminal_print(WARNING,
                           "This node has no interface %s. The VRRP instance %s will give up its "
                           "addresses.\n",
                           interface, name);
            warned = true;
        }
    }
    return warned;
}

/*
 * The preview is read again after the user's answer, because the cluster or the candidate may have
 * changed meanwhile.
 */
enum preview_answer preview_ask(struct session *session, bool watched, bool refuses)
{
    if (!isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO)) {
        AUTO_TREE struct lyd_node *effects =
            watched && !refuses ? preview_read(session, false) : NULL;
        preview_print(effects, PREVIEW_LOSSES);
        return PREVIEW_NOT_ASKED;
    }
    const bool whole = watched || refuses;
    if (!whole && session_is_local(session) && warn_of_interfaces(session) && !is_agreed())
        return PREVIEW_DECLINED;
    if (!whole && !may_have_preview(session))
        return PREVIEW_NOT_ASKED;
    AUTO_TREE struct lyd_node *preview =
        whole ? preview_read(session, false) : read_cluster(session);
    while (whole ? preview_print(preview, PREVIEW_LOSSES) : show(preview)) {
        if (!is_agreed())
            return PREVIEW_DECLINED;
        AUTO_TREE struct lyd_node *shown = preview;
        preview = whole ? preview_read(session, false) : read_cluster(session);
        if (!preview || !lyd_compare_single(shown, preview, LYD_COMPARE_FULL_RECURSION))
            return PREVIEW_AGREED;
        terminal_print(WARNING, "The preview has changed meanwhile.\n");
    }
    return PREVIEW_NOT_ASKED;
}
