/*
 * Remove settings that name programs, users or files that do not exist on this node. keepalived
 * logs such a setting and runs without it, whereas Noria would refuse the commit.
 */
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "importer/keepalived/keepalived_correct.h"
#include "importer/keepalived/keepalived_service.h"
#include "importer/keepalived/keepalived_tokens.h"
#include "importer/program.h"

/* The global settings that the checks of this file need. */
struct correction {
    struct import *import;
    const struct statement *all;
    bool secure; /* the file has enable_script_security */
};

static bool is(const struct statement *statement, const char *keyword)
{
    return !strcmp(statement->words[0], keyword);
}

/*
 * Return the account that a statement's command runs as.
 * @param block The first statement of the block that contains the statement.
 */
static struct account account_of(const struct correction *correction, const struct statement *block,
                                 const struct statement *statement)
{
    const struct statement *user = statement_find(block, "user", NULL);
    if ((is(statement, "script") || is(statement, "misc_path")) && statement_argument(user))
        return (struct account){user->words[1], user->words[2]};
    return account_of_hook(correction->all, statement);
}

/*
 * Return a message if the account's user or group does not exist, and NULL otherwise. The caller
 * frees the message.
 */
static char *find_account_fault(struct account account)
{
    if (!getpwnam(account.user))
        return import_text("this node has no user %s", account.user);
    return account.group && !getgrnam(account.group)
               ? import_text("this node has no group %s", account.group)
               : NULL;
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
    for (size_t i = 0; i < sizeof(others) / sizeof(*others); i++)
        if (is(statement, others[i]))
            return false;
    return true;
}

/*
 * Handle a program that users other than root can modify. The agent always runs keepalived with
 * enable_script_security, under which keepalived rejects such a program as a script. A script
 * command is therefore dropped. A notify hook is kept, and merely fails until its program is
 * protected.
 * @param[out] fault Set to a message, which the caller frees, if the imported file also has
 *     enable_script_security.
 * @return Whether to keep the command. The caller drops it anyway if *fault is set.
 */
static bool correct_security(const struct correction *correction, const struct statement *statement,
                             const char *program, char **fault)
{
    char *advice = program_advise_protection(program);
    const bool refused = advice && !correction->secure && is_of_vrrp(statement);
    const bool hook = !is(statement, "script") && !strstr(statement->words[0], "fifo_script");
    if (advice && correction->secure)
        *fault = import_text("other users than root can change %s", program);
    if (refused)
        import_left(correction->import, statement->place,
                    "%s: other users than root can change %s, so Noria does not run it%s; %s",
                    statement->words[0], program,
                    is(statement, "script") ? ", and who tracks it does without" : "", advice);
    free(advice);
    return !refused || hook;
}

/*
 * Check that a command's program exists, and that the account may run it. If it runs as root, also
 * check that only root can modify it.
 * @param account Its user and group must exist.
 * @param[out] fault Set to a message, which the caller frees, if keepalived would not run the
 *     program.
 * @return Whether to keep the command. The caller drops it anyway if *fault is set.
 */
static bool correct_program(const struct correction *correction, const struct statement *statement,
                            struct account account, char **fault)
{
    const struct passwd *user = getpwnam(account.user);
    const struct group *group = account.group ? getgrnam(account.group) : NULL;
    struct words words = {0};
    bool stays = true;
    if (user && words_quoted(statement->words[1], &words) && words.count) {
        const uid_t uid = user->pw_uid;
        const gid_t gid = group ? group->gr_gid : user->pw_gid;
        *fault = program_find_fault(words.list[0]);
        if (!*fault)
            *fault = program_find_denial(words.list[0], uid, gid);
        if (!*fault && (!uid || !gid))
            stays = correct_security(correction, statement, words.list[0], fault);
        if (!*fault && stays)
            service_note_use(correction->import, statement, &words);
    }
    words_clear(&words);
    return stays;
}

/*
 * Return a message if a file's folder does not exist, and NULL otherwise. The caller frees the
 * message.
 */
static char *find_folder_fault(const char *path)
{
    const char *slash = strrchr(path, '/');
    char *folder = import_text("%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    char *fault =
        program_is_missing(folder) ? import_text("this node has no folder %s", folder) : NULL;
    free(folder);
    return fault;
}

/* Applying the checks to all statements. */

/*
 * Check a statement's value against the programs, users and folders of this node.
 * @return Whether to keep the statement.
 */
static bool correct_statement(const struct correction *correction, const struct statement *block,
                              const struct statement *statement)
{
    const bool fifo = is(statement, "notify_fifo") || is(statement, "lvs_notify_fifo") ||
                      is(statement, "vrrp_notify_fifo");
    if (!fifo && statement->rule->kind != RULE_COMMAND)
        return true;
    const struct account account = account_of(correction, block, statement);
    char *fault = find_account_fault(account);
    if (!fault && fifo)
        fault = find_folder_fault(statement->words[1]);
    else if (!fault && !correct_program(correction, statement, account, &fault))
        return false;
    if (!fault)
        return true;
    import_left(correction->import, statement->place, "%s: %s; keepalived ignores it%s%s",
                statement->words[0], fault, statement->rule->consequence ? ", and " : "",
                statement->rule->consequence ? statement->rule->consequence : "");
    free(fault);
    return false;
}

static void correct_block(const struct correction *correction, struct statement **first)
{
    for (struct statement **at = first; *at;) {
        struct statement *now = *at;
        const bool stays =
            !now->rule || now->count < 2 || correct_statement(correction, *first, now);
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
    const struct correction correction = {
        .import = import,
        .all = *all,
        .secure = keepalived_global(*all, "enable_script_security") != NULL};
    correct_block(&correction, all);
    const struct statement *user = keepalived_global(*all, "script_user");
    char *fault = user ? find_account_fault(account_default(*all)) : NULL;
    if (fault) {
        import_left(import, user->place,
                    "script_user: %s; keepalived ignores all scripts without a user of their own",
                    fault);
        statement_drop_all(&(*all)->child, "script_user");
    }
    free(fault);
}
