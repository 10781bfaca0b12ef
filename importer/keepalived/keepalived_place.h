/*
 * Import keepalived's IP addresses, routes and routing rules. This covers those that a VRRP
 * instance sets up on its master, and the static ones.
 */
#ifndef NORIA_IMPORT_KEEPALIVED_PLACE_H
#define NORIA_IMPORT_KEEPALIVED_PLACE_H

#include "importer/keepalived/keepalived_read.h"

/**
 * Import one block of addresses, routes or rules.
 * @param parent The VRRP instance's entry, or the container vrrp for a static block.
 * @param interface The interface for addresses that name none. NULL leaves it to the YANG model's
 *     default.
 * @param statement The block: virtual_ipaddress, virtual_ipaddress_excluded, virtual_routes,
 *     virtual_rules, static_ipaddress, static_routes or static_rules.
 */
void keepalived_place(struct import *import, struct lyd_node *parent, const char *interface,
                      const struct statement *statement);

#endif
