/*
 * The command configure, a prompt at which all commands run in one session. That session locks the
 * candidate, or has a private candidate.
 */
#include <stdio.h>
#include <string.h>

#include "cli/configure/configure.h"
#include "cli/configure/passwords.h"
#include "cli/configure/prompt.h"
#include "cli/grammar/draft.h"
#include "cli/grammar/line.h"
#include "cli/grammar/place.h"
#include "cli/progress.h"
#include "cli/terminal.h"

/* A session at the prompt. */
struct shell {
    struct session *session;
    struct prompt *prompt;
    /*
     * The candidate is locked or private. Nobody else can change it, and uncommitted changes are
     * lost when the session ends.
     */
    bool locked;
    bool warned; /* The user was warned of uncommitted changes. */
};

/*
 * Lock a candidate that already has uncommitted changes. With the option keep-changes, those
 * earlier changes survive if the script fails, instead of being discarded with the lock.
 */
static enum outcome lock_with_changes(struct shell *shell, struct error *err)
{
    static const char request[] =
        "<lock xmlns=\"urn:ietf:params:xml:ns:netconf:base:1.0\"><target><candidate/></target>"
        "<keep-changes xmlns=\"urn:noria:yang:noria-history\"/></lock>";
    enum outcome outcome = session_call(shell->session, request, NULL, err);
    shell->locked = outcome == DONE;
    return outcome;
}

/*
 * Lock the candidate. A plain lock fails while the candidate has uncommitted changes. An
 * interactive prompt then continues without the lock, and a script uses lock_with_changes().
 * @return REFUSED if somebody else holds the lock.
 */
static enum outcome lock(struct shell *shell, struct error *err)
{
    CLEANUP(company_clear) struct company company = {0};
    shell->locked = session_has_private(shell->session);
    /*
     * Make the agent create the private candidate now. If a limit on private candidates is reached,
     * the user learns that before typing anything.
     */
    if (shell->locked)
        return candidate_update(shell->session, err);
    enum outcome outcome =
        session_send(shell->session, nc_rpc_lock(NC_DATASTORE_CANDIDATE), NULL, err);
    shell->locked = outcome == DONE;
    if (outcome != REFUSED || err->tag != TAG_LOCK_DENIED)
        return outcome;
    company_read(shell->session, &company);
    if (company.holder) {
        company_explain(shell->session, err);
    } else {
        error_clear(err);
        outcome = prompt_is_live(shell->prompt) ? DONE : lock_with_changes(shell, err);
        terminal_error("the candidate has changes%s%s that were not committed, see 'compare'%s",
                       company.others ? " by " : "", company.others ? company.others : "",
                       shell->locked ? "" : "; others can change it, too");
    }
    return outcome;
}

static bool has_secret(const struct lyd_node *siblings)
{
    const struct lyd_node *node;
    LY_LIST_FOR(siblings, node)
    {
        if ((node->schema && place_is_secret(node->schema)) || has_secret(lyd_child(node)))
            return true;
    }
    return false;
}

/*
 * Return whether a line may be saved in the history. Lines with passwords or keys must not be
 * saved. Nor must a 'set' or 'call' that cannot be parsed, since it could contain one.
 */
static bool is_for_history(struct shell *shell, const struct line *line)
{
    struct draft draft = {.ctx = session_schema(shell->session, NULL)};
    size_t first = line->count && !strcmp(line->list[0], "noria");
    draft.calls = line->count > first && !strcmp(line->list[first], "call");
    if (!draft.ctx || line->count <= first + 1 ||
        (!draft.calls && strcmp(line->list[first], "set") != 0))
        return true;
    enum outcome outcome = draft_set(&draft, line->list + first + 1, line->count - first - 1, NULL);
    bool secret = has_secret(draft.tree);
    lyd_free_all(draft.tree);
    return outcome == DONE && !secret;
}

/*
 * Return whether the session may end. If uncommitted changes would be lost, the first attempt at a
 * terminal only gives a warning.
 */
