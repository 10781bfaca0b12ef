/*
 * Choose the user and group under which imported keepalived hooks run. In keepalived, each hook may
 * name its own user and group. Noria has one account for all VRRP hooks, and one for the hooks of
 * each virtual server. The account that starts a set of hooks is called the runner. If the hooks'
 * accounts differ, the runner is root, and each hook switches to its own user with setpriv(1). For
 * use by one thread only.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_ACCOUNT_H
#define NORIA_IMPORT_KEEPALIVED_ACCOUNT_H

#include "importer/keepalived/keepalived_read.h"

#define KEEPALIVED_SCRIPT_USER "keepalived_script"

/** A user and a group. The names are borrowed. */
struct account {
    /** NULL in a shared account (see account_include()) that covers no hook yet. */
    const char *user;
    const char *group; /**< NULL means the user's primary group. */
};

/** Return the user as whom keepalived runs scripts if the file names no user, or NULL for root. */
const char *keepalived_default_user(void);

/** Return the account for the scripts that do not name a user. */
struct account account_default(const struct statement *all);

/** Return the account under which a hook runs, from its line 'KEYWORD VALUE [USER [GROUP]]'. */
struct account account_of_hook(const struct statement *all, const struct statement *hook);

/**
 * Read an account from two leaves of a data node. If the leaves are absent, the account is root.
 * @param user, group The names of the leaves. `group` may be NULL.
 */
struct account account_of_node(const struct lyd_node *node, const char *user, const char *group);

/**
 * Return whether two accounts are equal. An account without a group equals one that names the
 * user's primary group.
 */
bool account_same(struct account one, struct account other);

/**
 * Update `runner`, the one account that starts a set of hooks, so that it can also start a hook
 * with the account `hook`. If all hooks have the same account, `runner` is that account. Otherwise
 * it becomes root.
 */
void account_include(struct account *runner, struct account hook);

/**
 * Build the command line that starts a hook from the account `runner`. It uses setpriv(1) if the
 * hook has a different user. If the hook's group cannot be preserved, the import reports that.
 * @return A string that the caller frees.
 */
char *account_command(struct import *import, const struct statement *all,
                      const struct statement *hook, struct account runner);

#endif
