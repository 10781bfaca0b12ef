/*
 * Resolve host names through this node's /etc/hosts only. Name servers are not queried, because
 * their answers may change later.
 */
#ifndef NORIA_IMPORT_HOSTS_H
#define NORIA_IMPORT_HOSTS_H

#include "importer/import.h"

/**
 * Return the first address that /etc/hosts has for a host.
 * @param family AF_INET, AF_INET6, or AF_UNSPEC for either.
 * @param loopback Whether to accept a loopback address, which no other node can reach.
 * @return The address, which the caller frees, or NULL if there is none.
 */
char *hosts_find(const struct import *import, const char *host, int family, bool loopback);

#endif
