/*
 * The command load, which turns a file of configuration lines, JSON or XML into an edit of the
 * candidate.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "cli/configure/configure.h"
#include "cli/configure/file_text.h"
#include "cli/configure/passwords.h"
#include "cli/grammar/change.h"
#include "cli/grammar/place.h"
#include "cli/grammar/value.h"
#include "cli/grammar/withheld.h"
#include "cli/progress.h"
#include "cli/terminal.h"

struct load {
    struct session *session;
    const char *name; /* The file's name, for messages. */
    const char *text;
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

/* Files of configuration lines. */

/*
 * Return whether a text has a 'delete' line. If so, the candidate must be read to know what the
 * line deletes.
 */
static bool has_deletion(const char *text)
{
    struct line line = {0};
    unsigned number = 1;
    bool found = false;
    while (!found && line_read(&text, &number, &line, NULL) == DONE && line.count)
        found = !strcmp(line.list[0], "delete");
    line_clear(&line);
    return found;
}

static enum outcome read_lines(struct load *load, bool on_present, struct error *err)
{
    struct error reason = {0};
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
    error_clear(&reason);
    return outcome;
}

/* JSON and XML. */

/* Take the configuration out of <config>, or out of the reply to a get-config. */
static void unwrap(struct lyd_node **tree)
{
    while (*tree && !(*tree)->schema && !(*tree)->next &&
           (!strcmp(LYD_NAME(*tree), "config") || !strcmp(LYD_NAME(*tree), "data") ||
            !strcmp(LYD_NAME(*tree), "rpc-reply"))) {
        struct lyd_node *inner = lyd_child(*tree);
        if (inner)
            lyd_unlink_siblings(inner);
        lyd_free_tree(*tree);
        *tree = inner;
    }
}

/* Set `reason` to the first key of an unmatched list entry that is missing or invalid. */
static void check_keys(const struct lysc_node *list, const struct lyd_node *entry,
                       struct error *reason)
{
    for (const struct lysc_node *key = lysc_node_child(list); lysc_is_key(key) && !reason->message;
         key = key->next) {
        const struct lyd_node *given = lyd_child(entry);
        char *value = NULL;
        while (given && strcmp(LYD_NAME(given), key->name) != 0)
            given = given->next;
        if (!given)
            refuse(reason, TAG_MISSING_ELEMENT, NULL, "An entry of '%s' lacks its key '%s'.",
                   list->name, key->name);
        else
            value_check(key, lyd_get_value(given) ? lyd_get_value(given) : "", &value, reason);
        free(value);
    }
}

/*
 * Refuse nodes that libyang could not match to the schema.
 * @param lenient Accept unmatched nodes that are valid in a NETCONF edit, such as an empty leaf
 *     that is to be deleted. The agent then checks them.
 */
static enum outcome check_nodes(const struct load *load, const struct lyd_node *node, bool lenient,
                                struct error *err)
{
    for (; node && node->schema; node = node->next)
        if (check_nodes(load, lyd_child(node), lenient, err) != DONE)
            return REFUSED;
    if (!node)
        return DONE;
    struct error reason = {0};
    const struct lyd_node *parent = lyd_parent(node);
    struct place place = {.ctx = load->draft.ctx, .in = parent ? parent->schema : NULL};
    const struct lysc_node *known = NULL;
    const char *word = lyd_get_value(node) ? lyd_get_value(node) : "";
    char *value = NULL, *path = parent ? lyd_path(parent, LYD_PATH_STD, NULL, 0) : NULL;
    const bool found =
        place_look_up(&place, LYD_NAME(node), &known, lenient ? NULL : &reason) == DONE;
    if (found && known->nodetype & LYD_NODE_TERM && (*word || !lenient))
        value_check(known, word, &value, &reason);
    else if (found && known->nodetype == LYS_LIST && !lenient)
        check_keys(known, node, &reason);
    enum outcome outcome = DONE;
    if (reason.message)
        outcome = refuse(err, reason.tag, path, "%s: %s Nothing was changed.", load->name,
                         reason.message);
    else if (value || !lenient)
        outcome =
            refuse(err, TAG_INVALID_VALUE, path,
                   "%s: '%s' is not written as its YANG module has it: look at its namespace, "
                   "its keys and its value. Nothing was changed.",
                   load->name, LYD_NAME(node));
    error_clear(&reason);
    free(value);
    free(path);
    return outcome;
}

/* Return the number of the line that has the last of the first `length` bytes of a text. */
static unsigned line_at(const char *text, size_t length)
{
    unsigned line = 1;
    for (size_t i = 0; i + 1 < length && text[i]; i++)
        line += text[i] == '\n';
    return line;
}

static enum outcome read_data(struct load *load, LYD_FORMAT format, struct error *err)
{
    struct ly_ctx *ctx = (struct ly_ctx *)load->draft.ctx;
    /*
     * For JSON, try strict parsing first. With LYD_PARSE_OPAQ, libyang misreads a list entry whose
     * key is not its first JSON member.
     */
    const bool is_read =
        format == LYD_JSON &&
        !lyd_parse_data_mem(ctx, load->text, format, LYD_PARSE_ONLY | LYD_PARSE_STRICT, 0,
                            &load->draft.tree);
    ly_err_clean(ctx, NULL);
    struct ly_in *in = NULL;
    if (ly_in_new_memory(load->text, &in))
        return fail_memory(err);
    const bool is_wrong =
        !is_read && lyd_parse_data(ctx, NULL, in, format, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0,
                                   &load->draft.tree);
    const size_t parsed = ly_in_parsed(in);
    ly_in_free(in, 0);
    if (is_wrong) {
        const char *reason = ly_errmsg(ctx);
        refuse(err, TAG_INVALID_VALUE, NULL,
               "%s is not well-formed %s in line %u: %s Nothing was changed.", load->name,
               format == LYD_XML ? "XML" : "JSON", line_at(load->text, parsed),
               reason ? reason : "it cannot be read.");
        ly_err_clean(ctx, NULL);
        return REFUSED;
    }
    unwrap(&load->draft.tree);
    if (!load->draft.tree && load->replace)
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s is empty. Nothing was changed.",
                      load->name);
    return check_nodes(load, load->draft.tree, format == LYD_XML && !load->replace, err);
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
    enum outcome outcome = lines ? read_lines(load, deletes, err)
                                 : read_data(load, first == '<' ? LYD_XML : LYD_JSON, err);
    if (outcome == REFUSED)
        file_text_explain(load->name, load->text, err);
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

enum status configure_load(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    struct lyd_node *edit = NULL;
    struct line doubts = {0};
    struct passwords passwords = {0};
    struct company company = {0};
    const bool replace = command_take_option(&argc, argv, "--replace");
    if (argc != 2)
        return command_usage(argv[0], "name one file");
    const char *name = argv[1];
    char *text = file_text_read(name);
    if (!text) {
        terminal_error("cannot read %s: %s", name,
                       errno == EILSEQ ? "it is not a text file" : strerror(errno));
        return STATUS_UNKNOWN;
    }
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
    company_clear(&company);
    passwords_clear(&passwords);
    lyd_free_all(load.present);
    lyd_free_all(load.draft.tree);
    lyd_free_all(edit);
    free(text);
    return status;
}
