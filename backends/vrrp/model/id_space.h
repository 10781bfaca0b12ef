/*
 * Instances with the same interface, address family and VRID, by the rules of keepalived's
 * check_vrid_conflicts(). Its test of a configuration misses them on virtual interfaces.
 * Pure functions; any thread.
 */
#ifndef NORIA_VRRP_ID_SPACE_H
#define NORIA_VRRP_ID_SPACE_H

#include "agent/datastore/snapshot.h"

/** Whether two instances have the same interface, address family and VRID. */
bool vrrp_share_id(const struct lyd_node *one, const struct lyd_node *other);

/**
 * Whether two such instances would get each other's advertisements.
 * @param top The container vrrp. May be NULL.
 */
bool vrrp_hear_each_other(const struct lyd_node *top, const struct lyd_node *one,
                          const struct lyd_node *other);

/** @return REFUSED if only their id-space tells two instances apart. */
enum outcome vrrp_id_spaces_check(const struct schema *schema, const struct snapshot *snapshot,
                                  struct error *err);

#endif
