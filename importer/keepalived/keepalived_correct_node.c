/*
 * Remove settings that name programs, users or files that do not exist on this node. keepalived
 * logs such a setting and runs without it, whereas Noria would refuse the commit.
 */
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "base/string_match.h"
#include "importer/keepalived/keepalived_correct.h"
#include "importer/keepalived/keepalived_service.h"
#include "importer/keepalived/keepalived_tokens.h"
#include "importer/program.h"

/* The state of one pass over the statements. */
struct correction {
    struct import *import;
    struct statement *all;
    bool here;   /* the file is for this node */
    bool secure; /* the file has enable_script_security */
    /*
     * keepalived chooses its default account while it reads global_defs, so the order of the lines
     * counts. Once a choice has failed, no later script_user repairs it.
     */
    bool secure_so_far;
    struct account fallback; /* the user is NULL until a line names or needs it */
    char *fallback_fault;    /* why there is no default account, or NULL */
};

/* Why keepalived ignores a line, and how to make it run. Both are owned, and may be NULL. */
struct fault {
    char *reason, *advice;
};

static bool is(const struct statement *statement, const char *keyword)
{
    return !strcmp(statement->words[0], keyword);
}

/*
 * Return a message if the account's user or group does not exist, and NULL otherwise. The caller
 * frees the message.
 */
static char *find_account_fault(struct account account)
{
    if (!getpwnam(account.user))
        return xformat("this node has no user %s", account.user);
    return account.group && !getgrnam(account.group)
               ? xformat("this node has no group %s", account.group)
               : NULL;
}

/* Choosing the account. */

static bool take_script_user(struct correction *correction, const struct statement *line)
{
    if (line->count < 2) {
        import_same(correction->import, line->place,
                    "script_user: the name is missing, so keepalived ignores this line");
        return false;
    }
    const struct account account = {line->words[1], line->words[2]};
    if (correction->here && !correction->fallback_fault)
        correction->fallback_fault = find_account_fault(account);
    if (correction->fallback_fault) {
        import_same(correction->import, line->place,
                    "script_user: %s; keepalived ignores all scripts without a user of their own",
                    correction->fallback_fault);
        return false;
    }
    correction->fallback = account;
    return true;
}

/* Choose the default account for the first statement that needs it before any script_user. */
static void choose_fallback(struct correction *correction, const struct statement *statement)
{
    const bool named = keepalived_global(correction->all, "script_user");
    const char *user =
        correction->secure_so_far ? KEEPALIVED_SCRIPT_USER : keepalived_default_user();
    correction->fallback.user = user ? user : "root";
    if (!correction->secure_so_far)
        return;
    if (!correction->here) {
        import_left(correction->import, statement->place,
                    "%s: scripts without a user run as %s; if the node lacks that user, keepalived "
                    "ignores those scripts, so delete them from the result",
                    statement->words[0], user);
        if (!named)
            statement_add(&correction->all->child, statement->place, "script_user", user);
    } else if (!keepalived_default_user()) {
        correction->fallback_fault = xformat(
            "enable_script_security needs a script_user, as this node has no user %s", user);
    }
}

/*
 * Return the account that a statement's command runs as. The user is NULL if there is none.
 * @param block The first statement of the block that contains the statement.
 */
static struct account settle_account(struct correction *correction, const struct statement *block,
                                     struct statement *statement)
{
    const bool check = is(statement, "script") || is(statement, "misc_path");
    const struct statement *user = statement_find(block, "user", NULL);
    if (check && statement_argument(user))
        return (struct account){user->words[1], user->words[2]};
    if (statement->count > 2)
        return account_of_hook(correction->all, statement);
    if (!correction->fallback.user && !correction->fallback_fault)
        choose_fallback(correction, statement);
    if (correction->fallback_fault)
        return (struct account){0};
    const struct account account = correction->fallback;
    if (!check && !account_same(account, account_default(correction->all))) {
        statement_set(statement, 2, account.user); /* a later script_user does not apply */
        if (account.group)
            statement_set(statement, 3, account.group);
    }
    return account;
}

/* Checking script commands. */

/*
 * Return whether a command belongs to VRRP, so that keepalived runs it. The agent itself runs the
 * commands of virtual servers.
 */
static bool is_of_vrrp(const struct statement *statement)
{
    static const char *const others[] = {"misc_path", "notify_up",   "notify_down",
                                         "quorum_up", "quorum_down", "lvs_notify_fifo_script"};
    return string_index(statement->words[0], others, COUNT(others)) < 0;
}

/*
 * Handle a program that users other than root can modify. The agent always runs keepalived with
 * enable_script_security, under which keepalived rejects such a program as a script. A script
 * command is therefore dropped. A notify hook is kept, and merely fails until its program is
 * protected.
 * @param[out] fault Set if the imported file also has enable_script_security.
 * @return Whether to keep the command. The caller drops it anyway if the fault is set.
 */
