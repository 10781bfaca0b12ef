/*
 * As whom keepalived's hooks run. Each of them may name a user and a group, while Noria has one
 * user for the hooks of VRRP, and one for those of each virtual server: the runner. If the hooks
 * differ, root is the runner, and a hook changes to its own user by setpriv(1). One thread.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_ACCOUNT_H
#define NORIA_IMPORT_KEEPALIVED_ACCOUNT_H

#include "importer/keepalived/keepalived_read.h"

/** A user and a group. The names are borrowed. */
struct account {
    const char *user;  /**< NULL: no hook has been seen yet. */
    const char *group; /**< NULL: that of the user. */
};

/** As whom keepalived runs scripts where the file names nobody: a user, or NULL for root. */
const char *keepalived_default_user(void);

/** The account of the scripts that name none. */
struct account account_default(const struct statement *all);

/** The account of a line 'KEYWORD VALUE [USER [GROUP]]'. */
struct account account_of_hook(const struct statement *all, const struct statement *hook);

/** The account that two leaves of a node name; root without them. @param group May be NULL. */
struct account account_of_node(const struct lyd_node *node, const char *user, const char *group);

/** Whether two accounts are the same, also if only one of them names the user's own group. */
bool account_same(struct account one, struct account other);

/** Widen a runner to one more hook: it stays their common account, or becomes root. */
void account_include(struct account *runner, struct account hook);

/** The command by which a runner runs a hook. A lost group is noted. @return To be freed. */
char *account_command(struct import *import, const struct statement *all,
                      const struct statement *hook, struct account runner);

#endif
