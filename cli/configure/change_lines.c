/*
 * set, delete and load: lines of words become an edit of the candidate.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "cli/configure/configure.h"
#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/line.h"
#include "cli/terminal.h"

/* Octets of a file to be loaded. */
#define FILE_MAX (256 << 20)

enum status configure_finish(struct session *session, enum outcome outcome,
                             const struct lyd_node *edit, struct error *err)
{
    struct company company = {0};
    if (outcome == DONE)
        outcome = candidate_edit(session, edit, err);
    if (outcome != DONE)
        return command_failed(err);
    company_read(session, &company);
    company_tell(&company);
    company_clear(&company);
    return STATUS_WELL;
}

/* Whether a word is a path, whose prefixes may be those of any module. */
static bool has_path(char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (*words[i] == '/' && strchr(words[i], ':'))
            return true;
    return false;
}

/* The first try is with the modules that the first word is about: to load all takes far longer. */
static enum outcome make_draft(struct session *session, char *const *words, size_t count,
                               struct draft *draft, struct error *err)
{
    const char *colon = strchr(*words, ':');
    if (!has_path(words, count))
        draft->ctx = session_schema_of(session, colon ? colon + 1 : *words, err);
    if (draft->ctx && draft_set(draft, words, count, err) == DONE)
        return DONE;
    lyd_free_all(draft->tree);
    error_clear(err);
    *draft = (struct draft){.ctx = session_schema(session, err)};
    return draft->ctx ? draft_set(draft, words, count, err) : FAILED;
}

enum status configure_set(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    struct draft draft = {0};
    enum outcome outcome = make_draft(session, argv + 1, (size_t)argc - 1, &draft, &err);
    enum status status = configure_finish(session, outcome, draft.tree, &err);
    lyd_free_all(draft.tree);
    return status;
}

/* The edit that a draft has come to, which began as a copy of old. */
static enum outcome change_draft(struct session *session, const struct lyd_node *path,
                                 enum outcome (*change)(struct draft *draft, void *arg,
                                                        struct error *err),
                                 void *arg, struct lyd_node **edit, struct error *err)
{
    struct lyd_node *old = NULL;
    struct draft draft = {.ctx = session_schema(session, err)};
    enum outcome outcome = candidate_read(session, NC_DATASTORE_CANDIDATE, path, &old, err);
    *edit = NULL;
    if (outcome == DONE && old &&
        lyd_dup_siblings(old, NULL, LYD_DUP_RECURSIVE | LYD_DUP_WITH_FLAGS, &draft.tree))
        outcome = fail_memory(err);
    if (outcome == DONE)
        outcome = change(&draft, arg, err);
    if (outcome == DONE)
        outcome = change_between(old, draft.tree, edit, err);
    lyd_free_all(old);
    lyd_free_all(draft.tree);
    return outcome;
}

struct arguments {
    char **words;
    size_t count;
};

static enum outcome delete_words(struct draft *draft, void *arg, struct error *err)
{
    const struct arguments *arguments = arg;
    return draft_delete(draft, arguments->words, arguments->count, err);
}

enum status configure_delete(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    struct lyd_node *path = NULL, *edit = NULL;
    struct arguments arguments = {argv + 1, (size_t)argc - 1};
    const struct ly_ctx *ctx = session_schema(session, &err);
    enum outcome outcome =
        ctx ? draft_path(ctx, arguments.words, arguments.count, &path, &err) : FAILED;
    if (outcome == DONE)
        outcome = change_draft(session, path, delete_words, &arguments, &edit, &err);
    enum status status = configure_finish(session, outcome, edit, &err);
    lyd_free_all(path);
    lyd_free_all(edit);
    return status;
}

/* load */

/* Lines that are to be loaded. */
struct lines {
    const char *name; /* of the file, for messages */
    const char *text;
    bool replace;
};

static enum outcome load_lines(struct draft *draft, void *arg, struct error *err)
{
    const struct lines *lines = arg;
    struct error reason = {0};
    unsigned line;
    enum outcome outcome = draft_read(draft, lines->text, &line, &reason);
    if (outcome == REFUSED)
        refuse(err, reason.tag, NULL, "%s:%u: %s Nothing was changed.", lines->name, line,
               error_message(&reason));
    else if (outcome == FAILED)
        error_move(err, &reason);
    error_clear(&reason);
    return outcome;
}

