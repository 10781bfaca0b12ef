/*
 * The token of an invitation: where the inviter listens, how its host key is recognised, and a
 * password that is good for one join. The agent writes it, the command noria reads it.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_GROUP_TOKEN_H
#define NORIA_GROUP_TOKEN_H

#include "agent/group/roster.h"

/** The version of all that members say to each other. */
#define GROUP_PROTOCOL 1

/** The login name of an invited node. */
#define GROUP_TOKEN_USER "noria-join"

#define GROUP_TOKEN_SIZE 128   /**< Room for a token as text. */
#define GROUP_PASSWORD_SIZE 33 /**< Room for its password as text. */

/** What a token says. */
struct group_token {
    char address[GROUP_ADDRESS_SIZE];
    uint16_t port;
    char algorithm;                /**< Of the host key: 'd' Ed25519, 'c' ECDSA, 's' RSA. */
    unsigned char fingerprint[20]; /**< The beginning of the host key's SHA-256. */
    unsigned char secret[16];
};

/** What became of reading a token. */
enum group_token_fault { TOKEN_GOOD, TOKEN_MISTYPED, TOKEN_OTHER_VERSION };

/** Write a token: a prefix, then letters and digits, with a checksum. */
void group_token_write(const struct group_token *token, char text[GROUP_TOKEN_SIZE]);

/** Read one. */
enum group_token_fault group_token_read(const char *text, struct group_token *token);

/** The token's secret as a password. */
void group_token_password(const struct group_token *token, char password[GROUP_PASSWORD_SIZE]);

#endif
