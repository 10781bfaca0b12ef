#include "importer/keepalived/keepalived_account.h"

#include <grp.h>
#include <pwd.h>
#include <string.h>

#include "importer/keepalived/keepalived.h"

static const struct account root = {"root", NULL};

const char *keepalived_default_user(void)
{
    static const char name[] = KEEPALIVED_SCRIPT_USER;
    struct passwd entry, *found = NULL;
    char room[4096];
    return !getpwnam_r(name, &entry, room, sizeof(room), &found) && found ? name : NULL;
}

struct account account_default(const struct statement *all)
{
    const struct statement *line = keepalived_global(all, "script_user");
    if (statement_argument(line))
        return (struct account){line->words[1], line->words[2]};
    const char *user = keepalived_default_user();
    return user ? (struct account){user, NULL} : root;
}

struct account account_of_hook(const struct statement *all, const struct statement *hook)
{
    return hook->count > 2 ? (struct account){hook->words[2], hook->words[3]}
                           : account_default(all);
}

struct account account_of_node(const struct lyd_node *node, const char *user, const char *group)
{
    const char *name = lyd_get_value(import_find(node, user));
    return (struct account){name ? name : root.user,
                            group ? lyd_get_value(import_find(node, group)) : NULL};
}

/*
 * Return the name of a user's primary group, or NULL if this node does not know the user or the
 * group. The name is valid until the next call.
 */
static const char *find_own_group(const char *user)
{
    const struct passwd *entry = getpwnam(user);
    const struct group *group = entry ? getgrgid(entry->pw_gid) : NULL;
    return group ? group->gr_name : NULL;
}

bool account_same(struct account one, struct account other)
{
    if (strcmp(one.user, other.user) != 0)
        return false;
    if (!one.group && !other.group)
        return true;
    const char *first = one.group ? one.group : other.group;
    const char *second = one.group && other.group ? other.group : find_own_group(one.user);
    return second && !strcmp(first, second);
}

void account_include(struct account *runner, struct account hook)
{
    *runner = !runner->user || account_same(*runner, hook) ? hook : root;
}

/*
 * setpriv is never used to gain root's user or group, because nothing checks who can modify the
 * program that setpriv runs.
 */
char *account_command(struct import *import, const struct statement *all,
                      const struct statement *hook, struct account runner)
{
    struct account account = account_of_hook(all, hook);
    const char *keyword = hook->words[0], *command = hook->words[1];
    if (account_same(account, runner))
        return xstrdup(command);
    const bool changes = !strcmp(runner.user, root.user) && strcmp(account.user, root.user) != 0;
    if (!changes || (account.group && !strcmp(account.group, "root"))) {
        import_left(import, hook->place, "%s: it runs with the group of its user", keyword);
        account.group = NULL;
    }
    if (!changes)
        return xstrdup(command);
    const char *group = account.group ? account.group : find_own_group(account.user);
    if (!group)
        import_left(import, hook->place,
                    "%s: it runs with the group %s; if its user has another one, name that group",
                    keyword, account.user);
    return xformat("/usr/bin/setpriv --reuid=%s --regid=%s --clear-groups %s", account.user,
                   group ? group : account.user, command);
}
