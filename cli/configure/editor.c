/*
 * The command edit, which opens the configuration as a file in the user's editor.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/cleanup_tree.h"
#include "base/string_match.h"
#include "base/text.h"
#include "cli/configure/configure.h"
#include "cli/configure/passwords.h"
#include "cli/grammar/change.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/lines.h"
#include "cli/terminal.h"

static const char heading[] =
    "# Lines that you change, add or remove here are changed in the configuration.\n"
    "# Passwords and keys are not here; they stay as they are.\n";

/*
 * The prefix of the line with the error message, which is put at the top of the file when the
 * user's text is invalid. Such lines are dropped when the file is read again.
 */
static const char mistake[] = "#! ";

/* Run the user's editor on a file. Return whether it has exited successfully. */
static bool run_editor(const char *file)
{
    const char *editor = getenv("VISUAL");
    int status = 0;
    if (!editor || !*editor)
        editor = getenv("EDITOR");
    if (!editor || !*editor)
        editor = "vi";
    /*
     * Run the editor through a shell, as git does, because $VISUAL or $EDITOR may contain options.
     */
    char *command = xformat("%s \"$1\"", editor);
    fflush(stdout);
    pid_t child = fork();
    if (!child) {
        execl("/bin/sh", "sh", "-c", command, "sh", file, (char *)NULL);
        _exit(127);
    }
    free(command);
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR)
        ;
    if (child > 0 && WIFEXITED(status) && !WEXITSTATUS(status))
        return true;
    terminal_error("the editor '%s' failed: name another one in $EDITOR", editor);
    return false;
}

/* Read a file without the error lines that start with "#! ". */
static char *read_text(const char *file)
{
    struct text text = {.may_fail = true};
    AUTO_FREE char *line = NULL;
    AUTO_FCLOSE FILE *in = fopen(file, "re");
    size_t room = 0;
    while (in && getline(&line, &room, in) >= 0)
        if (!starts_with(line, mistake))
            text_add_string(&text, line);
    if (!in || text.failed)
        terminal_error("cannot read %s: %s", file, strerror(errno));
    return in ? text_take(&text) : NULL;
}

static bool write_text(const char *file, const char *message, const char *text)
{
    FILE *out = fopen(file, "we");
    if (out && message)
        fprintf(out, "%s%s\n", mistake, message);
    if (out)
        fputs(text, out);
    if (out && !fclose(out))
        return true;
    terminal_error("cannot write %s: %s", file, strerror(errno));
    return false;
}

static enum outcome read_tree(struct session *session, const char *text, struct lyd_node **tree,
                              struct error *err)
{
    struct line doubts = {0};
    struct passwords passwords = {0};
    struct draft draft = {
        .ctx = session_schema(session, NULL), .doubts = &doubts, .passwords = &passwords};
    CLEANUP(error_clear) struct error reason = {0};
    unsigned line;
    enum outcome outcome = draft_read(&draft, text, &line, &reason);
    if (outcome != DONE)
        refuse(err, reason.tag, NULL, "Line %u: %s", line, error_message(&reason));
    passwords_leave_input();
    if (outcome == DONE)
        outcome = passwords_make(session, &draft, err);
    passwords_clear(&passwords);
    configure_warn(&doubts, outcome == DONE);
    if (outcome != DONE)
        lyd_free_all(draft.tree);
    *tree = outcome == DONE ? draft.tree : NULL;
    return outcome;
}

/*
 * Ask until the user types one of `letters`, and return that letter. At the end of input, return
 * the last of `letters`.
 */
static char ask(const char *question, const char *letters)
{
    AUTO_FREE char *line = NULL;
    size_t room = 0;
    char answer = 0;
    while (!answer) {
        printf("%s ", question);
        fflush(stdout);
        if (getline(&line, &room, stdin) < 0)
            answer = letters[strlen(letters) - 1];
        else if (*line && strchr(letters, *line))
            answer = *line;
    }
    return answer;
}

/* Run the editor until the text is a valid configuration. Return false if the user gives up. */
static bool edit_text(struct session *session, const char *file, struct lyd_node **tree)
{
    for (;;) {
        CLEANUP(error_clear) struct error err = {0};
        AUTO_FREE char *text = run_editor(file) ? read_text(file) : NULL;
        if (!text)
            return false;
        if (read_tree(session, text, tree, &err) == DONE)
            return true;
        terminal_error("%s", error_message(&err));
        if (ask("Edit again, or give up? [e/g]", "eg") != 'e' ||
            !write_text(file, error_message(&err), text))
            return false;
    }
}

