/*
 * Passwords in configuration lines. The configuration stores only keys (SNMPv3) and hashes
 * (NETCONF) of users' passwords. A line gives the password in one of three forms:
 *
 *     password TEXT     password-file FILE     password
 *
 * The last form prompts for the password, and also works for any other secret. The line parser only
 * collects the passwords. cli/configure/passwords.c, which has a session and a terminal, then makes
 * the keys and hashes. Pure functions. Any thread.
 */
#ifndef NORIA_CLI_PASSWORD_H
#define NORIA_CLI_PASSWORD_H

#include "cli/grammar/place.h"

/** What a password is turned into. */
enum password_use {
    PASSWORD_NONE,
    PASSWORD_HASH,        /**< The leaf 'password' of a NETCONF user. */
    PASSWORD_AUTH_KEY,    /**< The leaf 'key' in 'auth' of an SNMPv3 user. */
    PASSWORD_PRIVACY_KEY, /**< The leaf 'key' in 'privacy' of an SNMPv3 user. */
    PASSWORD_BOTH_KEYS,   /**< Both keys of an SNMPv3 user. */
    PASSWORD_AS_IT_IS,    /**< The value of a secret leaf, which is stored as it is typed. */
};

/** A password that a line has named. */
struct password {
    enum password_use use;
    char *place; /**< The path of the container or entry that the password belongs to. Owned. */
    const struct lysc_node *leaf; /**< For PASSWORD_AS_IT_IS, the leaf that gets the value. */
    char *word; /**< The password or the file's name, or NULL to prompt for it. Owned. */
    bool in_file;
};

/** A list of passwords. Zero-initialise it, and free it with passwords_clear(). */
struct passwords {
    struct password *list; /**< Owned. */
    size_t count, room;
};

/**
 * If `word` is "password" or "password-file", and `place` is inside a user's configuration, return
 * what the password is to be turned into. Otherwise return PASSWORD_NONE.
 */
enum password_use password_word(const struct place *place, const char *word);

/**
 * Return whether `word`, which follows "password" in a line, is the name of another node instead of
 * the password. The password is then omitted, and is prompted for.
 */
bool password_is_left_out(const struct place *place, const char *word);

/**
 * Add a password to the list. It replaces an earlier password for the same use.
 * @param password Its `place` is ignored, and its `word` is copied.
 * @param place The node that the password belongs to.
 */
void passwords_add(struct passwords *passwords, struct password password,
                   const struct lyd_node *place);

/** Wipe and free all passwords. */
void passwords_clear(struct passwords *passwords);

#endif