static bool may_leave(struct shell *shell)
{
    struct company company = {0};
    if (!shell->locked || shell->warned)
        return true;
    company_read(shell->session, &company);
    bool edited = company.edited;
    company_clear(&company);
    if (!edited)
        return true;
    shell->warned = true;
    if (prompt_is_live(shell->prompt)) {
        terminal_error("there are changes that were not committed: 'commit' them, or leave again "
                       "to drop them");
        return false;
    }
    terminal_error("the changes were not committed, and are dropped");
    return true;
}

/* Run the command in a line. */
static enum status run(struct shell *shell, struct line *line)
{
    bool named = !strcmp(line->list[0], "noria");
    char **words = line->list + named;
    int count = (int)(line->count - named);
    if (!count)
        return STATUS_WELL;
    bool help = !strcmp(words[0], "help");
    const struct command *command =
        help && count == 1 ? command_find("configure") : command_look_up(words[help]);
    if (!command)
        return STATUS_UNKNOWN;
    if (help && count > 1)
        return command_help(command), STATUS_WELL;
    if (command->run == configure_import)
        return terminal_error("leave the prompt first, and use 'noria import'"), STATUS_UNKNOWN;
    if (command->run == configure_shell) {
        terminal_print(PLAIN, "'?' lists what can come next, Tab completes it; 'exit' leaves.\n");
        return STATUS_WELL;
    }
    /*
     * Pass a NULL-terminated copy of the array, because commands may move or drop words, and `line`
     * must still free them.
     */
    AUTO_FREE char **copy = xcalloc((size_t)count + 1, sizeof(*copy));
    memcpy(copy, words, (size_t)count * sizeof(*copy));
    shell->warned = false;
    if (shell->locked) /* Ignore errors here, as the commit reports any conflict. */
        candidate_update(shell->session, NULL);
    return command_check(command, count, copy)
               ? command_perform(command, shell->session, count, copy)
               : STATUS_UNKNOWN;
}

/* Parse and run one line of input. Return whether to read another. */
static bool take_line(struct shell *shell, const char *text, enum status *status)
{
    struct line line = {0};
    struct error err = {0};
    unsigned number = 1;
    bool goes_on = true;
    *status = STATUS_WELL;
    if (line_read(&text, &number, &line, &err) != DONE) {
        *status = command_failed(&err);
    } else if (line.count) {
        if (is_for_history(shell, &line))
            prompt_remember(shell->prompt);
        if (!strcmp(line.list[0], "exit") || !strcmp(line.list[0], "quit"))
            goes_on = !may_leave(shell);
        else
            *status = run(shell, &line);
    }
    line_clear(&line);
    fflush(stdout);
    /* A script stops at its first error, and its uncommitted changes are dropped. */
    return goes_on && (*status == STATUS_WELL || prompt_is_live(shell->prompt));
}

enum status configure_shell(struct session *session, int argc, char **argv)
{
    struct shell shell = {.session = session};
    struct error err = {0};
    enum status status = STATUS_WELL;
    const char *text;
    if (!session_schema(session, &err))
        return command_failed(&err);
    passwords_leave_input();
    progress_name(NULL); /* The progress indicator would overwrite the prompt. */
    shell.prompt = prompt_begin(session);
    if (!shell.prompt) {
        fail_memory(&err);
        return command_failed(&err);
    }
    if (lock(&shell, &err) != DONE) {
        prompt_end(shell.prompt);
        return command_failed(&err);
    }
    bool goes_on = true;
    while (goes_on) {
        text = prompt_read(shell.prompt);
        goes_on = text ? take_line(&shell, text, &status) : !may_leave(&shell);
        goes_on = goes_on && session_is_open(session);
    }
    bool live = prompt_is_live(shell.prompt) && session_is_open(session);
    prompt_end(shell.prompt);
    return live ? STATUS_WELL : status;
}
