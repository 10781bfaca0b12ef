/*
 * The command load, which turns a file of configuration lines, JSON or XML into an edit of the
 * candidate.
 */
#include <string.h>

#include "base/array.h"
#include "base/cleanup_tree.h"
#include "cli/configure/configure.h"
#include "cli/configure/file_data.h"
#include "cli/configure/file_text.h"
#include "cli/configure/passwords.h"
#include "cli/grammar/change.h"
#include "cli/grammar/withheld.h"
#include "cli/group/group.h"
#include "cli/progress.h"
#include "cli/terminal.h"
#include "importer/foreign_file.h"
#include "view/data.h"

struct load {
    struct session *session;
    const char *name; /* The file's name, for messages. */
    char *text;
    bool replace;
    struct draft draft;       /* The configuration in the file. */
    struct lyd_node *present; /* The agent's candidate configuration, once it has been read. */
    bool is_read;
};

static enum outcome read_candidate(struct load *load, struct error *err)
{
    if (load->is_read)
        return DONE;
    load->is_read = true;
    return candidate_read(load->session, NC_DATASTORE_CANDIDATE, NULL, &load->present, err);
}

/*
 * Return whether a text has a 'delete' line. If so, the candidate must be read to know what the
 * line deletes.
 */
static bool has_deletion(const char *text)
{
    CLEANUP(line_clear) struct line line = {0};
    unsigned number = 1;
    bool found = false;
    while (!found && line_read(&text, &number, &line, NULL) == DONE && line.count)
        found = !strcmp(line.list[0], "delete");
    return found;
}

static enum outcome read_lines(struct load *load, bool on_present, struct error *err)
{
    CLEANUP(error_clear) struct error reason = {0};
    unsigned line;
    enum outcome outcome = on_present ? read_candidate(load, err) : DONE;
    if (outcome != DONE)
        return outcome;
    if (load->present &&
        lyd_dup_siblings(load->present, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS,
                         &load->draft.tree))
        return fail_memory(err);
    progress_begin();
    outcome = draft_read(&load->draft, load->text, &line, &reason);
    progress_end();
    if (outcome == REFUSED)
        refuse(err, reason.tag, NULL, "%s:%u: %s Nothing was changed.", load->name, line,
               error_message(&reason));
    else if (outcome == FAILED)
        error_move(err, &reason);
    return outcome;
}

static enum outcome read_data(struct load *load, LYD_FORMAT format, struct error *err)
{
    const struct file_data file = {.ctx = (struct ly_ctx *)load->draft.ctx,
                                   .name = load->name,
                                   .text = load->text,
                                   .format = format,
                                   .is_edit = format == LYD_XML && !load->replace};
    const enum outcome outcome = file_data_read(&file, &load->draft.tree, err);
    if (outcome == DONE && !load->draft.tree && load->replace)
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s is empty. Nothing was changed.",
                      load->name);
    return outcome;
}

/* If a refused file is recognisably of another kind, replace the error by one that says so. */
static void explain_foreign(const struct load *load, struct error *err)
{
    const struct foreign_file *foreign = foreign_file_of(load->text, NULL);
    if (!foreign)
        return;
    error_clear(err);
    refuse(err, TAG_INVALID_VALUE, NULL, "%s is %s: %s. Nothing was changed.", load->name,
           foreign->kind, foreign->advice);
}

/* Whether the file would give one member's own values to all members of a device group. */
static bool shares_own_values(const struct load *load)
{
    AUTO_TREE struct lyd_node *data = NULL;
    return strstr(load->text, MEMBER_VIEW_COMMENT) &&
           data_count(group_read(load->session, &data), "member") > 1;
}

/*
 * Turn the file into an edit of the candidate.
 * @param[out] edit The caller frees it. NULL if there is nothing to do.
 */
static enum outcome make_edit(struct load *load, struct lyd_node **edit, struct error *err)
{
    const char first = load->text[strspn(load->text, " \t\r\n")];
    const char *lines = first == '<' || first == '{' ? NULL : load->text;
    const bool deletes = lines && !load->replace && has_deletion(lines);
    if (!first) /* Refuse empty input, which may come from a failed program in a pipe. */
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s is empty. Nothing was changed.",
                      load->name);
    if (shares_own_values(load))
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "%s is one member's view, and would give its own values to all members. "
                      "Make the file by 'noria config' without --member. Nothing was changed.",
                      load->name);
    enum outcome outcome = lines ? read_lines(load, deletes, err)
                                 : read_data(load, first == '<' ? LYD_XML : LYD_JSON, err);
    if (outcome == REFUSED)
        explain_foreign(load, err);
    if (outcome == DONE)
        outcome = passwords_make(load->session, &load->draft, err);
    const bool withheld =
        lines ? strstr(lines, WITHHELD_COMMENT) != NULL : withheld_is_marked(load->draft.tree);
    if (outcome == DONE && (withheld || load->replace))
        outcome = read_candidate(load, err);
    if (outcome == DONE && withheld)
        outcome = withheld_check(load->draft.ctx, lines, load->draft.tree, load->present, err);
    if (outcome != DONE)
        return outcome;
    if (load->replace)
        withheld_keep(load->present, load->draft.tree);
    if (load->replace || deletes)
        return change_between(load->present, load->draft.tree, edit, err);
    *edit = load->draft.tree;
    load->draft.tree = NULL;
    return DONE;
}

/* A file that is older than the guards turns them off without naming them. */
static void warn_of_guards(const struct load *load)
{
    static const char *const guards[] = {"refuse-loss", "watch"};
    const struct lyd_node *before = data_sibling(load->present, "commit-policy");
    const struct lyd_node *after = data_sibling(load->draft.tree, "commit-policy");
    for (size_t i = 0; i < COUNT(guards); i++)
        if (data_is(before, guards[i], "true") && !data_is(after, guards[i], "true"))
            terminal_error("the file lacks 'commit-policy %s true', so its commit turns that off",
                           guards[i]);
}

enum status configure_load(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *edit = NULL;
    struct line doubts = {0};
    CLEANUP(passwords_clear) struct passwords passwords = {0};
    CLEANUP(company_clear) struct company company = {0};
    const bool replace = command_take_option(&argc, argv, "--replace");
    if (argc != 2)
        return command_usage(argv[0], "name one file");
    const char *name = argv[1];
    AUTO_FREE char *text = file_text_read(name);
    if (!text)
        return STATUS_UNKNOWN;
    passwords_leave_input();
    struct load load = {.session = session,
                        .name = strcmp(name, "-") != 0 ? name : "standard input",
                        .text = text,
                        .replace = replace,
                        .draft = {.ctx = session_schema(session, &err),
                                  .doubts = &doubts,
                                  .passwords = &passwords}};
    if (replace)
        company_read(session, &company);
    enum outcome outcome = load.draft.ctx ? make_edit(&load, &edit, &err) : FAILED;
    enum status status = configure_finish(session, outcome, edit, &err);
    configure_warn(&doubts, status == STATUS_WELL);
    if (status == STATUS_WELL && edit && company.others)
        terminal_error("the file has replaced what %s had changed and not committed",
                       company.others);
    if (status == STATUS_WELL && replace)
        warn_of_guards(&load);
    lyd_free_all(load.present);
    lyd_free_all(load.draft.tree);
    return status;
}
