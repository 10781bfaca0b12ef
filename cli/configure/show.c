/*
 * The commands config and compare, which print the configuration and its differences as lines.
 */
#include <stdio.h>
#include <string.h>

#include "base/cleanup_tree.h"
#include "cli/configure/configure.h"
#include "cli/configure/named_entry.h"
#include "cli/configure/named_leaf.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/lines.h"
#include "cli/grammar/renamed.h"
#include "cli/grammar/withheld.h"
#include "cli/group/group.h"
#include "cli/guesses.h"
#include "cli/look/display.h"
#include "cli/terminal.h"

bool configure_print_difference(const struct lyd_node *old, const struct lyd_node *new)
{
    struct lines_style style = {.secrets = terminal.secrets};
    if (terminal.coloured)
        style = (struct lines_style){"\033[31m- ", "\033[32m+ ", "\033[m", terminal.secrets};
    AUTO_TREE struct lyd_node *renamed = renamed_write(stdout, old, new);
    return lines_write_difference(stdout, renamed ? renamed : old, new, &style) || renamed;
}

/*
 * Print a tree as XML or JSON. Where secrets are left out, their parent gets the annotation
 * "withheld". Empty containers are then printed too, so that no such annotation is lost.
 */
static void print_data(struct lyd_node *tree, LYD_FORMAT format)
{
    const bool withheld = !terminal.secrets && withheld_mark(tree);
    if (withheld)
        terminal_error(SECRETS_LEFT_OUT);
    if (tree)
        lyd_print_file(stdout, tree, format,
                       LYD_PRINT_WITHSIBLINGS | (withheld ? LYD_PRINT_KEEPEMPTYCONT : 0));
    else if (format == LYD_JSON)
        puts("{}");
}

enum status configure_config(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *path = NULL, *tree = NULL;
    struct path_end end = {0};
    CLEANUP(line_clear) struct line meant = {0};
    const bool candidate = command_take_option(&argc, argv, "--candidate");
    const NC_DATASTORE source = candidate ? NC_DATASTORE_CANDIDATE : NC_DATASTORE_RUNNING;
    const bool xml = command_take_option(&argc, argv, "--xml");
    const char *member = group_take_member(&argc, argv);
    /* Users of pcs type "config show". */
    const size_t first = argc > 1 && !strcmp(argv[1], "show") ? 2 : 1;
    char *const *words = argv + first;
    size_t count = (size_t)argc - first;
    const struct ly_ctx *ctx = session_schema(session, &err);
    enum outcome outcome = ctx ? draft_path_to_leaf(ctx, words, count, &path, &end, &err) : FAILED;
    if (outcome == REFUSED && named_entry_words(session, source, words, count, &meant, &err))
        outcome = draft_path_to_leaf(ctx, meant.list, meant.count, &path, &end, &err);
    if (outcome == DONE && member)
        outcome = group_read_for_member(session, member, candidate, path, &tree, &err);
    else if (outcome == DONE)
        outcome = candidate_read(session, source, path, &tree, &err);
    bool absent = outcome == DONE && path && !tree;
    if (outcome == DONE && end.leaf)
        named_leaf_keep(path, &end, &tree);
    if (outcome == DONE && member && !path && !xml && !terminal.json)
        puts(MEMBER_VIEW_COMMENT);
    if (outcome == DONE && (xml || terminal.json))
        print_data(tree, xml ? LYD_XML : LYD_JSON);
    else if (outcome == DONE)
        (terminal.secrets ? lines_write_with_secrets : lines_write)(stdout, tree);
    if (outcome == DONE && path && !member && !xml && !terminal.json)
        absent = !group_print_rows(session, candidate, path, end.leaf) && absent;
    if (absent && !end.leaf)
        terminal_error("nothing is configured there");
    if (outcome == DONE)
        return absent ? STATUS_WARNING : STATUS_WELL;
    const enum status status = command_failed(&err);
    /* command_perform() prints the advice only for a wrong command line. */
    if (status == STATUS_WARNING && guess_argument("config", argv[1]))
        terminal_error("%s", guess_argument("config", argv[1]));
    return status;
}

enum status configure_compare(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    CLEANUP(company_clear) struct company company = {0};
    AUTO_TREE struct lyd_node *running = NULL, *candidate = NULL;
    if (argc > 1)
        return configure_compare_revision(session, argv[1]);
    company_read(session, &company);
    /*
     * A private candidate lacks the commits that other users have made since it was created. The
     * comparison would show those commits as being undone. So merge the commits into the candidate
     * first, and stop at a conflict.
     */
    enum outcome outcome = session_has_private(session) ? candidate_update(session, &err) : DONE;
    if (outcome == DONE && (!company.known || company.edited)) {
        outcome = candidate_read(session, NC_DATASTORE_RUNNING, NULL, &running, &err);
        if (outcome == DONE)
            outcome = candidate_read(session, NC_DATASTORE_CANDIDATE, NULL, &candidate, &err);
    }
    if (outcome == DONE && !configure_print_difference(running, candidate))
        terminal_error("there are no changes");
    else if (outcome == DONE)
        company_warn(&company);
    return outcome == DONE ? STATUS_WELL : command_failed(&err);
}
