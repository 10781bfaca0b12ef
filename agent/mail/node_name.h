/*
 * Finds the name by which this node identifies itself to mail servers.
 */
#ifndef NORIA_MAIL_NODE_NAME_H
#define NORIA_MAIL_NODE_NAME_H

#include <stdatomic.h>
#include <stdbool.h>

/** The buffer size for the node's name, including the NUL. */
#define MAIL_NODE_NAME_SIZE 256

/**
 * Find the fully qualified host name, as hostname --fqdn does. Many mail servers refuse a sender
 * without a domain (RFC 5321, 2.3.5). This may block on a name server, so call it only on the
 * e-mail thread.
 * @param[out] name Gets the name, or the plain host name if no domain is found.
 * @param hurry Another thread may set this flag to stop the wait for the name server.
 * @return Whether the name has a domain.
 */
bool mail_node_name(char name[MAIL_NODE_NAME_SIZE], const atomic_bool *hurry);

#endif
