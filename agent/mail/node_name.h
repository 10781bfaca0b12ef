/*
 * The name by which mail servers are to know this node.
 */
#ifndef NORIA_MAIL_NODE_NAME_H
#define NORIA_MAIL_NODE_NAME_H

#include <stdatomic.h>
#include <stdbool.h>

/** Room for a name, with its ending zero. */
#define MAIL_NODE_NAME_SIZE 256

/**
 * The host name with its domain, as hostname(1) finds it for --fqdn: many mail servers refuse a
 * sender without one (RFC 5321, 2.3.5). It may ask a name server, and wait for it: the e-mail
 * thread alone.
 * @param[out] name The host name alone if no domain is found.
 * @param hurry Ends the wait once it is true.
 * @return Whether it has a domain.
 */
bool mail_node_name(char name[MAIL_NODE_NAME_SIZE], const atomic_bool *hurry);

#endif
