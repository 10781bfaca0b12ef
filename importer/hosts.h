/*
 * Names of hosts, as /etc/hosts of this node has them. Others are not looked up: what a server
 * answers may be another address tomorrow.
 */
#ifndef NORIA_IMPORT_HOSTS_H
#define NORIA_IMPORT_HOSTS_H

#include "importer/import.h"

/**
 * The first address of a host.
 * @param family AF_INET, AF_INET6, or AF_UNSPEC: any.
 * @param loopback Whether it may be one of the loopback, which no other node reaches.
 * @return To be freed; NULL: there is none.
 */
char *hosts_find(const struct import *import, const char *host, int family, bool loopback);

#endif
