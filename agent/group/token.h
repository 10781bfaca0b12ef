/*
 * The token of an invitation. It says where the inviting member listens and how to recognise its
 * host key, and holds a password that is valid for one join. The agent writes the token, and the
 * command noria reads it.
 *
 * Pure functions; any thread.
 */
#ifndef NORIA_GROUP_TOKEN_H
#define NORIA_GROUP_TOKEN_H

#include "agent/group/roster.h"

/** The version of the protocol between the members. */
#define GROUP_PROTOCOL 1

/** The oldest version that works in a group with this one. It is the last release. */
#define GROUP_OLDEST_VERSION "0.8.0"

/** How a member begins its refusal of another protocol. Its version and a space follow. */
#define GROUP_VERSION_PHRASE "The group runs Noria "

/** Whether a version is too old for a group with this one. NULL, an unknown version, is not. */
bool group_is_too_old(const char *version);

/** The login name of an invited node. */
#define GROUP_TOKEN_USER "noria-join"

#define GROUP_TOKEN_SIZE 128   /**< The buffer size for a token as text. */
#define GROUP_PASSWORD_SIZE 33 /**< The buffer size for a token's password as text. */

/** The contents of an invitation token, with which a node joins a device group. */
struct group_token {
    char address[GROUP_ADDRESS_SIZE];
    uint16_t port;
    char algorithm;                /**< The host key's type: 'd' Ed25519, 'c' ECDSA, 's' RSA. */
    unsigned char fingerprint[20]; /**< The beginning of the host key's SHA-256. */
    unsigned char secret[16];
};

/** The result of parsing a token. */
enum group_token_fault { TOKEN_GOOD, TOKEN_MISTYPED, TOKEN_OTHER_VERSION };

/** Encode a token as text: a prefix, then letters and digits that include a checksum. */
void group_token_write(const struct group_token *token, char text[GROUP_TOKEN_SIZE]);

/** Parse the text of group_token_write(). */
enum group_token_fault group_token_read(const char *text, struct group_token *token);

/** Write the token's secret as a password in hexadecimal. */
void group_token_password(const struct group_token *token, char password[GROUP_PASSWORD_SIZE]);

#endif