/* The state of one 'noria edit'. */
struct editing {
    struct session *session;
    struct lyd_node *path; /* The path of the part that is edited, or NULL for all. */
    struct lyd_node *old;  /* The edited part as it was when the editor started, without secrets. */
    const char *file;
    bool keep; /* Keep the file, so that the user's work is not lost. */
};

/* Refuse the edit if somebody else has changed the same nodes while the editor was open. */
static enum outcome check_meanwhile(struct editing *editing, const struct lyd_node *tree,
                                    struct error *err)
{
    AUTO_TREE struct lyd_node *now = NULL;
    AUTO_FREE char *path = NULL;
    enum outcome outcome =
        session_has_private(editing->session) ? candidate_update(editing->session, err) : DONE;
    if (outcome == DONE)
        outcome =
            candidate_read(editing->session, NC_DATASTORE_CANDIDATE, editing->path, &now, err);
    change_drop_secrets(&now);
    if (outcome == DONE)
        path = change_find_conflict(editing->old, tree, now);
    editing->keep = path;
    if (path)
        outcome = refuse(err, TAG_OPERATION_FAILED, path,
                         "Somebody else has changed this while the editor was open. Nothing was "
                         "changed; your text is in %s.",
                         editing->file);
    return outcome;
}

static enum status commit_edit(struct editing *editing, const struct lyd_node *tree,
                               const struct lyd_node *edit)
{
    static char *commit[] = {"commit", NULL};
    struct session *session = editing->session;
    struct error err = {0};
    const bool is_private = session_has_private(session);
    char answer = ask(is_private ? "Commit, or give up? [c/g]"
                                 : "Commit, keep in the candidate, or give up? [c/k/g]",
                      is_private ? "cg" : "ckg");
    if (answer == 'g')
        return STATUS_WARNING;
    enum status status =
        configure_finish(session, check_meanwhile(editing, tree, &err), edit, &err);
    if (status == STATUS_WELL && answer == 'c')
        status = configure_commit(session, 1, commit);
    if (status != STATUS_WELL && is_private && !editing->keep) {
        editing->keep = true;
        terminal_error("the private candidate ends now; your text is in %s", editing->file);
    }
    return status;
}

static enum status edit_tree(struct editing *editing)
{
    struct error err = {0};
    AUTO_TREE struct lyd_node *tree = NULL, *edit = NULL;
    if (!edit_text(editing->session, editing->file, &tree))
        return STATUS_WARNING;
    if (change_between(editing->old, tree, &edit, &err) != DONE)
        return command_failed(&err);
    if (!edit) {
        terminal_print(PLAIN, "Nothing was changed.\n");
        return STATUS_WELL;
    }
    configure_print_difference(editing->old, tree);
    return commit_edit(editing, tree, edit);
}

/*
 * Create a temporary file that only the user can read, and write a tree into it as configuration
 * lines.
 */
static bool make_file(char *file, const struct lyd_node *tree)
{
    int fd = mkostemps(file, 6, O_CLOEXEC);
    FILE *out = fd >= 0 ? fdopen(fd, "w") : NULL;
    if (!out) {
        terminal_error("cannot make a file in /tmp: %s", strerror(errno));
        return false;
    }
    fputs(heading, out);
    lines_write(out, tree);
    return !fclose(out);
}

enum status configure_edit(struct session *session, int argc, char **argv)
{
    char file[] = "/tmp/noria-XXXXXX.noria";
    struct error err = {0};
    AUTO_TREE struct lyd_node *path = NULL, *old = NULL;
    const struct ly_ctx *ctx = session_schema(session, &err);
    enum outcome outcome = ctx ? draft_path(ctx, argv + 1, (size_t)argc - 1, &path, &err) : FAILED;
    if (outcome == DONE)
        outcome = candidate_read(session, NC_DATASTORE_CANDIDATE, path, &old, &err);
    enum status status = outcome == DONE ? STATUS_UNKNOWN : command_failed(&err);
    change_drop_secrets(&old);
    if (outcome == DONE && make_file(file, old)) {
        struct editing editing = {.session = session, .path = path, .old = old, .file = file};
        status = edit_tree(&editing);
        if (!editing.keep)
            unlink(file);
    }
    return status;
}
