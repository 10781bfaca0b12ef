/*
 * Programs, users and files that this node lacks. keepalived logs that and runs without the
 * setting, while Noria would refuse the commit.
 */
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "importer/keepalived/keepalived_correct.h"
#include "importer/keepalived/keepalived_tokens.h"
#include "importer/program.h"

/* What is being corrected. */
struct correction {
    struct import *import;
    const struct statement *script_user; /* NULL: the file names none */
    bool secure;                         /* enable_script_security */
};

/* 'USER [GROUP]' from a word of a line on. */
struct account {
    const struct statement *line; /* NULL: keepalived's default */
    size_t at;
};

static bool is(const struct statement *statement, const char *keyword)
{
    return !strcmp(statement->words[0], keyword);
}

/* @param block The first statement beside it. */
static struct account account_of(const struct correction *correction, const struct statement *block,
                                 const struct statement *statement)
{
    const struct statement *user = statement_find(block, "user", NULL);
    if (statement->count > 2)
        return (struct account){statement, 2};
    if ((is(statement, "script") || is(statement, "misc_path")) && statement_argument(user))
        return (struct account){user, 1};
    return (struct account){correction->script_user, 1};
}

/* @return To be freed; NULL: user and group exist. */
static char *find_account_fault(struct account account)
{
    if (!account.line)
        return NULL;
    const char *user = account.line->words[account.at];
    const char *group = account.line->words[account.at + 1];
    if (!getpwnam(user))
        return import_text("this node has no user %s", user);
    return group && !getgrnam(group) ? import_text("this node has no group %s", group) : NULL;
}

/* Commands. */

static bool is_root(struct account account)
{
    return account.line ? !strcmp(account.line->words[account.at], "root")
                        : !keepalived_default_user();
}

/* Whether only root can change a program and its folders: keepalived's check_security(). */
static bool is_protected(const char *program)
{
    char *path = realpath(program, NULL);
    bool safe = true;
    for (char *end = path ? strchr(path, '\0') : NULL; end && safe; end = strrchr(path, '/')) {
        struct stat state;
        *end = '\0';
        if (stat(*path ? path : "/", &state))
            break;
        const bool sticky = S_ISDIR(state.st_mode) && state.st_mode & S_ISVTX;
        const mode_t others = state.st_gid ? S_IWGRP | S_IWOTH : S_IWOTH;
        safe = !state.st_uid && (sticky || !(state.st_mode & others));
    }
    free(path);
    return safe;
}

/* The agent's keepalived always has enable_script_security. @return As find_account_fault(). */
static char *find_security_fault(const struct correction *correction,
                                 const struct statement *statement, const char *program)
{
    if (is_protected(program))
        return NULL;
    if (correction->secure)
        return import_text("other users than root can change %s", program);
    if (is(statement, "script") || is(statement, "notify_fifo_script"))
        import_left(correction->import, statement->place,
                    "%s: other users than root can change %s or its folders; take that right "
                    "away, or the commit is refused",
                    statement->words[0], program);
    return NULL;
}

/* @return As find_account_fault(). */
static char *find_command_fault(const struct correction *correction,
                                const struct statement *statement, struct account account)
{
    struct words words = {0};
    char *fault = find_account_fault(account);
    if (!fault && words_quoted(statement->words[1], &words) && words.count) {
        fault = program_find_fault(words.list[0]);
        if (!fault && is_root(account))
            fault = find_security_fault(correction, statement, words.list[0]);
    }
    words_clear(&words);
    return fault;
}

/* Files. */

/* A file that the user of the import may not see is not known to be missing. */
static bool is_missing(const char *path)
{
    struct stat state;
    return *path == '/' && stat(path, &state) && (errno == ENOENT || errno == ENOTDIR);
}

/* @return As find_account_fault(). */
static char *find_folder_fault(const char *path)
{
    const char *slash = strrchr(path, '/');
    char *folder = import_text("%.*s", slash ? (int)(slash + 1 - path) : 0, path);
    char *fault = is_missing(folder) ? import_text("this node has no folder %s", folder) : NULL;
    free(folder);
    return fault;
}

/* The sandbox of noriad.service hides these folders. */
static bool is_hidden(const char *path)
{
    static const char *const folders[] = {"/home/", "/root/", "/tmp/", "/var/tmp/"};
    for (size_t i = 0; i < sizeof(folders) / sizeof(*folders); i++)
        if (!strncmp(path, folders[i], strlen(folders[i])))
            return true;
    return false;
}

/* @return Whether a file of the block SSL stays. */
static bool correct_certificate(struct import *import, const struct statement *statement)
{
    const char *keyword = statement->words[0], *path = statement->words[1];
    if (is_missing(path)) {
        import_left(import, statement->place,
                    "%s: this node has no file %s, so keepalived starts no SSL_GET; Noria's checks "
                    "do without the file",
                    keyword, path);
        return false;
    }
    if (is_hidden(path))
        import_left(import, statement->place,
                    "%s: noriad.service cannot read %s; put the file into /etc/noria", keyword,
                    path);
    return true;
}

/* All of it. */

/* @return Whether keepalived acts on a statement that has a value. */
static bool correct_statement(const struct correction *correction, const struct statement *block,
                              const struct statement *statement)
{
    const struct account account = account_of(correction, block, statement);
    const bool fifo = is(statement, "notify_fifo") || is(statement, "lvs_notify_fifo");
    if (is(statement, "ca") || is(statement, "certificate") || is(statement, "key"))
        return correct_certificate(correction->import, statement);
    char *fault = statement->rule->kind == RULE_COMMAND
                      ? find_command_fault(correction, statement, account)
                  : fifo ? find_account_fault(account)
                         : NULL;
    if (!fault && fifo)
        fault = find_folder_fault(statement->words[1]);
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
    const struct statement *user = keepalived_global(*all, "script_user");
    const struct correction correction = {
        .import = import,
        .script_user = statement_argument(user) ? user : NULL,
        .secure = keepalived_global(*all, "enable_script_security") != NULL};
    correct_block(&correction, all);
    char *fault = find_account_fault((struct account){correction.script_user, 1});
    if (fault) {
        import_left(import, user->place,
                    "script_user: %s; keepalived ignores all scripts without a user of their own",
                    fault);
        statement_drop_all(&(*all)->child, "script_user");
    }
    free(fault);
}