/* What the lines do not have goes; of secrets they say nothing. */
static enum outcome replace_by_lines(struct session *session, struct lines *lines,
                                     struct lyd_node **edit, struct error *err)
{
    struct lyd_node *old = NULL;
    struct draft draft = {.ctx = session_schema(session, err)};
    enum outcome outcome = load_lines(&draft, lines, err);
    if (outcome == DONE)
        outcome = candidate_read(session, NC_DATASTORE_CANDIDATE, NULL, &old, err);
    change_drop_secrets(&old);
    if (outcome == DONE)
        outcome = change_between(old, draft.tree, edit, err);
    lyd_free_all(old);
    lyd_free_all(draft.tree);
    return outcome;
}

/* Whether a line deletes: then it takes what is there to know what that is. */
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

/*
 * XML, as noria-import and copy-config write it, also with their <config> around it. Values of a
 * wrong type are left to the agent, which says what is wrong without showing secrets.
 */
static enum outcome edit_of_xml(struct session *session, const struct lines *lines,
                                struct lyd_node **edit, struct error *err)
{
    *edit = NULL;
    if (lines->replace)
        return refuse(err, TAG_INVALID_VALUE, NULL,
                      "%s is XML: --replace takes lines, as 'noria config' prints them.",
                      lines->name);
    struct ly_ctx *ctx = session_schema(session, err);
    if (!ctx)
        return FAILED;
    if (lyd_parse_data_mem(ctx, lines->text, LYD_XML, LYD_PARSE_ONLY | LYD_PARSE_OPAQ, 0, edit)) {
        const char *reason = ly_errmsg(ctx);
        refuse(err, TAG_INVALID_VALUE, NULL, "%s is not well-formed XML: %s Nothing was changed.",
               lines->name, reason ? reason : "it cannot be read.");
        ly_err_clean(ctx, NULL);
        return REFUSED;
    }
    if (*edit && !strcmp(LYD_NAME(*edit), "config"))
        *edit = lyd_child(*edit);
    return DONE;
}

static enum outcome edit_of_lines(struct session *session, struct lines *lines,
                                  struct lyd_node **edit, struct error *err)
{
    if (lines->text[strspn(lines->text, " \t\r\n")] == '<')
        return edit_of_xml(session, lines, edit, err);
    struct draft draft = {.ctx = session_schema(session, err)};
    *edit = NULL;
    if (!draft.ctx)
        return FAILED;
    if (!lines->text[strspn(lines->text, " \t\r\n")]) /* as of a program that has failed */
        return refuse(err, TAG_INVALID_VALUE, NULL, "%s is empty. Nothing was changed.",
                      lines->name);
    if (lines->replace)
        return replace_by_lines(session, lines, edit, err);
    if (has_deletion(lines->text))
        return change_draft(session, NULL, load_lines, lines, edit, err);
    enum outcome outcome = load_lines(&draft, lines, err);
    *edit = draft.tree;
    return outcome;
}

/* All of a file. @return To be freed; NULL: errno says why. */
static char *read_file(const char *name)
{
    char *text = NULL;
    size_t size = 0;
    int fd = strcmp(name, "-") != 0 ? open(name, O_RDONLY | O_CLOEXEC) : STDIN_FILENO;
    bool whole = fd >= 0 && file_read(fd, FILE_MAX, &text, &size);
    int reason = !whole ? errno : strlen(text) != size ? EILSEQ : 0; /* a NUL: this is no text */
    if (fd > STDIN_FILENO)
        close(fd);
    if (!reason)
        return text;
    if (whole)
        free(text);
    errno = reason;
    return NULL;
}

enum status configure_load(struct session *session, int argc, char **argv)
{
    struct error err = {0};
    struct lyd_node *edit = NULL;
    bool replace = argc > 1 && !strcmp(argv[1], "--replace");
    if (argc != 2 + replace)
        return command_usage(argv[0], "name one file");
    const char *name = argv[1 + replace];
    char *text = read_file(name);
    if (!text) {
        terminal_error("cannot read %s: %s", name,
                       errno == EILSEQ ? "it is not a text file" : strerror(errno));
        return STATUS_UNKNOWN;
    }
    struct lines lines = {strcmp(name, "-") != 0 ? name : "standard input", text, replace};
    struct company company = {0};
    if (replace)
        company_read(session, &company);
    enum outcome outcome = edit_of_lines(session, &lines, &edit, &err);
    enum status status = configure_finish(session, outcome, edit, &err);
    if (status == STATUS_WELL && edit && company.others)
        terminal_error("the file has replaced what %s had changed and not committed",
                       company.others);
    company_clear(&company);
    lyd_free_all(edit);
    free(text);
    return status;
}
