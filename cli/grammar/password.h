/*
 * Passwords in lines. The configuration stores keys (SNMPv3) and hashes (NETCONF) of users'
 * passwords; a line names the password, and where it is:
 *
 *     password TEXT     password-file FILE     password
 *
 * The last form asks, and holds for any other secret, too. A draft only collects these; whoever has
 * a session and a terminal makes the values. Pure functions; any thread.
 */
#ifndef NORIA_CLI_PASSWORD_H
#define NORIA_CLI_PASSWORD_H

#include "cli/grammar/place.h"

/** What is made of a password. */
enum password_use {
    PASSWORD_NONE,
    PASSWORD_HASH,        /**< The leaf 'password' of a NETCONF user. */
    PASSWORD_AUTH_KEY,    /**< The leaf 'key' in 'auth' of an SNMPv3 user. */
    PASSWORD_PRIVACY_KEY, /**< The leaf 'key' in 'privacy'. */
    PASSWORD_BOTH_KEYS,   /**< Both keys of an SNMPv3 user. */
    PASSWORD_AS_IT_IS,    /**< The value of a leaf that is secret. */
};

/** A password that a line has named. */
struct password {
    enum password_use use;
    char *place;                  /**< Path of the container or entry that has it. Owned. */
    const struct lysc_node *leaf; /**< For PASSWORD_AS_IT_IS. */
    char *word;                   /**< The password, or the file; NULL: it is asked for. Owned. */
    bool in_file;
};

/** Zero-initialise it, and end it with passwords_clear(). */
struct passwords {
    struct password *list; /**< Owned. */
    size_t count, room;
};

/** What a word is at a place, if it is "password" or "password-file" of a user. */
enum password_use password_word(const struct place *place, const char *word);

/** Whether the word behind "password" is the next name, so that the password is to be asked for. */
bool password_is_left_out(const struct place *place, const char *word);

/**
 * Note a password, in place of an earlier one for the same use.
 * @param password Its place is ignored; its word is copied.
 * @param place The node that has it.
 */
enum outcome passwords_add(struct passwords *passwords, struct password password,
                           const struct lyd_node *place, struct error *err);

/** Wipe and free all. */
void passwords_clear(struct passwords *passwords);

#endif