static bool correct_security(const struct correction *correction, const struct statement *statement,
                             const char *program, struct fault *fault)
{
    char *advice = program_advise_protection(program);
    if (correction->secure && program_is_unprotected(program)) {
        *fault = (struct fault){xformat("other users than root can change %s", program), advice};
        return true;
    }
    const bool refused = advice && is_of_vrrp(statement);
    const bool hook = !is(statement, "script") && !strstr(statement->words[0], "fifo_script");
    if (refused)
        import_left(correction->import, statement->place,
                    "%s: other users than root can change %s, so Noria does not run it%s; %s",
                    statement->words[0], program,
                    is(statement, "script") ? ", and no instance tracks it" : "", advice);
    free(advice);
    return !refused || hook;
}

/* On another node, only VRRP's keepalived can check who may change a program. */
static void note_security(const struct correction *correction, const struct statement *statement,
                          struct account account)
{
    const bool root =
        !strcmp(account.user, "root") || (account.group && !strcmp(account.group, "root"));
    if (correction->secure && root && !is_of_vrrp(statement))
        import_left(correction->import, statement->place,
                    "%s: keepalived ignores it if other users than root can change the program; "
                    "check that on the node",
                    statement->words[0]);
}

/*
 * Check that a command's program exists, and that the account may run it. If it runs as root, also
 * check that only root can modify it.
 * @param account Its user and group must exist.
 * @param[out] fault Set if keepalived would not run the program.
 * @return Whether to keep the command. The caller drops it anyway if the fault is set.
 */
static bool correct_program(const struct correction *correction, const struct statement *statement,
                            struct account account, struct fault *fault)
{
    const struct passwd *user = getpwnam(account.user);
    const struct group *group = account.group ? getgrnam(account.group) : NULL;
    CLEANUP(words_clear) struct words words = {0};
    bool stays = true;
    if (user && words_quoted(statement->words[1], &words) && words.count) {
        const uid_t uid = user->pw_uid;
        const gid_t gid = group ? group->gr_gid : user->pw_gid;
        fault->reason = program_find_fault(words.list[0]);
        if (!fault->reason)
            fault->reason = program_find_denial(words.list[0], uid, gid);
        if (!fault->reason && (!uid || !gid || program_gains_root(words.list[0])))
            stays = correct_security(correction, statement, words.list[0], fault);
        if (!fault->reason && stays)
            service_note_use(correction->import, statement, &words);
    }
    return stays;
}

/*
 * Return a message if a file's folder does not exist, and NULL otherwise. The caller frees the
 * message.
 */
static char *find_folder_fault(const char *path)
{
    const char *slash = strrchr(path, '/');
    AUTO_FREE char *folder = xformat("%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    return program_is_missing(folder) ? xformat("this node has no folder %s", folder) : NULL;
}

/* Applying the checks to all statements. */

/*
 * Check a statement's value against the programs, users and folders of this node.
 * @return Whether to keep the statement.
 */
static bool correct_statement(struct correction *correction, const struct statement *block,
                              struct statement *statement)
{
    const bool fifo = is(statement, "notify_fifo") || is(statement, "lvs_notify_fifo") ||
                      is(statement, "vrrp_notify_fifo");
    correction->secure_so_far |= is(statement, "enable_script_security");
    if (is(statement, "script_user"))
        return take_script_user(correction, statement);
    if (statement->count < 2 || (!fifo && statement->rule->kind != RULE_COMMAND))
        return true;
    const struct account account = settle_account(correction, block, statement);
    if (!correction->here) {
        note_security(correction, statement, account);
        return true;
    }
    struct fault fault = {0};
    if (account.user)
        fault.reason = find_account_fault(account);
    else
        fault =
            (struct fault){xformat("%s", correction->fallback_fault),
                           xstrdup("begin global_defs with a valid script_user, and import again")};
    if (!fault.reason && fifo)
        fault.reason = find_folder_fault(statement->words[1]);
    else if (!fault.reason && !correct_program(correction, statement, account, &fault))
        return false;
    if (!fault.reason)
        return true;
    const char *consequence = statement->rule->consequence;
    import_same(correction->import, statement->place,
                "%s: %s; keepalived ignores this line%s%s. To use it, %s", statement->words[0],
                fault.reason, consequence ? ", and " : "", consequence ? consequence : "",
                fault.advice ? fault.advice : "correct that, and import again");
    free(fault.reason);
    free(fault.advice);
    return false;
}

static void correct_block(struct correction *correction, struct statement **first)
{
    for (struct statement **at = first; *at;) {
        struct statement *now = *at;
        const bool stays = !now->rule || correct_statement(correction, *first, now);
        if (!stays && !now->rule->consequence) {
            statement_drop(at);
            continue;
        }
        if (!stays)
            statement_cut(now, 1);
        correct_block(correction, &now->child);
        at = &now->next;
    }
}

void correct_for_node(struct import *import, struct statement **all)
{
    struct correction correction = {.import = import,
                                    .all = *all,
                                    .here = !import->other_node && !import->alone,
                                    .secure =
                                        keepalived_global(*all, "enable_script_security") != NULL};
    correct_block(&correction, all);
    free(correction.fallback_fault);
}
