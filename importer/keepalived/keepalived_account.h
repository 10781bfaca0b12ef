/*
 * Choose the user and group under which imported keepalived hooks run. In keepalived, each hook may
 * name its own user and group. Noria has one account for all VRRP hooks, and one for the hooks of
 * each virtual server; that account is called the runner. If the hooks' accounts differ, the runner
 * is root, and each hook switches to its own user with setpriv(1). For use by one thread only.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_ACCOUNT_H
#define NORIA_IMPORT_KEEPALIVED_ACCOUNT_H

#include "importer/keepalived/keepalived_read.h"

/** A user and a group. The names are borrowed. */
struct account {
    const char *user;  /**< NULL in a runner to which no hook has been added yet. */
    const char *group; /**< NULL means the user's primary group. */
};

/** As whom keepalived runs scripts where the file names nobody: a user, or NULL for root. */
const char *keepalived_default_user(void);

/** Return the account for the scripts that do not name a user. */
struct account account_default(const struct statement *all);

/** Return the account under which a hook runs, from its line 'KEYWORD VALUE [USER [GROUP]]'. */
struct account account_of_hook(const struct statement *all, const struct statement *hook);

/**
 * Return the account that two leaves of a node name. Without the leaves, the account is root.
 * @param user, group The names of the leaves. 'group' may be NULL.
 */
struct account account_of_node(const struct lyd_node *node, const char *user, const char *group);

/**
 * Return whether two accounts are equal. An account without a group equals one that names the
 * user's primary group.
 */
bool account_same(struct account one, struct account other);

/**
 * Add a hook's account to the runner, the account that starts the hooks. The runner stays the
 * common account of all its hooks, or becomes root if they differ.
 */
void account_include(struct account *runner, struct account hook);

/**
 * Build the command with which the runner starts a hook, using setpriv(1) if the user differs. If
 * the hook's group cannot be kept, the import reports that.
 * @return A string that the caller frees.
 */
char *account_command(struct import *import, const struct statement *all,
                      const struct statement *hook, struct account runner);

#endif
